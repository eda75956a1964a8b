package topics

import (
	"fmt"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
)

func newEntry(topic, key string, at time.Duration) *entry {
	e := &entry{at: at}
	e.TopicKey, e.Data = game.TopicKey{Topic: topic, Key: key}, make([]byte, 1000)
	return e
}

func TestAFloodLeavesRoomInTheQueueAndInEachBatch(t *testing.T) {
	for name, c := range map[string]struct {
		key   func(i int) string
		other *entry
		bytes int
	}{
		"one key":   {func(int) string { return "all" }, newEntry("chat", "ada", 0), queueBounds.key},
		"many keys": {func(i int) string { return fmt.Sprint(i) }, newEntry("news", "all", 0), queueBounds.topic},
	} {
		t.Run(name, func(t *testing.T) {
			var q queue
			kept := 0
			for i := range 10_000 {
				if refused, _ := q.put(newEntry("chat", c.key(i), time.Duration(i))); refused == 0 {
					kept++
				}
			}
			if kept*1000 > c.bytes || kept*1100 < c.bytes {
				t.Errorf("the queue has kept %d kB", kept)
			}
			if refused, start := q.put(c.other); refused != 0 || start {
				t.Errorf("another entry: refused %d, start %v", refused, start)
			}
			batch, _ := q.take(0)
			if batch[len(batch)-1] != c.other || len(batch)*1000 > batchBounds.total {
				t.Fatalf("the first batch has %d entries, or lacks the other one", len(batch))
			}
			next := 0
			for batch = batch[:len(batch)-1]; len(batch) > 0; batch, _ = q.take(0) {
				for _, e := range batch {
					if e.at != time.Duration(next) {
						t.Fatalf("entry %d comes in place of %d", e.at, next)
					}
					next++
				}
			}
			if _, start := q.put(c.other); next != kept || !start {
				t.Errorf("%d of %d entries have come out; start %v", next, kept, start)
			}
		})
	}
}

func TestAQueueDropsWhatIsTooOld(t *testing.T) {
	var q queue
	q.put(newEntry("chat", "", 1), newEntry("chat", "", 2))
	if batch, late := q.take(2); len(batch) != 1 || batch[0].at != 2 || late != 1 {
		t.Errorf("%d entries, %d late", len(batch), late)
	}
}
