package netcode

import (
	"cmp"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/schema"
)

// With game.Def.SecretTeams, the roster that members share has no teams, so a change of team is no change of it. A
// member knows the players of their own team, and of the team whose rows their viewpoint gives them. Whoever knows any
// gets messages of their own, at times that depend on no other team.

// secretTeams is who is in which team. It does not change.
type secretTeams struct {
	byPlayer map[uint32]uint32
	byNumber map[uint32]*secretTeam // without team 0
}

// A secretTeam does not change, and is replaced only when its players do.
type secretTeam struct {
	number  uint32
	players []uint32 // ascending
}

// next returns the teams of a frame. s may be nil.
func (s *secretTeams) next(f *loop.Frame) *secretTeams {
	now := &secretTeams{map[uint32]uint32{}, map[uint32]*secretTeam{}}
	f.Players(func(p game.Player) {
		if p.Team == 0 {
			return
		}
		t := now.byNumber[p.Team]
		if t == nil {
			t = &secretTeam{number: p.Team}
			now.byNumber[p.Team] = t
		}
		t.players, now.byPlayer[p.Number] = append(t.players, p.Number), p.Team
	})
	for number, t := range now.byNumber {
		if was := s.known(number, 0)[0]; was != nil && slices.Equal(was.players, t.players) {
			now.byNumber[number] = was
		}
	}
	return now
}

// knownTeams are the secret teams that somebody may know. Nil is none.
type knownTeams [2]*secretTeam

// known returns the teams that somebody in one team may know, who is sent the rows of another or the same. s may be
// nil.
func (s *secretTeams) known(own, shown uint32) knownTeams {
	if s == nil {
		return knownTeams{}
	}
	return knownTeams{s.byNumber[own], s.byNumber[shown]}
}

func (m *Match) knownTo(x *session) knownTeams {
	return m.roster.secret.known(x.member.seat.Player.Team, x.member.fan.Team())
}

// of returns a player's team, or 0 if that is not known.
func (k knownTeams) of(player uint32) uint32 {
	for _, t := range k {
		if t == nil {
			continue
		}
		if _, found := slices.BinarySearch(t.players, player); found {
			return t.number
		}
	}
	return 0
}

// reveal returns lines of the shared roster with the known teams. It does not change them.
func (k knownTeams) reveal(lines []schema.RosterEntry) []schema.RosterEntry {
	if k == (knownTeams{}) {
		return lines
	}
	lines = slices.Clone(lines)
	for i := range lines {
		lines[i].Team = k.of(lines[i].Number)
	}
	return lines
}

// secretRosterDue reports whether a member who knows secret teams, or knew them, is told of the roster in this tick.
func (m *Match) secretRosterDue(x *session, known knownTeams, tick uint32) bool {
	p, shared := &x.member, &m.roster.lists
	if x.changes {
		shared = &m.roster.changes
	}
	return p.fresh || shared.now || known != p.teams && tick >= p.teamsFrom
}

// secretRoster returns the frame for such a member, nil if nothing differs, and notes the teams as sent.
func (m *Match) secretRoster(x *session, known knownTeams, tick uint32) []byte {
	r, p := &m.roster, &x.member
	had := p.teams
	p.teams, p.teamsFrom = known, tick+m.rosterGap(x.changes)
	if p.fresh || !x.changes {
		return AppendFrame(nil, false, m.writer.Roster(known.reveal(r.all)))
	}
	changed, gone := r.since(p.roster)
	if known != had {
		changed = r.addMoved(changed, had, known)
	}
	if len(changed)+len(gone) == 0 {
		return nil
	}
	return AppendFrame(nil, false, m.writer.RosterChanges(known.reveal(changed), gone))
}

// addMoved adds to some lines those of the players whose known team has changed. The result ascends by number.
func (r *roster) addMoved(lines []schema.RosterEntry, had, known knownTeams) []schema.RosterEntry {
	for _, t := range [...]*secretTeam{had[0], had[1], known[0], known[1]} {
		for i := 0; t != nil && i < len(t.players); i++ {
			if e := r.find(t.players[i]); e != nil && had.of(e.Number) != known.of(e.Number) {
				lines = append(lines, *e)
			}
		}
	}
	slices.SortFunc(lines, func(a, b schema.RosterEntry) int { return cmp.Compare(a.Number, b.Number) })
	return slices.Compact(lines)
}
