package failover

import (
	"slices"
	"sync"
	"sync/atomic"
)

// inboxLimit is how many events from other nodes may wait for one group: 10 s of a match at 30 Hz with all that the guards say. What comes
// on top is dropped and counted: the sender's guard says it again, and a standby asks for ticks that it missed.
const inboxLimit = 1024

// event is one thing that a group has to look at. Which fields count is at the kind.
type event struct {
	kind  eventKind
	from  string      // node
	body  []byte      // eventOwnership, eventJournal; both and eventSnapshot are the mail of other nodes
	tick  uint32      // eventTick, eventFrozen
	text  string      // eventCandidates: standby. eventMove: target
	also  string      // eventCandidates: witness
	unfit bool        // eventCandidates: a node that was asked to stand by has not got the rules
	err   error       // eventLinkDown, eventCheckFailed
	snap  any         // eventSnapshot: *replica.Snapshot
	check *exitCheck  // eventExitCheck
	dump  chan string // eventDump
	done  chan error

	legacy *legacy // eventLegacy
}

type eventKind uint8

const (
	eventOwnership      eventKind = 1 + iota // a guard's message of a peer, from the match's id on
	eventJournal                             // journal of the owner, or a follower's answer
	eventSnapshot                            // a whole state came
	eventLinkUp                              // the link to a peer is there
	eventLinkDown                            // it broke
	eventExited                              // the process of a peer has ended
	eventTick                                // the match stepped a tick
	eventFrozen                              // the match stands still after a tick
	eventCandidates                          // who may stand by and be the witness
	eventMatchOver                           // the match is over, and its end has left
	eventEndedElsewhere                      // the directory says that the match is over as of the epoch in tick
	eventDeclaredLost                        // the directory has this owner as dead in the epoch in tick
	eventMoveAt                              // the last tick here, of a match that moves
	eventExitCheck                           // this node wants to exit
	eventLate                                // it has no time left to migrate another match
	eventEvict                               // the match is to start again from the disk, with a new group
	eventMove                                // an operator wants the match on another node
	eventMemberDraining                      // a member of the list is about to leave
	eventResigned                            // the node in from gives up its seat of the epoch in tick
	eventStartFailed                         // this node is the new owner, but cannot run the match
	eventSharedZone                          // two members are in one zone, or the standby is no partner
	eventReplaceStandby                      // the node in text is to become the standby
	eventSnapshotFailed                      // a snapshot did not reach a follower
	eventModeChanged                         // the match has switched to differences, or back
	eventCheckFailed                         // its Save and Load do not restore it
	eventMarked                              // the mark of the epoch in tick is on the disk
	eventLegacy                              // other nodes have answered about the owner of the epoch in tick
	eventDump                                // a test wants a description of the group
)

// inbox is a queue with one reader. Everybody may put.
type inbox struct {
	wake      chan struct{} // room for one
	snapshots atomic.Int32  // how many are queued, or taken and not handled yet

	mu     sync.Mutex // guards the following
	events []event
	inbox  int    // of them, those of other nodes
	bodies []byte // memory of their bodies
	taken  []byte // the same for the events that were taken last
	logged uint32
	closed bool
}

func newInbox() inbox { return inbox{wake: make(chan struct{}, 1)} }

// keepBodies is how many bytes of memory for bodies are used again.
const keepBodies = 16 << 10

// put queues an event with a copy of its body; false if there is no room, or the group has ended. Only events from
// other nodes can lack room.
func (m *inbox) put(l event) bool {
	m.mu.Lock()
	inbox := l.kind == eventOwnership || l.kind == eventJournal || l.kind == eventSnapshot
	if m.closed || inbox && m.inbox >= inboxLimit {
		m.mu.Unlock()
		return false
	}
	if inbox {
		m.inbox++
	}
	if l.kind == eventSnapshot {
		m.snapshots.Add(1)
	}
	if l.body != nil {
		start := len(m.bodies)
		m.bodies = append(m.bodies, l.body...)
		l.body = slices.Clip(m.bodies[start:])
	}
	m.events = append(m.events, l)
	m.mu.Unlock()
	m.ring()
	return true
}

// log says that the match stepped a tick. Ticks that nobody looked at yet become one.
func (m *inbox) log(tick uint32) {
	m.mu.Lock()
	m.logged = tick
	m.mu.Unlock()
	m.ring()
}

func (m *inbox) empty() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.events) == 0 && m.logged == 0
}

func (m *inbox) ring() {
	select {
	case m.wake <- struct{}{}:
	default:
	}
}

// take returns what is there, and the last tick stepped if it was not taken yet, else 0. spare is memory for the next events.
// The bodies are valid until the next call.
func (m *inbox) take(spare []event) (events []event, tick uint32) {
	m.mu.Lock()
	defer m.mu.Unlock()
	events, tick = m.events, m.logged
	m.events, m.inbox, m.logged = spare[:0], 0, 0
	if m.bodies, m.taken = m.taken[:0], m.bodies; cap(m.bodies) > keepBodies {
		m.bodies = nil
	}
	return events, tick
}

func (m *inbox) close() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.closed = true
}
