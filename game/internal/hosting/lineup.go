package hosting

import (
	"slices"

	"github.com/overtime-server/overtime/game"
)

// maxFormer bounds the replacements without a seat that a lineup remembers. The oldest give way.
const maxFormer = 256

// OpeningSeconds is how long players may take to notice that a further round has begun.
const OpeningSeconds = 15

// Lineup keeps a game.Lineup up to date. The zero value is that of a match without one, and ignores its players.
type Lineup struct {
	entries game.Lineup
	shared  bool // somebody has entries, so a change needs a copy
}

// NewLineup continues from some entries, which it does not change.
func NewLineup(entries game.Lineup) Lineup { return Lineup{entries, true} }

// Entries returns the lineup. Later changes do not affect it.
func (l *Lineup) Entries() game.Lineup {
	l.shared = true
	return l.entries
}

// Find is game.Lineup.Find.
func (l *Lineup) Find(id string) game.Entry { return l.entries.Find(id) }

// Exists reports whether the match has a lineup.
func (l *Lineup) Exists() bool { return l.entries != nil }

func (l *Lineup) own() {
	if l.shared {
		l.entries, l.shared = slices.Clone(l.entries), false
	}
}

// edit returns a player's entry to be changed, or nil.
func (l *Lineup) edit(id string) *game.Entry {
	for i := range l.entries {
		if l.entries[i].ID == id {
			l.own()
			return &l.entries[i]
		}
	}
	return nil
}

// Expect adds a player in a tick, unless they are known.
func (l *Lineup) Expect(e game.Entry, tick uint32) {
	if l.entries.Find(e.ID).Status != 0 {
		return
	}
	l.own()
	for i, former := len(l.entries)-1, 0; i >= 0; i-- {
		if x := &l.entries[i]; x.Replacement && !x.Seated() && x.Status != game.StatusExpected {
			if former++; former >= maxFormer {
				l.entries = slices.Delete(l.entries, i, i+1)
			}
		}
	}
	l.entries = append(l.entries, game.Entry{ID: e.ID, Name: e.Name, Team: e.Team, Party: e.Party, Role: e.Role,
		Bot: e.Bot, Replacement: e.Replacement, Status: game.StatusExpected, Since: tick})
}

// Expire marks those as absent who have not come by a tick.
func (l *Lineup) Expire(tick uint32, hz int) {
	for i := range l.entries {
		if e := &l.entries[i]; e.Status == game.StatusExpected && tick-e.Since >= uint32(game.ArrivalSeconds*hz) {
			l.own()
			l.entries[i].Status = game.StatusAbsent
		}
	}
}

// Postpone gives those who are expected one more tick to come.
func (l *Lineup) Postpone() {
	for i := range l.entries {
		if l.entries[i].Status == game.StatusExpected {
			l.own()
			l.entries[i].Since++
		}
	}
}

// Connect notes that a player has joined or returned. One whom nobody expected is a replacement.
func (l *Lineup) Connect(p game.Player, tick uint32) {
	if p.Spectator || !l.Exists() {
		return
	}
	l.Expect(game.Entry{ID: p.ID, Bot: p.Bot, Replacement: true}, tick)
	e := l.edit(p.ID)
	e.Name, e.Number, e.Team, e.Status, e.Since, e.Early = p.Name, p.Number, p.Team, game.StatusPlaying, tick, false
	if e.Came == 0 {
		e.Came = tick
	}
}

// Disconnect notes that a player is away, gone or kicked.
func (l *Lineup) Disconnect(p game.Player, status game.Status, at Moment) {
	e := l.edit(p.ID)
	if e == nil || p.Spectator {
		return
	}
	if e.Status == game.StatusPlaying {
		e.Since, e.Early = at.Tick, at.binds()
	}
	e.Status = status
}

// SetTeam notes a player's new team.
func (l *Lineup) SetTeam(p game.Player) {
	if e := l.edit(p.ID); e != nil && !p.Spectator {
		e.Team = p.Team
	}
}

// Rename notes a player's new name.
func (l *Lineup) Rename(p game.Player) {
	if e := l.edit(p.ID); e != nil {
		e.Name = p.Name
	}
}

// Finish notes that a player has a final score.
func (l *Lineup) Finish(id string) {
	if e := l.edit(id); e != nil {
		e.Finished = true
	}
}

// NextRound notes that a further round begins.
func (l *Lineup) NextRound() {
	l.own()
	for i := range l.entries {
		e := &l.entries[i]
		e.Finished = e.Finished && !e.Seated()
	}
}

// Moment is where a match stands when a player goes.
type Moment struct {
	Tick, Began   uint32 // Began: the first tick of the round
	Hz            int
	Round, Rounds uint32 // Rounds is 0 if they go on for as long as there are players
	Ended         bool   // the round has
	HasLeader     func() bool
}

// binds reports whether players have to stay. Without a fixed number of rounds they agree to each further one by
// playing it.
func (m Moment) binds() bool {
	switch {
	case m.Ended:
		return m.Round < m.Rounds
	case m.Round == 1 || m.Rounds > 0:
		return true
	}
	return m.Tick >= m.Began+uint32(OpeningSeconds*m.Hz) || m.Tick > m.Began && m.HasLeader()
}

// HasLeader reports whether any player or team is ahead of another in a round. If Scores panics, none is.
func HasLeader(m game.Match) bool {
	defer func() { _ = recover() }() // the host reports it when it shows the scores
	s, ok := Find[game.Scorer](m)
	return ok && AnyLeads(s.Scores(nil))
}

// AnyLeads is HasLeader for a score table.
func AnyLeads(scores []game.Score) bool {
	points := map[bool][]int32{} // of teams, and of players
	for _, x := range scores {
		points[x.Player == 0] = append(points[x.Player == 0], x.Points)
	}
	for _, list := range points {
		if slices.Min(list) != slices.Max(list) || len(list) == 1 && list[0] != 0 {
			return true
		}
	}
	return false
}

// NeedLineup panics unless a game may use its host's game.Host.
func NeedLineup(def *game.Def) {
	if !def.Lineup {
		panic("the game has no lineup: set Def.Lineup")
	}
}
