package segment

import (
	"slices"

	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/schema"
)

// roster is the players of the current record, without the spectators.
type roster struct {
	all, next []schema.RosterEntry // with every team; next is memory
	shown     []schema.RosterEntry // memory of a list without secret teams

	changed  bool // all differs from that of the record before
	recorded bool // the record has an entryRoster
}

// knownTeams is what a viewpoint has been told of secret teams.
type knownTeams struct {
	teams   [2]uint32 // its viewer's and its lens's
	players []member  // of those
	tick    uint32    // of the last record with the viewpoint
}

type member struct{ number, team uint32 }

// addRoster adds the roster that all viewpoints share, if that has changed.
func (w *Writer) addRoster(s *loop.Scene) {
	r := &w.roster
	r.next = r.next[:0]
	for i := range s.Views {
		if v := &s.Views[i]; v.Player != 0 {
			p := &v.Viewer
			r.next = append(r.next,
				schema.RosterEntry{Number: v.Player, Name: p.Name, Team: p.Team, Online: p.Online, Bot: p.Bot})
		}
	}
	r.changed = !slices.Equal(r.all, r.next)
	r.recorded = r.changed && !(s.SecretTeams && slices.EqualFunc(r.all, r.next, sameButForTeam))
	r.all, r.next = r.next, r.all
	switch {
	case r.recorded && s.SecretTeams:
		w.out = appendData(w.out, entryRoster, w.wire.Roster(r.showing([2]uint32{})))
	case r.recorded:
		w.out = appendData(w.out, entryRoster, w.wire.Roster(r.all))
	}
}

func sameButForTeam(a, b schema.RosterEntry) bool {
	a.Team = b.Team
	return a == b
}

// showing returns the list without the teams other than two. It is valid until the next call.
func (r *roster) showing(teams [2]uint32) []schema.RosterEntry {
	r.shown = append(r.shown[:0], r.all...)
	for i := range r.shown {
		if e := &r.shown[i]; !slices.Contains(teams[:], e.Team) {
			e.Team = 0
		}
	}
	return r.shown
}

// addTeams gives a viewpoint a roster of its own if the secret teams that it knows have changed, or if it would
// otherwise get the shared one without them. opens says that it is new in the segment.
func (w *Writer) addTeams(k *knownTeams, view *loop.View, tick uint32, opens bool) {
	r, teams := &w.roster, [2]uint32{view.Viewer.Team}
	if view.Lens != nil {
		teams[1] = view.Lens.Team
	}
	returns := opens || k.tick+1 != tick
	k.tick = tick
	if !returns && !r.changed && teams == k.teams {
		return
	}
	list, before := r.showing(teams), k.players
	k.teams, k.players = teams, nil
	for _, e := range list {
		if e.Team != 0 {
			k.players = append(k.players, member{e.Number, e.Team})
		}
	}
	if len(k.players) > 0 && (returns || r.recorded) || !slices.Equal(k.players, before) {
		w.out = appendData(w.out, entryTeams, w.wire.Roster(list))
	}
}
