package upgrade

import (
	"cmp"
	"context"
	"errors"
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
	retryEvery   = 100 * time.Millisecond // while the stage is unknown, or the node has yet to meet the others
	migrateEvery = 10 * time.Second       // after a failure; other queries may wait behind each attempt
	followTime   = 10 * time.Second       // for a node to learn of a confirmation from both peers and database

	// surveyTime is how long a node that has not met most of its seeds waits to be found. The first seed of a cluster
	// cannot otherwise tell a restart from the beginning.
	surveyTime = peers.SettleAfter

	// beginTime is the part of surveyTime for which matches wait on a node without a database. Other nodes look for a
	// lost seed every 2 s, and a request for a match may take 8 s. Older nodes that come later lower the format.
	beginTime = 6 * time.Second

	// quietTime is for how long a node of an older release counts as running after it has tried to join.
	quietTime = time.Minute
)

// Config is what a Tracker is made from.
type Config struct {
	Peers *peers.Peers
	Log   *slog.Logger
	Data  string // the data folder, or ""

	// Requested is --confirm-format, or 0. A new cluster begins with it.
	Requested journal.Format
	// Development says that all nodes are builds of one overtime dev, so that none has to be waited for.
	Development bool
	// Refused is called once if the node has joined a cluster that writes an old format. The node must then stop.
	Refused func(error)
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

	usable     chan struct{} // closed when Await need not wait
	makeUsable func()        // closes it once

	// These belong to the goroutine that calls look.
	stored   *state           // in the data folder
	told     map[string]state // what each peer has answered
	joined   time.Time
	oldFiles bool           // the data folder is still that of an old format
	met      bool           // hasSurveyed has been true for surveyTime
	migrated time.Time      // the last attempt
	agreed   time.Time      // when the format last matched the schema
	logged   journal.Format // as in use

	mu        sync.Mutex // guards the following
	state     state
	problem   string
	oldSchema bool      // the database has yet to be converted
	heard     bool      // a peer has answered with a format that this release writes
	member    bool      // both heard and met
	refusal   error     // see Config.Refused
	older     time.Time // when a node of an older release last tried to join
}

// Open reads the data folder. Call it before anything else is written there, and before the node joins.
func Open(cfg Config) *Tracker {
	if cfg.Requested != 0 {
		cfg.Requested = max(cfg.Requested, journal.Previous) // the flag of an earlier upgrade may have stayed
	}
	t := &Tracker{cfg: cfg, wake: make(chan struct{}, 1), told: map[string]state{}, state: undecided}
	t.usable = make(chan struct{})
	t.makeUsable = sync.OnceFunc(func() { close(t.usable) })
	if cfg.Data != "" {
		s, stored, err := readFolder(cfg.Data)
		if err != nil {
			cfg.Log.Warn("cannot read whether the upgrade is confirmed: assuming that it is not", "err", err)
		}
		if stored {
			t.stored = &s
		}
		t.oldFiles = s.isOld()
		t.raise(s.within(journal.Latest()))
	}
	if t.state == undecided { // before other files make the folder look like an old one
		t.store()
	}
	cfg.Peers.Serve(peers.Handle(stageMethod, t.handleStage))
	return t
}

// Start decides what can be decided at once, which for a single node includes the migration of its database. It then
// follows the cluster until the node ends. db is nil if the node has no store.
func (t *Tracker) Start(db Database) {
	t.db, t.agreed = db, time.Now()
	ctx := t.cfg.Peers.Life()
	t.look(ctx)
	if db != nil { // it has told the format, or else is down, which must not stop the games
		t.makeUsable()
	}
	t.cfg.Peers.Go(func() {
		for {
			pause := lookEvery
			if t.current().Stage == unknown || !t.met {
				pause = retryEvery
			}
			select {
			case <-ctx.Done():
				if t.facts().surveyed {
					t.store()
				}
				return
			case <-t.wake:
			case <-time.After(pause):
			}
			t.exchange(ctx)
			if err := t.refused(); err != nil {
				t.cfg.Refused(err)
				return
			}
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
func (t *Tracker) Format() journal.Format { return min(t.current().writes(), t.commonFormat()) }

// Known reports whether the node has learned its cluster's format, which takes a moment after its start.
func (t *Tracker) Known() bool { return t.current().Stage != unknown }

// Await comes before anything is created that keeps the rules of Format. On a node without a database or earlier data
// it waits until the format is Known. The error is a peers.Unavailable, if ctx ends first.
func (t *Tracker) Await(ctx context.Context) error {
	select {
	case <-t.usable:
		return nil
	default: // whether or not ctx has ended
	}
	select {
	case <-t.usable:
		return nil
	case <-ctx.Done():
		return peers.Unavailable("the node is still joining its cluster")
	}
}

// Admit returns an error for a node of a release before the previous one, and for one that cannot read what this one
// has been confirmed to write. Either refuses this node in turn, for its wire version.
func (t *Tracker) Admit(m member.Meta) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch format := journal.Format(m.Format); {
	case format < journal.Previous:
		t.older = time.Now()
		return fmt.Errorf("its release of Overtime is too old for a cluster with this one: first upgrade it to the "+
			"release with match format %d and confirm that, or stop all such nodes", journal.Previous)
	case t.state.excludes(format):
		return fmt.Errorf("it runs an earlier release of Overtime, which cannot read the confirmed match format %d: "+
			"upgrade that node, or stop it", t.state.Format)
	}
	return nil
}

var (
	errAsking    = errors.New("the node has yet to learn which match format the nodes of the previous release write")
	errOldSchema = errors.New("the store has an old schema, and is converted once no older node may be using it")
)

// Unready returns an error while the node may have joined a cluster that refuses it, or while its store has yet to be
// converted.
func (t *Tracker) Unready() error {
	mixed := t.commonFormat() < journal.Latest() && len(t.cfg.Peers.Others()) > 0
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case t.refusal != nil:
		return t.refusal
	case t.oldSchema:
		return errors.New(cmp.Or(t.problem, errOldSchema.Error()))
	case mixed && !t.heard:
		return errAsking
	}
	return nil
}

func (t *Tracker) refused() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.refusal
}

// Problem says why a conversion or a confirmation has not taken effect, or is "".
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
	if t.state.Stage != unknown {
		t.makeUsable()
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
	t.hear(in)
	return t.meetPeers(), nil
}

// hear takes the state of a peer. If a node with old data joins a running cluster of this release, only a confirmation
// keeps the nodes of the previous release from going back to its format.
func (t *Tracker) hear(theirs state) {
	t.mu.Lock()
	member := t.member
	t.mu.Unlock()
	if theirs.isOld() && member {
		t.raise(state{journal.Previous, confirmed})
	}
	t.raise(theirs.within(journal.Latest()))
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
		t.hear(out)
		return map[string]state{node: out}, nil
	})
	for _, answer := range answers { // the others are asked again
		maps.Copy(t.told, answer)
	}
	asked := len(t.told)
	maps.DeleteFunc(t.told, func(_ string, theirs state) bool { return theirs.isOld() })
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.told) < asked && t.state.Stage != confirmed {
		t.refusal = fmt.Errorf("the cluster writes a match format below %[1]d, which this release does not: "+
			"first confirm format %[1]d, by starting a node of the cluster's release with --confirm-format %[1]d",
			journal.Previous)
	}
	t.heard = t.heard || len(t.told) > 0
}

// survey returns facts.surveyed. Old data also stays as it is while a node that may use it is still running.
func (t *Tracker) survey(schema journal.Format) bool {
	t.met = t.met || t.hasSurveyed(surveyTime)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.member = t.met && t.heard
	t.oldSchema = schema != 0 && schema < journal.Previous
	return t.met && (!t.oldFiles && !t.oldSchema || time.Since(t.older) >= quietTime)
}

// hasSurveyed reports whether the node has met the others, or has waited to be found for some time.
func (t *Tracker) hasSurveyed(patience time.Duration) bool {
	p := t.cfg.Peers
	if known := p.Alone() || t.cfg.Development; known || !p.Joined() {
		return known
	}
	if t.joined.IsZero() {
		t.joined = time.Now()
	}
	others := len(p.Others())
	if time.Since(t.joined) >= patience {
		return others == 0 || len(t.told) > 0
	}
	return others > 0 && len(t.told) == others && !p.Newcomer()
}

func (t *Tracker) facts() facts {
	f := facts{requested: t.cfg.Requested, common: t.commonFormat()}
	if t.db != nil {
		f.database = true
		f.schema = t.db.Format()
		f.recorded = t.db.Confirmed()
	}
	f.surveyed, f.waited = t.survey(f.schema), t.hasSurveyed(beginTime)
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
	case migrate != 0:
		t.migrate(ctx, migrate)
	case f.schema != 0 && f.schema < journal.Previous:
		t.report(errOldSchema.Error())
	case f.requested > f.common:
		t.report("--confirm-format has no effect until the last node of an earlier release has gone")
	case halfway && f.requested < later && time.Since(t.agreed) > followTime:
		t.report(fmt.Sprintf("the match format and the store's schema belong to different releases: check --store, "+
			"or confirm the upgrade by starting a node with --confirm-format %d", later))
	default:
		t.report("")
	}
	if members := t.cfg.Peers.Members(); members != nil && t.current().excludes(journal.Previous) {
		members.RaiseWire() // or else a refused node would take this one for a member that it cannot reach
	}
	if f.surveyed { // a node that may yet be refused leaves its folder to the release that will use it then
		t.store()
	}
	t.logFormat()
}

func (t *Tracker) migrate(ctx context.Context, format journal.Format) {
	if time.Since(t.migrated) < migrateEvery {
		return
	}
	err := t.db.Confirm(ctx, format)
	t.migrated = time.Now()
	if err == nil {
		t.raise(state{format, confirmed})
	} else if ctx.Err() == nil {
		t.report(fmt.Sprintf("cannot change the store's schema yet; retrying, unless migrate --confirm-format %d "+
			"does it: %v", format, err))
	}
}

// store tries again at the next look after a failure, which the node's other files report.
func (t *Tracker) store() {
	s := t.current()
	if t.cfg.Data != "" && (t.stored == nil || *t.stored != s) && writeFolder(t.cfg.Data, s) == nil {
		t.stored, t.oldFiles = &s, false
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
