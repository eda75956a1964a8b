package scheduler

import (
	"context"
	"errors"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/admission"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// Claim is a request for room for a match.
type Claim struct {
	Match   string
	Spec    vocab.MatchSpec
	Players int           // whose seats are promised with it
	For     time.Duration // for which the room is kept; at least 2 s
	Regions []string      // replace that of Spec; the first one with room is used
	Owed    bool          // see admission.Owed
	Wake    bool          // see admission.Preferred
	Leaving []string      // see admission.Claim
}

type owedKey struct{}

// WithOwed marks a lookup as made for players who have seats, so that a match which it wakes or creates is Claim.Owed.
func WithOwed(ctx context.Context) context.Context { return context.WithValue(ctx, owedKey{}, true) }

// Owed reports whether a context has come from WithOwed.
func Owed(ctx context.Context) bool { return ctx.Value(owedKey{}) != nil }

// WakeClaim returns the Claim for a stored match. One with held seats is always owed.
func WakeClaim(match string, m vocab.Match, owed bool) Claim {
	spec := vocab.MatchSpec{Game: m.Game, Name: m.Name, Seats: m.Seats, TickHz: m.TickHz}
	return Claim{Match: match, Spec: spec, Owed: owed || m.Players > 0, Wake: m.Tick > 0}
}

func (c Claim) request(rules Rules) roomRequest {
	return roomRequest{
		Match: c.Match, Seats: c.Spec.Seats, Hz: c.Spec.TickHz, Players: c.Players, For: c.For, Owed: c.Owed,
		Wake: c.Wake, Leaving: c.Leaving, Rules: rules, spec: c.Spec,
	}
}

// WakeError returns the vocab.ErrUnreachable for a sleeping match whose claim has failed. It also wraps peers.ErrNoRoom
// if room may come.
func WakeError(err error) error {
	if errors.Is(err, vocab.ErrFull) && !errors.Is(err, ErrNeverFits) {
		return peers.Unavailable("%v: %v", peers.ErrNoRoom, err)
	}
	return peers.Unavailable("the match sleeps, and no node can take it: %v", err)
}

// reservation is room that is kept for a match.
type reservation struct {
	admission.Claim
	size     int // seats
	until    time.Time
	admitted bool // it is being started, however long that takes
}

// Release gives up the room that a node keeps for a match. It does not wait. If the node does not hear of it, the
// room expires.
func (s *Scheduler) Release(node, match string) {
	s.peers.Go(func() { _, _ = peers.Call(s.peers.Life(), s.peers, node, releaseMethod, match) })
}

func (s *Scheduler) handleRelease(_ context.Context, _, match string) (out peers.Nothing, _ error) {
	s.making.Lock()
	defer s.making.Unlock()
	if !s.reserved[match].admitted {
		delete(s.reserved, match)
	}
	return out, nil
}

func (s *Scheduler) unreserve(match string) {
	s.making.Lock()
	defer s.making.Unlock()
	s.unreserveLocked(match)
}

// unreserveLocked ends a reservation. If its match runs, that takes over the promised seats. The caller holds making.
func (s *Scheduler) unreserveLocked(match string) {
	r, held := s.reserved[match]
	delete(s.reserved, match)
	if m := s.host.Get(match); held && m != nil {
		s.ledger.Promise(s.readingLocked(m), r.Players, time.Now().Add(promiseTime))
	}
}

// expireLocked ends reservations whose matches run, or were not made in time. The caller holds making.
func (s *Scheduler) expireLocked() {
	now := time.Now()
	for match, r := range s.reserved {
		starts := r.admitted || s.starting[match] != nil
		if starts && s.host.Get(match) != nil || !starts && now.After(r.until) {
			s.unreserveLocked(match)
		}
	}
}
