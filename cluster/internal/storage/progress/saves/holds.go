package saves

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// A world can go back to its last checkpoint. So that nothing is then both in the world and in a save, a world writes a
// save only after a checkpoint that has it, and nobody else gets the save until the world has released its lease. It
// does that after a checkpoint in which the player has no seat.

// reclaim has a match write a save, and returns the player's presence there. A world is woken or revived for that, and
// releases its lease unless the player has a seat. With in.Evict the seat gives the save up; see loop.Match.Revoke.
func (s *Service) reclaim(ctx context.Context, in flushRequest) (presence, error) {
	found, err := routing.CallOwner(ctx, s.router, in.Match, reclaimMethod, in)
	if names.IsWorld(in.Match) && lockout.Of(err) == lockout.Unloadable && s.free(ctx, in) {
		return absent, nil
	}
	if !errors.Is(err, vocab.ErrNotFound) && !errors.Is(err, vocab.ErrOver) {
		return found, err
	}
	if _, err = s.flushNodes(ctx, in); err != nil || !names.IsWorld(in.Match) { // the spool may have its last write
		return absent, err
	}
	return absent, s.apply(ctx, release(in))
}

// freeEvery is the pause after a failure to take the saves out of a world.
const freeEvery = 5 * time.Second

// free takes all saves out of a world that cannot be loaded, as a world does itself whose game logic fails. It reports
// whether the lease has ended. The work goes on if the caller gives up.
func (s *Service) free(ctx context.Context, in flushRequest) bool {
	if s.freeing.Acquire(ctx, database.Timeout) != nil {
		return false
	}
	done := make(chan bool, 1)
	if !s.cfg.Peers.Go(func() { done <- s.freeInTurn(in) }) {
		s.freeing.Release()
		return false
	}
	select {
	case freed := <-done:
		return freed
	case <-ctx.Done():
		return false
	}
}

func (s *Service) freeInTurn(in flushRequest) (ended bool) {
	defer s.freeing.Release()
	ctx, cancel := s.cfg.Peers.Within(database.MaxTimeout)
	defer cancel()
	err := s.db.Read(ctx, func(ctx context.Context) (err error) { // the world's players tend to come together
		ended, err = s.db.Store.HasEnded(ctx, in.Player, in.Game, in.Lease)
		return err
	})
	failed := s.unfreed.get(in.Match)
	if err != nil || ended || time.Since(failed) < freeEvery {
		return err == nil && ended
	}
	if err = s.cfg.ReleaseWorld(ctx, in.Match); err != nil {
		s.unfreed.update(in.Match, func(time.Time) time.Time { return time.Now() })
		if failed.IsZero() {
			s.cfg.Log.Warn("a world that cannot be loaded keeps its saves; see release-saves",
				"match", in.Match, "err", err)
		}
	}
	return err == nil
}

func release(in flushRequest) write {
	return write{Save: &store.Save{Player: in.Player, Game: in.Game, Lease: in.Lease.Lease, Held: true, Release: true}}
}

func (s *Service) handleReclaim(ctx context.Context, _ string, in flushRequest) (presence, error) {
	m, err := s.host.Find(in.Match)
	if err != nil {
		return 0, err
	}
	lease := uint64(in.Lease.Lease)
	r, err := m.Ask(ctx, func() (<-chan loop.Reply, error) { return m.Revoke(lease, in.Evict) })
	if err != nil || r.Err != nil { // the latter from a match of an older format, which keeps its player
		return online, err
	}
	i, err := m.AwaitTick(ctx, r.Tick)
	switch {
	case err != nil:
		return 0, vocab.ErrBusy
	case i.Outcome != 0:
		return 0, vocab.ErrMoved
	case i.Tick == r.Tick:
		err = m.AwaitSync(ctx, i.Tick)
	default:
		err = m.SyncThrough(ctx, i.Tick)
	}
	found := absent
	if k := slices.Index(i.Leases, lease); k >= 0 {
		found = s.presenceIn(i, i.Present[k])
	} else if holds(i, lease) { // they are parting
		found = offline
	}
	lasting := database.Urgently(s.cfg.Peers.Life()) // the call's deadline is too short for a distant database
	switch k := slices.IndexFunc(i.Pending.Saves, func(x loop.Save) bool { return x.Lease == lease }); {
	case err != nil:
	case k >= 0:
		err = s.apply(lasting, s.saveWrite(m, i, i.Pending.Saves[k]))
	case found == absent && m.Config().World:
		err = s.apply(lasting, release(in))
	}
	return found, err
}

// Release frees all saves that a world holds which does not run, and returns their number. evict must remove the seats
// from its stored state, and return that state's pending saves. s may be nil.
func (s *Service) Release(ctx context.Context, world string, def game.Def,
	evict func() (*loop.Info, error)) (count int, err error) {
	// The state lacks the leases of players who never got a seat in it. Any that is given after evict may be in use.
	held, err := s.heldBy(ctx, world, host.SaveName(def))
	if err != nil {
		return 0, err
	}
	owed, err := evict()
	if err != nil {
		return 0, err
	}
	var writes []write
	for _, x := range owed.Pending.Saves {
		if s == nil {
			return 0, database.ErrDown
		}
		writes = append(writes, s.saveWrite(nil, owed, x))
		held = slices.DeleteFunc(held, func(in flushRequest) bool { return in.Lease.Lease == int64(x.Lease) })
	}
	for _, in := range held {
		writes = append(writes, release(in))
	}
	for _, w := range writes {
		if err := s.apply(ctx, w); err != nil {
			return 0, err
		}
	}
	return len(writes), nil
}

// heldBy returns the leases that the store has for a world, once no spool has a write for them. s may be nil.
func (s *Service) heldBy(ctx context.Context, world, save string) (held []flushRequest, err error) {
	if s == nil {
		return nil, nil
	}
	var leases map[string]int64
	err = s.db.Attempt(ctx, database.MaxTimeout, func(ctx context.Context) (err error) {
		leases, err = s.db.Store.HeldBy(ctx, world, save)
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, player := range slices.Sorted(maps.Keys(leases)) {
		in := flushRequest{Lease: store.Lease{Match: world, Lease: leases[player]}, Player: player, Game: save}
		if _, err := s.flushNodes(ctx, in); err != nil {
			return nil, err
		}
		held = append(held, in)
	}
	return held, nil
}

// ErrLeaseLost means that another match has taken a player's save.
var ErrLeaseLost = errors.New("the save of a player is in use by another match")

// StoreSaves returns when the database has the saves that a match which is no world has made up to a tick, so that a
// transfer of that tick cannot duplicate what the game took out of them. It fails with ErrLeaseLost unless
// the match may still write those saves and the ones of some players. Other errors are vocab.ErrUnreachable.
func (s *Service) StoreSaves(ctx context.Context, m *host.Match, tick uint32, players []string) error {
	return s.storeSaves(ctx, m, tick, players, func(_ *loop.Info, w write) error {
		if changedAt(w.Save) >= tick || slices.Contains(players, w.Save.Player) {
			return ErrLeaseLost
		}
		return nil
	})
}

// storeSaves calls unleased for each save whose lease is lost, and fails if that does.
func (s *Service) storeSaves(ctx context.Context, m *host.Match, tick uint32, players []string,
	unleased func(*loop.Info, write) error) error {
	m.Refresh(tick)
	i, err := m.AwaitTick(ctx, tick)
	if err != nil || s.cfg.Barrier.Wait(ctx) != nil {
		return database.ErrDown
	}
	s.syncReceipts(ctx, m, i)
	for k, lease := range i.Leases {
		if w := s.spool.get(saveKey(int64(lease))); w != nil {
			failed := s.saveLeased(ctx, w.write)
			if errors.Is(failed, ErrLeaseLost) {
				failed = unleased(i, w.write)
			}
			err = cmp.Or(err, failed)
		}
		pending := slices.ContainsFunc(i.Pending.Saves, func(x loop.Save) bool { return x.Lease == lease })
		if err == nil && lease != 0 && !pending && slices.Contains(players, i.Present[k]) {
			probe := store.Save{Player: i.Present[k], Game: s.saveName(i), Lease: int64(lease), Match: i.ID}
			err = s.saveLeased(ctx, write{Save: &probe}) // without a version it writes nothing
		}
	}
	for _, x := range i.Pending.Saves {
		if err != nil {
			break
		}
		if len(players) == 0 && s.confirmed.has(i, x) { // its player may have gone on to another match since
			continue
		}
		save := s.saveWrite(m, i, x)
		if err = s.saveLeased(ctx, save); errors.Is(err, ErrLeaseLost) {
			err = unleased(i, save)
		}
	}
	return err
}

func (s *Service) saveLeased(ctx context.Context, w write) error {
	r, err := s.save(ctx, database.Timeout, w, false)
	if err == nil && !r.Leased {
		return ErrLeaseLost
	}
	return err
}
