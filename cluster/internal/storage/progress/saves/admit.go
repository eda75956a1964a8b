package saves

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/backoff"
	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
)

// DeletedText is what a player reads who is removed from a match because of their deletion.
const DeletedText = "your data has been deleted"

// saveUnavailable makes a client try again.
type saveUnavailable struct{}

func (saveUnavailable) Error() string { return "your saved progress cannot be loaded right now" }
func (saveUnavailable) Unwrap() error { return netcode.ErrBusy }

var (
	errSaveHeld = lockout.Mark(lockout.SaveHeld, saveHeld{})
	errSaveSize = lockout.Mark(lockout.SaveTooLarge, errors.New("your saved progress is too large for this match"))
	errMovedOn  = errors.New(loop.EvictedText)
)

// saveHeld makes a client try again.
type saveHeld struct{ saveUnavailable }

func (saveHeld) Error() string { return "your saved progress is in a world that is closed right now" }

// Admit loads the save of a player who connects to a match. The error is for the player to read.
func (s *Service) Admit(ctx context.Context, m *netcode.Match, a *loop.Attach) error {
	if a.Who.Spectator {
		return nil
	}
	if a.Resume { // a client does that by itself, also in a tab that nobody looks at
		s.renewIfFree(ctx, m, a.Who.ID, true)
		return s.checkMovedOn(ctx, m, a.Who.ID)
	}
	if cfg := m.Config(); !cfg.Game.Saves || !cfg.Progress || a.Who.Bot {
		s.noteVisit(ctx, s.visit(m.Info(), a.Who.ID))
		return nil
	}
	if err := s.awaitRestored(ctx, m, a.Who.ID); err != nil {
		return err
	}
	ask := sync.OnceValue(func() survey { return s.survey(ctx, a.Who.ID) })
	if !m.Info().Seated(a.Who.ID) { // a seated player may need none
		ask() // before the turn, for which others wait
	}
	err := s.enter(ctx, func(ctx context.Context) error {
		i, id := m.Info(), a.Who.ID
		how := entry{visit: s.visit(i, id)}
		if slices.Contains(i.Leaving, id) {
			return s.finishLeave(ctx, m, i, id, how, ask)
		}
		if i.Seated(id) {
			if err := s.replaceStaleSeat(ctx, i, a); err != nil {
				return err
			}
			if a.Seated = a.Replace == 0; a.Seated {
				return s.returnToSeat(ctx, m, i, id, how, ask)
			}
		}
		err := s.loadSave(ctx, m, &a.Who, how, ask())
		if a.Seated = err == errSeated; a.Seated {
			s.noteVisit(ctx, how.visit)
			return nil
		}
		return err
	})
	if err != nil {
		return err
	}
	return s.checkSize(m, &a.Who)
}

// checkMovedOn refuses the resume of a seat that is gone, if its player plays another match with the save. The client
// would otherwise enter again, and evict them there. Only the node that has evicted a seat remembers that.
func (s *Service) checkMovedOn(ctx context.Context, m *netcode.Match, player string) error {
	i := m.Info()
	if !m.Config().Game.Saves || i.Seated(player) || !slices.Contains(i.Leavers, player) { // a spectator is no leaver
		return nil
	}
	playing := func(x surveyedSeat) bool { return !x.Idle }
	if slices.ContainsFunc(s.survey(ctx, player).seatsOutside(i.ID, s.saveName(i)), playing) {
		return errMovedOn
	}
	return nil
}

// returnToSeat admits a player who has a seat. That keeps its save and its lease, unless it has yielded them.
func (s *Service) returnToSeat(ctx context.Context, m *netcode.Match, i *loop.Info, id string, how entry,
	ask func() survey) error {
	if how.yielded = yieldedLease(i, id); how.yielded != 0 {
		return s.renew(ctx, m, id, how, ask())
	}
	if slices.ContainsFunc(i.Inbound, func(in loop.Inbound) bool { return in.ID == id }) { // its transfer was the visit
		return nil
	}
	s.noteVisit(ctx, how.visit)
	if m.Config().World || m.Yields() {
		return nil
	}
	return s.flushSave(ctx, id, s.saveName(i), absent, ask()) // the seat may have a save that is deferred
}

// finishLeave gives a player's save back to their leave, if that waits for it. They get a new seat only after it.
func (s *Service) finishLeave(ctx context.Context, m *netcode.Match, i *loop.Info, id string, how entry,
	ask func() survey) error {
	k := slices.IndexFunc(i.Awaited, func(x loop.AwaitedSave) bool { return x.ID == id })
	if k < 0 {
		return errSaveInUse
	}
	how.yielded = i.Awaited[k].Lease
	if ended, err := s.hasEnded(ctx, i, id, how.yielded); ended || err != nil { // renewSeats forfeits it
		return cmp.Or(err, errSaveInUse)
	}
	return cmp.Or(s.renew(ctx, m, id, how, ask()), errSaveInUse)
}

func (s *Service) visit(i *loop.Info, id string) store.Visit {
	v := store.Visit{Player: id, Match: i.ID, Round: i.Round, Time: time.Now()}
	left := func(x string) bool { return slices.Contains(i.Leavers, x) && s.players.Owner(x) == s.players.Owner(id) }
	if i.Seated(id) || slices.ContainsFunc(s.players.IDs(id), left) {
		v.Round++ // the round may have points from before a deletion
	}
	return v
}

// enter runs the queries of an entry, and turns a failure into an error for the player.
func (s *Service) enter(ctx context.Context, load func(context.Context) error) error {
	began := time.Now()
	err := s.db.AsEntry(ctx, load)
	if err == nil || err == errSaveInUse || err == errLeftPaused || err == errSaveSize || errors.Is(err, errBound) {
		return err
	}
	if errors.Is(err, store.ErrFenced) { // the next attempt may find the world's owner
		return netcode.ErrBusy
	}
	if reason := lockout.Of(err); reason == lockout.Unloadable || reason == lockout.WorldFailed {
		return errSaveHeld
	}
	if !errors.Is(ctx.Err(), context.Canceled) { // by a shutdown
		s.refused.Add(1)
		s.db.Note(database.EntryRefused, "players wait to enter because their saves cannot be loaded in time",
			database.Explain(cmp.Or(ctx.Err(), database.Cause(err), err), "an entry", began))
	}
	return lockout.Mark(lockout.SaveUnavailable, saveUnavailable{})
}

// replaceStaleSeat asks for a new seat if the lease of the player's has ended for good. A new lease alone would let the
// game store what it has read from a save that was deleted or has changed.
func (s *Service) replaceStaleSeat(ctx context.Context, i *loop.Info, a *loop.Attach) error {
	lease := i.Leases[slices.Index(i.Present, a.Who.ID)]
	ended, err := s.hasEnded(ctx, i, a.Who.ID, lease)
	if ended && err == nil {
		a.Replace = lease
	}
	return err
}

// hasEnded is store.Store.HasEnded for a seat of a match.
func (s *Service) hasEnded(ctx context.Context, i *loop.Info, player string, lease uint64) (ended bool, err error) {
	err = s.db.Read(ctx, func(ctx context.Context) (err error) {
		ended, err = s.db.Store.HasEnded(ctx, player, s.saveName(i), store.Lease{Match: i.ID, Lease: int64(lease)})
		return err
	})
	return ended, err
}

// LoadSaves fills in the saves and leases of the players that a transfer brings to a match, and returns those whom the
// match can seat. Not among them are a deleted player, and one who would become the leaver of another match. A seat
// that has yielded gets its save back, which the arrival may change. The error is an vocab.ErrUnreachable.
func (s *Service) LoadSaves(ctx context.Context, m *netcode.Match, players []journal.Join) ([]journal.Join, error) {
	errs, deleted := make([]error, len(players)), make([]string, len(players))
	bound := make([]string, len(players))
	var loads sync.WaitGroup
	for k := range players {
		who, i := &players[k], m.Info()
		yielded := yieldedLease(i, who.ID)
		if !who.Bot && !i.Seated(who.ID) || yielded != 0 {
			loads.Go(func() {
				found := s.survey(ctx, who.ID)
				errs[k] = s.enter(ctx, func(ctx context.Context) error {
					how := entry{visit: s.visit(i, who.ID), transferred: true, yielded: yielded}
					switch err := s.loadArrival(ctx, m, who, how, found); {
					case errors.Is(err, store.ErrDeleted):
						deleted[k] = who.ID
					case errors.Is(err, errBound):
						bound[k] = who.ID
					case err != errSeated && err != errSaveSize:
						return err
					}
					return nil
				})
			})
		}
	}
	if loads.Wait(); cmp.Or(errs...) != nil {
		return nil, database.ErrDown
	}
	return slices.DeleteFunc(players, func(who journal.Join) bool {
		if slices.Contains(deleted, who.ID) {
			_ = m.Forget(who.ID, DeletedText) // or else when the match next comes to a node
			return true
		}
		return slices.Contains(bound, who.ID) || s.checkSize(m, &who) != nil
	}), nil
}

// loadArrival is loadSave for a player who needs a seat, and renew for one whose seat has yielded.
func (s *Service) loadArrival(ctx context.Context, m *netcode.Match, who *journal.Join, how entry, found survey) error {
	if how.yielded == 0 {
		return s.loadSave(ctx, m, who, how, found)
	}
	if ended, err := s.hasEnded(ctx, m.Info(), who.ID, how.yielded); ended || err != nil { // Admit replaces that seat
		return err
	}
	return s.renew(ctx, m, who.ID, how, found)
}

func (s *Service) checkSize(m *netcode.Match, who *journal.Join) error {
	data, _ := journal.SplitSave(who.Save)
	if head := m.Header(); len(data) <= head.SaveLimitFor(len(data)) && len(who.Save) <= game.MaxLargeSave {
		return nil
	}
	s.cfg.Log.Warn("player not admitted: their save is too large for the match's format",
		"match", m.ID(), "player", who.ID, "bytes", len(who.Save))
	return errSaveSize
}

// entry says how a player comes to a match.
type entry struct {
	visit       store.Visit
	transferred bool

	yielded uint64 // the lease that their seat in the match has given up, or 0 if they need a new seat
	unasked bool   // the player has not entered, so no match that they may be playing loses the save
	online  bool   // with unasked: they are connected to this match
	overdue bool   // the player has not entered, but events have waited so long that it is as if they had
}

// maxAttempts bounds how often an entry starts over, because another one has overtaken it or a seat has not let go.
const maxAttempts = 4

// loadSave takes a player's save from all other seats, notes their visit, and fills in the save and a new lease.
// Besides those of the store, its errors are errSeated, errSaveInUse, errLeftPaused and errBound.
func (s *Service) loadSave(ctx context.Context, m *netcode.Match, who *journal.Join, how entry,
	found survey) (err error) {
	i, attempts := m.Info(), 0
	for range backoff.Attempts(ctx, 20*time.Millisecond, 200*time.Millisecond) {
		var seen store.Holding
		if seen, err = s.evictHolders(ctx, m, who.ID, how, found); err == nil {
			err = s.takeLease(ctx, i, who, how, &seen)
		}
		if errors.Is(err, store.ErrOvertaken) {
			err = errSaveInUse
		}
		_, held := errors.AsType[store.HeldError](err)
		if attempts++; err != errSaveInUse && !held || how.unasked || attempts == maxAttempts {
			break
		}
	}
	if err == nil && !m.Config().World {
		s.arrivals.add(arrival{m: m, player: who.ID, lease: int64(who.Lease), until: time.Now().Add(seatTimeout)})
	}
	return err
}

// takeLease fails with a store.HeldError while a world holds the save, and with store.ErrOvertaken, store.ErrFenced and
// store.ErrDeleted.
func (s *Service) takeLease(ctx context.Context, i *loop.Info, who *journal.Join, how entry,
	seen *store.Holding) error {
	m, take := s.host.Get(i.ID), s.db.Store.Enter
	x := store.Entrant{Player: who.ID, Name: who.Name, Game: s.saveName(i), Match: i.ID, Transferred: how.transferred}
	x.Private, x.Grants = m == nil || s.cfg.Private(i.ID, m.Labels), s.getsGrants(x.Game)
	x.Round = how.visit.Round
	x.Time = how.visit.Time
	x.Seen = seen
	x.Transferred = x.Transferred || how.unasked || how.overdue
	if names.IsWorld(i.ID) {
		take = s.db.Store.Hold
		if m == nil || m.Revives() { // a world in a data folder has no row
			x.Term = i.Epoch
		}
	}
	var refused error
	err := s.db.Write(ctx, func(ctx context.Context) error {
		save, lease, err := take(ctx, x)
		_, held := errors.AsType[store.HeldError](err)
		if held || errors.Is(err, store.ErrDeleted) || errors.Is(err, store.ErrOvertaken) ||
			errors.Is(err, store.ErrFenced) {
			refused, err = err, nil
		}
		who.Save, who.Lease = s.marked(i, save), uint64(lease)
		who.Receipts = packReceipts(save.Receipts)
		return err
	})
	return cmp.Or(err, refused)
}
