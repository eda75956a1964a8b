package consensus

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"log"
	"log/slog"
	"math"
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// tickInterval is the time between two calls of Node.Tick. All timeouts count ticks, so a process that was suspended
// does not mistake its own absence for that of its peers.
const tickInterval = 50 * time.Millisecond

// Durations in ticks.
const (
	second        = int64(time.Second / tickInterval)
	heartbeatTick = 2
	electionTick  = 10
	reportEvery   = second / 2
)

const noLimit = math.MaxUint64

// ErrNotLeader means that this node does not lead, or stopped leading before the outcome was known. A proposed command
// may still be committed.
var ErrNotLeader = errors.New("this node is not the leader")

// Config is what a Node is made from.
type Config struct {
	ID      string    // of this process; never used again
	Started time.Time // of this process
	Machine Machine
	Log     *slog.Logger

	// ForceAfter is how long a minority waits before it continues without the silent majority. Zero means forever.
	ForceAfter time.Duration
}

// Message is on its way to another node's Receive. Messages may be lost.
type Message struct {
	To       string
	Body     []byte
	Snapshot bool // Body may be very large, and the sender must call Node.SnapshotSent afterwards
}

// Node is one process's part in the group. It is not safe for concurrent use. Call Flush after any other method that
// changes it. Callbacks run inside Flush or the method that took them.
type Node struct {
	cfg    Config
	now    int64 // ticks
	self   report
	sent   report // self as last announced
	outbox []Message
	failed error // the node takes no part any more

	raft    *raft.RawNode // nil before the first group
	store   *storage
	leading bool

	lastID    uint64
	proposed  []*pb.Entry                 // not handed to Raft yet
	proposals map[uint64]func(any, error) // by id
	reads     map[uint64][]func(error)    // by id; those under 0 are not handed to Raft yet

	imports      [][]byte // commands that the group may lack
	imported     uint64   // how many were committed; the sequence number of imports[0]
	importResend int64    // tick at which imports[0] is sent again

	copies   map[groupID]stateCopy // that leaving nodes have handed to this one
	handOver handOver

	peers    map[string]*peer
	sites    map[string]Site // see View
	summary  *summary        // of peers; nil after a change
	led      int64           // when a leader was last known
	unsteady int64           // when a peer last became reachable, or was seen to exit
	orphaned int64           // when the leader was found to have exited; 0 after the campaign that follows
	leftAt   int64           // when Leave was first called
	retired  bool            // see Retire
}

// newNode returns a node that is in no group yet.
func newNode(cfg Config) *Node {
	return &Node{
		cfg: cfg, now: 1, self: report{Started: cfg.Started.UnixMilli()}, peers: map[string]*peer{},
		proposals: map[uint64]func(any, error){}, reads: map[uint64][]func(error){},
		copies: map[groupID]stateCopy{},
	}
}

// Tick advances time by tickInterval.
func (n *Node) Tick() {
	n.now++
	n.summary = nil
	if n.raft != nil {
		n.raft.Tick()
	}
	n.agePeers()
	if n.leading {
		n.reconcile()
	}
	if n.now%reportEvery == 0 {
		n.announce()
	}
}

// Propose appends a non-empty command to the log. done gets the result of Machine.Apply, or ErrNotLeader.
func (n *Node) Propose(command []byte, done func(result any, err error)) {
	if !n.leading {
		done(nil, ErrNotLeader)
		return
	}
	n.lastID++
	n.proposals[n.lastID] = done
	n.proposed = append(n.proposed, &pb.Entry{Data: append(binary.BigEndian.AppendUint64(nil, n.lastID), command...)})
}

// Read calls done once the machine reflects every command that was committed before the call, or with ErrNotLeader.
func (n *Node) Read(done func(error)) {
	if !n.leading {
		done(ErrNotLeader)
		return
	}
	n.reads[0] = append(n.reads[0], done)
}

// Import has the leader commit commands, whichever node and generation that is. The group does not serve meanwhile. A
// command may be applied more than once.
func (n *Node) Import(commands [][]byte) { n.imports = append(n.imports, commands...) }

// SetTag sets a short text that the leader sees in Status.Tags.
func (n *Node) SetTag(tag string) { n.self.Tag = tag }

// SnapshotSent reports the outcome of sending a Message with Snapshot set.
func (n *Node) SnapshotSent(to string, ok bool) {
	n.handOver.sending, n.handOver.next = false, n.now+handOverRetry
	if n.raft == nil {
		return
	}
	status := raft.SnapshotFailure
	if ok {
		status = raft.SnapshotFinish
	}
	n.raft.ReportSnapshot(raftID(to), status)
}

// Receive takes a message of another node. It keeps body.
func (n *Node) Receive(from string, body []byte) {
	if len(body) == 0 || n.failed != nil {
		return
	}
	kind, body := body[0], body[1:]
	if kind == kindReport {
		if r := new(report); json.Unmarshal(body, r) == nil {
			n.receiveReport(from, r)
		}
		return
	}
	p := n.peers[from]
	if p == nil || p.report == nil || p.exited != 0 { // a late message of an exited leader would undo ForgetLeader
		return
	}
	if !n.reachable(from) {
		n.summary = nil
	}
	p.heard, p.seen = n.now, n.now
	switch {
	case kind == kindRaft && n.raft != nil && bytes.HasPrefix(body, n.self.Group.append(nil)):
		if m := new(pb.Message); proto.Unmarshal(body[groupIDSize:], m) == nil {
			_ = n.raft.Step(m) // it refuses messages of removed members
		}
	case kind == kindImport && len(body) > 8:
		n.Propose(body[8:], func(_ any, err error) {
			if err == nil {
				n.send(from, append([]byte{kindImported}, body[:8]...))
			}
		})
	case kind == kindImported && len(body) == 8:
		n.importDone(binary.BigEndian.Uint64(body))
	case kind == kindHandOver && len(body) > 8:
		n.receiveHandOver(from, body)
	case kind == kindHandedOver && len(body) == 8 && binary.BigEndian.Uint64(body) == n.handOver.id:
		n.handOver.receiver = from
	}
}

func (n *Node) send(to string, body []byte) { n.outbox = append(n.outbox, Message{To: to, Body: body}) }

// Flush does the work that earlier calls made possible, and returns the messages to send.
func (n *Node) Flush() []Message {
	for again := true; again && n.failed == nil; {
		n.refresh()
		again = n.form()
		n.settleCopies()
		n.sendImport()
		again = n.drive() || again
	}
	n.sendHandOver()
	if n.failed != nil {
		n.outbox = nil
		return nil
	}
	if n.self.differs(&n.sent) {
		n.announce()
	}
	out := n.outbox
	n.outbox = nil
	// Reports go first: a receiver ignores Raft messages until it knows their sender and their group.
	slices.SortStableFunc(out, func(a, b Message) int { return int(a.Body[0]) - int(b.Body[0]) })
	return out
}

// differs reports whether peers should hear of a change at once.
func (r *report) differs(o *report) bool {
	return r.Group != o.Group || r.Leader != o.Leader || r.Leaving != o.Leaving || r.Importing != o.Importing ||
		r.Tag != o.Tag || r.Cause != o.Cause || !slices.Equal(r.Voters, o.Voters)
}

// sendImport offers the next import to the leader, again and again until it is committed.
func (n *Node) sendImport() {
	if len(n.imports) == 0 || n.now < n.importResend {
		return
	}
	switch seq := n.imported; {
	case n.leading:
		n.Propose(n.imports[0], func(_ any, err error) {
			if err == nil {
				n.importDone(seq)
			}
		})
	case n.self.Leader != "" && n.self.Leader != n.cfg.ID:
		n.send(n.self.Leader, append(binary.BigEndian.AppendUint64([]byte{kindImport}, seq), n.imports[0]...))
	default:
		return
	}
	n.importResend = n.now + reportEvery
}

func (n *Node) importDone(seq uint64) {
	if seq == n.imported && len(n.imports) > 0 {
		n.imports[0] = nil
		n.imports, n.imported, n.importResend = n.imports[1:], seq+1, 0
	}
}

// start replaces the Raft instance by one on a new log.
func (n *Node) start(store *storage) {
	n.store = store
	n.raft, n.failed = raft.NewRawNode(&raft.Config{
		ID: raftID(n.cfg.ID), Storage: store, HeartbeatTick: heartbeatTick, ElectionTick: electionTick,
		MaxSizePerMsg: 256 << 10, MaxInflightMsgs: 512, MaxInflightBytes: 2 << 20, MaxCommittedSizePerReady: noLimit,
		CheckQuorum: true, PreVote: true, DisableProposalForwarding: true,
		Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	})
}

// setLeading tells the machine of a change of leadership, and fails whoever waits for a leadership that has ended.
func (n *Node) setLeading(leading bool) {
	if leading == n.leading {
		return
	}
	n.leading = leading
	n.cfg.Machine.Lead(leading)
	for _, done := range n.proposals {
		done(nil, ErrNotLeader)
	}
	for _, batch := range n.reads {
		for _, done := range batch {
			done(ErrNotLeader)
		}
	}
	n.proposed = nil
	clear(n.proposals)
	clear(n.reads)
}

// drive is one round of the library's usual loop. It reports whether there was anything to do.
func (n *Node) drive() bool {
	if n.raft == nil {
		return false
	}
	if len(n.proposed) > 0 {
		// Raft drops proposals only when this node has stopped leading, and then refresh has failed them.
		_ = n.raft.Step(&pb.Message{Type: pb.MsgProp.Enum(), From: new(raftID(n.cfg.ID)), Entries: n.proposed})
		n.proposed = nil
	}
	if batch := n.reads[0]; batch != nil {
		n.lastID++
		n.reads[n.lastID] = batch
		delete(n.reads, 0)
		n.raft.ReadIndex(binary.BigEndian.AppendUint64(nil, n.lastID))
	}
	if !n.raft.HasReady() {
		return false
	}
	rd := n.raft.Ready()
	if !raft.IsEmptySnap(rd.Snapshot) {
		if n.failed = n.store.restore(rd.Snapshot); n.failed != nil {
			n.cfg.Log.Error("this node cannot join the lobby", "err", n.failed)
			return false
		}
		n.self.Voters = n.store.voters()
	}
	n.store.save(&rd)
	for _, m := range rd.Messages {
		n.sendRaft(m)
	}
	for _, e := range rd.CommittedEntries {
		n.apply(e)
	}
	for _, r := range rd.ReadStates { // all committed entries are applied, so the read's index is too
		id := binary.BigEndian.Uint64(r.RequestCtx)
		for _, done := range n.reads[id] {
			done(nil)
		}
		delete(n.reads, id)
	}
	n.raft.Advance(rd)
	if last, _ := n.store.LastIndex(); last > 0 {
		term, _ := n.store.Term(last)
		n.self.Position = position{n.self.Group, term, last}
	}
	if n.store.grown > compactEvery && !n.sendingSnapshot() {
		n.store.compact()
	}
	return true
}

func (n *Node) sendRaft(m *pb.Message) {
	to := n.store.names[m.GetTo()]
	if to == "" { // a node without a log knows no configuration
		for id, p := range n.peers {
			if p.raftID == m.GetTo() {
				to = id
			}
		}
	}
	body, err := proto.MarshalOptions{}.MarshalAppend(n.self.Group.append([]byte{kindRaft}), m)
	if err == nil && to != "" {
		n.outbox = append(n.outbox, Message{To: to, Body: body, Snapshot: m.GetType() == pb.MsgSnap})
	}
}

func (n *Node) apply(e *pb.Entry) {
	n.store.advance(e)
	if command := commandOf(e); command != nil {
		result := n.cfg.Machine.Apply(command)
		id := binary.BigEndian.Uint64(e.GetData())
		if done := n.proposals[id]; done != nil && e.GetTerm() == n.self.Term {
			delete(n.proposals, id)
			done(result, nil)
		}
		return
	}
	cc := new(pb.ConfChange)
	if e.GetType() != pb.EntryConfChange || proto.Unmarshal(e.GetData(), cc) != nil {
		return
	}
	n.store.names[cc.GetNodeId()] = string(cc.GetContext())
	if cc.GetType() == pb.ConfChangeRemoveNode {
		delete(n.store.names, cc.GetNodeId())
	}
	n.store.conf = n.raft.ApplyConfChange(cc)
	n.self.Voters = n.store.voters()
	if n.leading {
		n.cfg.Log.Debug("lobby configuration changed", "change", cc.GetType(), "node", string(cc.GetContext()))
	}
}
