package saves

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/loop"
)

// A save with a payment is only ever written as a part of a store.Ledger, whoever asks for that write.

// A ledger cannot be divided, so each of its saves and grants extends its timeout.
const (
	entryTime       = 10 * time.Millisecond
	entryRoundTrips = 10
)

// ledgerOf returns the pending grants of an Info, and the saves that may have a payment which is not stored.
func (s *Service) ledgerOf(m *host.Match, i *loop.Info) *store.Ledger {
	l, paying := &store.Ledger{}, map[string][]int{}
	for _, x := range i.Pending.Saves {
		if s.isUndecided(m, i, x) {
			paying[x.ID] = append(paying[x.ID], len(l.Saves))
			l.Saves = append(l.Saves, s.saveWrite(m, i, x).Save)
		}
	}
	pending := s.indexOf(m, i).grants
	l.Grants = make([]store.LedgerGrant, len(pending))
	for n, g := range pending {
		var payers []int
		for _, id := range g.payers {
			payers = append(payers, paying[id]...)
		}
		payers = slices.DeleteFunc(payers, func(k int) bool { return changedAt(l.Saves[k]) < g.tick })
		l.Grants[n] = store.LedgerGrant{Sending: g.Sending, Payment: paymentAt(m, i, g.tick), Payers: payers}
	}
	return l
}

// prepareLedger is write.ledger for a pending save. It waits for all that must be stored before a grant.
func (s *Service) prepareLedger(ctx context.Context, m *host.Match, i *loop.Info, x loop.Save) (*store.Ledger, error) {
	if s.confirmed.has(i, x) {
		return nil, nil
	}
	if s.db.Down() || len(i.Pending.Calls) == 0 && i.Outcome == 0 { // for the latter, see paymentIn
		return nil, database.ErrDown
	}
	l := s.ledgerOf(m, i).Essential()
	if len(l.Grants) == 0 {
		return nil, nil
	}
	if syncedGrants(ctx, m, i, l) < len(l.Grants) {
		return nil, database.ErrDown
	}
	var others []write // which may say that a reward has been claimed
	for _, lease := range i.Leases {
		if w := s.spool.get(saveKey(int64(lease))); w != nil {
			others = append(others, w.write)
		}
	}
	for _, y := range i.Pending.Saves {
		if !s.confirmed.has(i, y) && s.paymentIn(m, i, y).Tick == 0 {
			others = append(others, s.saveWrite(m, i, y))
		}
	}
	for _, w := range others {
		if _, err := s.save(ctx, database.Timeout, w, false); err != nil {
			return nil, err
		}
	}
	return l, nil
}

// awaitsSync reports whether a running match has a grant that it may still take back.
func (s *Service) awaitsSync(m *host.Match, i *loop.Info) bool {
	grants := s.indexOf(m, i).grants
	return i.Outcome == 0 && len(grants) > 0 && grants[len(grants)-1].tick > m.Synced()
}

// syncedGrants waits for the ticks of the grants of a ledger, and returns how many their match cannot take back.
func syncedGrants(ctx context.Context, m *host.Match, i *loop.Info, l *store.Ledger) int {
	limit := database.Timeout
	if i.Outcome != 0 {
		limit = receiptWait
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for n, g := range l.Grants {
		if m.AwaitSync(ctx, g.Payment.Tick) != nil && (m.Exit() == host.Running || m.Exit().Remains() != host.Nothing) {
			return n
		}
	}
	return len(l.Grants)
}

// writeLedger is store.Store.WriteLedger.
func (s *Service) writeLedger(ctx context.Context, timeout time.Duration, l *store.Ledger,
	reclaim int64) (receipts []store.Receipt, err error) {
	timeout += time.Duration(len(l.Saves)+len(l.Grants)) * (entryTime + entryRoundTrips*s.db.Store.RoundTrip())
	added := 0
	err = s.WriteFor(ctx, timeout, l.Players(), func(ctx context.Context) (err error) {
		receipts, added, err = s.db.Store.WriteLedger(ctx, l, reclaim)
		return err
	})
	if err != nil {
		return nil, err
	}
	s.granted.Add(uint64(added))
	for k, x := range l.Saves {
		if receipts[k].Retaken {
			s.noteRetaken(x.Player, x.Game, x.Match)
		}
		s.noteSaved(x, receipts[k])
	}
	return receipts, nil
}

// Granted returns the number of grants that this node has added together with saves.
func (s *Service) Granted() uint64 { return s.granted.Load() }

// spooledLedger is the ledger of a match that has stopped.
type spooledLedger struct {
	store.Ledger
	ID string `json:"id"` // of that stop
}

func (l *spooledLedger) saveWrite(k int) write {
	return write{Save: l.Saves[k], ledger: func(context.Context) (*store.Ledger, error) { return l.Essential(), nil }}
}

// KeepGrants puts the pending grants of a match that has stopped into the spool. They keep their keys, so their calls
// may go on, or run again.
func (s *Service) KeepGrants(m *host.Match) {
	if m.Config().World && m.Exit() != host.Ended { // as in Ended
		return
	}
	if err := s.spoolLedger(s.cfg.Peers.Life(), m, m.Info()); err != nil {
		s.cfg.Log.Error("grants of a match not spooled: they may be lost if this node stops",
			"match", m.ID(), "err", err)
	}
}

func (s *Service) spoolLedger(ctx context.Context, m *host.Match, i *loop.Info) error {
	if !s.spoolsLedger(i) {
		return nil
	}
	l := s.ledgerOf(m, i)
	if l = firstGrants(l, syncedGrants(ctx, m, i, l)); len(l.Grants) == 0 {
		return nil
	}
	for n := range l.Grants {
		l.Grants[n].Orphan = m.Exit() == host.Ended // a lost match may yet turn up
	}
	id := fmt.Sprintln(i.ID, i.Epoch, i.Tick, m.Exit(), len(l.Grants))
	kept, err := s.spool.put(write{Ledger: &spooledLedger{*l, id}, Time: time.Now().UnixNano()})
	if err == nil {
		s.replicate(ctx, []*spooled{kept})
	}
	return err
}

func (s *Service) spoolsLedger(i *loop.Info) bool { return len(i.Pending.Calls) > 0 }

// firstGrants cuts a ledger to at most n grants. If that separates a payment from its grant, all payments stay with the
// match's stored state.
func firstGrants(l *store.Ledger, n int) *store.Ledger {
	hasPayers := func(g store.LedgerGrant) bool { return len(g.Payers) > 0 }
	if slices.ContainsFunc(l.Grants[n:], hasPayers) {
		return &store.Ledger{Grants: l.Grants[:min(n, slices.IndexFunc(l.Grants, hasPayers))]}
	}
	return &store.Ledger{Saves: l.Saves, Grants: l.Grants[:n]}
}

// applyLedger decides on the grants of a spooled ledger. After an error, the next call goes on where it has stopped.
func (s *Service) applyLedger(ctx context.Context, timeout time.Duration, w *spooled) (err error) {
	l := w.Ledger
	var receipts []store.Receipt
	if len(l.Saves) > 0 {
		if receipts, err = s.writeLedger(ctx, timeout, l.Essential(), 0); err != nil {
			return err
		}
	}
	type payment struct {
		store.Payment
		save int
	}
	forfeited := map[payment]bool{} // each decision may write the ledger
	for n := int(w.decided.Load()); n < len(l.Grants); n++ {
		g := l.Grants[n]
		for _, k := range g.Payers {
			p := payment{g.Payment, k}
			if _, decided := forfeited[p]; !decided && !receipts[k].Leased {
				if forfeited[p], err = s.decide(ctx, timeout, l.saveWrite(k), g.Payment, absent); err != nil {
					return err
				}
			}
			if forfeited[p] {
				g.Refusal = store.StaleSave
			}
		}
		if err := s.cfg.AddGrant(ctx, timeout, g.Sending); err != nil {
			return err
		}
		w.decided.Store(int32(n + 1))
	}
	return nil
}
