package host

import (
	"fmt"

	"github.com/overtime-server/overtime/cluster/internal/matches/replica"
)

// Protection is which nodes protect a match, and how.
type Protection struct {
	Standby, Witness string // nodes; "": none
	Epoch            uint32 // of the list that names them
	Protected        bool   // the match survives the death of this node
	Copied           bool   // the standby has all that players have seen, whether or not it may continue by itself
	Reason           string // why it would not, for counters: one of a few
	Text             string // the same for people

	Mode replica.Mode // how its standby or its disk follows it
}

// ReasonFailedCheck is the Protection.Reason of a match whose copy is of no use. It is a value of a metric's label.
const ReasonFailedCheck = "Save and Load do not restore the match"

// AfterCheck returns the protection of a match whose Save and Load have been checked with some outcome.
func (p Protection) AfterCheck(failure error) Protection {
	if failure != nil {
		p.Protected, p.Copied = false, false
		p.Reason, p.Text = ReasonFailedCheck, fmt.Sprintf("%s: %.500v", ReasonFailedCheck, failure)
	}
	return p
}

// replication returns vocab.Match.Replication, and its reason.
func (p Protection) replication() (how, why string) {
	switch p.Mode {
	case replica.Switched, replica.Nearby:
		return "differences", "the game logic is expensive"
	case replica.Returned:
		return "reexecution", "the match has outgrown differences"
	case replica.Forced:
		return "differences", "the match cannot be re-executed"
	case replica.Mixed:
		return "differences", "another node has another version of the game"
	}
	return "reexecution", ""
}

// SetProtection says which nodes protect the match.
func (m *Match) SetProtection(p Protection) {
	was, _ := m.Protection()
	m.protection.Store(&p)
	if p.Standby != was.Standby || p.Witness != was.Witness {
		select {
		case m.regrouped <- struct{}{}:
		default: // the last signal has not been taken yet
		}
	}
}

// MembersChanged signals to one goroutine that the standby or the witness has changed.
func (m *Match) MembersChanged() <-chan struct{} { return m.regrouped }

// Protection returns what SetProtection was told last.
func (m *Match) Protection() (p Protection, ok bool) {
	if x := m.protection.Load(); x != nil {
		return *x, true
	}
	return p, false
}
