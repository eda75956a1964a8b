package saves

import (
	"context"
	"encoding/binary"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// The receipts of grants go wherever a save goes; see package store.

const (
	notesLife   = time.Minute // of an entry of notes, after its last use
	receiptWait = time.Second // for a match to be stored; see syncReceipts
)

func packReceipts(ids store.Receipts) string {
	var b []byte
	for _, id := range ids {
		b = binary.LittleEndian.AppendUint64(b, uint64(id))
	}
	return string(b)
}

func unpackReceipts(text string) (ids store.Receipts) {
	for id := range slices.Chunk([]byte(text), journal.ReceiptSize) {
		ids = append(ids, int64(binary.LittleEndian.Uint64(id)))
	}
	return ids
}

// getsGrants reports whether any game with a save accepts grants.
func (s *Service) getsGrants(save string) bool {
	return slices.ContainsFunc(s.host.Games(), func(def game.Def) bool {
		return len(def.Grants) > 0 && host.SaveName(def) == save
	})
}

// syncReceipts waits until a match that is no world has stored itself up to its saves with receipts. If it went back
// to before one, as after a power loss, it would overwrite the effect of a settled grant. A disk or a database that
// fails does not keep the saves from being written.
func (s *Service) syncReceipts(ctx context.Context, m *host.Match, i *loop.Info) {
	var tick uint32
	for _, x := range i.Pending.Saves {
		if x.Receipts != "" {
			tick = max(tick, x.Tick)
		}
	}
	if tick > m.Synced() && i.Outcome == 0 && !s.db.Down() {
		ctx, cancel := context.WithTimeout(ctx, receiptWait)
		defer cancel()
		_ = m.SyncThrough(ctx, tick)
	}
}

// notes is a map whose entries expire. The zero value is ready.
type notes[K comparable, V any] struct {
	mu      sync.Mutex // guards the following
	entries map[K]note[V]
}

type note[V any] struct {
	value V
	at    time.Time
}

func (n *notes[K, V]) get(key K) V {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.entries[key].value
}

func (n *notes[K, V]) update(key K, change func(V) V) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.entries == nil {
		n.entries = map[K]note[V]{}
	}
	n.entries[key] = note[V]{change(n.entries[key].value), time.Now()}
}

func (n *notes[K, V]) expire() {
	n.mu.Lock()
	defer n.mu.Unlock()
	maps.DeleteFunc(n.entries, func(_ K, x note[V]) bool { return time.Since(x.at) > notesLife })
}
