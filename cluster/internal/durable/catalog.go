package durable

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/names"
	"github.com/overtime-server/overtime/cluster/internal/pages"
	"github.com/overtime-server/overtime/cluster/internal/sandbox"
	"github.com/overtime-server/overtime/cluster/internal/store"
	"github.com/overtime-server/overtime/game"
)

// This file creates, lists and reads stored matches without waking them.

// maxSeated bounds the sleeping matches that are listed for one player.
const maxSeated = 1000

func summaryOf(row *store.Match) (m admin.Match) {
	_ = json.Unmarshal([]byte(row.Summary), &m) // without it only the id is shown
	m.ID, m.Sleeping = row.ID, row.Asleep
	return m
}

// describe is summaryOf with the nodes of a match that runs.
func (r *rows) describe(row *store.Match) admin.Match {
	m := summaryOf(row)
	if row.Asleep {
		return m
	}
	m.Unprotected = "no node runs it: it is about to continue from its checkpoint"
	if rec, ok := r.store.cfg.Router.Record(row.ID); ok && rec.Live() {
		if m.Owner, m.Standby, m.Unprotected = rec.Owner, rec.Standby, ""; rec.Standby == "" {
			m.Unprotected = "no standby"
		}
	}
	m.Protected = m.Unprotected == ""
	return m
}

func summariesOf(list []store.Match) (all []admin.Match) {
	for i := range list {
		all = append(all, summaryOf(&list[i]))
	}
	return all
}

func (r *rows) list(ctx context.Context, q store.MatchQuery) (list []store.Match, err error) {
	err = r.query(ctx, func(ctx context.Context, db *store.Store) (err error) {
		list, err = db.ListMatches(ctx, q)
		return err
	})
	return list, err
}

// SleepingShared implements host.Disk.
func (s *Store) SleepingShared(ctx context.Context, q admin.MatchQuery) (pages.Page, error) {
	var found []admin.Match
	in := store.MatchQuery{After: q.After, Limit: q.Limit + 1, Game: q.Game, Asleep: true}
	for more := s.rows != nil && !s.rows.unused.Load(); more && len(found) <= q.Limit; in.Limit = 1000 {
		list, err := s.rows.list(ctx, in)
		if err != nil {
			return pages.Page{}, err
		}
		more = len(list) == in.Limit
		for _, m := range summariesOf(list) {
			if in.After = m.ID; q.Brief {
				m.Scores, m.Result = m.Scores[:0], nil
			}
			if q.Takes(&m) {
				found = append(found, m)
			}
		}
	}
	return pages.Cut(found, q.Limit+1), nil
}

// SeatedShared implements host.Disk.
func (s *Store) SeatedShared(ctx context.Context, ids []string) (seated []admin.Match, err error) {
	if s.rows == nil || s.rows.unused.Load() {
		return nil, nil
	}
	err = s.rows.query(ctx, func(ctx context.Context, db *store.Store) error {
		list, err := db.SeatedAsleep(ctx, ids, maxSeated)
		seated = summariesOf(list)
		return err
	})
	return seated, err
}

// KeepsRows reports whether worlds live in the store. Otherwise they live in the data folder of a single node.
func (s *Store) KeepsRows() bool { return s.rows != nil }

// CountWorlds returns about how many worlds there are. The error is an admin.ErrUnreachable.
func (s *Store) CountWorlds(ctx context.Context) (count int, err error) {
	r := s.rows
	if r == nil {
		for _, m := range s.cfg.Host.All() {
			if m.Config().World {
				count++
			}
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		return count + s.worldsAsleep, nil
	}
	r.mu.Lock()
	count, fresh := r.worlds, time.Since(r.worldsAt) < countEvery
	r.mu.Unlock()
	if fresh {
		return count, nil
	}
	err = r.query(ctx, func(ctx context.Context, db *store.Store) (err error) {
		count, err = db.CountMatches(ctx, true)
		return err
	})
	r.mu.Lock()
	defer r.mu.Unlock()
	if err == nil {
		r.worlds, r.worldsAt = count, time.Now()
	}
	return count, err
}

// CreateWorld gives a world a row, unless its name has one. The world starts when it is first woken. It requires
// KeepsRows. The error is an admin.ErrUnreachable.
func (s *Store) CreateWorld(ctx context.Context, id string, spec admin.MatchSpec) error {
	r, now := s.rows, time.Now()
	d := description{Status: statusMarker, Time: now, Spec: spec, Match: admin.Match{
		ID: id, Game: spec.Game, Name: spec.Name, World: true, State: "waiting", Seats: spec.Seats, Labels: spec.Labels,
		Started: now.UTC().Round(time.Millisecond),
	}}
	created := false
	err := r.query(ctx, func(ctx context.Context, db *store.Store) (err error) {
		created, err = db.AddMatch(ctx, d.checkpoint(appendMarker(nil, &d)))
		return err
	})
	r.mu.Lock()
	defer r.mu.Unlock()
	if created {
		r.worlds++
	}
	return err
}

// Worlds returns up to limit worlds whose ids come after one, in order. game may be "". Those that run on other nodes
// are shown as of their last checkpoints. The error is an admin.ErrUnreachable.
func (s *Store) Worlds(ctx context.Context, game, after string, limit int) (list []admin.Match, err error) {
	if s.rows != nil {
		rows, err := s.rows.list(ctx, store.MatchQuery{After: after, Limit: limit, Game: game, Worlds: true})
		for i := range rows {
			list = append(list, s.rows.describe(&rows[i]))
		}
		return list, err
	}
	add := func(m admin.Match) bool {
		if m.World && m.ID > after && (game == "" || m.Game == game) {
			m.Roster, m.Rounds = nil, nil
			list = append(list, m)
		}
		return len(list) < limit
	}
	s.Sleeping(max(after, "w"), add)
	for _, m := range s.cfg.Host.All() {
		add(s.cfg.Host.Summary(m))
	}
	slices.SortStableFunc(list, func(a, b admin.Match) int { return strings.Compare(a.ID, b.ID) })
	list = slices.CompactFunc(list, func(a, b admin.Match) bool { return a.ID == b.ID }) // one that is just waking
	return list[:min(len(list), limit)], nil
}

// Snapshot is the last stored state of a world.
type Snapshot struct {
	Match   admin.Match
	Spec    admin.MatchSpec
	Time    time.Time
	File    []byte // a match file for the data folder of a single node; nil if the world has never run
	Saved   []byte // game.Match.Save; nil with a Problem
	Problem error  // why this node's version of the game cannot load the state
}

// ReadWorld returns the last stored state of a world. Errors are admin.ErrNotFound and admin.ErrUnreachable.
func (s *Store) ReadWorld(ctx context.Context, id string) (x Snapshot, err error) {
	if !names.IsWorld(id) || !validID(id) {
		return x, admin.ErrNotFound
	}
	var c *contents
	if s.rows != nil {
		row, err := s.rows.read(ctx, id)
		if err != nil {
			return x, err
		}
		if c, x.Problem = s.rows.open(row); x.Problem != nil {
			return Snapshot{Match: summaryOf(row), File: row.State, Problem: x.Problem}, nil
		}
		x.Match = s.rows.describe(row)
	} else if c, _, err = peek(s.path(id)); s.cfg.Data == "" || errors.Is(err, os.ErrNotExist) {
		return x, admin.ErrNotFound
	} else if err != nil {
		return x, fmt.Errorf("%w: %w", admin.ErrUnreachable, err)
	} else {
		c = preferEarlier(c, s.cfg.Host.Games())
		x.Match = c.Match
		x.Match.Sleeping, x.Match.Tick = s.cfg.Host.Get(id) == nil, c.lastTick()
	}
	if x.Spec, x.Time = c.Spec, c.alive; c.state != nil {
		x.File, x.Saved, x.Problem = s.standalone(c)
	}
	return x, nil
}

// standalone returns a file that a single node can continue, and the game's part of the state.
func (s *Store) standalone(c *contents) (file, saved []byte, err error) {
	d := c.description
	if d.Generation = 0; d.Status != statusSleeping {
		d.Status = statusSuspended
	}
	file = appendState(nil, &d, &c.header, c.tick, c.state)
	for i := range c.records {
		file = appendRecord(file, &c.records[i])
	}
	core, err := rebuild(s.cfg.Host.Games(), c, slog.New(slog.DiscardHandler))
	if err != nil {
		return file, nil, err
	}
	var state []byte
	err = sandbox.Run(loadTime, func() error {
		core.Look(func(_ uint32, world game.Match) { state = world.Save(nil) })
		return nil
	})
	if err != nil {
		return file, nil, err
	}
	return file, state, nil
}

// deleteWorld ends a world that runs nowhere, and reports whether it did. It runs no game code, which may be why an
// operator deletes the world.
func (r *rows) deleteWorld(id string) bool {
	s := r.store
	row, _ := r.read(s.life, id) // after an error the caller finds out that the match is out of reach
	if row == nil {
		return false
	}
	if _, live := s.cfg.Router.Live(s.life, id); live && !row.Asleep {
		return false
	}
	if ended, _ := r.end(s.life, id, row.Generation); !ended {
		return false
	}
	c, _ := r.open(row) // nil if it is unreadable
	m := summaryOf(row)
	m.Owner, c = s.cfg.Peers.ID(), cmp.Or(c, &contents{})
	s.cfg.Host.Deleted(m, c.Spec, c.Key)
	return true
}

// discard is Store.Discard for a match in the store.
func (r *rows) discard(id string) bool {
	if r == nil || r.unused.Load() || r.store.cfg.Host.Get(id) != nil {
		return false
	}
	if names.IsWorld(id) {
		return r.deleteWorld(id)
	}
	s := r.store
	row, err := r.read(s.life, id)
	if err != nil {
		return false
	}
	c, problem := r.open(row)
	if problem == nil && c.state != nil {
		_, problem = rebuild(s.cfg.Host.Games(), c, slog.New(slog.DiscardHandler))
	}
	if problem == nil {
		return false
	}
	if ended, _ := r.end(s.life, id, row.Generation); !ended {
		return false
	}
	if s.cfg.Data != "" {
		s.setAside(id, row.State, problem)
	}
	m := summaryOf(row)
	m.Owner, c = s.cfg.Peers.ID(), cmp.Or(c, &contents{})
	s.cfg.Host.Lose(m, c.Spec, c.Key, "it cannot be resumed")
	return true
}
