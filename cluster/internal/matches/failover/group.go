package failover

import (
	"errors"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/guard"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/replica"
	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/nodes/link"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game/loop"
)

// group is this node's part in the ownership of one match: owner, standby, witness, or candidate for one of these. It
// drives a guard and does what the guard says; turn.go says on which goroutine.
type group struct {
	// static
	f     *Failover
	match string
	inbox inbox
	hold  *link.Hold // from the arrival of a tick until it is acknowledged
	stats *replica.Stats
	began time.Time
	done  chan struct{} // closed when the goroutine has ended

	record     atomic.Pointer[guard.Record] // what the API shows
	copied     atomic.Bool                  // there is a copy of the match here
	since      atomic.Uint32                // of the guard's list
	members    atomic.Pointer[guard.List]   // that list; nil while this node has no part in the match
	ticksReach atomic.Uint32                // owner: the replaycost.Reach of its ticks
	nextCheck  atomic.Int64                 // see checkInBackground
	idle       atomic.Bool                  // it will never own the match again
	orphaned   atomic.Bool                  // see guard.Orphaned
	handedOver atomic.Pointer[handedOver]   // what this node stepped down for; nil: it did not, or has taken over again

	turn sync.Mutex // guards the following; locked from the start, for the goroutine

	ownerTerm
	guard            *guard.Guard
	postponed        []guard.Action    // see handleNow
	timer            *time.Timer       // rings the inbox
	wakesAt          int64             // when it fires
	watched          map[string]func() // links that are kept up, with what lets them go
	running          *host.Match       // owner: the match; nil otherwise
	source           *replica.Source   // owner: the journal's way out
	standby          *replica.Standby  // follower: the copy
	copySize         int               // follower: bytes of its state, as the memory budget knows them
	rollback         uint32            // see introduction
	mode             replica.Mode      // likewise
	config           host.Origin       // follower: what the owner's node knows besides the state
	term             uint32            // follower: of the journal that it takes
	stepped          time.Time         // follower: when its last tick came, about when the owner stepped it
	ownerLost        time.Time         // follower: when the owner was last heard before its link broke
	tickTime         time.Duration     // follower: that its last tick took; 0 before the first
	batch            []replica.Message // memory of followBatch
	seeking          bool              // a question for candidates is on its way
	sought           scheduler.Want    // what the last one asked for
	soughtIn         uint32            // and in which epoch
	unfit            bool              // owner: a node that was asked to stand by last has not got the rules
	anyExcluded      bool              // owner: a node that is there was not asked last: it was too slow as standby
	move             chan error        // who waits for the end of a move; nil: nobody
	buf              []byte            // memory for messages
	spare            []event
	unread           []event     // of handleAll, from the one at hand on
	watch            *loop.Watch // of the goroutine
	watchesCopy      bool        // follower: see host.Watches
	hung             bool        // the game has not returned from a call for a copy, so this node takes no further one
	out              guard.Message
	unresponsiveTill map[string]int64 // owner: nodes that were offered and took no part, and until when they are left out
	standbyBackoff   standbyBackoff   // owner: of those before
	respreadPause    penalty          // owner: see pauseRespread
	markedFor        string           // the standby that the last mark was for
	marksWait        marksWait        // follower: what its owner has asked for
	inherited        bool             // follower: its next takeover follows from the marks of its owner
	finished         bool             // the match is over: nothing more is done for it but answering
	dispensable      bool             // the node is about to exit, and the match does not need it
	retired          bool             // see Failover.retired
	evicted          bool             // the goroutine is to end
}

// ownerTerm is what an owner has noticed since it took the match over. A node may own a match several times.
type ownerTerm struct {
	interval       time.Duration // between two ticks
	logged         uint32        // last tick sent to the standby; a quiet match may have stepped further
	released       uint32        // last tick released
	caughtUpAt     int64         // when all that was stepped had been released, last
	redirectedAt   int64         // caughtUpAt, when players were sent away last
	offered        [2]string     // standby and witness that were offered last
	noWitnessSince int64         // since when there is no node in place of a witness that is lost; 0: there is one
	releasing      bool          // the match is to stop with this node, and takes no new members
	awaitsLoad     bool          // see waitForLoading
	refusedBy      []string      // the nodes that could not load the match
	resigned       resigners     // the last members that gave up these seats
	delay          standbyDelay  // of the standby
	pacer          pacer         // of moves
	help           candidateHelp
	storing        storing
	failedCheck    error // see host.Protection.AfterCheck
}

// Kinds of one-way messages on links.
const (
	KindOwnership = peers.KindOwnership // guard.Append
	KindJournal   = peers.KindJournal   // replica.Message.Append
)

func (f *Failover) newGroup(match string) *group {
	g := &group{
		f: f, match: match, inbox: newInbox(), hold: f.cfg.Cork.NewHold(), began: f.peers.Began(), done: make(chan struct{}),
		watched: map[string]func(){}, standbyBackoff: standbyBackoff{}, stats: &f.replicas[rand.N(len(f.replicas))],
	}
	g.timer = time.AfterFunc(time.Hour, g.inbox.ring)
	g.turn.Lock()
	return g
}

// now is the guard's clock.
func (g *group) now() int64 { return time.Since(g.began).Milliseconds() }

// end lets go of everything.
func (g *group) end() {
	g.inbox.close()
	g.hold.Release(0)
	g.timer.Stop()
	for _, release := range g.watched {
		release()
	}
	g.moveDone(errors.New("the node is shutting down"))
	g.f.drop(g)
	close(g.done)
}

// read looks at all events.
func (g *group) read() {
	events, tick := g.inbox.take(g.spare)
	g.spare = nil // the inbox has it, also if the copy hangs and this call never ends
	g.noteCaughtUp(g.now())
	if tick != 0 {
		g.handle(g.now(), &event{kind: eventTick, tick: tick})
		g.runActions()
	}
	g.handleAll(events)
	g.dropSlowStandby()
	g.helpCandidate()
	clear(events)
	g.spare = events
}

func (g *group) handleAll(events []event) {
	for g.unread = events; len(g.unread) > 0; {
		n, taken := g.followBatch(g.unread)
		for i := 0; i < n && !taken; i++ {
			g.handle(g.now(), &g.unread[i])
			g.runActions()
		}
		g.unread = g.unread[n:]
	}
}

func (g *group) handle(now int64, e *event) {
	g.guard.SetAllowance(g.allowance())
	switch e.kind {
	case eventTick:
		g.logged = e.tick
		g.guard.Logged(now, e.tick)
	case eventOwnership:
		if guard.Parse(e.body, &g.out) != nil {
			g.f.malformed.Add(1)
			return
		}
		g.confirmMark(e.from, g.out.Epoch)
		g.guard.Receive(now, e.from, &g.out)
	case eventMarked:
		g.guard.Marked(now, e.tick)
	case eventLegacy:
		g.takeLegacy(now, e.tick, e.legacy)
	case eventJournal:
		g.replica(e.from, e.body)
	case eventSnapshot:
		g.inbox.snapshots.Add(-1)
		g.swap(e.from, e.snap.(*replica.Snapshot))
	case eventLinkUp:
		g.guard.Up(now, e.from)
	case eventLinkDown:
		g.linkLost(e.from, e.err)
	case eventExited:
		g.guard.Down(now, e.from, guard.Gone)
		g.tendAbstention()
	case eventLate:
		g.tendAbstention()
	case eventFrozen:
		g.guard.Frozen(now, e.tick)
	case eventCandidates:
		g.unfit, g.storing.expected = e.unfit, nil
		alone := g.guard.List().Standby == ""
		g.needDisk(g.sought.Witness && e.also == "" || alone && g.sought.Standby && e.text == "")
		if g.nameHeirs(e, e.text, e.also) {
			g.takeCandidates(e.text, e.also)
			g.show()
		}
	case eventMatchOver:
		g.finished = true
		g.guard.End(now)
		g.running, g.source = nil, nil // frees the state: the group answers for another minute
	case eventEndedElsewhere:
		if e.tick >= g.guard.List().Epoch { // else it went on since
			g.guard.Ended(now)
		}
	case eventDeclaredLost:
		if e.tick >= g.guard.List().Epoch {
			g.guard.Renew(now)
		}
	case eventMoveAt:
		g.guard.MoveAt(now, e.tick)
	case eventExitCheck:
		g.checkExit(e.check)
	case eventEvict:
		role := g.guard.Role()
		g.evicted = role == guard.RoleNone || g.guard.Orphaned() ||
			role == guard.RoleWitness && g.f.peers.Status(g.guard.List().Owner) >= peers.Dead
	case eventMove:
		if g.nameHeirs(e, e.text) {
			g.startMove(e.text, e.done)
		}
	case eventMemberDraining:
		g.replaceDraining()
	case eventResigned:
		g.takeResignation(e.from, e.tick)
	case eventStartFailed:
		g.abdicate()
	case eventSharedZone:
		g.respread()
	case eventReplaceStandby:
		g.replaceStandby(e.text, e.done)
	case eventModeChanged:
		g.noteMode()
	case eventCheckFailed:
		g.failedCheck = e.err
		g.show()
	case eventDump:
		e.dump <- g.describe()
	case eventSnapshotFailed:
		if g.source != nil {
			g.source.BulkFailed(e.from)
		}
	}
}

// linkLost handles the loss of the link to a peer. Neither silence nor an end of the connection proves that the process died, but after the latter the
// guard asks for a vote at once.
func (g *group) linkLost(peer string, why error) {
	if g.source != nil {
		g.source.Down(peer)
	}
	loss := guard.Silence
	switch {
	case link.Ended(why):
		loss = guard.EOF
	case errors.Is(why, link.ErrIdle), errors.Is(why, link.ErrReplaced):
		return // the peer is well
	}
	if peer == g.guard.List().Owner && g.ownerLost.Before(g.stepped) { // not again for each dial that fails
		if g.ownerLost = time.Now(); loss == guard.Silence {
			g.ownerLost = g.ownerLost.Add(-g.f.peers.Silent(peer))
		}
	}
	g.guard.Down(g.now(), peer, loss)
}

// replica takes a message about the journal.
func (g *group) replica(from string, b []byte) {
	m, err := replica.Parse(b)
	if err != nil {
		g.f.malformed.Add(1)
		return
	}
	switch m.Kind {
	case replica.KindAck, replica.KindNeed:
		if g.source != nil {
			err := g.source.Receive(from, &m)
			g.logDivergence(err) // before the mode changes
			if m.Kind == replica.KindNeed {
				g.noteDivergence(err)
			}
			if errors.Is(err, replica.ErrRefused) { // the guard need not wait for it
				g.noteRefusal(from)
				// It may hold the match as it was handed over.
				if r := g.guard.Record(); r.Standby == from && r.Protected {
					g.guard.AwaitStandby(g.now(), true)
				}
				g.guard.Unable(g.now(), from)
			}
		}
	default:
		start := time.Since(g.began)
		if m.Kind == replica.KindRecord && g.snapshotWaits() {
			g.hold.Release(0)
			return
		}
		g.follow(from, &m)
		g.runActions()
		took := time.Since(g.began) - start
		if m.Kind == replica.KindRecord {
			g.tickTime = max(took, 1)
		}
		g.hold.Release(took)
	}
}
