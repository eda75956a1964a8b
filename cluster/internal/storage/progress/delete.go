package progress

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/netcode"
)

const (
	deletionsEvery = 5 * time.Second  // a node looks for deletions that another has not followed up
	hookTimeout    = time.Minute      // of Config.Deleted
	hookWait       = 5 * time.Second  // of Delete for it; clients wait 10 s for the answer
	maxHookPause   = 10 * time.Minute // between its attempts
	entryWait      = 5 * time.Minute  // of the deleted player for its success
	silenceTime    = time.Minute      // that it waits for silent nodes; their matches have moved by then
)

// Delete removes the data of all of a player's ids and the links between them, and ends their sessions on the nodes
// that answer.
func (s *Service) Delete(ctx context.Context, player string) error {
	s.players.TryLoad(ctx, player)
	if s.cfg.Deleting != nil {
		s.cfg.Deleting(ctx, s.players.IDs(player))
	}
	var x store.Deletion
	err := s.DB.Write(ctx, func(ctx context.Context) (err error) {
		if x, err = s.DB.Store.DeleteAndNote(ctx, s.players.IDs(player), s.cfg.Deleted != nil); err != nil {
			return err
		}
		s.reserveFollowUp(ctx, x.ID, hookWait)
		s.pages.clear()
		s.unerased.Store(true)
		_ = s.DB.Store.Truncate(ctx) // erase tries again
		return nil
	})
	if err != nil {
		return err
	}
	s.players.Cut(s.cfg.Peers.Life(), x.Players)
	_ = s.tellDeletion(s.cfg.Peers.Life(), forgetRequest{Players: x.Players, Fresh: true}) // followUp does it again
	_ = s.DB.Read(ctx, func(ctx context.Context) error { s.reserveFollowUp(ctx, x.ID, 0); return nil })
	s.startFollowUp(ctx)
	return nil
}

// RepeatDeletions has Config.Deleted run again for the deleted players among some ids, which a restored world has
// brought back. It spares those who have played since, whose new data the function would remove too.
func (s *Service) RepeatDeletions(ctx context.Context, ids []string) error {
	s.Saves.Settle(ctx) // visits decide who has come back
	due := false
	for batch := range slices.Chunk(ids, 2000) {
		err := s.DB.Write(ctx, func(ctx context.Context) error {
			found, err := s.DB.Store.RepeatDeletions(ctx, batch)
			due = due || found
			return err
		})
		if err != nil {
			return err
		}
	}
	if due {
		s.startFollowUp(ctx)
	}
	return nil
}

// stillDeleting makes a client try again.
type stillDeleting struct{}

func (stillDeleting) Error() string { return "your earlier data is still being deleted" }
func (stillDeleting) Unwrap() error { return netcode.ErrBusy }

// deletingList is a copy of the ids for which Config.Deleted has yet to succeed, so that other players enter without a
// query. It is immutable. The zero value is outdated.
type deletingList struct {
	ids  map[string]bool
	read time.Time
}

// Deleting returns an error for a player to read while Config.Deleted has yet to succeed for them, and so would also
// remove what they make. It is nil after entryWait, and during an outage, through which games without saves stay open.
func (s *Service) Deleting(ctx context.Context, player string) error {
	if s == nil || s.cfg.Deleted == nil {
		return nil
	}
	list, ids := s.deleting.Load(), s.players.IDs(player)
	if time.Since(list.read) > deletionsEvery || list.has(ids) {
		list = s.reloadDeleting(ctx, list)
	}
	if !list.has(ids) {
		return nil
	}
	return lockout.Mark(lockout.Deleting, stillDeleting{})
}

func (l *deletingList) has(ids []string) bool {
	return slices.ContainsFunc(ids, func(id string) bool { return l.ids[id] })
}

// reloadDeleting returns an empty list if the store does not respond.
func (s *Service) reloadDeleting(ctx context.Context, old *deletingList) *deletingList {
	ctx, cancel := context.WithTimeout(ctx, s.DB.BriefTimeout())
	defer cancel()
	list := &deletingList{read: time.Now()}
	err := s.DB.Briefly(ctx, func(ctx context.Context) (err error) {
		list.ids, err = s.DB.Store.Deleting(ctx, entryWait)
		return err
	})
	if err != nil {
		return &deletingList{}
	}
	s.deleting.CompareAndSwap(old, list) // unless the node has learned of a deletion meanwhile
	return list
}

// deletionKey is the key of a deletion's time, in the context of Config.Deleted.
type deletionKey struct{}

// Spares reports whether ctx is that of Config.Deleted, and the player may have come back when something was
// created. Half of entryWait is a margin for the clocks of other nodes.
func Spares(ctx context.Context, created time.Time) bool {
	deleted, ok := ctx.Value(deletionKey{}).(time.Time)
	return ok && created.After(deleted.Add(entryWait/2))
}

// reserveFollowUp keeps other nodes from running Config.Deleted for a time, since only this one's can be waited for.
func (s *Service) reserveFollowUp(ctx context.Context, deletion int64, d time.Duration) {
	if s.cfg.Deleted != nil {
		_ = s.DB.Store.PostponeDeletion(ctx, deletion, d) // it runs in any case
	}
}

func (s *Service) wakeFollowUp() {
	select {
	case s.deletions <- make(chan struct{}):
	default:
	}
}

// startFollowUp waits a while for Config.Deleted, so that the player can usually play again at once.
func (s *Service) startFollowUp(ctx context.Context) {
	if s.cfg.Deleted == nil {
		s.wakeFollowUp()
		return
	}
	done := make(chan struct{})
	ctx, cancel := context.WithTimeout(ctx, hookWait)
	defer cancel()
	select {
	case s.deletions <- done:
	case <-ctx.Done():
	}
	select {
	case <-done:
	case <-ctx.Done():
	}
}

// followDeletions takes the deletions that are due, one at a time, until the node ends.
func (s *Service) followDeletions() {
	ctx := s.cfg.Peers.Life()
	for {
		done := make(chan struct{})
		select {
		case <-ctx.Done():
			return
		case done = <-s.deletions:
		case <-time.After(deletionsEvery):
		}
		for s.followUp(ctx) {
		}
		close(done)
	}
}

// followUp reports whether there was a deletion. If the node or the database fails, it is due again later.
func (s *Service) followUp(ctx context.Context) bool {
	var x *store.Deletion
	err := s.DB.Read(ctx, func(ctx context.Context) (err error) { // it reports outages itself
		x, err = s.DB.Store.TakeDeletion(ctx, s.cfg.Deleted != nil, hookTimeout+4*peers.CallTime)
		return err
	})
	if err != nil || x == nil {
		return false
	}
	limited, cancel := context.WithTimeout(ctx, 3*peers.CallTime)
	err = s.endSessions(limited, x.Players)
	cancel()
	if err == nil || time.Since(x.Time) > silenceTime {
		err = s.runHook(context.WithValue(ctx, deletionKey{}, x.Time), x.Players)
	}
	finish := func(ctx context.Context) error {
		defer s.unerased.Store(true)
		return s.DB.Store.FinishDeletion(ctx, x.ID)
	}
	if err != nil {
		pause := min(max(time.Since(x.Time)/2, time.Second), maxHookPause)
		finish = func(ctx context.Context) error { return s.DB.Store.PostponeDeletion(ctx, x.ID, pause) }
	}
	return s.DB.Write(ctx, finish) == nil
}

func (s *Service) runHook(ctx context.Context, ids []string) (err error) {
	if s.cfg.Deleted == nil {
		return nil
	}
	limited, cancel := context.WithTimeout(ctx, hookTimeout)
	defer cancel()
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v", p)
		}
		if err != nil && ctx.Err() == nil {
			s.hookFailures.Add(1)
			s.DB.Note(database.HookFailed, "OnDelete has failed, and runs again later", err)
		}
	}()
	return s.cfg.Deleted(limited, ids)
}

// eraser returns a function that calls erase, but rarely if that takes long, since writers wait for it: 10 s after a
// run of 100 ms, 17 minutes after one of 1 s, and at least once a day.
func (s *Service) eraser() func(context.Context) {
	var next time.Time
	return func(ctx context.Context) {
		if began := time.Now(); !began.Before(next) {
			s.erase(ctx)
			took := min(time.Since(began), time.Minute)
			next = began.Add(min(took*time.Duration(took.Milliseconds()), 24*time.Hour))
		}
	}
}

// erase removes what the files of SQLite still have of deleted players.
func (s *Service) erase(ctx context.Context) {
	if !s.unerased.Swap(false) {
		return
	}
	err := s.DB.Store.Erase(ctx)
	if err != nil {
		s.unerased.Store(true)
	}
	if failed := err != nil && ctx.Err() == nil; !s.eraseFailed.Swap(failed) && failed {
		s.cfg.Log.Warn("cannot erase deleted players from the store's file; retrying", "err", err)
	}
}
