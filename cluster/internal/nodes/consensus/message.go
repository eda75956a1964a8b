package consensus

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"strings"
)

// The first byte of a message. Unknown kinds are ignored.
const (
	kindReport     byte = iota + 1 // a report as JSON
	kindRaft                       // a groupID and a Raft message
	kindImport                     // a sequence number and a command for the leader to propose
	kindImported                   // that number, once the command is committed
	kindHandOver                   // an id and a handOverMessage as JSON
	kindHandedOver                 // that id
)

// raftID maps a node id to the number that Raft knows it by.
func raftID(node string) uint64 {
	h := sha256.Sum256([]byte(node))
	return binary.BigEndian.Uint64(h[:])>>1 | 1 // Raft reserves zero and the highest numbers
}

// groupID names one Raft group. The zero value means none.
type groupID struct {
	Generation uint64 `json:"generation"`
	Started    int64  `json:"started"` // when the founder's process started, in Unix milliseconds
	Founder    uint64 `json:"founder"`
}

const groupIDSize = 24

// compare orders groups by precedence. Within a generation the older founder wins, so that a node that starts alone
// joins an established cluster and not the other way round.
func (g groupID) compare(o groupID) int {
	return cmp.Or(
		cmp.Compare(g.Generation, o.Generation), cmp.Compare(o.Started, g.Started), cmp.Compare(g.Founder, o.Founder))
}

func (g groupID) append(b []byte) []byte {
	be := binary.BigEndian
	return be.AppendUint64(be.AppendUint64(be.AppendUint64(b, g.Generation), uint64(g.Started)), g.Founder)
}

// position is the end of a node's log. The zero value means that the node holds no state.
type position struct {
	Group groupID `json:"group"`
	Term  uint64  `json:"term"`
	Index uint64  `json:"index"`
}

func (p position) compare(o position) int {
	return cmp.Or(p.Group.compare(o.Group), cmp.Compare(p.Term, o.Term), cmp.Compare(p.Index, o.Index))
}

// covers reports whether a log that ends at p has every committed entry of a log that ends at o.
func (p position) covers(o position) bool { return p.Group == o.Group && p.compare(o) >= 0 }

// report is what a node tells its peers twice a second, and at once when it changes.
type report struct {
	Started  int64    `json:"started"` // Unix milliseconds
	Group    groupID  `json:"group"`
	Origin   position `json:"origin"` // the founder's position when it founded Group
	Position position `json:"position"`
	Term     uint64   `json:"term,omitempty"`
	Leader   string   `json:"leader,omitempty"`
	Voters   []string `json:"voters,omitempty"`
	Exited   []string `json:"exited,omitempty"`

	Bootstrap bool   `json:"bootstrap,omitempty"` // see View
	Leaving   bool   `json:"leaving,omitempty"`
	Importing bool   `json:"importing,omitempty"` // it holds commands that the group may lack
	Tag       string `json:"tag,omitempty"`       // see Node.SetTag

	// Set by the leader only.
	Reachable int    `json:"reachable,omitempty"` // voters
	Cause     string `json:"cause,omitempty"`     // why it does not serve
}

// compareRank orders nodes by their claim to found a group: the most recent log first, then the oldest process.
func compareRank(a *report, aID string, b *report, bID string) int {
	return cmp.Or(b.Position.compare(a.Position), cmp.Compare(a.Started, b.Started), strings.Compare(aID, bID))
}
