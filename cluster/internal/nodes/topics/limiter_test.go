package topics

import (
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
)

func TestALimiterHasABucketForEachKeyAndTopic(t *testing.T) {
	l := newLimiter(rates{key: 10, topic: 25})
	for i, c := range []struct {
		now          time.Duration
		topic, key   string
		amount, want int
	}{
		{0, "chat", "a", 1, 10},
		{0, "chat", "b", 2, 5},
		{0, "chat", "c", 1, 5},
		{0, "news", "a", 30, 1},
		{time.Second / 2, "chat", "a", 1, 5},
		{2 * time.Second, "news", "a", 1, 0},
		{3 * time.Second, "news", "a", 1, 10},
	} {
		l.sweep(c.now)
		got := 0
		for got < 100 && l.allow(c.now, game.TopicKey{Topic: c.topic, Key: c.key}, c.amount) {
			got++
		}
		if got != c.want {
			t.Errorf("step %d: %d have passed, want %d", i, got, c.want)
		}
	}
	l.sweep(time.Minute)
	if len(l.keys)+len(l.topics) > 0 {
		t.Errorf("the limiter keeps %v and %v", l.keys, l.topics)
	}
}
