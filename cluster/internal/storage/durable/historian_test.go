package durable

import (
	"context"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/history"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
)

// slowStore takes a second to find that it has no state of a world.
type slowStore struct {
	storage.Store
	reads atomic.Int32
}

func (s *slowStore) Read(context.Context, string) (storage.Stored, error) {
	s.reads.Add(1)
	time.Sleep(time.Second)
	return storage.Stored{}, vocab.ErrNotFound
}

func TestHistorianBoundsItsWork(t *testing.T) {
	withStore(t, false, func(r *rig) {
		store := &slowStore{Store: r.worlds}
		h := newHistorian(&r.node, store, r.folder)
		for i := range 2 * (maxWoken + 5) {
			h.follow(strconv.Itoa(i/2), false)
		}
		if h.overflow != 2*5 {
			t.Errorf("%d wakes are counted as skipped", h.overflow)
		}
		h.start()
		defer h.close()
		for range 5 { // no entry is added, as for a world that has not changed
			time.Sleep(history.Interval / 6)
			h.follow("0", false)
		}
		if n := store.reads.Load(); n != maxWoken {
			t.Errorf("%d states were read", n)
		}
		time.Sleep(history.Interval)
		h.mu.Lock()
		defer h.mu.Unlock()
		if len(h.turns) > 0 {
			t.Errorf("%d sleeping worlds are remembered", len(h.turns))
		}
	})
}
