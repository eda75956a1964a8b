// Package upgrade decides whether a node writes the newest match format and SQL schema, or those that the previous
// release can read.
//
// Each node has a Stage, which only rises. It takes the highest that it finds in its data folder, its database and its
// peers, so a cluster keeps its stage for as long as any of these remains, and needs no vote.
package upgrade

import "github.com/overtime-server/overtime/game/journal"

// Stage is what a node knows about the history of its cluster. The numbers are stored.
type Stage uint8

// The stages, in their order.
const (
	Unknown     Stage = iota // the node has no earlier data, and has yet to hear from its peers or its database
	Fresh                    // nothing of an earlier release has been found
	Unconfirmed              // the cluster has run an earlier release, and may go back
	Confirmed                // an operator has said that it will not
)

// record is a Stage in the data folder, and between nodes.
type record struct {
	Format journal.Format `json:"format"` // the newest of the release that the stage is about
	Stage  Stage          `json:"stage"`
}

// stage returns what a record means to this release.
func (r record) stage() Stage {
	switch {
	case r.Format < journal.Latest():
		return Unconfirmed
	case r.Format > journal.Latest(): // a later release writes at least the newest formats of this one
		return Confirmed
	}
	return min(r.Stage, Confirmed)
}

// schema is the state of a node's database.
type schema uint8

const (
	noDatabase schema = iota
	unreachable
	previousSchema
	newestSchema
)

// facts are what a node has found out.
type facts struct {
	requested bool // by --confirm-format
	recorded  bool // the database has got the newest schema by such a request
	schema    schema
	oldPeer   bool // a node of the previous release may be running
	surveyed  bool // the node has had the chance to meet the others
}

// next returns the stage that follows from some facts, and whether the database is to get the newest schema. Both
// Confirmed and the migration take a request: a database may have the newest schema just because it is new.
func (s Stage) next(f facts) (next Stage, migrate bool) {
	confirm := (f.requested || f.recorded) && f.surveyed && !f.oldPeer
	switch {
	case confirm && (f.schema == newestSchema || f.schema == noDatabase):
		next = Confirmed
	case f.oldPeer, f.schema == previousSchema:
		next = Unconfirmed
	case f.schema == newestSchema, f.schema == noDatabase && f.surveyed:
		next = Fresh
	}
	return max(s, next), confirm && f.schema == previousSchema
}
