package saves

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
	"weak"

	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// Outside a world, a grant is added in the transaction that stores its payment, and fails only once that can never be
// stored. Until then the two stay together: in their match while it runs, and afterwards in one write of the spool.
// Whoever has them comes to the same decision.

var errUndecided = errors.New("a save waits for the outcome of a grant")

// payersOf returns the players whose saves must be stored before a call, if that is a grant.
func payersOf(c loop.Call) []string {
	g, ok := c.Grant()
	switch {
	case !ok || c.Paid:
		return nil
	case g.From == "":
		return c.Payers
	}
	return append([]string{g.From}, c.Payers...)
}

// paymentAt returns the payment of a tick. An earlier epoch counts only for a tick that is from one.
func paymentAt(m *host.Match, i *loop.Info, tick uint32) store.Payment {
	if tick <= m.First {
		return store.Payment{Tick: tick}
	}
	return store.Payment{Tick: tick, Since: versionAt(i, tick)}
}

// payerIndex has the pending grants of an Info, in order.
type payerIndex struct {
	info   weak.Pointer[loop.Info]
	grants []pendingGrant
	ticks  map[string][]uint32 // by payer
}

type pendingGrant struct {
	store.Sending
	tick   uint32
	payers []string
}

// indexOf decodes the calls of an Info once, although each of its grants asks.
func (s *Service) indexOf(m *host.Match, i *loop.Info) payerIndex {
	if len(i.Pending.Calls) == 0 {
		return payerIndex{}
	}
	index := s.payers.get(i.ID)
	if index.info.Value() == i {
		return index
	}
	index = payerIndex{info: weak.Make(i), ticks: map[string][]uint32{}}
	for _, c := range i.Pending.Calls {
		sending, ok := s.cfg.Sending(m, c)
		if !ok {
			continue
		}
		g := pendingGrant{sending, c.Tick, payersOf(c)}
		index.grants = append(index.grants, g)
		for _, id := range g.payers {
			if list := index.ticks[id]; len(list) == 0 || list[len(list)-1] != c.Tick {
				index.ticks[id] = append(list, c.Tick)
			}
		}
	}
	s.payers.update(i.ID, func(payerIndex) payerIndex { return index })
	return index
}

// paymentIn returns the latest payment for a pending grant that a pending save may have. m may be nil for a world.
func (s *Service) paymentIn(m *host.Match, i *loop.Info, x loop.Save) store.Payment {
	if names.IsWorld(i.ID) {
		return store.Payment{}
	}
	first := i.Tick <= m.First && len(i.Pending.Calls) == 0 // of a new owner, which may lack its calls
	if first && slices.ContainsFunc(s.host.Games(), func(def game.Def) bool { return len(def.Grants) > 0 }) {
		m.Refresh(m.First + 1)
		return paymentAt(m, i, x.Tick)
	}
	for _, tick := range slices.Backward(s.indexOf(m, i).ticks[x.ID]) {
		if tick <= x.Tick {
			return paymentAt(m, i, tick)
		}
	}
	return store.Payment{}
}

// paymentTurn lets the grants of a match store their payments one at a time, since the first writes the ledger of all.
type paymentTurn struct {
	turn    *database.Turns         // guards the following
	info    weak.Pointer[loop.Info] // with the next one, decided starts over
	decided map[string]error        // results of storeFor that are final, by tick and payers
}

func (s *Service) paymentTurnOf(match string) (p *paymentTurn) {
	s.paying.update(match, func(old *paymentTurn) *paymentTurn {
		if p = old; p == nil {
			p = &paymentTurn{turn: database.NewTurns(1)}
		}
		return p
	})
	return p
}

// StoreFor is StoreSaves for a grant, which needs only what its tick has changed in the saves that may have paid. After
// ErrLeaseLost, the seats whose payments are not stored can never write their saves again. It takes one turn of
// database.DB.AsCall for all grants of a match.
func (s *Service) StoreFor(ctx context.Context, m *host.Match, c loop.Call) error {
	p := s.paymentTurnOf(m.ID())
	if p.turn.Acquire(ctx, database.MaxTimeout) != nil {
		return database.ErrDown
	}
	defer p.turn.Release()
	if i := m.Info(); p.info.Value() != i {
		p.info, p.decided = weak.Make(i), map[string]error{}
	}
	key := fmt.Sprintf("%d %q", c.Tick, payersOf(c))
	if err, ok := p.decided[key]; ok {
		return err
	}
	err := s.db.AsCall(ctx, func() error { return s.storeFor(ctx, m, c) })
	if err == nil || errors.Is(err, ErrLeaseLost) {
		p.decided[key] = err
	}
	return err
}

func (s *Service) storeFor(ctx context.Context, m *host.Match, c loop.Call) error {
	lost, payers := false, payersOf(c)
	err := s.storeSaves(ctx, m, c.Tick, nil, func(i *loop.Info, w write) error {
		x := w.Save
		if changedAt(x) < c.Tick || !slices.Contains(payers, x.Player) {
			return nil
		}
		forfeited, err := s.decide(ctx, database.Timeout, w, paymentAt(m, i, c.Tick), s.presenceIn(i, x.Player))
		lost = lost || forfeited
		return err
	})
	if err == nil && lost {
		return ErrLeaseLost
	}
	return err
}

// decide stores a payment, or makes sure that it never is. here is the player's presence in the match that has paid.
func (s *Service) decide(ctx context.Context, timeout time.Duration, w write, p store.Payment,
	here presence) (forfeited bool, err error) {
	x := w.Save
	reclaim, err := s.mayReclaim(ctx, x, here) // the player may have left the other match
	if errors.Is(err, vocab.ErrUnreachable) || errors.Is(err, database.ErrDown) {
		return false, err // a forfeit is final, so it waits for an answer
	}
	if leased, err := s.saveOrReject(ctx, timeout, w, reclaim); leased || err != nil {
		return false, err
	}
	var ended, returned bool
	err = s.db.WriteWithin(ctx, timeout, func(ctx context.Context) (err error) {
		forfeited, err = s.db.Store.Forfeit(ctx, x, p)
		if returned = errors.Is(err, store.ErrLeased); returned {
			return nil
		}
		if err == nil && forfeited {
			ended, err = s.db.Store.HasEnded(ctx, x.Player, x.Game, store.Lease{Match: x.Match, Lease: x.Lease})
		}
		return err
	})
	if returned { // the next attempt writes the payment
		return false, database.ErrDown
	}
	if ended {
		s.unseat(x)
	}
	return forfeited, err
}

// isUndecided reports whether a pending save may have a payment that is not stored.
func (s *Service) isUndecided(m *host.Match, i *loop.Info, x loop.Save) bool {
	return !s.confirmed.has(i, x) && s.paymentIn(m, i, x).Tick != 0
}
