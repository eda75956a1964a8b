package upgrade

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game/journal"
)

var stageMethod = peers.Declare[state, state]("upgrade_stage")

const (
	lookEvery    = time.Second
	retryEvery   = 100 * time.Millisecond // while the stage is unknown
	migrateEvery = 10 * time.Second       // after a failure; other queries may wait behind each attempt
	followTime   = 10 * time.Second       // for a node to learn of a confirmation from both peers and database

	// surveyTime is how long a node that has not met most of its seeds waits to be found. The first seed of a cluster
	// cannot otherwise tell a restart from the beginning.
	surveyTime = peers.SettleAfter
)

// Config is what a Tracker is made from.
type Config struct {
	Peers *peers.Peers
	Log   *slog.Logger
	Data  string // the data folder, or ""

	// Previous is the newest format of the previous release.
	Previous journal.Format
	// Requested is --confirm-format, or 0. A new cluster begins with it.
	Requested journal.Format
	// Development says that all nodes are builds of one overtime dev, so that none has to be waited for.
	Development bool
}

// Database is the store of a node.
type Database interface {
	// Format returns the match format that came with the database's schema, or 0 if that is not known yet.
	Format() journal.Format
	// Confirmed reports whether it has that schema at an operator's request.
	Confirmed() bool
	// Confirm gives it the schema of a format.
	Confirm(ctx context.Context, format journal.Format) error
}

// Tracker has the state of a node. Its methods may be called from any goroutine.
type Tracker struct {
	cfg  Config
	db   Database      // static after Start; may be nil
	wake chan struct{} // room for one

	// These belong to the goroutine that calls look.
	stored   *state           // in the data folder
	told     map[string]state // what each peer has answered
	joined   time.Time
	migrated time.Time      // the last attempt
	agreed   time.Time      // when the format last matched the schema
	logged   journal.Format // as in use

	mu      sync.Mutex // guards the following
	state   state
	problem string
}

// Open reads the data folder. Call it before anything else is written there, and before the node joins.
func Open(cfg Config) *Tracker {
	t := &Tracker{cfg: cfg, wake: make(chan struct{}, 1), told: map[string]state{}, state: undecided}
	if cfg.Data != "" {
		s, stored, err := readFolder(cfg.Data)
		if err != nil {
			cfg.Log.Warn("cannot read whether the upgrade is confirmed: assuming that it is not", "err", err)
		}
		if stored {
			t.stored = &s
		}
		t.raise(s)
	}
	if cfg.Requested != 0 && cfg.Requested < firstTracked {
		t.raise(untracked)
	}
	t.store()
	cfg.Peers.Serve(peers.Handle(stageMethod, t.handleStage))
	return t
}

// Start decides what can be decided at once, which for a single node includes the migration of its database. It then
// follows the cluster until the node ends. db is nil if the node has no store.
func (t *Tracker) Start(db Database) {
	t.db, t.agreed = db, time.Now()
	ctx := t.cfg.Peers.Life()
	t.look(ctx)
	t.cfg.Peers.Go(func() {
		for {
			pause := lookEvery
			if t.current().Stage == unknown {
				pause = retryEvery
			}
			select {
			case <-ctx.Done():
				t.store()
				return
			case <-t.wake:
			case <-time.After(pause):
			}
			t.exchange(ctx)
			t.look(ctx)
		}
	})
}

// ViewChanged must be called with each new view of the cluster. It does not block.
func (t *Tracker) ViewChanged() {
	if t.meetPeers() != (state{journal.Latest(), confirmed}) {
		t.notify()
	}
}

func (t *Tracker) notify() {
	select {
	case t.wake <- struct{}{}:
	default:
	}
}

func (t *Tracker) current() state {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.state
}

// StoreFormat returns the format whose schema an empty database is to get, so that a new store confirms no upgrade.
func (t *Tracker) StoreFormat() journal.Format {
	if s := t.current(); s.Stage != unknown {
		return s.writes()
	}
	return cmp.Or(t.cfg.Requested, journal.Latest())
}

// Format returns the format that matches get when they start or continue.
func (t *Tracker) Format() journal.Format {
	return max(min(t.current().writes(), t.commonFormat()), journal.Default())
}

// Admit returns an error for a node that cannot read what this one has been confirmed to write.
func (t *Tracker) Admit(m member.Meta) error {
	if s := t.current(); s.excludes(journal.Format(m.Format)) {
		return fmt.Errorf("it runs an earlier release of Overtime, which cannot read the confirmed match format %d: "+
			"upgrade that node, or stop it", s.Format)
	}
	return nil
}

// Problem says why a confirmation has not taken effect, or is "".
func (t *Tracker) Problem() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.problem
}

func (t *Tracker) report(problem string) {
	t.mu.Lock()
	changed := t.problem != problem
	t.problem = problem
	t.mu.Unlock()
	if changed && problem != "" {
		t.cfg.Log.Warn(problem)
	}
}

func (t *Tracker) raise(to state) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if to.compare(t.state) > 0 {
		t.state = to
		t.notify()
	}
}

// commonFormat returns the newest format that all nodes know. It also counts silent ones, while they are in the view.
func (t *Tracker) commonFormat() journal.Format {
	common := journal.Latest()
	for _, x := range t.cfg.Peers.View().Nodes {
		if f := journal.Format(x.Meta.Format); f < common && t.cfg.Peers.Status(x.ID) != peers.Exited {
			common = f
		}
	}
	return common
}

// meetPeers applies what the view says, and returns the state. Only that may be sent to a peer, which would take the
// beginning with a format that it lacks for a confirmation.
func (t *Tracker) meetPeers() state {
	t.raise(t.current().meet(t.commonFormat()))
	return t.current()
}

func (t *Tracker) handleStage(_ context.Context, _ string, in state) (state, error) {
	t.raise(in.within(journal.Latest()))
	return t.meetPeers(), nil
}

// exchange compares states with the peers that are not known to have this node's.
func (t *Tracker) exchange(ctx context.Context) {
	p := t.cfg.Peers
	nodes := p.Others()
	own := t.meetPeers()
	maps.DeleteFunc(t.told, func(id string, _ state) bool { return !slices.Contains(nodes, id) })
	nodes = slices.DeleteFunc(nodes, func(id string) bool {
		theirs, known := t.told[id]
		return known && theirs.compare(own) >= 0
	})
	answers, _ := peers.AskEach(ctx, p, nodes, func(ctx context.Context, node string) (map[string]state, error) {
		out, err := peers.Call(ctx, p, node, stageMethod, own)
		if err != nil {
			return nil, err
		}
		theirs := out.within(journal.Latest())
		t.raise(theirs)
		return map[string]state{node: theirs}, nil
	})
	for _, answer := range answers { // the others are asked again
		maps.Copy(t.told, answer)
	}
}

func (t *Tracker) hasSurveyed() bool {
	p := t.cfg.Peers
	if known := p.Alone() || t.cfg.Development; known || !p.Joined() {
		return known
	}
	if t.joined.IsZero() {
		t.joined = time.Now()
	}
	others := len(p.Others())
	if time.Since(t.joined) >= surveyTime {
		return others == 0 || len(t.told) > 0
	}
	return others > 0 && len(t.told) == others && !p.Newcomer()
}

func (t *Tracker) facts() facts {
	f := facts{requested: t.cfg.Requested, surveyed: t.hasSurveyed(), common: t.commonFormat()}
	if t.db != nil {
		f.database = true
		f.schema = t.db.Format()
		f.recorded = t.db.Confirmed()
	}
	return f
}

func (t *Tracker) look(ctx context.Context) {
	f := t.facts()
	next, migrate := t.current().next(f)
	t.raise(next)
	halfway := f.schema != 0 && f.schema != next.writes()
	if !halfway {
		t.agreed = time.Now()
	}
	switch later := max(f.schema, next.writes()); {
	case migrate:
		t.migrate(ctx)
	case f.requested > f.common:
		t.report("--confirm-format has no effect until the last node of an earlier release has gone")
	case halfway && f.requested < later && time.Since(t.agreed) > followTime:
		t.report(fmt.Sprintf("the match format and the store's schema belong to different releases: check --store, "+
			"or confirm the upgrade by starting a node with --confirm-format %d", later))
	default:
		t.report("")
	}
	if members := t.cfg.Peers.Members(); members != nil && t.current().excludes(t.cfg.Previous) {
		members.RaiseWire() // or else a refused node would take this one for a member that it cannot reach
	}
	t.store()
	t.logFormat()
}

func (t *Tracker) migrate(ctx context.Context) {
	if time.Since(t.migrated) < migrateEvery {
		return
	}
	err := t.db.Confirm(ctx, t.cfg.Requested)
	t.migrated = time.Now()
	if err == nil {
		t.raise(state{t.cfg.Requested, confirmed})
	} else if ctx.Err() == nil {
		t.report(fmt.Sprintf("cannot confirm the upgrade yet; retrying, unless migrate --confirm-format %d does it: %v",
			t.cfg.Requested, err))
	}
}

// store tries again at the next look after a failure, which the node's other files report.
func (t *Tracker) store() {
	s := t.current()
	if t.cfg.Data != "" && (t.stored == nil || *t.stored != s) && writeFolder(t.cfg.Data, s) == nil {
		t.stored = &s
	}
}

// logFormat is silent on a node that has only ever had the newest format.
func (t *Tracker) logFormat() {
	s := t.current()
	switch format := s.writes(); {
	case s.Stage == unknown || format == t.logged:
	case format < journal.Latest():
		t.logged = format
		t.cfg.Log.Info("upgrade not confirmed: writing the formats of an earlier release (see --confirm-format)",
			"format", format)
	case s.Stage == confirmed && (t.logged != 0 || t.cfg.Requested != 0):
		t.logged = format
		t.cfg.Log.Info("upgrade confirmed: releases that lack this format cannot use this data", "format", format)
	}
}
