package consensus

import (
	"encoding/binary"
	"encoding/json"
	"maps"
	"slices"
)

// Rule 4: a node that leaves while there is no leader hands what it holds to a node that stays.
//
// That node does not apply the copy, because the group may still be serving behind a partition. It keeps the copy until
// it has a leader again, and imports it only if that leader's log does not cover it.

// Durations in ticks.
const (
	handOverAfter = second     // without a leader; most elections are shorter
	handOverRetry = second / 2 // for the acknowledgement, before the next node is tried
)

// stateCopy is the state of a node that has left.
type stateCopy struct {
	Position position `json:"position"` // of its log
	Commands [][]byte `json:"commands"` // from Machine.Export
}

// handOverMessage is everything that a leaving node holds.
type handOverMessage struct {
	Copies  []stateCopy `json:"copies"`
	Imports [][]byte    `json:"imports"`
}

// handOver is the progress of a leaving node. It starts over whenever there is a leader or the log changes.
type handOver struct {
	body     []byte   // the encoded message; nil before the first attempt
	id       uint64   // in the message and its acknowledgement
	position position // of the log when body was made
	attempts int
	sending  bool   // until SnapshotSent
	next     int64  // tick of the next attempt
	receiver string // the node that has acknowledged it
}

// handedTo returns the node that has taken this node's state and still stays, or "".
func (n *Node) handedTo() string {
	if h := &n.handOver; h.receiver != "" && n.staying(h.receiver) {
		return h.receiver
	}
	return ""
}

// sendHandOver offers this node's state to one staying node after the other.
func (n *Node) sendHandOver() {
	h := &n.handOver
	leaderless := n.now-n.led > handOverAfter
	if !leaderless || h.position != n.self.Position {
		*h = handOver{position: n.self.Position}
	}
	if !n.self.Leaving || !leaderless || !n.needed() || h.sending || n.now < h.next || n.handedTo() != "" {
		return
	}
	candidates := n.candidates()
	if len(candidates) == 0 {
		return
	}
	if h.body == nil {
		n.lastID++
		message, _ := json.Marshal(n.holdings()) // bytes and integers always encode
		h.id, h.body = n.lastID, append(binary.BigEndian.AppendUint64([]byte{kindHandOver}, n.lastID), message...)
	}
	n.outbox = append(n.outbox, Message{To: candidates[h.attempts%len(candidates)], Body: h.body, Snapshot: true})
	h.attempts, h.sending = h.attempts+1, true
}

// holdings returns this node's state, the copies that it keeps for others, and its imports.
func (n *Node) holdings() handOverMessage {
	m := handOverMessage{Copies: slices.Collect(maps.Values(n.copies)), Imports: n.imports}
	if n.self.Position.Index > 0 {
		applied := n.cfg.Machine.Snapshot()
		n.store.applyTail()
		m.Copies = append(m.Copies, stateCopy{n.self.Position, n.cfg.Machine.Export()})
		n.failed = n.cfg.Machine.Restore(applied) // the group may yet commit the tail, or replace it
	}
	return m
}

// receiveHandOver keeps the most recent copy of each group. body is an id and a handOverMessage.
func (n *Node) receiveHandOver(from string, body []byte) {
	var m handOverMessage
	if n.self.Leaving || json.Unmarshal(body[8:], &m) != nil {
		return
	}
	for _, c := range m.Copies {
		if c.Position.compare(n.copies[c.Position.Group].Position) > 0 {
			n.copies[c.Position.Group] = c
		}
	}
	n.Import(m.Imports)
	n.send(from, append([]byte{kindHandedOver}, body[:8]...))
}

// settleCopies drops the copies that the leader's log covers, and imports those of other groups that it does not.
func (n *Node) settleCopies() {
	if len(n.copies) == 0 || n.self.Leader == "" {
		return
	}
	leader := &n.self
	if n.self.Leader != n.cfg.ID {
		leader = n.peers[n.self.Leader].report
	}
	for _, g := range slices.SortedFunc(maps.Keys(n.copies), groupID.compare) {
		switch c := n.copies[g]; {
		case leader.Position.covers(c.Position), leader.Origin.covers(c.Position):
		case g == leader.Group: // a deposed leader, or a new one that has not reported its first entry yet
			continue
		default:
			n.cfg.Log.Info("merging the lobby state of a node that has left", "generation", g.Generation)
			n.Import(c.Commands)
		}
		delete(n.copies, g)
	}
}
