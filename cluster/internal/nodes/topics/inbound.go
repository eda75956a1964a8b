package topics

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/overtime-server/overtime/game"
)

// marks have the highest number that has come from each source. The zero value is ready, and locks itself.
type marks struct {
	mu      sync.Mutex // guards the following
	sources map[string]mark
}

type mark struct {
	number uint64
	at     time.Duration
}

// raise notes a mark unless its source has a higher one, and reports whether it has. If so, then runs before any other
// call can return. It may be nil.
func (m *marks) raise(source string, to mark, then func()) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if to.number < m.sources[source].number {
		return false
	}
	if m.sources == nil {
		m.sources = map[string]mark{}
	}
	m.sources[source] = to
	if then != nil {
		then()
	}
	return true
}

// sweep forgets the sources whose earlier publications have become too old anyway.
func (m *marks) sweep(now time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(m.sources, func(_ string, x mark) bool { return now-x.at > 2*maxAge })
}

func (b *Bus) handlePublish(_ context.Context, from string, r publishRequest) (time.Duration, error) {
	now, list := b.now(), make([]*entry, len(r.Batch))
	for i, p := range r.Batch {
		e := &entry{match: p.Match, epoch: p.Epoch, at: min(p.At, now)}
		e.TopicKey, e.Data = game.TopicKey{Topic: p.Topic, Key: string(p.Key)}, p.Data
		list[i] = e
	}
	start := false
	if !b.requests.raise(from, mark{r.Number, now}, func() { start = b.put(&b.local, list) }) {
		b.dropped.late.Add(uint64(len(list)))
	}
	if start {
		b.drain(&b.local, b.dispatch)
	}
	return b.now(), nil
}
