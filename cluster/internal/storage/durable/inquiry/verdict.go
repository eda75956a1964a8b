package inquiry

import (
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
)

// question asks a node what it knows of a match of which the asking node has a file.
type question struct {
	Match string    `json:"match"`
	Since time.Time `json:"since"`           // when the match last ran there
	Term  uint32    `json:"term,omitempty"`  // epoch in which that node became its owner; 0: the file does not say
	State bool      `json:"state,omitempty"` // the file is more than a marker

	More []question `json:"more,omitempty"` // about other matches
}

// claim is a node's answer to a question.
type claim struct {
	Has    bool `json:"has,omitempty"`    // it runs the match, knows that it has ended, or had a file of a later term
	Maybe  bool `json:"maybe,omitempty"`  // it may yet continue the match, or report it as lost
	Forgot bool `json:"forgot,omitempty"` // it has dropped results since then, possibly this match's

	Node     string `json:"node,omitempty"`
	Folder   string `json:"folder,omitempty"`   // id of its data folder
	Awaiting bool   `json:"awaiting,omitempty"` // it misses a data folder that may know more
	Parked   bool   `json:"parked,omitempty"`   // and has reason to believe that there are states of matches in it
	Term     uint32 `json:"term,omitempty"`     // the latest one that it has heard of
	Owner    string `json:"owner,omitempty"`    // in that term, if the directory knows
	Lost     bool   `json:"lost,omitempty"`     // a majority has seen that owner die without a successor

	More []claim `json:"more,omitempty"` // for question.More
}

// evidence is what a node knows about a file that it cannot use without asking the others.
type evidence struct {
	file     *matchfile.Description
	claims   []claim // of the nodes that answered, including this one
	complete bool    // the node has joined its cluster, and all nodes that are alive have answered

	silent bool // the standby or the witness is unreachable, and may still run
	exited bool // this process has seen both exit
	major  bool // and it saw most of the cluster when the match left
	blind  bool // this process was cut off when the match left, so it knows nothing of a takeover
	strict bool // silent nodes never count as gone

	waited   time.Duration // since the node began to ask
	missed   time.Duration // the part of that since this node itself was last cut off
	restored time.Duration // for which the cluster has had its former size again
	patience time.Duration // for nodes that do not come back
}

// Verdict is what is to be done with a file.
type Verdict uint8

// The verdicts.
const (
	Wait    Verdict = iota
	Drop            // another node is responsible for the match, or it has its result
	Resume          // the file is the only copy, and nobody has continued the match
	Lose            // the match runs nowhere and has no result
	Unknown         // it may have ended, but no node remembers
)

const (
	// parkedPatience is how long a parked match waits for other nodes. Its file is the only copy, so they are asked
	// only in case it was restored from a backup.
	parkedPatience = 5 * time.Second
	// lossDelay is the least time before a match is reported as lost, in which nodes that are starting can object.
	lossDelay = 5 * time.Second
	// absencePatience is how long nodes may stay away before they count as gone.
	absencePatience = 10 * time.Minute
)

// judge decides about a file. It is pure. A state that was given up continues only if every node that could have
// continued the match is back and knows of no later owner: otherwise players might have seen ticks that it lacks.
func judge(e evidence) Verdict {
	some := func(f func(claim) bool) bool { return slices.ContainsFunc(e.claims, f) }
	maybe := !e.complete || some(func(c claim) bool { return c.Maybe })
	awaiting := some(func(c claim) bool { return c.Awaiting })
	term, size, alive := e.file.Match.Epoch, e.file.ClusterSize(), len(e.claims)
	switch {
	case some(func(c claim) bool { return c.Has }):
		return Drop
	case e.file.OnlyCopy() && (maybe || awaiting || alive < size) && e.waited < parkedPatience:
		return Wait
	case e.file.OnlyCopy():
		return Resume
	case maybe:
		return Wait
	}
	superseded := some(func(c claim) bool { return c.Term > term })
	back := !slices.ContainsFunc(slices.Concat(e.file.Members, e.file.Heirs), e.absent) && 2*alive > size && !awaiting &&
		!e.laterOwnerAway() && (len(e.file.Members) > 0 || e.file.Status == matchfile.GivenUp || alive >= size)
	neverContinued := some(func(c claim) bool {
		return c.Lost || !superseded && c.Term == term && c.Node == e.file.Match.Standby
	})
	forgot := !neverContinued && some(func(c claim) bool { return c.Forgot })
	switch {
	case back && !forgot && !superseded && e.file.Status == matchfile.GivenUp:
		return Resume
	case e.waited < lossDelay, !back && !e.othersGone():
		return Wait
	case forgot:
		return Unknown
	}
	return Lose
}

// absent reports whether a node or a data folder has not answered.
func (e *evidence) absent(id string) bool {
	return !slices.ContainsFunc(e.claims, func(c claim) bool { return c.Node == id || c.Folder == id })
}

// restarted reports whether a node was the standby or the witness, and another process now uses its data folder. That
// proves its exit even if it was silent before.
func (e *evidence) restarted(node string) bool {
	folder := e.file.FolderOf(node)
	return folder != "" && slices.ContainsFunc(e.claims, func(c claim) bool {
		return c.Folder == folder && c.Node != node
	})
}

// laterOwnerAway reports whether a node has taken the match over since the file was written, and its data folder is not
// back. That folder may hold the only copy of the result. If no node remembers the owner, it may be any member, or any
// node if the file names none.
func (e *evidence) laterOwnerAway() bool {
	return slices.ContainsFunc(e.claims, func(c claim) bool {
		switch {
		case c.Term <= e.file.Match.Epoch:
			return false
		case c.Owner == "":
			return len(e.file.Members) == 0 || slices.ContainsFunc(e.file.Members, e.absent)
		}
		return e.absent(c.Owner) && !e.restarted(c.Owner)
	})
}

// standbyMayHaveContinued reports whether the standby's data folder is away, and no node can say whether it took the
// match over. Nodes that have restarted or are new know no term.
func (e *evidence) standbyMayHaveContinued() bool {
	term, folder := e.file.Match.Epoch, e.file.FolderOf(e.file.Match.Standby)
	return folder != "" && e.absent(folder) && !slices.ContainsFunc(e.claims, func(c claim) bool {
		return c.Term > term || c.Term == term && (!e.blind || c.Lost || c.Node == e.file.Match.Witness)
	})
}

// cutOff reports whether it is most likely this node that is away, and not the others.
func (e *evidence) cutOff() bool { return !e.exited && 2*len(e.claims) <= e.file.ClusterSize() }

// othersGone reports whether the nodes that are not back count as gone for good.
func (e *evidence) othersGone() bool {
	switch {
	case e.cutOff():
		return false
	case e.strict && !e.exited && e.restored < lossDelay && slices.ContainsFunc(e.file.Members, e.absent):
		return false // after a restart this node cannot tell that they are silent
	case e.silent:
		return !e.strict && e.missed >= e.patience
	case e.laterOwnerAway(), e.standbyMayHaveContinued(),
		slices.ContainsFunc(e.claims, func(c claim) bool { return c.Parked }):
		return e.missed >= e.patience
	}
	return e.exited && e.major || e.restored >= lossDelay || e.missed >= e.patience
}
