package rows

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game"
)

const (
	renewEvery = 5 * time.Second
	pollEvery  = time.Second
	// countEvery is how long a count of the rows is used.
	countEvery = 10 * time.Second
	// upgradeEvery is how often a node looks for sleeping matches of an earlier version of a game.
	upgradeEvery = 5 * time.Second
	// rowWorkers is how many due matches a node continues, and how many late writes it repeats, at once.
	rowWorkers = 8
)

// Start writes what Adopt was given, and starts the goroutines, which end with Close.
func (s *Store) Start() {
	s.flush(s.life)
	every := func(period time.Duration, f func()) {
		s.work.Go(func() {
			for {
				select {
				case <-s.life.Done():
					return
				case <-time.After(period):
					f()
				}
			}
		})
	}
	s.noteUse()
	every(renewEvery, s.renew)
	every(pollEvery, s.poller())
	every(pollEvery, func() { s.flush(s.life) })
	every(pollEvery, s.uploadTails)
	every(upgradeEvery, s.upgrader())
	every(6*countEvery, s.countSleepers)
	every(renewEvery, s.regionAssigner())
}

// regionAssigner returns a function that gives the matches without a region that of the cluster, once all nodes have
// the same. Otherwise each would keep that of whichever node next wakes it, after the cluster has grown.
func (s *Store) regionAssigner() func() {
	p := s.cfg.Peers
	done := false
	return func() {
		region := p.Meta().Region
		elsewhere := func(x member.Node) bool { return x.State == member.Alive && x.Meta.Region != region }
		if done || region == "" || s.unused.Load() || p.Isolated() || slices.ContainsFunc(p.Nodes(), elsewhere) {
			return
		}
		done = s.query(s.life, func(ctx context.Context, db *store.Store) error {
			return db.AssignRegion(ctx, region)
		}) == nil
	}
}

// renew protects the rows of the running matches from being revived. It has them written whole if a node has joined
// that cannot read changes.
func (s *Store) renew() {
	var list []store.Match
	running := s.checkpointers()
	for k := range running {
		list = append(list, store.Match{ID: k.match.Load().ID(), FencingToken: k.origin.FencingToken})
	}
	var renewed map[string]bool
	if len(list) == 0 || s.cfg.Database.Query(s.life, true, 0, func(ctx context.Context, db *store.Store) (err error) {
		renewed, err = db.RenewMatches(ctx, list)
		return err
	}) != nil {
		return
	}
	for k := range running {
		// The write finds out whether the row is missing or another's.
		if !renewed[k.match.Load().ID()] {
			k.want()
		}
	}
}

// noteUse finds out whether lookups have to ask the store.
func (s *Store) noteUse() {
	if slices.ContainsFunc(s.cfg.Host.Games(), func(g game.Def) bool { return g.Worlds }) {
		return
	}
	_ = s.query(s.life, func(ctx context.Context, db *store.Store) error { // it reports outages itself
		used, err := db.HasMatches(ctx)
		if err == nil {
			s.unused.Store(!used && len(s.checkpointers()) == 0)
		}
		return err
	})
}

// poller returns a function that continues the matches that are due.
func (s *Store) poller() func() {
	var since, last time.Time // for how long this node has had the database without a gap
	return func() {
		if s.unused.Load() {
			s.noteUse()
		}
		for full := true; full && !s.stopped.Load() && s.cfg.Peers.Joined(); {
			now := time.Now()
			if now.Sub(last) > renewEvery {
				since = now
			}
			var due []store.Match
			if s.unused.Load() || s.query(s.life, func(ctx context.Context, db *store.Store) (err error) {
				due, err = db.TakeDue(ctx, now.Sub(since) >= store.RenewalLife, 4*rowWorkers)
				return err
			}) != nil {
				last = time.Time{}
				return
			}
			storage.InParallel(rowWorkers, due, s.continueDue)
			full, last = len(due) == 4*rowWorkers, time.Now()
		}
	}
}

func (s *Store) countSleepers() {
	for k := range s.checkpointers() {
		if !k.match.Load().Config().World {
			_ = s.query(s.life, func(ctx context.Context, db *store.Store) error { // it reports outages itself
				n, err := db.CountMatches(ctx, false)
				if err == nil {
					s.sleepers.Store(int64(n))
				}
				return err
			})
			return
		}
	}
}

// upgrader returns a function that rewrites sleeping matches for this version of their games.
func (s *Store) upgrader() func() {
	failed := map[string]bool{} // up to storage.MaxSleeping matches that are not tried again
	proceed := func() bool { return !s.unused.Load() && !s.stopped.Load() && len(failed) < storage.MaxSleeping }
	return func() {
		for _, def := range s.cfg.Host.Games() {
			for _, version := range def.Loads {
				q := store.MatchQuery{Game: def.Name, Version: version, Asleep: true, Limit: 100}
				for version < def.Version && proceed() {
					list, _ := s.list(s.life, q) // it reports outages itself
					if len(list) == 0 {
						break
					}
					q.After = list[len(list)-1].ID
					for _, row := range slices.DeleteFunc(list, func(x store.Match) bool { return failed[x.ID] }) {
						if why, ok := errors.AsType[matchfile.Unloadable](s.upgrade(row.ID)); ok {
							failed[row.ID] = true
							s.noteUnloadable(&row, why)
							s.cfg.Log.Error("cannot upgrade a sleeping match: it keeps its version", "match", row.ID,
								"err", why)
						}
					}
				}
			}
		}
	}
}

func (s *Store) upgrade(id string) error {
	row, err := s.read(s.life, id)
	if err != nil || !row.Asleep {
		return err
	}
	f := fileOf(row, s.cfg.Host.Games())
	if !f.HasState() {
		return nil
	}
	earlier := *f
	if row.State, err = f.Upgrade(s.cfg.Host, s.cfg.Log); err != nil {
		return err
	}
	if f.Match.Version != f.Header.Version && !s.cfg.RememberVersion(s.life, s, &earlier) {
		return vocab.ErrUnreachable
	}
	row.Version, row.Summary = f.Match.Version, checkpointOf(&f.Description, nil).Summary
	return s.transfer(s.life, len(row.State), func(ctx context.Context, db *store.Store) error {
		return db.RewriteMatch(ctx, row, f.Wake)
	})
}
