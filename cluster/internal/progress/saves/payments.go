package saves

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"
	"weak"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/names"
	"github.com/overtime-server/overtime/cluster/internal/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// Outside a world, a grant is added only once its payment is stored, and fails only once that can never be stored.
// Until then the two stay together: in their match while it runs, and afterwards in one write of the spool. Whoever has
// them comes to the same decision.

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

// payerIndex has the ticks of the pending grants of an Info, in order, by payer.
type payerIndex struct {
	info  weak.Pointer[loop.Info]
	ticks map[string][]uint32
}

// paymentTicks decodes the calls of an Info once, although each of its grants asks.
func (s *Service) paymentTicks(i *loop.Info, player string) []uint32 {
	if len(i.Pending.Calls) == 0 {
		return nil
	}
	index := s.payers.get(i.ID)
	if index.info.Value() != i {
		index = payerIndex{weak.Make(i), map[string][]uint32{}}
		for _, c := range i.Pending.Calls {
			for _, id := range payersOf(c) {
				if list := index.ticks[id]; len(list) == 0 || list[len(list)-1] != c.Tick {
					index.ticks[id] = append(list, c.Tick)
				}
			}
		}
		s.payers.update(i.ID, func(payerIndex) payerIndex { return index })
	}
	return index.ticks[player]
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
	for _, tick := range slices.Backward(s.paymentTicks(i, x.ID)) {
		if tick <= x.Tick {
			return paymentAt(m, i, tick)
		}
	}
	return store.Payment{}
}

// StoreFor is StoreSaves for a grant, which needs only what its tick has changed in the saves that may have paid. After
// ErrLeaseLost, the seats whose payments are not stored can never write their saves again.
func (s *Service) StoreFor(ctx context.Context, m *host.Match, c loop.Call) error {
	lost, payers := false, payersOf(c)
	err := s.storeSaves(ctx, m, c.Tick, nil, func(i *loop.Info, x *store.Save) error {
		if changedAt(x) < c.Tick || !slices.Contains(payers, x.Player) {
			return nil
		}
		forfeited, err := s.decide(ctx, x, paymentAt(m, i, c.Tick), s.presenceIn(i, x.Player))
		lost = lost || forfeited
		return err
	})
	if err == nil && lost {
		return ErrLeaseLost
	}
	return err
}

// decide stores a payment, or makes sure that it never is. here is the player's presence in the match that has paid.
func (s *Service) decide(ctx context.Context, x *store.Save, p store.Payment,
	here presence) (forfeited bool, err error) {
	reclaim, err := s.mayReclaim(ctx, x, here) // the player may have left the other match
	if errors.Is(err, admin.ErrUnreachable) || errors.Is(err, database.ErrDown) {
		return false, err // a forfeit is final, so it waits for an answer
	}
	if err := s.saveOrReject(ctx, database.Timeout, x, reclaim); err != nil {
		return false, err
	}
	ended := false
	err = s.db.Write(ctx, func(ctx context.Context) (err error) {
		forfeited, err = s.db.Store.Forfeit(ctx, x, p)
		if err == nil && forfeited {
			ended, err = s.db.Store.HasEnded(ctx, x.Player, x.Game, store.Lease{Match: x.Match, Lease: x.Lease})
		}
		return err
	})
	if ended {
		s.unseat(x)
	}
	return forfeited, err
}

// spooledGrant is a grant that a match had pending when it stopped, with all that is needed to decide on it.
type spooledGrant struct {
	store.Sending
	Payment store.Payment `json:"payment"`
	Payers  []*store.Save `json:"payers,omitempty"` // those that were not known to be stored
}

// KeepGrants puts the pending grants of a match that has stopped into the spool. They keep their keys, so their calls
// may go on, or run again.
func (s *Service) KeepGrants(m *host.Match) {
	if m.Config().World && m.Exit() != host.Ended { // as in Ended
		return
	}
	if _, err := s.spoolGrants(s.cfg.Peers.Life(), m, m.Info()); err != nil {
		s.cfg.Log.Error("grants of a match not spooled: they may be lost if this node stops",
			"match", m.ID(), "err", err)
	}
}

// spoolGrants returns the tick from which it has left grants to the match's stored state, or math.MaxUint32.
func (s *Service) spoolGrants(ctx context.Context, m *host.Match, i *loop.Info) (left uint32, _ error) {
	if len(i.Pending.Calls) == 0 || !s.spool.isConfirmed() {
		return math.MaxUint32, nil
	}
	paying := map[string][]*store.Save{}
	for _, x := range i.Pending.Saves {
		if s.isUndecided(m, i, x) {
			paying[x.ID] = append(paying[x.ID], s.saveWrite(m, i, x).Save)
		}
	}
	var list []*spooled
	defer func() { s.replicate(ctx, list) }()
	syncing, cancel := context.WithTimeout(ctx, receiptWait)
	defer cancel()
	now := time.Now().UnixNano()
	for k, c := range i.Pending.Calls {
		sending, ok := s.cfg.Sending(m, c)
		if !ok {
			continue
		}
		if m.AwaitSync(syncing, c.Tick) != nil && m.Exit().Remains() != host.Nothing { // it may go on from before
			return c.Tick, nil
		}
		g := &spooledGrant{Sending: sending, Payment: paymentAt(m, i, c.Tick)}
		for _, id := range payersOf(c) {
			g.Payers = append(g.Payers, paying[id]...)
		}
		g.Payers = slices.DeleteFunc(g.Payers, func(x *store.Save) bool { return changedAt(x) < c.Tick })
		kept, err := s.spool.put(write{Grant: g, Time: now + int64(k)})
		if err != nil {
			return 0, err
		}
		list = append(list, kept)
	}
	return math.MaxUint32, nil
}

// isUndecided reports whether a pending save may have a payment that is not stored.
func (s *Service) isUndecided(m *host.Match, i *loop.Info, x loop.Save) bool {
	return !s.confirmed.has(i, x) && s.paymentIn(m, i, x).Tick != 0
}

func (s *Service) applyGrant(ctx context.Context, g *spooledGrant) error {
	sending := g.Sending
	for _, x := range g.Payers {
		switch forfeited, err := s.decide(ctx, x, g.Payment, absent); {
		case err != nil:
			return err
		case forfeited:
			sending.Refusal = store.StaleSave
		}
	}
	return s.cfg.AddGrant(ctx, sending)
}
