// Package upgrade decides which match format a node writes, and when its database gets the SQL schema of a later one.
// A new cluster writes the newest format. Any other writes that of the previous release, until an operator confirms
// the newest. Older data is converted to the previous release's formats.
//
// Each node has a state, which only rises. It takes the highest that it finds in its data folder, its database and its
// peers, so a cluster keeps its state for as long as any of these remains, and needs no vote.
package upgrade

import (
	"cmp"

	"github.com/overtime-server/overtime/game/journal"
)

// stage says how a cluster has come by its format. The numbers are stored.
type stage uint8

// The stages, in their order.
const (
	unknown     stage = iota // the node has no earlier data, and has yet to hear from its peers or its database
	fresh                    // the cluster has begun with the format: nothing of an earlier one has been found
	unconfirmed              // of earlier releases: the cluster is older than v0.7.0, and writes format 7
	confirmed                // an operator has asked for the format
)

// state is what a node knows about the history of its cluster, also in the data folder and between nodes.
//
// Format is the one that Stage is about, and does not rise with the release: a release takes a format that it lacks for
// proof that its own is confirmed. In the stage unknown it is 8, which every release with a state has.
type state struct {
	Format journal.Format `json:"format"`
	Stage  stage          `json:"stage"`
}

var (
	undecided = state{journal.Format8, unknown}
	untracked = state{journal.Format8, unconfirmed}
)

// begunWith returns the state of a cluster in which something has a format, if nothing has been confirmed.
func begunWith(f journal.Format) state { return state{max(f, journal.Previous), fresh} }

// isOld reports whether a state from a file or a peer stands for a format that this release does not write.
func (s state) isOld() bool {
	return s.Stage == unconfirmed || s.Stage != unknown && s.Format < journal.Previous
}

// within returns what a state from a file or a peer means to a release with a newest format. An old one becomes the
// lowest that this release has, which does not change the state of a peer that writes an old format.
func (s state) within(newest journal.Format) state {
	switch {
	case s.isOld():
		return begunWith(journal.Previous)
	case s.Format > newest:
		return state{newest, confirmed}
	}
	return state{s.Format, min(s.Stage, confirmed)}
}

// compare orders states. Of two beginnings the earlier format is higher, because an empty node that joins a cluster
// may take itself for a new one. Of two confirmations the later format is.
func (s state) compare(other state) int {
	if s.Stage == fresh && other.Stage == fresh {
		return cmp.Compare(other.Format, s.Format)
	}
	return cmp.Or(cmp.Compare(s.Stage, other.Stage), cmp.Compare(s.Format, other.Format))
}

// raise returns the higher of two states.
func (s state) raise(to state) state {
	if to.compare(s) > 0 {
		return to
	}
	return s
}

// writes returns the cluster's format. While that is unknown, it is the one that any cluster can use.
func (s state) writes() journal.Format {
	if s.Stage == fresh || s.Stage == confirmed {
		return s.Format
	}
	return journal.Previous
}

// excludes reports whether a release with a newest format must stay out of the cluster.
func (s state) excludes(newest journal.Format) bool { return s.Stage == confirmed && newest < s.Format }

// meet returns the state beside nodes that all know a format, and no later one. That bounds the format with which the
// cluster has begun. It settles no unknown state, since those nodes may be writing an earlier format than they know.
func (s state) meet(common journal.Format) state {
	if s.Stage == unknown {
		return s
	}
	return s.raise(begunWith(common))
}

// facts are what a node has found out.
type facts struct {
	common    journal.Format // the newest that this node and all its peers know
	requested journal.Format // by --confirm-format, or 0
	surveyed  bool           // the node has had the chance to meet the others, and none writes an old format
	waited    bool           // it has had a first such chance, which is enough to begin but not to confirm

	database bool           // the node has one
	schema   journal.Format // the format that came with its schema; 0 while that is not known
	recorded bool           // it has got that schema at an operator's request
}

// mayConfirm reports whether a request for a format can take effect.
func (f facts) mayConfirm(format journal.Format) bool {
	return format >= journal.Previous && f.surveyed && format <= f.common
}

// next returns the state that follows from some facts, and the format whose schema the database is to get, or 0. Both
// a confirmation and the migration beyond the previous release take a request: a database may have a schema just
// because it is new.
func (s state) next(f facts) (next state, migrate journal.Format) {
	if f.schema != 0 || !f.database && (f.surveyed || f.waited) {
		s = s.raise(begunWith(min(cmp.Or(f.schema, f.common), cmp.Or(f.requested, f.common))))
	}
	s = s.meet(f.common)
	if f.recorded && f.mayConfirm(f.schema) {
		s = s.raise(state{f.schema, confirmed})
	}
	wanted := journal.Previous
	if f.mayConfirm(f.requested) {
		wanted = f.requested
	}
	switch {
	case f.surveyed && f.schema != 0 && f.schema < wanted:
		return s, wanted
	case f.mayConfirm(f.requested) && (!f.database || f.schema != 0):
		return s.raise(state{f.requested, confirmed}), 0
	}
	return s, 0
}
