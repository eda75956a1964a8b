package contest

import (
	"fmt"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// table is a game that has nothing but scores.
type table struct {
	game.Match
	scores []game.Score
}

func (g *table) Scores(s []game.Score) []game.Score { return append(s, g.scores...) }

// rig is a running match at 1 Hz between the teams "a", "b" and "c", "d". Their numbers are 1 to 4.
type rig struct {
	State
	tick Tick
	game table
}

func player(id string) game.Player {
	n := uint32(id[0]-'a') + 1
	return game.Player{ID: id, Number: n, Team: (n + 1) / 2, Online: true}
}

func newRig(format journal.Format, come ...string) *rig {
	r := &rig{}
	head := &journal.Header{Format: format, Hz: 1, SeatHold: 60, Seats: 4, Store: true}
	r.tick.Facts = Facts{Head: head, Game: &r.game, N: 1, Phase: Running, Since: 1, Round: 1}
	r.Plan(format, game.Lineup{{ID: "a", Team: 1}, {ID: "b", Team: 1}, {ID: "c", Team: 2}, {ID: "d", Team: 2}},
		Terms{Teams: []int{2, 2}}, 1)
	for _, id := range come {
		r.Join(&r.tick, player(id))
	}
	r.pass(1)
	return r
}

// pass ends the running tick, and some more.
func (r *rig) pass(ticks int) {
	for range ticks {
		r.Attend(&r.tick)
		r.EndTick(&r.tick)
		r.tick = Tick{Facts: r.tick.Facts}
		r.tick.N++
	}
}

func (r *rig) leave(id string) { r.Leave(&r.tick, player(id), 0, 5) }

func (r *rig) close() Standings {
	r.tick.RoundEnded = true
	r.Attend(&r.tick)
	r.EndTick(&r.tick)
	return r.CloseRound(&r.tick, nil, nil)
}

// verdict ends the round, and returns who is to blame, and whether it is spoiled.
func (r *rig) verdict() string {
	round := r.close()
	c := Contest{Attendance: round.Attendance, Hz: 1, Over: true, CalledOff: round.CalledOff}.Judge()
	var blamed []string
	for _, p := range c.Players {
		if p.Blamed {
			blamed = append(blamed, p.ID)
		}
	}
	return fmt.Sprint(blamed, c.Spoiled)
}

var everybody = []string{"a", "b", "c", "d"}

func TestVerdicts(t *testing.T) {
	for name, c := range map[string]struct {
		play func(r *rig)
		want string
	}{
		"all stay": {func(*rig) {}, "[] false"},
		"the first of a team to leave is to blame": {func(r *rig) {
			r.leave("b")
			r.pass(10)
			r.leave("a")
		}, "[b] false"},
		"a short drop is forgiven": {func(r *rig) {
			r.Drop(&r.tick, player("a"))
			r.pass(5)
			r.Return(&r.tick, player("a"))
		}, "[] false"},
		"coming back does not undo leaving": {func(r *rig) {
			r.leave("a")
			r.pass(1)
			r.Join(&r.tick, player("a"))
		}, "[a] false"},
		"a final score excuses": {func(r *rig) {
			r.FinalScore(&r.tick, player("a"), 1)
			r.leave("a")
		}, "[] false"},
		"an idle player is missed": {func(r *rig) {
			r.SetAbsent(player("c"), true)
			r.pass(70)
		}, "[c] false"},
		"a release locks a player out": {func(r *rig) {
			r.ChangeMinClient(&r.tick, 2)
			r.leave("a")
		}, "[] true"},
		"a player who has passed the new minimum leaves": {func(r *rig) {
			r.ChangeMinClient(&r.tick, 2)
			for _, id := range everybody {
				r.Admit(player(id))
			}
			r.leave("a")
		}, "[a] false"},
		"the game calls it off": {func(r *rig) { r.CallOff(&r.tick, true, false) }, "[] true"},
	} {
		r := newRig(journal.Latest(), everybody...)
		r.pass(30)
		c.play(r)
		if got := r.verdict(); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestPlayerWhoNeverComesSpoilsTheContest(t *testing.T) {
	r := newRig(journal.Latest(), "a", "b", "c")
	r.pass(2 * game.ArrivalSeconds)
	r.leave("a")
	if got := r.verdict(); got != "[d] true" {
		t.Error(got)
	}
}

func TestLeaverKeepsThePointsOfThatMomentInOneLine(t *testing.T) {
	r := newRig(journal.Latest(), everybody...)
	for _, points := range []int32{-7, 2} {
		r.game.scores = []game.Score{{Player: 1, Points: points}}
		r.leave("a")
		r.game.scores = nil
		r.pass(1)
		r.Join(&r.tick, player("a"))
	}
	want := []Standing{{ID: "a", Team: 1, Points: -7, Left: true, Gone: 2}}
	if got := r.close().Lines; !slices.Equal(got, want) || r.HasLeavers() {
		t.Errorf("lines %+v", got)
	}
}

func TestLeaverWithoutPointsGivesWay(t *testing.T) {
	r := newRig(journal.Latest())
	r.game.scores = []game.Score{{Player: 1, Points: 1}}
	for n := range uint32(MaxLeavers + 1) {
		r.Leave(&r.tick, game.Player{Number: n + 1, ID: fmt.Sprint(n + 1)}, 0, 0)
	}
	if !r.EndTick(&r.tick) || len(r.leavers) != MaxLeavers || r.leavers[0].ID != "1" || r.leavers[1].ID != "3" {
		t.Errorf("%d lines, from %+v", len(r.leavers), r.leavers[:2])
	}
}

func TestOnlyScoresThatStayAreCarried(t *testing.T) {
	closing := []game.Score{{Team: 1, Points: 2}, {Team: 2, Points: 1}}
	for want, opening := range [][]game.Score{{{Team: 1}, {Team: 2}}, {{Team: 1, Points: 1}, {Team: 2, Points: 2}}} {
		r := newRig(journal.Latest())
		r.game.scores = closing
		r.KeepScores(&r.tick)
		r.game.scores = opening
		r.CarryScores(&r.tick)
		if got := r.close().Lines[0].Carried; int(got) != want {
			t.Errorf("team 1 carries %d points into %v", got, opening)
		}
	}
}

func TestSummaryDoesNotChangeLater(t *testing.T) {
	r := newRig(journal.Latest(), everybody...)
	summary := r.Summary(&r.tick)
	before := fmt.Sprint(summary)
	r.leave("a")
	r.pass(1)
	if fmt.Sprint(summary) != before || fmt.Sprint(r.Summary(&r.tick)) == before {
		t.Errorf("before: %s\nlater: %v", before, summary)
	}
}

func TestLineupIsInferredWhereOnlyTheOriginalIsSaved(t *testing.T) {
	original := newRig(journal.Format6).OriginalLineup(journal.Format6)
	if !IsOriginalLineup(journal.Format6, original) || IsOriginalLineup(journal.Format7, original) {
		t.Fatalf("original %q", original)
	}
	away := player("b")
	away.Online = false
	loaded := State{leavers: []Standing{{ID: "c", Left: true, Gone: 3}}}
	traces := Traces{Present: []game.Player{player("a"), away}, Dropped: map[uint32]uint32{2: 4}, Entered: 3}
	intact := loaded.InferLineup(newRig(journal.Format6).tick.Facts, original, traces)
	var got []game.Status
	for _, e := range loaded.Lineup() {
		got = append(got, e.Status)
	}
	if !intact || !slices.Equal(got, []game.Status{game.StatusPlaying, game.StatusAway, game.StatusGone,
		game.StatusExpected}) {
		t.Errorf("intact %v, statuses %v", intact, got)
	}
}
