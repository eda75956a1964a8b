package saves

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/loop"
)

// After the database has gone back, a match takes its lost lease again with its next write; see store.Store.Retake. It
// may never write again, so its node keeps the last confirmed write of each seat. Nothing announces that fault: the
// node compares those writes with the database now and then, and so does whoever reads a save.

const (
	compareEvery = 10 * time.Second // a node looks for confirmed writes that the database has lost
	compareBatch = 512              // saves in one use of a connection
)

// confirmedSaves has the last confirmed write of each lease, until the first comparison after its seat is gone. That
// bounds it. The zero value is ready.
type confirmedSaves struct {
	mu    sync.Mutex // guards the following
	index saveIndex
}

// note takes a save that the database has. One that releases its lease only removes the earlier one.
func (c *confirmedSaves) note(x *store.Save) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.index == nil {
		c.index = saveIndex{}
	}
	list := c.index[x.Player]
	if k := slices.IndexFunc(list, func(y *store.Save) bool { return y.Lease == x.Lease }); k >= 0 {
		if !x.Release && list[k].Version >= x.Version {
			return
		}
		c.index.remove(list[k])
	}
	if !x.Release && x.Version != 0 {
		c.index.add(x)
	}
}

func (c *confirmedSaves) forget(list []*store.Save) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, x := range list {
		c.index.remove(x)
	}
}

func (c *confirmedSaves) of(ids []string) []*store.Save {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.index.of(ids)
}

// has reports whether a save, or a later one with its lease, is confirmed.
func (c *confirmedSaves) has(i *loop.Info, x loop.Save) bool {
	return slices.ContainsFunc(c.of([]string{x.ID}), func(y *store.Save) bool {
		return y.Lease == int64(x.Lease) && y.Version >= versionAt(i, x.Tick)
	})
}

// all returns the saves, those of the oldest leases first.
func (c *confirmedSaves) all() (list []*store.Save) {
	c.mu.Lock()
	for _, saves := range c.index {
		list = append(list, saves...)
	}
	c.mu.Unlock()
	slices.SortFunc(list, func(a, b *store.Save) int { return cmp.Compare(a.Lease, b.Lease) })
	return list
}

// hasSeat reports whether a match of this node has a seat with the lease of a save.
func (s *Service) hasSeat(x *store.Save) bool {
	m := s.host.Get(x.Match)
	return m != nil && slices.Contains(m.Info().Leases, uint64(x.Lease))
}

// isVoid reports whether a confirmed write must not be repeated. A world that no longer runs goes back together with
// its saves.
func (s *Service) isVoid(x *store.Save) bool { return x.Held && !s.hasSeat(x) }

// compareSaves writes those confirmed saves of this node again that the database has lost.
func (s *Service) compareSaves(ctx context.Context) {
	s.unfreed.expire()
	s.payers.expire()
	s.paying.expire()
	s.parts.expire()
	s.introduced.expire()
	for batch := range slices.Chunk(s.confirmed.all(), compareBatch) {
		gone := slices.DeleteFunc(slices.Clone(batch), s.hasSeat)
		refused, err := s.rewrite(ctx, slices.DeleteFunc(batch, s.isVoid))
		if err != nil && s.db.Down() { // it reports outages itself
			return
		}
		if err == nil {
			s.confirmed.forget(append(gone, refused...))
		}
	}
}

// rewrite writes those of some confirmed saves again that the database has lost. It returns the ones whose leases have
// ended.
func (s *Service) rewrite(ctx context.Context, saves []*store.Save) (refused []*store.Save, err error) {
	var lost []*store.Save
	err = s.db.Read(ctx, func(ctx context.Context) (err error) {
		lost, err = s.db.Store.Unwritten(ctx, saves)
		return err
	})
	if err != nil {
		return nil, err
	}
	lost, unsynced := s.syncWorlds(ctx, lost)
	for _, x := range lost {
		switch r, err := s.writeSave(ctx, database.Timeout, x, false); {
		case err != nil:
			return nil, err
		case !r.Leased:
			refused = append(refused, x)
		case r.Outcome == store.SaveWritten:
			s.count(x, r.Outcome)
			s.db.NoteRewind()
			s.cfg.Log.Warn("save written again: the database had lost it", "player", x.Player, "game", x.Game,
				"match", x.Match)
		}
	}
	return refused, unsynced
}

// syncWorlds has the worlds that hold some saves write a checkpoint, since their rows have gone back too. It returns
// the saves that may then be written, and why the others may not.
func (s *Service) syncWorlds(ctx context.Context, saves []*store.Save) (ready []*store.Save, err error) {
	synced := map[string]error{}
	for _, x := range saves {
		failed, asked := synced[x.Match]
		if x.Held && !asked {
			lease := store.Lease{Match: x.Match, Lease: x.Lease}
			limited, cancel := context.WithTimeout(ctx, database.Timeout)
			_, failed = s.reclaim(limited, flushRequest{Lease: lease, Player: x.Player, Game: x.Game})
			cancel()
			synced[x.Match] = failed
		}
		if err = cmp.Or(err, failed); failed == nil {
			ready = append(ready, x)
		}
	}
	return ready, err
}

// restore gives the database what it has lost of a save, and of the right to it.
func (s *Service) restore(ctx context.Context, player, game string, found survey) error {
	if found.skipped {
		return database.ErrDown
	}
	if accounts := s.accounts(player); len(accounts) > 0 {
		if err := s.db.Read(ctx, func(ctx context.Context) error { return s.repeatMoves(ctx, accounts) }); err != nil {
			return err
		}
	}
	for _, x := range found.saves {
		var err error
		switch {
		case x.Game != game:
		case x.Version != 0:
			_, err = s.rewrite(ctx, []*store.Save{x})
		default:
			err = s.retake(ctx, x)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *Service) retake(ctx context.Context, x *store.Save) error {
	return s.db.Read(ctx, func(ctx context.Context) error {
		retaken, err := s.db.Store.Retake(ctx, x.Player, x.Game, store.Lease{Match: x.Match, Lease: x.Lease})
		if retaken {
			s.noteRetaken(x.Player, x.Game, x.Match)
		}
		return err
	})
}

// accounts returns the accounts of some players, by the guests whose progress has moved to them.
func (s *Service) accounts(players ...string) map[string]string {
	accounts := map[string]string{}
	for _, player := range players {
		owner := s.players.Owner(player)
		for _, id := range s.players.IDs(owner) {
			if id != owner && s.players.Owner(id) == owner {
				accounts[id] = owner
			}
		}
	}
	return accounts
}

// repeatMoves is a query that keeps accounts from starting over because the database has lost their first sign-in.
func (s *Service) repeatMoves(ctx context.Context, accounts map[string]string) error {
	repeated, err := s.db.Store.RepeatMoves(ctx, accounts)
	if repeated {
		s.noteMoved()
	}
	return err
}

// WriteFor runs a write that may give some players progress, once the database knows all their ids.
func (s *Service) WriteFor(ctx context.Context, timeout time.Duration, players []string,
	query func(context.Context) error) error {
	for _, id := range players {
		s.players.TryLoad(ctx, id)
	}
	return s.db.WriteWithin(ctx, timeout, func(ctx context.Context) error {
		if err := s.repeatMoves(ctx, s.accounts(players...)); err != nil {
			return err
		}
		return query(ctx)
	})
}

func (s *Service) noteMoved() {
	s.db.NoteRewind()
	s.cfg.Log.Warn("guest moved to their account again: the database had lost that")
}

func (s *Service) noteRetaken(player, game, match string) {
	s.retaken.Add(1)
	s.db.NoteRewind()
	s.cfg.Log.Warn("lease of a save taken again: the database had lost it", "player", player, "game", game,
		"match", match)
}
