package upgrade

import "github.com/overtime-server/overtime/game/journal"

// Known reports whether the node has learned its cluster's format. Until then, Format is one that any cluster can use.
func (t *Tracker) Known() bool { return t.current().Stage != unknown }

// Predict returns the format that a node of this release would come to write with a data folder, a --confirm-format and
// a database, whose results of Database.Format and Database.Confirmed are given. Each of them may be zero. It only
// reads, and cannot know what other nodes would tell.
func Predict(data string, requested, schema journal.Format, recorded bool) journal.Format {
	s := undecided
	if data != "" {
		s, _, _ = readFolder(data) // with an error, it has the state that a node assumes
	}
	s, migrate := s.next(facts{
		common: journal.Latest(), requested: requested, surveyed: true,
		database: schema != 0, schema: schema, recorded: recorded,
	})
	if migrate {
		return requested
	}
	return s.writes()
}
