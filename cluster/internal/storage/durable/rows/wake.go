package rows

import (
	"cmp"
	"context"
	"errors"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/overtime-server/overtime/cluster/internal/base/backoff"
	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/epoch"
	"github.com/overtime-server/overtime/cluster/internal/base/memory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
)

const (
	// wakeTime bounds the waking of a match. It goes on when nobody waits any more.
	wakeTime = matchfile.LoadTime + 10*time.Second
	// announceTime is how long a lookup waits for the record of a match that another node has just claimed.
	announceTime = time.Second
	// maxFlights bounds the lookups in the store that are in progress on a node. Further ones are refused.
	maxFlights = 256
)

var errClaimed = errors.New("another node has claimed the match")

// flights is work for matches that several callers share.
type flights struct {
	singleflight.Group
	count int // in progress; guarded by Store.mu
}

// share runs work for a key unless it is running already, and waits for its outcome.
func (s *Store) share(ctx context.Context, all *flights, key string,
	work func(context.Context) (directory.Record, error)) (directory.Record, error) {
	done := all.DoChan(key, func() (any, error) {
		if err := s.beginFlight(all); err != nil {
			return directory.Record{}, err
		}
		defer s.endFlight(all)
		limited, cancel := context.WithTimeout(s.life, wakeTime)
		defer cancel()
		if scheduler.Owed(ctx) {
			limited = scheduler.WithOwed(limited)
		}
		return work(limited)
	})
	select {
	case x := <-done:
		return x.Val.(directory.Record), x.Err
	case <-ctx.Done():
		return directory.Record{}, peers.Unavailable("timed out waiting for the match to wake")
	}
}

func (s *Store) beginFlight(all *flights) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.life.Err() != nil:
		return peers.Unavailable("the server is stopping")
	case all.count >= maxFlights:
		return peers.Unavailable("too many match lookups are in progress")
	}
	all.count++
	s.work.Add(1)
	return nil
}

func (s *Store) endFlight(all *flights) {
	s.mu.Lock()
	defer s.mu.Unlock()
	all.count--
	s.work.Done()
}

// Wake implements storage.Store. It also returns the record of a match that another node has just woken.
func (s *Store) Wake(ctx context.Context, key string) (directory.Record, error) {
	if s.unused.Load() && !s.waits(key) {
		return directory.Record{}, vocab.ErrNotFound
	}
	return s.share(ctx, &s.lookups, key, func(ctx context.Context) (rec directory.Record, err error) {
		var match string
		var live bool
		limited, cancel := s.cfg.Peers.WithLimit(ctx, announceTime)
		defer cancel()
		for range backoff.Attempts(limited, 5*time.Millisecond, announceTime/4) {
			row, err := s.find(ctx, key)
			if err != nil {
				return rec, err
			}
			match, live = row.ID, false
			if row.Asleep {
				if rec, err = s.place(ctx, row, false); !errors.Is(err, errClaimed) {
					return rec, err
				}
			} else if rec, live = s.cfg.Router.Live(ctx, row.ID); live {
				return rec, nil
			}
		}
		return directory.Record{}, routing.RevivingError(match)
	})
}

// continueDue wakes a match for its deadline, or revives it if no node has a copy. After a failure it is due again.
func (s *Store) continueDue(row store.Match) {
	ctx, cancel := context.WithTimeout(s.life, wakeTime)
	defer cancel()
	if !row.Asleep {
		taken, unsure := s.cfg.Inquiry.Ask(ctx, row.ID, nil)
		switch {
		case unsure, s.cfg.Folder.EarlierTails()[row.ID] != nil:
			return
		case taken: // a node has its result
			_, _ = s.endRow(ctx, row.ID, row.FencingToken)
			return
		}
	}
	_, _ = s.place(ctx, &row, true)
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

// place has the node that suits it best claim and continue a match: in its region, or else in the nearest with room.
func (s *Store) place(ctx context.Context, row *store.Match, unasked bool) (directory.Record, error) {
	for try := 1; ; try++ {
		rec, err := s.placeOnce(ctx, row, unasked)
		switch {
		case !errors.Is(err, vocab.ErrDraining) && !errors.Is(err, vocab.ErrFull):
			return rec, err
		case !memory.IsShort(err) || try == scheduler.Placements:
			return rec, scheduler.WakeError(err)
		}
	}
}

// placeOnce fails with vocab.ErrDraining or vocab.ErrFull only if the chosen node has refused the match after all.
func (s *Store) placeOnce(ctx context.Context, row *store.Match, unasked bool) (rec directory.Record, err error) {
	m := summaryOf(row)
	claim := scheduler.WakeClaim(row.ID, m, scheduler.Owed(ctx) || !row.Asleep)
	claim.Spec.Game, claim.Regions = row.Game, s.cfg.Peers.Near(row.Region)
	rules := scheduler.Rules{Game: row.Game, Version: row.Version, Rollback: m.Rollback}
	node, err := s.cfg.Scheduler.ReserveWith(ctx, claim, rules)
	if errors.Is(err, vocab.ErrFull) && !memory.IsShort(err) { // the row may also have an earlier version's state
		rules.Version = 0
		node, err = s.cfg.Scheduler.ReserveWith(ctx, claim, rules)
	}
	if _, unknown := s.cfg.Host.Games().Find(row.Game); err != nil && unknown != nil {
		s.noteUnloadable(row, unknown)
		return rec, routing.UnloadableError(unknown.Error())
	}
	if err != nil {
		return rec, scheduler.WakeError(err)
	}
	in := continueRequest{Match: row.ID, Unasked: unasked}
	if !row.Asleep {
		in.Due = row.Due
	}
	got, err := peers.Call(ctx, s.cfg.Peers, node, continueMethod, in)
	recs, _ := directory.Parse(got.Record) // none if it is malformed
	switch {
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

// noteUnloadable tells the host why this node cannot load a match. No other node notes that, so that the note goes with
// the program that it is about.
func (s *Store) noteUnloadable(row *store.Match, why error) {
	m := summaryOf(row)
	m.Epoch = max(m.Epoch, row.Term)
	s.cfg.Host.NoteUnloadable(row.ID, m, why.Error())
}

func (s *Store) handleContinue(ctx context.Context, _ string, in continueRequest) (out continueResponse, _ error) {
	rec, err := s.share(ctx, &s.claims, in.Match, func(ctx context.Context) (directory.Record, error) {
		if err := s.claim(ctx, in); err != nil {
			return directory.Record{}, err
		}
		rec, _ := s.cfg.Router.Record(in.Match)
		return rec, nil
	})
	why, refused := errors.AsType[matchfile.Unloadable](err)
	switch {
	case refused:
		out.Unloadable = why.Error()
		if s.news("unloadable", time.Minute) {
			s.cfg.Log.Error("match cannot be loaded: it is kept until a version of the game starts that loads it",
				"match", in.Match, "err", why)
		}
	case err == nil && rec.Match != "":
		out.Record = directory.Append(nil, rec)
	case !errors.Is(err, errClaimed):
		return out, err
	}
	return out, nil
}

// claim loads a match, claims its row, and continues it here. The load comes first, so that a node which cannot do it
// leaves the row alone.
func (s *Store) claim(ctx context.Context, in continueRequest) (err error) {
	if err := s.cfg.Sleep.MayWake(in.Match); err != nil {
		return err
	}
	done, err := s.cfg.Scheduler.Admit(ctx, scheduler.Claim{Match: in.Match, Owed: true})
	if err != nil {
		return err
	}
	defer done()
	row, err := s.read(ctx, in.Match)
	if err != nil {
		return err
	}
	defer func() {
		if why, ok := errors.AsType[matchfile.Unloadable](err); ok {
			s.noteUnloadable(row, why)
		}
	}()
	last, runs := s.lastEpoch(row)
	if runs || !row.Asleep && row.Due != in.Due || s.cfg.Host.Get(row.ID) != nil && row.Asleep {
		return errClaimed
	}
	games := s.cfg.Host.Games()
	f := fileOf(row, games)
	cfg := loop.Config{ID: row.ID, Epoch: epoch.AfterWaking(max(last, f.Epoch))}
	if !row.Asleep {
		cfg.Epoch = epoch.AfterReviving(max(last, f.Epoch))
	}
	var core *loop.Core
	if !f.HasState() { // a new world
		if cfg.Game, err = games.Find(row.Game); err != nil {
			return matchfile.Unloadable{Cause: err}
		}
	} else if core, err = f.Continue(&cfg, s.cfg.Host, s.cfg.Log); err != nil {
		return err
	}
	// A match that was woken may have run without writing a checkpoint.
	cfg.Revived = core != nil && (!row.Asleep || f.Status == matchfile.Running || f.Status == matchfile.GivenUp)
	origin := host.Origin{Spec: f.Spec, Key: f.Key}
	if s.stopped.Load() {
		return vocab.ErrDraining
	}
	err = s.query(ctx, func(ctx context.Context, db *store.Store) (err error) {
		origin.FencingToken, err = db.ClaimMatch(ctx, row, cfg.Epoch)
		return err
	})
	if err != nil || origin.FencingToken == 0 {
		return cmp.Or(err, errClaimed)
	}
	return s.launch(cfg, core, origin, in)
}

// launch continues a match whose row this node has claimed. After a failure it gives the row back.
func (s *Store) launch(cfg loop.Config, core *loop.Core, origin host.Origin, in continueRequest) error {
	if in.Unasked && in.Due == 0 {
		s.cfg.Sleep.MarkUnasked(cfg.ID)
	}
	m, err := s.cfg.Failover.Resume(cfg, core, origin)
	switch {
	case err == nil && cfg.Revived:
		s.revived.Add(1)
		s.cfg.Log.Warn("match revived from its last checkpoint", "match", cfg.ID, "epoch", m.Config().Epoch, "tick",
			m.First)
	case err == nil:
		s.woken.Add(1)
		s.cfg.Log.Debug("match woken", "match", cfg.ID, "epoch", m.Config().Epoch, "tick", m.First)
	}
	if err == nil && m.Revives() {
		return nil
	}
	s.cfg.Sleep.ClearUnasked(cfg.ID)
	busy := errors.Is(err, vocab.ErrUnreachable) || errors.Is(err, vocab.ErrDraining) ||
		errors.Is(err, vocab.ErrFull) || errors.Is(err, netcode.ErrFull) || errors.Is(err, netcode.ErrDraining)
	s.deliver(cfg.ID, func(ctx context.Context) (failed error) {
		if err == nil || core == nil && !busy { // its game no longer sleeps, or refuses the settings of a new world
			_, failed = s.endRow(ctx, cfg.ID, origin.FencingToken)
			return failed
		}
		_, failed = s.write(ctx, &store.Checkpoint{Wake: time.Now().Add(storage.WakeAgain),
			Match: store.Match{ID: cfg.ID, FencingToken: origin.FencingToken, Term: cfg.Epoch, Asleep: true}})
		return failed
	}, nil)
	switch {
	case busy:
		return peers.Unavailable("the match cannot be woken right now: %v", err)
	case err != nil && core != nil:
		return matchfile.Unloadable{Cause: err}
	}
	return err
}
