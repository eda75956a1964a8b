package saves

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
)

const (
	settleEvery  = 100 * time.Millisecond
	seatTimeout  = 5 * time.Second        // after which a match is assumed to have refused a player
	visitTimeout = 500 * time.Millisecond // that a player waits for a nearby database, in a game without saves
	maxArrivals  = 100_000                // beyond, new ones are dropped and counted
)

// arrival is something that the store has yet to learn about a player who has connected to a match. It is either a
// visit, or a lease that becomes current once the match has seated the player. If such a lease is dropped, the match's
// first save makes it current.
type arrival struct {
	visit *store.Visit

	m      *netcode.Match
	player string
	lease  int64
	until  time.Time
}

// arrivals is a queue. The zero value is ready.
type arrivals struct {
	settling *database.Turns // static; held by Settle, so that its caller knows that earlier visits have been written

	mu      sync.Mutex // guards the following
	list    []arrival
	dropped int // since the last take
}

func (q *arrivals) add(list ...arrival) {
	q.mu.Lock()
	defer q.mu.Unlock()
	n := min(len(list), maxArrivals-len(q.list))
	q.list, q.dropped = append(q.list, list[:n]...), q.dropped+len(list)-n
}

func (q *arrivals) take() (list []arrival, dropped int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	list, dropped, q.list, q.dropped = q.list, q.dropped, nil, 0
	return list, dropped
}

func (q *arrivals) hasVisit() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return slices.ContainsFunc(q.list, func(a arrival) bool { return a.visit != nil })
}

// noteVisit tells the store of a visit, or queues it during an outage. If guests expire, theirs must outlast this node.
func (s *Service) noteVisit(ctx context.Context, v store.Visit) {
	ctx, cancel := context.WithTimeout(ctx, visitTimeout+s.db.Allowance())
	defer cancel()
	if s.db.Briefly(ctx, func(ctx context.Context) error { return s.db.Store.Return(ctx, v) }) == nil {
		return
	}
	s.arrivals.add(arrival{visit: &v})
	if s.cfg.GuestsExpire && store.IsGuest(v.Player) {
		_, _ = s.spool.put(write{Guest: v.Player, Time: v.Time.UnixNano()}) // or else only the queue has it
	}
}

// CaughtUp reports whether the store has all visits to this node, and all writes but those of the last moment.
func (s *Service) CaughtUp(ctx context.Context) bool {
	if s.db.Problem() != nil || s.spool.age() > database.RetryEvery {
		return false
	}
	if s.arrivals.settling.Acquire(ctx, database.MaxTimeout) != nil {
		return false
	}
	defer s.arrivals.settling.Release()
	return !s.arrivals.hasVisit()
}

// Settle writes the arrivals that are due.
func (s *Service) Settle(ctx context.Context) {
	if s.arrivals.settling.Acquire(ctx, database.MaxTimeout) != nil {
		return
	}
	defer s.arrivals.settling.Release()
	if s.db.Down() {
		return
	}
	list, dropped := s.arrivals.take()
	if dropped > 0 {
		s.cfg.Log.Warn("entries into matches not recorded: too many were waiting for the store", "dropped", dropped)
	}
	var due, later []arrival
	for _, a := range list {
		switch {
		case a.isObsolete():
		case a.visit != nil || a.isSeated():
			due = append(due, a)
		default:
			later = append(later, a)
		}
	}
	s.arrivals.add(append(inBatches(ctx, s, due, arrival.players, s.settle), later...)...)
}

// isObsolete is also true in a match that has finished, whose result need not wait for the player's lock.
func (a arrival) isObsolete() bool {
	return a.visit == nil && (time.Now().After(a.until) || a.m.Info().Outcome == loop.OverFinished)
}

func (a arrival) isSeated() bool { return slices.Contains(a.m.Info().Leases, uint64(a.lease)) }

func (a arrival) players() []string {
	if a.visit != nil {
		return []string{a.visit.Player}
	}
	return []string{a.player}
}

func (s *Service) settle(ctx context.Context, a arrival) error {
	if a.visit != nil {
		return s.db.Read(ctx, func(ctx context.Context) error { return s.db.Store.Return(ctx, *a.visit) })
	}
	if a.isObsolete() || !a.isSeated() { // by now
		return nil
	}
	return s.db.Write(ctx, func(ctx context.Context) error {
		err := s.db.Store.Seat(ctx, a.player, s.saveName(a.m.Info()), a.lease)
		if errors.Is(err, store.ErrForfeited) {
			s.unseat(&store.Save{Match: a.m.ID(), Lease: a.lease})
			return nil
		}
		return err
	})
}
