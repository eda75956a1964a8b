package saves

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/backoff"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
)

// A seat that has yielded its save gets the current one when its player returns, or when no other seat has it. If
// events have waited for it for loop.SaveWait, it takes the save as an entry does.

const (
	renewEvery = time.Second // a node looks for saves that have become free
	renewBatch = 16          // seats at once
)

// yieldedLease returns the lease that a player's seat has given up, or 0.
func yieldedLease(i *loop.Info, player string) uint64 {
	if k := slices.Index(i.Present, player); k >= 0 && i.Outcome == 0 && slices.Contains(i.Yielded, i.Leases[k]) {
		return i.Leases[k]
	}
	return 0
}

// renew gives the seat that has yielded a lease the current save, in the next tick.
func (s *Service) renew(ctx context.Context, m *netcode.Match, player string, how entry, found survey) error {
	i := m.Info()
	if k, hosted := pendingSave(i, how.yielded), s.host.Get(i.ID); k >= 0 && hosted != nil {
		if err := s.apply(ctx, s.saveWrite(hosted, i, i.Pending.Saves[k])); err != nil {
			return err
		}
	}
	who := journal.Join{ID: player}
	if err := s.loadSave(ctx, m, &who, how, found); err == errSeated { // another call has renewed it
		return nil
	} else if err != nil {
		return err
	}
	if err := s.checkSize(m, &who); err != nil {
		return err
	}
	return m.Renew(how.yielded, who)
}

func pendingSave(i *loop.Info, lease uint64) int {
	return slices.IndexFunc(i.Pending.Saves, func(x loop.Save) bool { return x.Lease == lease })
}

// renewIfFree renews a player's seat if it has yielded, and no other seat has the save. If the player is connected to
// this one, it also takes the save from a seat to which they are not, provided that that stays.
func (s *Service) renewIfFree(ctx context.Context, m *netcode.Match, player string, online bool) {
	if lease := yieldedLease(m.Info(), player); lease != 0 {
		s.renewUnasked(ctx, m, player, entry{yielded: lease, online: online})
	}
}

func (s *Service) renewUnasked(ctx context.Context, m *netcode.Match, player string, how entry) {
	ctx, cancel := context.WithTimeout(ctx, database.Timeout)
	defer cancel()
	found := s.survey(ctx, player)
	keeps := func(x surveyedSeat) bool { return !how.overdue && (!how.online || !x.Idle) }
	name := s.saveName(m.Info())
	if found.skipped || slices.ContainsFunc(found.seatsOutside(m.ID(), name), keeps) {
		return
	}
	ended, err := s.hasEnded(ctx, m.Info(), player, how.yielded) // the seat of a deleted player is known by its lease
	switch {                                                     // after an error, renewSeats tries again
	case err != nil:
	case !ended:
		how.unasked = !how.overdue
		_ = s.renew(ctx, m, player, how, found)
	case awaited(m.Info(), how.yielded) >= 0:
		_ = m.Forfeit(how.yielded)
	}
}

// awaited returns the index of a lease in Info.Awaited, or -1.
func awaited(i *loop.Info, lease uint64) int {
	return slices.IndexFunc(i.Awaited, func(x loop.AwaitedSave) bool { return x.Lease == lease })
}

// renewSeats is renewIfFree for all seats of this node, and for the saves that events wait for.
func (s *Service) renewSeats(ctx context.Context) {
	var work []func()
	for _, m := range s.host.All() {
		i := m.Info()
		for _, lease := range i.Yielded {
			k, w := slices.Index(i.Leases, lease), awaited(i, lease)
			if w >= 0 && (k < 0 || i.Awaited[w].Overdue) && i.Outcome == 0 {
				x := i.Awaited[w]
				how := entry{yielded: lease, overdue: x.Overdue}
				work = append(work, func() { s.renewUnasked(ctx, m.Match, x.ID, how) })
			} else if k >= 0 {
				work = append(work, func() { s.renewIfFree(ctx, m.Match, i.Present[k], i.Roster[k].Online) })
			}
		}
	}
	inParallel(work)
}

func inParallel(work []func()) {
	for batch := range slices.Chunk(work, renewBatch) {
		var running sync.WaitGroup
		for _, f := range batch {
			running.Go(f)
		}
		running.Wait()
	}
}

// checksLeases reports whether Restored has anything to do for a match.
func checksLeases(m *netcode.Match) bool {
	cfg := m.Config()
	return cfg.Restored && cfg.Game.Saves && cfg.Progress && m.Yields()
}

// Restored is host.Config.Restored. Other matches may have had the saves of a match that did not run, so it has those
// seats yield, and renews all that it can. If the database does not answer in time, the match runs with the leases
// that it has until it does.
func (s *Service) Restored(m *host.Match) {
	if !checksLeases(m.Match) {
		return
	}
	i, p := m.Info(), s.cfg.Peers
	ctx, cancel := p.Within(2 * s.db.BriefTimeout())
	defer cancel()
	var work []func()
	for k, lease := range i.Leases {
		if lease == 0 {
			continue
		}
		work = append(work, func() {
			player, yielded := i.Present[k], slices.Contains(i.Yielded, lease)
			if !yielded {
				var err error
				if yielded, err = s.checkLease(ctx, m, player, lease); err != nil {
					p.Go(func() { s.checkLeaseLater(m, player, lease) })
				}
			}
			if yielded && pendingSave(i, lease) < 0 { // that may have to wait for a tick
				s.renewUnasked(ctx, m.Match, player, entry{yielded: lease})
			}
		})
	}
	inParallel(work)
}

// checkLease has a seat yield if another match has had its save.
func (s *Service) checkLease(ctx context.Context, m *host.Match, player string, lease uint64) (yields bool, err error) {
	var kept bool
	err = s.db.Write(ctx, func(ctx context.Context) (err error) {
		held := store.Lease{Match: m.ID(), Lease: int64(lease)}
		kept, err = s.db.Store.Resume(ctx, player, s.saveName(m.Info()), held)
		return err
	})
	if err != nil || kept {
		return false, err
	}
	return true, m.Yield(lease)
}

func (s *Service) checkLeaseLater(m *host.Match, player string, lease uint64) {
	ctx := s.cfg.Peers.Life()
	for range backoff.Attempts(ctx, database.RetryEvery, compareEvery) {
		if s.host.Get(m.ID()) != m || !holds(m.Info(), lease) {
			return
		}
		if _, err := s.checkLease(ctx, m, player, lease); err == nil {
			return
		}
	}
}

// awaitRestored waits until the Info of a match shows what Restored has done to a player's seat. The error is for the
// player to read.
func (s *Service) awaitRestored(ctx context.Context, m *netcode.Match, player string) error {
	if !checksLeases(m) || !m.Info().Seated(player) {
		return nil
	}
	hosted := s.host.Get(m.ID())
	if hosted == nil { // it is just starting or leaving
		return netcode.ErrBusy
	}
	hosted.Refresh(hosted.First + 1)
	if _, err := hosted.AwaitTick(ctx, hosted.First+1); err != nil {
		return netcode.ErrBusy
	}
	return nil
}
