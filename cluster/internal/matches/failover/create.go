package failover

import (
	"context"
	"crypto/sha256"
	"maps"
	"net"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/epoch"
	"github.com/overtime-server/overtime/cluster/internal/base/memory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/guard"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/replaycost"
	"github.com/overtime-server/overtime/cluster/internal/matches/replica"
	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
)

// Order says which match a node is to host. It may be given again: a match is made once for each id.
type Order struct {
	Match string          `json:"match"`
	Spec  vocab.MatchSpec `json:"spec"`
	Key   []byte          `json:"key,omitempty"` // hash of the idempotency key that makes it

	// Regions replace that of Spec. Create uses the first one with room, and notes it in the spec.
	Regions []string `json:"-"`
	Node    string   `json:"-"`                 // that keeps room for the match already, or ""
	Owed    bool     `json:"owed,omitempty"`    // see scheduler.Claim
	Players int      `json:"players,omitempty"` // likewise, without a Lineup

	// Of a match from a queue; see loop.Config.
	Lineup         game.Lineup `json:"lineup,omitempty"`
	Terms          loop.Terms  `json:"terms,omitzero"`
	AdmittedClient uint32      `json:"admitted_client,omitempty"`
}

func (o Order) claim() scheduler.Claim {
	players := max(o.Players, len(o.Lineup))
	return scheduler.Claim{Match: o.Match, Spec: o.Spec, Players: players, Regions: o.Regions, Owed: o.Owed}
}

type createResponse struct {
	URL    string `json:"url"`              // where its players connect; "": through any node
	Record []byte `json:"record,omitempty"` // directory.Append
}

// Create has a match hosted by the node that suits it best, and waits for its standby. Errors are those of package
// admin; after vocab.ErrUnreachable the match may have been made.
func (f *Failover) Create(ctx context.Context, o Order) (_ vocab.Created, err error) {
	for try := 1; ; try++ {
		node := o.Node
		if node == "" || try > 1 {
			node, err = f.scheduler.Reserve(ctx, o.claim())
		}
		if err != nil {
			return vocab.Created{ID: o.Match}, err
		}
		if len(o.Regions) > 0 {
			o.Spec = inRegion(o.Spec, f.peers.RegionOf(node))
		}
		made, err := f.CreateOn(ctx, node, o)
		if !memory.IsShort(err) || try == scheduler.Placements {
			return made, err
		}
	}
}

// inRegion returns the spec of a match that has been placed in a region.
func inRegion(spec vocab.MatchSpec, region string) vocab.MatchSpec {
	if spec.Region = region; region != "" && spec.Labels[host.RegionLabel] != "" {
		spec.Labels = maps.Clone(spec.Labels)
		spec.Labels[host.RegionLabel] = region
	}
	return spec
}

// CreateOn has a match hosted by a node. Where it is there already, the node compares what it was made from.
func (f *Failover) CreateOn(ctx context.Context, node string, o Order) (vocab.Created, error) {
	got, err := peers.CallWithin(ctx, createTime, f.peers, node, createMethod, o)
	if len(got.Record) > 0 && node != f.self {
		f.router.Receive(node, got.Record)
	}
	return vocab.Created{ID: o.Match, URL: got.URL}, err
}

func (f *Failover) handleCreate(ctx context.Context, _ string, o Order) (got createResponse, err error) {
	got.URL, err = f.peers.Meta().URL, f.Host(ctx, o)
	if err == nil {
		f.awaitProtection(ctx, o.Match)
	}
	if rec, ok := f.router.Record(o.Match); ok {
		got.Record = directory.Append(nil, rec)
	}
	return got, err
}

const (
	createTime = 8 * time.Second        // for the game's New, and the guard's wait for a standby
	answerTime = 300 * time.Millisecond // for an answer to reach its caller
)

// awaitProtection waits for the first release of a match, which comes when it has a standby or can have none. A caller
// who cannot wait that long still hears of the match.
func (f *Failover) awaitProtection(ctx context.Context, match string) {
	limit := createTime
	if by, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(by)-answerTime)
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if m := f.host.Get(match); m != nil {
		m.AwaitFirstRelease(ctx)
	}
}

// Host starts a match here, unless it was made already.
func (f *Failover) Host(ctx context.Context, o Order) error {
	def, err := f.host.Games().Find(o.Spec.Game)
	if err != nil {
		return err
	}
	if f.cfg.AwaitFormat != nil {
		if err := f.cfg.AwaitFormat(ctx); err != nil {
			return err
		}
	}
	defer f.host.AwaitStored(o.Match) // outside Use, which a drain waits for
	return f.scheduler.Use(o.Match, func() error {
		if made, ok := f.host.Made(o.Match); ok {
			if made != host.Sum(o.Spec) && made != [sha256.Size]byte{} {
				return vocab.ErrKeyReused
			}
			return nil
		}
		if by, ok := ctx.Deadline(); ctx.Err() != nil || ok && !time.Now().Before(by) { // this node stood still meanwhile: the caller has gone
			return peers.Unavailable("timed out waiting for node %s", f.self)
		}
		switch r, ok := f.router.Record(o.Match); { // some node made it
		case !ok:
			done, err := f.scheduler.Admit(ctx, o.claim())
			if err != nil {
				return err
			}
			defer done()
			return f.start(def, o)
		case r.Live():
			return peers.Unavailable("the match is migrating to another node")
		case r.State == directory.Lost:
			return vocab.ErrLost
		}
		return nil // and it is over
	})
}

// start starts a match, with a group where there can be other nodes. Called by Use. Errors wrap those of package admin.
func (f *Failover) start(def game.Def, o Order) error {
	if f.scheduler.Draining() {
		return vocab.ErrDraining
	}
	cfg := loop.Config{ID: o.Match, Game: def, Format: f.scheduler.Format()}
	cfg.Lineup, cfg.Terms, cfg.AdmittedClient = o.Lineup, o.Terms, o.AdmittedClient
	origin := host.Origin{Spec: o.Spec, Key: o.Key}.WithToken()
	_, err := f.launch(o.Match, 1, origin, func(hooks host.Hooks) (*host.Match, error) {
		return f.host.Start(cfg, origin, hooks)
	})
	return err
}

// Resume continues a stored match that no other node has, in cfg.Epoch or later. core is nil if it has never run.
// Errors: vocab.ErrDraining if the node has stopped, vocab.ErrUnreachable if a later attempt may succeed, and those of
// host.Start and host.Continue.
func (f *Failover) Resume(cfg loop.Config, core *loop.Core, o host.Origin) (*host.Match, error) {
	if r, ok := f.router.Record(cfg.ID); ok {
		cfg.Epoch = max(cfg.Epoch, epoch.After(r.Epoch))
	}
	if core != nil {
		core.Raise(f.scheduler.Format())
		o = o.WithToken()
	}
	f.evict(cfg.ID)
	return f.launch(cfg.ID, cfg.Epoch, o, func(hooks host.Hooks) (*host.Match, error) {
		if core == nil {
			cfg.Format = f.scheduler.Format()
			return f.host.Start(cfg, o, hooks)
		}
		return f.host.Continue(cfg, core, o, hooks)
	})
}

// evict ends the group of a match in which this node has no part any more, or only waits for an owner that it has
// lost. It waits for that for up to a second.
func (f *Failover) evict(match string) {
	if g := f.get([]byte(match)); g != nil {
		g.inbox.put(event{kind: eventEvict})
		select {
		case <-g.done:
		case <-time.After(time.Second):
		}
	}
}

// starter starts a match on this node's host.
type starter func(host.Hooks) (*host.Match, error)

// launch makes this node the only member of a match's list, and starts the match.
func (f *Failover) launch(match string, since uint32, config host.Origin, start starter) (*host.Match, error) {
	record := directory.Record{Match: match, Epoch: since, Since: since}
	if f.peers.Alone() {
		h, err := start(host.Hooks{})
		if err == nil {
			f.cfg.Memory.Started(match, h.StateSize())
			f.router.Announce(record)
		}
		return h, err
	}
	g, err := f.newOwnerGroup(match, since)
	if err != nil {
		return nil, err
	}
	g.config = config
	began := time.Now()
	if err := g.own(nil, start); err != nil {
		f.forget(g)
		return nil, err
	}
	if took := time.Since(began); took > peers.CallTime {
		f.slowStarts.Add(1)
		f.log.Warn("the game's New is too slow: players wait for it twice, and a standby has only 5 s to load a match",
			"match", match, "game", g.running.Config().Game.Name, "took", took.Round(time.Millisecond))
	}
	h := g.running
	h.Release(h.First) // no other node has a part yet, and the guard would hear only of the ticks that follow
	g.guard.AwaitStandby(g.now(), true)
	f.router.Announce(record)
	f.peers.Go(g.run)
	return h, nil
}

// own starts the match with this group as its replica. from is nil unless it goes on exactly as on another node.
func (g *group) own(from *replica.Handover, start starter) error {
	g.ticksReach.Store(uint32(replaycost.Undecided))
	out := &journalSink{group: g, ready: make(chan struct{}), first: g.firstStoring(from != nil)}
	ready := sync.OnceFunc(func() { out.begin(g.source) })
	defer ready()
	h, err := start(host.Hooks{Replica: out, Over: g.over, Begin: func(m *netcode.Match) error {
		defer ready()
		out.def = m.Config().Game
		g.rollback = out.def.OldestRollback()
		header := m.Header()
		if from != nil {
			header = from.Header
		} else {
			m.Snapshot() // for the standby, which the first frame waits for
		}
		err := g.newSource(header, g.guard.List(), out.def.Exact, from)
		if err == nil {
			g.source.Bind(m.Snapshot)
		}
		return err
	}})
	if err != nil {
		g.source = nil
		return err
	}
	g.running, g.ownerTerm = h, ownerTerm{interval: time.Second / time.Duration(h.Config().Hz), storing: out.first}
	g.noteMode()
	g.f.cfg.Memory.Started(g.match, h.StateSize())
	return nil
}

// over is called when the match is over, and its result is kept.
func (g *group) over() { g.inbox.put(event{kind: eventMatchOver}) }

// newSource makes the way out of a match's journal. from is nil for a match that begins here.
func (g *group) newSource(h journal.Header, l guard.List, exact bool, from *replica.Handover) (err error) {
	g.source, err = replica.NewSource(replica.SourceConfig{
		Match: g.match, Header: h, Epoch: l.Epoch, Since: l.Since, Exact: exact, From: from, Config: g.encodeOrigin(),
		Out:  func(peer string, msg []byte) bool { return g.f.peers.Send(peer, KindJournal, msg) == nil },
		Bulk: func(peer string, snapshot []byte) { g.f.sendSnapshot(g, peer, snapshot) }, Stats: g.stats,
	})
	return err
}

// closeWith closes a connection when ctx ends, so that what waits on it returns.
func closeWith(ctx context.Context, c net.Conn) func() bool {
	return context.AfterFunc(ctx, func() { _ = c.Close() })
}
