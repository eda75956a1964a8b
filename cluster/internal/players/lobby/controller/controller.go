package controller

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/consensus"
	"github.com/overtime-server/overtime/cluster/internal/nodes/locator"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
)

// Config is what a Controller is made from.
type Config struct {
	Peers   *peers.Peers
	Locator *locator.Index
	Log     *slog.Logger
	Seeds   bool // the node was told to join others

	TrustDeaths      bool // a node that membership gives up has exited
	NoForcedRecovery bool // a minority waits for an operator instead of peers.MajorityMemory

	// BrokenLine is for tests, and otherwise nil. It makes the leader check the line after each operation, and is told
	// the errors of lobby.Matcher.CheckLine. It must not call the Controller.
	BrokenLine func(error)
}

// Controller is a node's part in the lobby. Its methods may be called from any goroutine.
type Controller struct {
	// static after Connect
	peers     *peers.Peers
	locator   *locator.Index
	log       *slog.Logger
	group     *consensus.Group
	network   *network
	router    Router
	host      Host
	scheduler Scheduler
	failover  Creator
	broken    func(error)                  // Config.BrokenLine
	storage   Storage                      // static after UseStorage
	lineMark  LineMark                     // static after UseLineMark; may be nil
	banned    func(player string) bool     // static after UseBans
	aliases   func(player string) []string // static after UseAliases

	rules      atomic.Pointer[lobby.Rules] // this node's queue configuration
	reloaded   atomic.Bool                 // it is to replace the one in force
	outage     atomic.Pointer[time.Time]   // since when the lobby has not served this node; nil while it does
	line       atomic.Pointer[lineNews]    // the last ones
	leaving    atomic.Bool
	vacancy    atomic.Bool // an open match of this node has room
	commits    atomic.Uint64
	ticketHold atomic.Int64 // see HoldSeats
	waits      waits        // locks itself
	waiters    waiters      // locks itself
	batch      batch        // locks itself
	turnout    turnout      // locks itself
	lost       lostSeats    // locks itself
	lineJoined signal       // static; wakes markLine when a newcomer has got a place

	firstAsked func() time.Time // static; when Access was first called

	untold        chan lobby.Deletion // that the lobby has missed
	untoldDropped atomic.Uint64

	mu     sync.Mutex // guards the following
	state  lobby.State
	term   *term // nil while this node does not lead
	counts vocab.TicketCounters
}

// New makes a controller. Call Connect and serve Methods before the node joins, then Run.
func New(cfg Config) *Controller {
	c := &Controller{peers: cfg.Peers, locator: cfg.Locator, log: cfg.Log, storage: noStorage{}, broken: cfg.BrokenLine}
	group := consensus.Config{ID: c.peers.ID(), Started: c.peers.Began(), Machine: machine{c}, Log: c.log}
	if !cfg.NoForcedRecovery {
		group.ForceAfter = peers.MajorityMemory
	}
	c.network = &network{cfg: cfg}
	c.group = consensus.NewGroup(group, c.network)
	c.state.Changed, c.banned = c.changedLocked, func(string) bool { return false }
	c.aliases = func(string) []string { return nil }
	c.waits.all, c.waits.quiet = map[string][]chan struct{}{}, map[string]quietTicket{}
	c.waiters.byPlayer, c.batch.changed = map[string][]*waiter{}, make(signal, 1)
	c.lineJoined = make(signal, 1)
	c.firstAsked = sync.OnceValue(time.Now)
	c.untold = make(chan lobby.Deletion, maxUntold)
	c.ticketHold.Store(int64(ticketHold))
	c.locator.Keep(func(key string) bool { return key == vacancyKey && c.vacancy.Load() })
	return c
}

// Connect gives a Controller the other parts of its node.
func (c *Controller) Connect(r Router, h Host, s Scheduler, f Creator) {
	c.router, c.host, c.scheduler, c.failover = r, h, s, f
}

// Methods are what other nodes may call.
func (c *Controller) Methods() []peers.Handler {
	return []peers.Handler{
		lead(c, addMethod, (*term).add),
		lead(c, cancelMethod, (*term).cancel),
		leadFor(c, getMethod, (*term).get),
		lead(c, waitingMethod, (*term).waitingIn),
		lead(c, proveMethod, (*term).prove),
		lead(c, explainMethod, (*term).explain),
		lead(c, listMethod, (*term).list),
		leadFor(c, seatMethod, (*term).seat),
		lead(c, createMethod, (*term).create),
		lead(c, rulesMethod, (*term).setRules),
		lead(c, fillsMethod, (*term).fill),
		leadFor(c, finalsMethod, (*term).finalsSince),
		lead(c, withdrawMethod, (*term).withdraw),
		lead(c, nameMethod, (*term).name),
		lead(c, answerMethod, (*term).answer),
		lead(c, turnoutMethod, (*term).takeReports),
		leadFor(c, statusMethod, (*term).status),
		lead(c, deleteMethod, (*term).delete),
		lead(c, pardonMethod, (*term).pardon),

		peers.Handle(lineMethod, c.handleLine),
		peers.Handle(turnMethod, c.handleTurn),
		peers.Handle(openMethod, c.handleOpen),
		peers.Handle(holdMethod, c.handleHold),
		peers.Handle(unusedMethod, c.handleUnused),
		peers.Handle(expectMethod, c.handleExpect),
		peers.Handle(dropMethod, c.handleDrop),
		peers.Handle(playingMethod, c.handlePlaying),
		peers.Handle(awaitedMethod, c.handleAwaited),
	}
}

// Receive takes a link message of kind MessageKind. It does not block, and does not keep body.
func (c *Controller) Receive(from string, body []byte) {
	c.group.Receive(from, append([]byte(nil), body...))
}

// ReceiveStream takes a stream of kind StreamKind, and closes it.
func (c *Controller) ReceiveStream(from string, conn net.Conn) {
	defer conn.Close()
	if body, err := readSnapshot(conn); err == nil { // else the leader sends it again
		c.group.Receive(from, body)
	}
}

// LinkUp and ViewChanged take the news of package peers. They do not block.
func (c *Controller) LinkUp(node string) {
	c.group.LinkUp(node)
	c.relayLine(node)
}

func (c *Controller) ViewChanged() { c.group.ViewChanged() }

// Status is the lobby as one node sees it.
type Status = consensus.Status

// Status says whether the lobby serves this node, and why not. It is cheap.
func (c *Controller) Status() Status {
	s, _ := c.group.Status()
	return s
}

// RemoveDead declares every node gone that is silent for this one, so that the rest can form a quorum, and returns
// their ids. If they still run behind a partition, there are two lobbies until it heals.
func (c *Controller) RemoveDead(ctx context.Context) (removed []string, err error) {
	if removed, err = c.group.RemoveDead(ctx); err != nil {
		return nil, vocab.ErrDraining
	}
	if len(removed) > 0 {
		c.log.Warn("unreachable nodes removed from the lobby by an operator", "nodes", removed)
	}
	return removed, nil
}

// BeginLeave starts handing the lobby over to the nodes that stay.
func (c *Controller) BeginLeave() {
	c.leaving.Store(true)
	c.group.Leave()
}

// leaveReserve returns how much of a stop's remaining time Leave leaves for handing over results and saves.
func leaveReserve(remaining time.Duration) time.Duration {
	return max(remaining/10, min(remaining/2, 3*time.Second))
}

// Leave waits until a node that stays has the lobby's state, or until no node stays. It gives up shortly before ctx
// ends, and logs that.
func (c *Controller) Leave(ctx context.Context) {
	c.BeginLeave()
	defer c.group.Retire()
	if end, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, end.Add(-leaveReserve(time.Until(end))))
		defer cancel()
	}
	s, changed := c.group.Status()
	for ; !s.Left && ctx.Err() == nil; s, changed = c.group.Status() {
		select {
		case <-changed:
		case <-c.peers.Life().Done():
			return
		case <-ctx.Done():
		}
	}
	if s.HandedTo != "" {
		c.log.Info("the lobby has no quorum: its state was handed to another node", "node", s.HandedTo)
	} else if !s.Left {
		c.log.Error("the lobby was not handed over within the grace period", "cause", s.Cause, "voters", s.Voters)
	}
}

// SetRules sets this node's queue configuration. The first one comes into force only if the lobby has none, or once no
// running node has the one in force. A later one is a reload, and replaces it for the whole cluster.
func (c *Controller) SetRules(file []byte) {
	rules := &lobby.Rules{File: file}
	c.group.SetTag(tagOf(rules))
	if c.rules.Swap(rules) != nil {
		c.reloaded.Store(true)
		c.publishRules()
	}
}

func tagOf(r *lobby.Rules) string {
	sum := sha256.Sum256(r.File)
	return hex.EncodeToString(sum[:8])
}

// publishRules puts a reloaded configuration into force. Run tries again if it fails.
func (c *Controller) publishRules() {
	if !c.reloaded.Swap(false) {
		return
	}
	ctx, cancel := c.peers.WithLimit(c.peers.Life(), time.Second)
	defer cancel()
	if _, err := ask(ctx, c, rulesMethod, c.rules.Load()); err != nil {
		c.reloaded.Store(true)
	}
}

const (
	shareEvery  = 250 * time.Millisecond
	warnAfter   = 3 * time.Second // of an outage; elections are shorter
	repeatAfter = time.Minute
)

// Run takes part in the lobby until the node ends.
func (c *Controller) Run() {
	life := c.peers.Life()
	c.peers.AlignWithGossip()
	c.peers.Go(func() { c.group.Run(life) })
	c.peers.Go(c.logOutages)
	c.peers.Go(c.askBatches)
	c.peers.Go(c.reportTurnout)
	c.peers.Go(c.tellDeletions)
	c.peers.Go(c.markLine)
	ticker := time.NewTicker(shareEvery)
	defer ticker.Stop()
	for fills := new(fillReporter); ; {
		select {
		case <-life.Done():
			return
		case <-ticker.C:
			c.publishRules()
			matches := c.host.All()
			c.announceVacancy(matches)
			c.lost.report(c, matches)
			fills.report(c, matches)
			c.compact()
		}
	}
}

// logOutages logs when the lobby does not serve this node, and why.
func (c *Controller) logOutages() {
	var warn <-chan time.Time
	for warned := false; ; {
		s, changed := c.group.Status()
		switch since := c.outage.Load(); {
		case s.Serving && since != nil:
			if warned {
				c.log.Info("matchmaking is available again", "outage", time.Since(*since).Round(time.Millisecond))
			}
			c.outage.Store(nil)
			warn, warned = nil, false
		case !s.Serving && since == nil:
			c.outage.Store(new(time.Now()))
			warn = time.After(warnAfter)
		}
		select {
		case <-c.peers.Life().Done():
			return
		case <-changed:
		case <-warn:
			if warn = time.After(warnAfter); c.peers.Joined() && !c.leaving.Load() { // else the log has a better reason
				c.log.Warn("matchmaking is unavailable", "cause", s.Cause, "voters", s.Voters)
				warn, warned = time.After(repeatAfter), true
			}
		}
	}
}

// Counters returns what /metrics shows. The gauges are zero unless this node leads.
func (c *Controller) Counters() vocab.TicketCounters {
	c.mu.Lock()
	k, t := c.counts, c.term
	k.KeysDropped = c.state.KeysDropped
	c.mu.Unlock()
	if t == nil {
		return k
	}
	var queues []lobby.Summary
	t.match(func(m *lobby.Matcher) { queues, _ = m.Summaries(t.now(), "", -1) })
	for _, q := range queues {
		k.Queues, k.Waiting, k.Proposed = k.Queues+1, k.Waiting+q.Waiting, k.Proposed+q.Proposed
		k.Backfills, k.Accepting = k.Backfills+q.Backfills, k.Accepting+q.Accepting
	}
	return k
}

// Count adds to the counters of a node that is in a cluster.
func (c *Controller) Count(k *vocab.ClusterCounters) {
	g := k.Gauges
	c.mu.Lock()
	g["lobby_finished_tickets"], g["lobby_keys"], g["lobby_reservations"] = c.state.Sizes()
	g["lobby_marked_players"] = c.state.Marked()
	t := c.term
	c.mu.Unlock()
	k.Totals["lobby_commits"], g["lobby_waits"], g["lobby_open_matches"] = c.commits.Load(), c.waits.len(), 0
	g["lobby_waits"], g["lobby_used_places"] = g["lobby_waits"]+c.waiters.len(), 0
	if t != nil {
		t.match(func(m *lobby.Matcher) { g["lobby_used_places"] = m.UsedPositions() })
		t.quickplay.mu.Lock()
		defer t.quickplay.mu.Unlock()
		g["lobby_open_matches"] = t.quickplay.seats.Len()
	}
}

// count changes the counters.
func (c *Controller) count(f func(*vocab.TicketCounters)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f(&c.counts)
}

// locked returns what f reads from the state.
func locked[T any](c *Controller, f func(*lobby.State) T) T {
	c.mu.Lock()
	defer c.mu.Unlock()
	return f(&c.state)
}

// machine is the state as package consensus sees it.
type machine struct{ c *Controller }

func (m machine) Apply(b []byte) any {
	return locked(m.c, func(s *lobby.State) any {
		result := s.Apply(b)
		m.c.storage.Append(b, s.Snapshot)
		return result
	})
}
func (m machine) Snapshot() []byte { return locked(m.c, (*lobby.State).Snapshot) }
func (m machine) Export() [][]byte { return locked(m.c, (*lobby.State).Export) }

func (m machine) Restore(b []byte) error {
	return locked(m.c, func(s *lobby.State) error { return s.Restore(b) })
}

func (m machine) Lead(leading bool) {
	c := m.c
	c.mu.Lock()
	if c.term != nil {
		c.term.end()
	}
	if c.term = nil; leading {
		c.term = newTermLocked(c)
	}
	t := c.term
	c.mu.Unlock()
	if leading {
		c.peers.Go(t.run)
	}
}
