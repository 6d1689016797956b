// A franz-go reader for run.mjs: read BOOTSTRAP KIND GROUP TOPIC... prints "TOPIC OFFSET" for each record.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	kind, group := os.Args[2], os.Args[3]
	options := []kgo.Opt{kgo.SeedBrokers(os.Args[1]), kgo.ConsumeTopics(os.Args[4:]...)}
	if kind == "share" {
		options = append(options, kgo.ShareGroup(group))
	} else {
		options = append(options, kgo.ConsumerGroup(group), kgo.AutoCommitInterval(200*time.Millisecond),
			kgo.GreedyAutoCommit(), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	}
	client, err := kgo.NewClient(options...)
	if err != nil {
		log.Fatal(err)
	}
	for {
		fetches := client.PollFetches(context.Background())
		fetches.EachError(func(topic string, _ int32, err error) { log.Fatal(topic, ": ", err) })
		fetches.EachRecord(func(record *kgo.Record) { fmt.Println(record.Topic, record.Offset) })
	}
}
