package saves

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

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
)

// saveHeld makes a client try again.
type saveHeld struct{ saveUnavailable }

func (saveHeld) Error() string { return "your saved progress is in a world that is closed right now" }

// Admit loads the save of a player who connects to a match. The error is for the player to read.
func (s *Service) Admit(ctx context.Context, m *netcode.Match, a *loop.Attach) error {
	if a.Resume || a.Who.Spectator {
		return nil
	}
	if cfg := m.Config(); !cfg.Game.Saves || !cfg.Progress || a.Who.Bot {
		s.noteVisit(ctx, s.visit(m.Info(), a.Who.ID))
		return nil
	}
	ask := sync.OnceValue(func() survey { return s.survey(ctx, a.Who.ID) })
	if !m.Info().Seated(a.Who.ID) { // a seated player may need none
		ask() // before the turn, for which others wait
	}
	err := s.enter(ctx, func(ctx context.Context) error {
		i, id := m.Info(), a.Who.ID
		visit, seated := s.visit(i, id), i.Seated(id)
		if seated {
			if err := s.replaceStaleSeat(ctx, i, a); err != nil {
				return err
			}
			seated = a.Replace == 0
		}
		arrived := slices.ContainsFunc(i.Inbound, func(in loop.Inbound) bool { return in.ID == id })
		if a.Seated = seated && arrived; a.Seated { // a transfer has loaded the save, and noted the visit
			return nil
		}
		return s.loadSave(ctx, m, &a.Who, entry{visit: visit, seated: seated}, ask)
	})
	if err != nil {
		return err
	}
	return s.checkSize(m, &a.Who)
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
	if err == nil {
		return nil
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
	return s.db.Read(ctx, func(ctx context.Context) error {
		ended, err := s.db.Store.HasEnded(ctx, a.Who.ID, s.saveName(i), store.Lease{Match: i.ID, Lease: int64(lease)})
		if ended && err == nil {
			a.Replace = lease
		}
		return err
	})
}

// LoadSaves fills in the saves and leases of the players that a transfer brings to a match, and returns those whom the
// match can seat. A deleted player is not among them. The error is an admin.ErrUnreachable.
func (s *Service) LoadSaves(ctx context.Context, m *netcode.Match, players []journal.Join) ([]journal.Join, error) {
	errs, deleted := make([]error, len(players)), make([]string, len(players))
	var loads sync.WaitGroup
	for k := range players {
		who, i := &players[k], m.Info()
		if !who.Bot && !i.Seated(who.ID) {
			loads.Go(func() {
				found := s.survey(ctx, who.ID)
				errs[k] = s.enter(ctx, func(ctx context.Context) error {
					how := entry{visit: s.visit(i, who.ID), transferred: true}
					err := s.loadSave(ctx, m, who, how, func() survey { return found })
					if errors.Is(err, store.ErrDeleted) {
						deleted[k] = who.ID
						return nil
					}
					return err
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
		return s.checkSize(m, &who) != nil
	}), nil
}

func (s *Service) checkSize(m *netcode.Match, who *journal.Join) error {
	data, _ := journal.SplitSave(who.Save)
	if head := m.Header(); len(data) <= head.SaveLimit() && len(who.Save) <= game.MaxLargeSave {
		return nil
	}
	s.cfg.Log.Warn("player not admitted: their save requires Def.LargeSaves",
		"match", m.ID(), "player", who.ID, "bytes", len(who.Save))
	return errSaveSize
}

// entry says how a player comes to a match.
type entry struct {
	visit               store.Visit
	seated, transferred bool
}

// loadSave notes a player's visit, and fills in their save and lease. A seat keeps those that it has, so for a seated
// player they matter only if the seat expires in this instant. A world then makes the player enter again.
func (s *Service) loadSave(ctx context.Context, m *netcode.Match, who *journal.Join, how entry,
	ask func() survey) error {
	i, world, seated := m.Info(), m.Config().World, how.seated
	var err error
	switch {
	case world && seated:
		s.noteVisit(ctx, how.visit)
		return nil
	case world:
		var here bool
		if here, err = s.evictHolders(ctx, who.ID, i, ask()); here {
			s.noteVisit(ctx, how.visit)
			return nil
		}
	case seated:
		err = s.flushSave(ctx, who.ID, s.saveName(i), absent, ask())
	default: // a new seat takes the lease from one that is only held
		err = s.flushSave(ctx, who.ID, s.saveName(i), offline, ask())
	}
	if err == nil {
		err = s.takeLease(ctx, i, who, how)
	}
	if held, ok := errors.AsType[store.HeldError](err); ok && held.Match != i.ID {
		in := flushRequest{Lease: store.Lease(held), Player: who.ID, Game: s.saveName(i), Evict: true}
		if _, err = s.reclaim(ctx, in); err == nil {
			err = s.takeLease(ctx, i, who, how)
		}
	}
	if err == nil && !seated && !world {
		s.arrivals.add(arrival{m: m, player: who.ID, lease: int64(who.Lease), until: time.Now().Add(seatTimeout)})
	}
	return err
}

// takeLease fails with a store.HeldError while a world holds the save, and with store.ErrDeleted.
func (s *Service) takeLease(ctx context.Context, i *loop.Info, who *journal.Join, how entry) error {
	m, take := s.host.Get(i.ID), s.db.Store.Enter
	x := store.Entrant{Player: who.ID, Name: who.Name, Game: s.saveName(i), Match: i.ID, Transferred: how.transferred}
	x.Private, x.Grants = m == nil || s.cfg.Private(i.ID, m.Labels), s.getsGrants(x.Game)
	x.Round, x.Time = how.visit.Round, how.visit.Time
	if how.seated { // the token, and so the name, may be of another id than the seat
		x.Name = ""
	}
	if names.IsWorld(i.ID) {
		take = s.db.Store.Hold
	}
	var refused error
	err := s.db.Write(ctx, func(ctx context.Context) error {
		save, lease, err := take(ctx, x)
		if _, held := errors.AsType[store.HeldError](err); held || errors.Is(err, store.ErrDeleted) {
			refused, err = err, nil
		}
		who.Save, who.Lease = s.marked(i, save), uint64(lease)
		who.Receipts = packReceipts(save.Receipts)
		return err
	})
	return cmp.Or(err, refused)
}
