package durable

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/directory"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/names"
	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/cluster/internal/routing"
	"github.com/overtime-server/overtime/cluster/internal/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/store"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
)

const (
	continueMethod = "durable_continue"

	// By how much a claim raises the epoch. Failovers raise it without the database, and clients and the directory
	// prefer the higher one, so it must exceed what a forgotten copy can reach.
	wakeEpochs   = 16
	reviveEpochs = 1 << 16

	// recallTime bounds the waking of a match. It goes on when nobody waits any more.
	recallTime = loadTime + 10*time.Second
	// announceTime is how long a lookup waits for the record of a match that another node has just claimed.
	announceTime = time.Second
	// maxRecalls bounds the lookups in the store that are in progress on a node. Further ones are refused.
	maxRecalls = 256
)

var errClaimed = errors.New("another node has claimed the match")

// recall is work for a match that several callers share.
type recall struct {
	done chan struct{} // closed when the following are set
	rec  directory.Record
	err  error
}

// share runs work for a key unless it is running already, and waits for its outcome.
func (r *rows) share(ctx context.Context, all map[string]*recall, key string,
	work func(context.Context) (directory.Record, error)) (directory.Record, error) {
	r.mu.Lock()
	x, joined := all[key]
	if !joined && len(all) < maxRecalls {
		x = &recall{done: make(chan struct{})}
		all[key] = x
	}
	r.mu.Unlock()
	if x == nil {
		return directory.Record{}, peers.Unavailable("too many match lookups are in progress")
	}
	run := func() {
		limited, cancel := context.WithTimeout(r.store.life, recallTime)
		defer cancel()
		x.rec, x.err = work(limited)
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(all, key)
		close(x.done)
	}
	if !joined && !r.store.cfg.Peers.Go(run) {
		run() // it fails at once
	}
	select {
	case <-x.done:
		return x.rec, x.err
	case <-ctx.Done():
		return directory.Record{}, peers.Unavailable("timed out waiting for the match to wake")
	}
}

// find returns nil if the store has no match with an id or a prefix.
func (r *rows) find(ctx context.Context, key string) (row *store.Match, err error) {
	switch {
	case r == nil:
		return nil, nil
	case r.waits(key):
		return nil, peers.Unavailable("the match is being written to the store")
	case r.unused.Load(), names.IsPlainPrefix(key) && !r.namedSleep():
		return nil, nil
	}
	err = r.query(ctx, func(ctx context.Context, db *store.Store) (err error) {
		row, err = db.FindMatch(ctx, key)
		return err
	})
	return row, err
}

func (r *rows) read(ctx context.Context, id string) (row *store.Match, err error) {
	err = r.db.Query(ctx, false, transferTime(journal.MaxState/4), func(ctx context.Context,
		db *store.Store) (err error) {
		row, err = db.ReadMatch(ctx, id)
		return err
	})
	if err == nil && row == nil {
		return nil, admin.ErrNotFound
	}
	return row, err
}

// Shared implements routing.Disk.
func (s *Store) Shared(ctx context.Context, match string) bool {
	row, err := s.rows.find(ctx, match)
	return row != nil || err != nil
}

// Recall implements routing.Disk.
func (s *Store) Recall(ctx context.Context, key string) (directory.Record, error) {
	r := s.rows
	if r == nil || r.unused.Load() && !r.waits(key) {
		return directory.Record{}, admin.ErrNotFound
	}
	return r.share(ctx, r.recalls, key, func(ctx context.Context) (rec directory.Record, err error) {
		var match string
		var live bool
		for began, pause := time.Now(), 5*time.Millisecond; time.Since(began) < announceTime; pause *= 2 {
			row, err := r.find(ctx, key)
			if row == nil {
				return rec, cmp.Or(err, admin.ErrNotFound)
			}
			match, live = row.ID, false
			if row.Asleep {
				if rec, err = r.place(ctx, row, false); !errors.Is(err, errClaimed) {
					return rec, err
				}
			} else if rec, live = s.cfg.Router.Live(ctx, row.ID); live {
				return rec, nil
			}
			time.Sleep(pause)
		}
		return directory.Record{}, routing.RevivingError(match)
	})
}

// continueDue wakes a match for its deadline, or revives it if no node has a copy. After a failure it is due again.
func (r *rows) continueDue(row store.Match) {
	s := r.store
	ctx, cancel := context.WithTimeout(s.life, recallTime)
	defer cancel()
	if !row.Asleep {
		claims, complete := s.inquiry.ask(ctx, question{Match: row.ID, Since: time.Now()})
		switch {
		case !complete || slices.ContainsFunc(claims, func(c claim) bool { return c.Maybe }):
			return
		case slices.ContainsFunc(claims, func(c claim) bool { return c.Has }): // its result
			_, _ = r.end(ctx, row.ID, row.Generation)
			return
		}
	}
	_, _ = r.place(ctx, &row, true)
}

type continueRequest struct {
	Match   string `json:"match"`
	Due     int64  `json:"due,omitempty"` // of a running match that is to be revived
	Unasked bool   `json:"unasked,omitempty"`
}

type continueResponse struct {
	Record     []byte `json:"record,omitempty"` // directory.Append; empty if another node has claimed the match
	Unloadable string `json:"unloadable,omitempty"`
}

// place has the node that suits it best claim and continue a match.
func (r *rows) place(ctx context.Context, row *store.Match, unasked bool) (rec directory.Record, err error) {
	s := r.store
	spec := admin.MatchSpec{Game: row.Game, Region: row.Region, Seats: summaryOf(row).Seats}
	rules := scheduler.Rules{Game: row.Game, Version: row.Version, Format: journal.Format5}
	node, err := s.cfg.Scheduler.OwnerWith(ctx, row.ID, spec, rules)
	if errors.Is(err, admin.ErrFull) { // the row may also have the state of an earlier version
		rules.Version = 0
		node, err = s.cfg.Scheduler.OwnerWith(ctx, row.ID, spec, rules)
	}
	if _, unknown := s.cfg.Host.Games().Find(row.Game); err != nil && unknown != nil {
		return rec, routing.UnloadableError(unknown.Error())
	}
	if err != nil {
		return rec, peers.Unavailable("the match sleeps, and no node can take it: %v", err)
	}
	in := continueRequest{Match: row.ID, Unasked: unasked}
	if !row.Asleep {
		in.Due = row.Due
	}
	got, err := peers.Call[continueResponse](ctx, s.cfg.Peers, node, continueMethod, in)
	recs, _ := directory.Parse(got.Record) // none if it is malformed
	switch {
	case errors.Is(err, admin.ErrDraining), errors.Is(err, admin.ErrFull):
		return rec, peers.Unavailable("the match sleeps, and no node can take it: %v", err)
	case err != nil:
		return rec, err
	case got.Unloadable != "":
		return rec, routing.UnloadableError(got.Unloadable)
	case len(recs) == 0:
		return rec, errClaimed
	}
	rec = recs[0]
	s.cfg.Router.Learn(recs)
	return rec, nil
}

func (s *Store) handleContinue(ctx context.Context, _ string, in continueRequest) (out continueResponse, _ error) {
	r := s.rows
	if r == nil {
		return out, peers.Unavailable("node %s has no store", s.cfg.Peers.ID())
	}
	rec, err := r.share(ctx, r.claims, in.Match, func(ctx context.Context) (directory.Record, error) {
		if err := r.claim(ctx, in); err != nil {
			return directory.Record{}, err
		}
		rec, _ := s.cfg.Router.Record(in.Match)
		return rec, nil
	})
	why, refused := errors.AsType[unloadable](err)
	switch {
	case refused:
		if out.Unloadable = why.Error(); r.news("unloadable", time.Minute) {
			s.cfg.Log.Error("match cannot be loaded: it is kept until a version of the game starts that loads it",
				"match", in.Match, "err", why.error)
		}
	case err == nil && rec.Match != "":
		out.Record = directory.Append(nil, rec)
	case !errors.Is(err, errClaimed):
		return out, err
	}
	return out, nil
}

// open decodes the state of a row. The error is an unloadable.
func (r *rows) open(row *store.Match) (*contents, error) {
	c, err := decode(row.State)
	if err = cmp.Or(err, c.damage); err != nil {
		return nil, unloadable{fmt.Errorf("its checkpoint is unreadable: %w", err)}
	}
	return preferEarlier(c, r.store.cfg.Host.Games()), nil
}

// claim loads a match, claims its row, and continues it here. The load comes first, so that a node which cannot do it
// leaves the row alone.
func (r *rows) claim(ctx context.Context, in continueRequest) error {
	s := r.store
	s.mu.Lock()
	failed := s.failed[in.Match]
	s.mu.Unlock()
	if time.Since(failed) < failurePause {
		return peers.Unavailable(failedText)
	}
	row, err := r.read(ctx, in.Match)
	if err != nil {
		return err
	}
	if !row.Asleep && row.Due != in.Due || s.cfg.Host.Get(row.ID) != nil && row.Asleep {
		return errClaimed
	}
	c, err := r.open(row)
	if err != nil {
		return err
	}
	var core *loop.Core
	cfg := loop.Config{ID: row.ID, Epoch: max(row.Term, c.Epoch) + wakeEpochs}
	if c.state == nil { // a new world
		if cfg.Game, err = s.cfg.Host.Games().Find(row.Game); err != nil {
			return unloadable{err}
		}
	} else if core, err = rebuild(s.cfg.Host.Games(), c, s.cfg.Log); err != nil {
		return err
	} else if err = s.prepare(&cfg, core, c); err != nil {
		return err
	}
	if !row.Asleep {
		cfg.Epoch += reviveEpochs - wakeEpochs
	}
	// A match that was woken may have run without writing a checkpoint.
	cfg.Revived = core != nil && (!row.Asleep || c.Status == statusRunning || c.Status == statusGivenUp)
	origin := host.Origin{Spec: c.Spec, Key: c.Key}
	if s.isStopped() {
		return admin.ErrDraining
	}
	err = r.query(ctx, func(ctx context.Context, db *store.Store) (err error) {
		origin.Generation, err = db.ClaimMatch(ctx, row, cfg.Epoch)
		return err
	})
	if err != nil || origin.Generation == 0 {
		return cmp.Or(err, errClaimed)
	}
	return r.launch(cfg, core, origin, in)
}

// launch continues a match whose row this node has claimed. After a failure it gives the row back.
func (r *rows) launch(cfg loop.Config, core *loop.Core, origin host.Origin, in continueRequest) error {
	s := r.store
	if in.Unasked && in.Due == 0 {
		s.mu.Lock()
		s.unasked[cfg.ID] = true
		s.mu.Unlock()
	}
	m, err := s.cfg.Failover.Resume(cfg, core, origin)
	_ = s.cfg.Scheduler.Use(cfg.ID, func() error { return nil }) // it only ends the reservation
	switch {
	case err == nil && cfg.Revived:
		r.revived.Add(1)
		s.cfg.Log.Warn("match revived from its last checkpoint", "match", cfg.ID, "epoch", m.Config().Epoch, "tick",
			m.First)
	case err == nil:
		r.woken.Add(1)
		s.cfg.Log.Debug("match woken", "match", cfg.ID, "epoch", m.Config().Epoch, "tick", m.First)
	}
	if err == nil && m.Checkpointed {
		return nil
	}
	s.wokeByItself(cfg.ID)
	busy := errors.Is(err, admin.ErrUnreachable) || errors.Is(err, admin.ErrDraining) ||
		errors.Is(err, admin.ErrFull) || errors.Is(err, netcode.ErrFull) || errors.Is(err, netcode.ErrDraining)
	r.deliver(cfg.ID, func(ctx context.Context) (failed error) {
		if err == nil || core == nil && !busy { // its game no longer sleeps, or refuses the settings of a new world
			_, failed = r.end(ctx, cfg.ID, origin.Generation)
			return failed
		}
		_, failed = r.write(ctx, &store.Checkpoint{Wake: time.Now().Add(wakeAgain),
			Match: store.Match{ID: cfg.ID, Generation: origin.Generation, Term: cfg.Epoch, Asleep: true}})
		return failed
	}, nil)
	switch {
	case busy:
		return peers.Unavailable("the match cannot be woken right now: %v", err)
	case err != nil && core != nil:
		return unloadable{err}
	}
	return err
}
