package upgrade

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/cluster/member"
	"github.com/overtime-server/overtime/game/journal"
)

const (
	method = "upgrade_stage"

	lookEvery    = time.Second
	retryEvery   = 100 * time.Millisecond // while the stage is Unknown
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

	// Requested is --confirm-format, or 0. An earlier format than the newest keeps a new cluster Unconfirmed.
	Requested journal.Format
	// Development says that all nodes are builds of one overtime dev, so that none has to be waited for.
	Development bool
}

// Database is the store of a node.
type Database interface {
	// Schema reports whether the database has the newest schema, and whether that is known yet.
	Schema() (newest, known bool)
	// Confirmed reports whether it has that schema at an operator's request.
	Confirmed() bool
	// Confirm gives it the newest schema.
	Confirm(ctx context.Context) error
}

// Tracker has the Stage of a node. Its methods may be called from any goroutine.
type Tracker struct {
	cfg  Config
	db   Database      // static after Start; may be nil
	wake chan struct{} // room for one

	// These belong to the goroutine that calls look.
	stored   *Stage           // in the data folder
	told     map[string]Stage // what each peer has answered
	joined   time.Time
	migrated time.Time      // the last attempt
	agreed   time.Time      // when the stage last matched the schema
	logged   journal.Format // as in use

	mu      sync.Mutex // guards the following
	stage   Stage
	problem string
}

// Open reads the data folder. Call it before anything else is written there, and before the node joins.
func Open(cfg Config) *Tracker {
	t := &Tracker{cfg: cfg, wake: make(chan struct{}, 1), told: map[string]Stage{}}
	if cfg.Data != "" {
		stage, stored, err := readFolder(cfg.Data)
		if err != nil {
			cfg.Log.Warn("cannot read whether the upgrade is confirmed: assuming that it is not", "err", err)
		}
		if stored {
			t.stored = &stage
		}
		t.raise(stage)
	}
	if cfg.Requested != 0 && cfg.Requested < journal.Latest() {
		t.raise(Unconfirmed)
	}
	t.store()
	cfg.Peers.Serve(map[string]peers.Method{method: peers.Handle(t.handleStage)})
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
			if t.Stage() == Unknown {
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
	if t.hasOldPeer() {
		t.raise(Unconfirmed)
	}
	if t.Stage() != Confirmed {
		t.notify()
	}
}

func (t *Tracker) notify() {
	select {
	case t.wake <- struct{}{}:
	default:
	}
}

// Stage returns the node's stage.
func (t *Tracker) Stage() Stage {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.stage
}

// Format returns the format that matches get when they start or continue.
func (t *Tracker) Format() journal.Format {
	if s := t.Stage(); s == Fresh || s == Confirmed && !t.hasOldPeer() {
		return journal.Latest()
	}
	return journal.Default()
}

// Admit returns an error for a node that cannot read what this one has been confirmed to write.
func (t *Tracker) Admit(m member.Meta) error {
	if isOld(m) && t.Stage() == Confirmed {
		return fmt.Errorf("it runs an earlier release of Overtime, which cannot read the confirmed match format %d: "+
			"upgrade that node, or stop it", journal.Latest())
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

func (t *Tracker) raise(to Stage) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if to > t.stage {
		t.stage = to
		t.notify()
	}
}

func isOld(m member.Meta) bool { return journal.Format(m.Format) < journal.Latest() }

// hasOldPeer also counts silent nodes, for as long as they are in the view.
func (t *Tracker) hasOldPeer() bool {
	return slices.ContainsFunc(t.cfg.Peers.View().Nodes, func(x member.Node) bool {
		return isOld(x.Meta) && t.cfg.Peers.Status(x.ID) != peers.Exited
	})
}

func (t *Tracker) handleStage(_ context.Context, _ string, in record) (record, error) {
	t.raise(in.stage())
	return record{journal.Latest(), t.Stage()}, nil
}

// exchange compares stages with the peers that are not known to have this node's.
func (t *Tracker) exchange(ctx context.Context) {
	p, own := t.cfg.Peers, t.Stage()
	nodes := p.Others()
	maps.DeleteFunc(t.told, func(id string, _ Stage) bool { return !slices.Contains(nodes, id) })
	nodes = slices.DeleteFunc(nodes, func(id string) bool {
		x, _ := p.Node(id)
		theirs, known := t.told[id]
		return isOld(x.Meta) || known && theirs >= own
	})
	answers, _ := peers.AskEach(ctx, p, nodes, func(ctx context.Context, node string) (map[string]Stage, error) {
		out, err := peers.Call[record](ctx, p, node, method, record{journal.Latest(), own})
		if err == nil {
			t.raise(out.stage())
		}
		return map[string]Stage{node: out.stage()}, err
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
	f := facts{requested: t.cfg.Requested == journal.Latest(), surveyed: t.hasSurveyed(), oldPeer: t.hasOldPeer()}
	if t.db == nil {
		return f
	}
	switch newest, known := t.db.Schema(); {
	case !known:
		f.schema = unreachable
	case newest:
		f.schema, f.recorded = newestSchema, t.db.Confirmed()
	default:
		f.schema = previousSchema
	}
	return f
}

func (t *Tracker) look(ctx context.Context) {
	f := t.facts()
	next, migrate := t.Stage().next(f)
	t.raise(next)
	halfway := next == Confirmed && f.schema == previousSchema || next == Unconfirmed && f.schema == newestSchema
	if !halfway {
		t.agreed = time.Now()
	}
	switch {
	case migrate:
		t.migrate(ctx)
	case f.requested && f.oldPeer:
		t.report("--confirm-format has no effect until the last node of an earlier release has gone")
	case halfway && !f.requested && time.Since(t.agreed) > followTime:
		t.report(fmt.Sprintf("the match format and the store's schema belong to different releases: check --store, "+
			"or confirm the upgrade by starting a node with --confirm-format %d", journal.Latest()))
	default:
		t.report("")
	}
	if members := t.cfg.Peers.Members(); members != nil && t.Stage() == Confirmed {
		members.RaiseWire() // or else a refused node would take this one for a member that it cannot reach
	}
	t.store()
	t.logFormat()
}

func (t *Tracker) migrate(ctx context.Context) {
	if time.Since(t.migrated) < migrateEvery {
		return
	}
	err := t.db.Confirm(ctx)
	t.migrated = time.Now()
	if err == nil {
		t.raise(Confirmed)
	} else if ctx.Err() == nil {
		t.report(fmt.Sprintf("cannot confirm the upgrade yet; retrying, unless migrate --confirm-format %d does it: %v",
			journal.Latest(), err))
	}
}

// store tries again at the next look after a failure, which the node's other files report.
func (t *Tracker) store() {
	s := t.Stage()
	if t.cfg.Data != "" && (t.stored == nil || *t.stored != s) && writeFolder(t.cfg.Data, s) == nil {
		t.stored = &s
	}
}

// logFormat is silent on a node that has only ever had the newest format.
func (t *Tracker) logFormat() {
	switch s := t.Stage(); {
	case s == Unconfirmed && t.logged == 0:
		t.logged = journal.Default()
		t.cfg.Log.Info("upgrade not confirmed: writing the formats of the previous release (see --confirm-format)",
			"format", t.logged)
	case s == Confirmed && t.logged != journal.Latest() && (t.logged != 0 || t.cfg.Requested != 0):
		t.logged = journal.Latest()
		t.cfg.Log.Info("upgrade confirmed: earlier releases cannot use this data", "format", t.logged)
	}
}
