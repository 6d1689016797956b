"""A librdkafka reader for run.mjs: read.py BOOTSTRAP KIND GROUP TOPIC... prints "TOPIC OFFSET" for each record."""
import sys

import confluent_kafka

bootstrap, kind, group, *topics = sys.argv[1:]
config = {'bootstrap.servers': bootstrap, 'group.id': group}
if kind == 'share':
    consumer = confluent_kafka.ShareConsumer(config)
else:
    consumer = confluent_kafka.Consumer(
        {**config, 'group.protocol': kind, 'auto.offset.reset': 'earliest', 'auto.commit.interval.ms': 200})
consumer.subscribe(topics)
while True:
    for record in consumer.poll(0.2) if kind == 'share' else consumer.consume(1000, 0.2):
        if record.error():
            sys.exit(str(record.error()))
        print(record.topic(), record.offset(), flush=True)
