package store

import (
	"maps"
	"slices"
	"sync"

	"github.com/overtime-server/overtime/game"
)

// maxLogged bounds the receipts of one lease. It is room for a whole backlog and as many new grants; the oldest go.
const maxLogged = 2 * game.MaxGrantBacklog

// receiptLog extends the receipts of this process's seats into the past. A seat has only its latest maxReceipts, but
// takes a backlog within seconds, so a database that goes back can lose more deliveries than that. The lists of
// consecutive writes overlap, since fewer grants are on offer at a time. The zero value is ready.
type receiptLog struct {
	mu     sync.Mutex // guards the following
	leases map[int64]logged
	swept  int64
}

// logged is kept for at least receiptLife after its last use.
type logged struct {
	ids  Receipts // immutable
	used int64
}

func (r Receipts) latest(count int) Receipts { return r[max(0, len(r)-count):] }

// begin takes all recent receipts of a save that a match loads, and returns those for its seat.
func (l *receiptLog) begin(lease int64, all Receipts) Receipts {
	l.mu.Lock()
	defer l.mu.Unlock()
	if _, known := l.leases[lease]; !known { // else the player returns to their seat
		l.put(lease, all)
	}
	return all.latest(maxReceipts)
}

// extend takes the receipts of a write, and returns them after those that the seat had before.
func (l *receiptLog) extend(lease int64, written Receipts) Receipts {
	l.mu.Lock()
	defer l.mu.Unlock()
	var older Receipts
	if known := l.leases[lease].ids; len(written) == maxReceipts {
		older = known[:max(0, slices.Index(known, written[0]))]
	}
	all := slices.Concat(older, written).latest(maxLogged)
	l.put(lease, all)
	return all
}

// withoutOld returns some grants without those that a seat has had, and may no longer recognize.
func (l *receiptLog) withoutOld(lease int64, ids []int64) []int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := l.leases[lease].ids
	l.put(lease, all)
	old := all[:max(0, len(all)-game.MaxWaitingGrants)]
	return slices.DeleteFunc(slices.Clone(ids), func(id int64) bool { return slices.Contains(old, id) })
}

func (l *receiptLog) put(lease int64, ids Receipts) {
	if expired := now() - receiptLife.Milliseconds(); l.swept < expired {
		maps.DeleteFunc(l.leases, func(_ int64, x logged) bool { return x.used < expired })
		l.swept = now()
	}
	if len(ids)+game.MaxWaitingGrants <= maxReceipts { // the next write still has them all
		delete(l.leases, lease)
		return
	}
	if l.leases == nil {
		l.leases = map[int64]logged{}
	}
	l.leases[lease] = logged{ids, now()}
}
