// Producers and three consumer groups on one topic, with franz-go, in the style of the OpenMessaging benchmark.
//
//	end-to-end BOOTSTRAP TOPIC PARTITIONS
//
// The program prints "ready" when every consumer has its partitions. Then it reads lines "RATE SECONDS". For each
// line it produces at that many records per second, waits until every group has received every record, and prints
// one line of JSON. At rate 0 it produces as fast as the slowest group consumes.
//
// A record carries the time when it was due, so its latency includes any time for which a producer was blocked.
package main

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"log"
	"math"
	"math/rand/v2"
	"os"
	"runtime/debug"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	producerCount   = 2
	groupCount      = 3
	membersPerGroup = 2
	recordBytes     = 1000
	keyCount        = 10_000
	// At rate 0 the producers are at most this many records ahead of the slowest group.
	maxBacklog = 10_000
	timeout    = 2 * time.Minute
	// Each bucket of the histogram is 1 % wider than the one before it.
	bucketsPerE = 100
)

var (
	epoch     = time.Now()
	received  [groupCount]atomic.Int64
	owned     [groupCount * membersPerGroup]atomic.Int64
	histogram [25 * bucketsPerE]atomic.Int64
)

func main() {
	// The client shares its cores with the broker, so it trades memory for CPU time.
	debug.SetGCPercent(400)
	seeds, topic := kgo.SeedBrokers(strings.Split(os.Args[1], ",")...), os.Args[2]
	partitions := must(strconv.Atoi(os.Args[3]))
	for member := range owned {
		go consume(seeds, topic, member)
	}
	load := newLoad(seeds, topic)
	waitFor("the consumers did not get their partitions", func() bool {
		for member := range owned {
			if owned[member].Load() != int64(partitions/membersPerGroup) {
				return false
			}
		}
		return true
	})
	load.run(1000, time.Second)
	fmt.Println("ready")
	for {
		var rate, seconds float64
		if _, err := fmt.Scan(&rate, &seconds); err != nil {
			return
		}
		fmt.Println(string(must(json.Marshal(load.run(rate, time.Duration(seconds*1e9))))))
	}
}

func consume(seeds kgo.Opt, topic string, member int) {
	group := member / membersPerGroup
	client := must(kgo.NewClient(seeds,
		kgo.ConsumeTopics(topic),
		kgo.ConsumerGroup(fmt.Sprint(topic, "-", group)),
		kgo.Balancers(kgo.RangeBalancer()),
		kgo.OnPartitionsAssigned(func(_ context.Context, _ *kgo.Client, assigned map[string][]int32) {
			owned[member].Store(int64(len(assigned[topic])))
		}),
	))
	for {
		fetches := client.PollFetches(context.Background())
		fetches.EachError(func(_ string, _ int32, err error) { log.Fatal("consume: ", err) })
		now := time.Since(epoch)
		fetches.EachRecord(func(record *kgo.Record) {
			latency := now - time.Duration(binary.BigEndian.Uint64(record.Value))
			histogram[int(math.Log(max(1, float64(latency.Microseconds())))*bucketsPerE)].Add(1)
		})
		received[group].Add(int64(fetches.NumRecords()))
	}
}

type load struct {
	producers []*kgo.Client
	keys      [][]byte
	noise     []byte
	sent      int64
}

func newLoad(seeds kgo.Opt, topic string) *load {
	l := &load{noise: make([]byte, 1<<22)}
	for i := range l.noise {
		l.noise[i] = byte(rand.Uint32())
	}
	for i := range keyCount {
		l.keys = append(l.keys, fmt.Append(nil, "key-", i))
	}
	for range producerCount {
		// The defaults are acks=all and idempotence.
		l.producers = append(l.producers, must(kgo.NewClient(seeds,
			kgo.DefaultProduceTopic(topic),
			kgo.ProducerBatchCompression(kgo.Lz4Compression()),
			kgo.ProducerLinger(time.Millisecond),
		)))
	}
	return l
}

// send produces a record whose first half is random and whose second half is zeros.
func (l *load) send(due time.Duration) {
	value := make([]byte, recordBytes)
	copy(value[:recordBytes/2], l.noise[rand.IntN(len(l.noise)-recordBytes):])
	binary.BigEndian.PutUint64(value, uint64(due))
	record := &kgo.Record{Key: l.keys[rand.IntN(keyCount)], Value: value}
	l.producers[l.sent%producerCount].Produce(context.Background(), record, acknowledged)
	l.sent++
}

func acknowledged(_ *kgo.Record, err error) {
	if err != nil {
		log.Fatal("produce: ", err)
	}
}

func (l *load) backlog() int64 {
	var most int64
	for group := range received {
		most = max(most, l.sent-received[group].Load())
	}
	return most
}

func (l *load) run(rate float64, length time.Duration) map[string]any {
	for i := range histogram {
		histogram[i].Store(0)
	}
	first, start := l.sent, time.Since(epoch)
	for {
		now := time.Since(epoch)
		due := now
		if rate > 0 {
			due = start + time.Duration(float64(l.sent-first)/rate*1e9)
		}
		if due >= start+length {
			break
		}
		if due > now || (rate == 0 && l.backlog() >= maxBacklog) {
			time.Sleep(time.Millisecond)
		} else {
			l.send(due)
		}
	}
	waitFor("a group did not receive all records", func() bool { return l.backlog() == 0 })
	for group := range received {
		if received[group].Load() != l.sent {
			log.Fatal("a group received records twice")
		}
	}
	count := (l.sent - first) * groupCount
	return map[string]any{
		"records":     l.sent - first,
		"recordBytes": recordBytes,
		"seconds":     (time.Since(epoch) - start).Seconds(),
		"latency": map[string]float64{
			"p50Us":  percentile(count, 0.5),
			"p90Us":  percentile(count, 0.9),
			"p99Us":  percentile(count, 0.99),
			"p999Us": percentile(count, 0.999),
			"maxUs":  percentile(count, 1),
		},
	}
}

// percentile returns the upper end of the bucket, in microseconds.
func percentile(count int64, share float64) float64 {
	bucket := 0
	for seen := int64(0); float64(seen) < share*float64(count); bucket++ {
		seen += histogram[bucket].Load()
	}
	return math.Round(math.Exp(float64(bucket) / bucketsPerE))
}

func waitFor(problem string, isDone func() bool) {
	for end := time.Now().Add(timeout); !isDone(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			log.Fatal(problem)
		}
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
