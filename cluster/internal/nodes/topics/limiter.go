package topics

import (
	"maps"
	"sync"
	"time"

	"github.com/overtime-server/overtime/game"
)

// rates say how much may pass in a second, and also at once, in the units of game.Publication.Weight.
type rates struct{ key, topic int }

var (
	// publishRates are for all publishers of a node together.
	publishRates = rates{key: game.PublishRate, topic: 20_000}
	// deliveryRates count a publication once for each match that hears it. They keep a flood to a part of the node's CPU
	// time, however many matches there are.
	deliveryRates = rates{key: 50_000, topic: 100_000}
)

// A limiter has a token bucket for each key and topic, as the time at which it is full again. It locks itself.
type limiter struct {
	rates rates // static

	mu     sync.Mutex // guards the following
	keys   map[game.TopicKey]time.Duration
	topics map[string]time.Duration
}

func newLimiter(r rates) *limiter {
	return &limiter{rates: r, keys: map[game.TopicKey]time.Duration{}, topics: map[string]time.Duration{}}
}

// allow takes an amount from a key's buckets, unless one is empty. They may go into debt, so no amount is too large.
func (l *limiter) allow(now time.Duration, k game.TopicKey, amount int) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	key, topic := max(now, l.keys[k]), max(now, l.topics[k.Topic])
	if max(key, topic) >= now+time.Second {
		return false
	}
	cost := time.Duration(amount) * time.Second
	l.keys[k] = key + cost/time.Duration(l.rates.key)
	l.topics[k.Topic] = topic + cost/time.Duration(l.rates.topic)
	return true
}

// sweep forgets the buckets that are full.
func (l *limiter) sweep(now time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	maps.DeleteFunc(l.keys, func(_ game.TopicKey, full time.Duration) bool { return full <= now })
	maps.DeleteFunc(l.topics, func(_ string, full time.Duration) bool { return full <= now })
}
