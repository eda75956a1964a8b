package progress

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/overtime-server/overtime/game/loop"
)

type lines = []loop.Standing

func TestTeams(t *testing.T) {
	absent := loop.Standing{ID: "absent", Left: true, Unscored: true, Absent: true}
	for _, c := range []struct {
		name, want string
		lower      bool
		lines      lines
	}{
		{"a tie", "[{[b] 0} {[a] 1} {[c] 1}] []", false,
			lines{{ID: "a", Points: 1}, {ID: "b", Points: 2}, {ID: "c", Points: 1}}},
		{"lower is better", "[{[a] 0} {[b] 1}] []", true, lines{{ID: "a", Points: 1}, {ID: "b", Points: 2}}},
		{"a bot and a leaver", "[{[a] 1} {[b] 2}] [b]", false,
			lines{{ID: "a"}, {ID: "bot", Points: 5, Bot: true}, {ID: "b", Points: 9, Left: true}}},
		{"sums", "[{[a b] 0} {[c] 1}] []", false,
			lines{{ID: "a", Team: 1, Points: 2}, {ID: "b", Team: 1, Points: 2}, {ID: "c", Team: 2, Points: 3}}},
		{"a team's line", "[{[c d] 0} {[a] 1}] [d]", false,
			lines{{Team: 2, Points: 9}, {ID: "a", Team: 1, Points: 5}, {ID: "c", Team: 2},
				{ID: "d", Team: 2, Left: true}}},
		{"no time", "[{[b] 0} {[a] 1} {[absent] 2}] [absent]", false,
			lines{absent, {ID: "a", Unscored: true}, {ID: "b", Points: -53000}}},
		{"a quitter saves the team no strokes", "[{[c d] 0} {[a b] 1}] [b]", false, lines{
			{ID: "a", Team: 1, Points: -3}, {ID: "b", Team: 1, Points: -1, Left: true, Gone: 5},
			{ID: "c", Team: 2, Points: -4}, {ID: "d", Team: 2, Points: -4},
		}},
		{"the winners leave after the losers", "[{[c d e] 0} {[a b] 1}] [c a b]", false, lines{
			{ID: "a", Team: 1, Points: 9, Left: true, Gone: 5}, {ID: "b", Team: 1, Left: true, Gone: 6},
			{ID: "c", Team: 2, Left: true, Gone: 4}, {ID: "d", Team: 2, Left: true, Gone: 7},
			{ID: "e", Team: 2, Left: true, Gone: 8},
		}},
		{"nobody else came", "[{[a] 0} {[absent] 1}] [absent]", false, lines{absent, {ID: "a", Left: true, Gone: 9}}},
		{"all dropped at once", "[] []", false, lines{{ID: "a", Left: true, Gone: 9}, {ID: "b", Left: true, Gone: 9}}},
		{"all idle", "[] []", false, lines{{ID: "a", Unscored: true}, {ID: "b", Unscored: true}}},
	} {
		r := Round{Standings: loop.Standings{Scored: true, Lines: c.lines}}
		if got := fmt.Sprint(r.Teams(c.lower)); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
		r.Scored = false
		if teams, _ := r.Teams(c.lower); teams != nil {
			t.Errorf("%s: a game without scores is rated", c.name)
		}
	}
}

// signedIn has one account. The progress of "moved" belongs to it, and "apart" has its own.
type signedIn struct{}

func (signedIn) Owner(id string) string {
	if id == "moved" {
		return "account"
	}
	return id
}

func (signedIn) Related(string) []string { return []string{"account", "moved", "apart"} }

func TestMergeLines(t *testing.T) {
	playing := loop.Standing{ID: "account", Team: 2, Points: 5}
	for _, c := range []struct {
		other loop.Standing
		want  lines
	}{
		{loop.Standing{ID: "account", Team: 1, Points: 900, Left: true, Gone: 7},
			lines{{ID: "account", Team: 1, Points: 900, Left: true, Gone: 7}}},
		{loop.Standing{ID: "moved", Points: -9, Left: true, Gone: 7},
			lines{{ID: "moved", Points: -9, Left: true, Gone: 7}}},
		{loop.Standing{ID: "moved", Unscored: true, Left: true}, lines{{ID: "moved", Points: 5, Left: true}}},
		{loop.Standing{ID: "apart", Left: true, Gone: 7},
			lines{{ID: "account", Team: 2, Points: 5, Left: true, Gone: 7}, {ID: "apart", Left: true, Gone: 7}}},
		{loop.Standing{ID: "moved", Left: true, Unscored: true, Absent: true}, lines{playing}},
		{loop.Standing{ID: "apart", Left: true, Unscored: true, Absent: true}, lines{playing}},
	} {
		got := mergeLines(loop.Standings{Lines: lines{playing, c.other}}, signedIn{}, false).Lines
		if !reflect.DeepEqual(got, c.want) {
			t.Errorf("with %+v: %+v, want %+v", c.other, got, c.want)
		}
	}
}

func TestTwoSeatsInARace(t *testing.T) {
	final := func(points int32, tick, number, next uint32) loop.Standing {
		return loop.Standing{Points: points, Final: loop.Final{Tick: tick, Number: number, Next: next}}
	}
	for _, c := range []struct {
		name string
		a, b loop.Standing
		want [2]int32 // where higher and where lower is better
		left bool
	}{
		{"both stay", loop.Standing{Points: 60}, loop.Standing{Points: 5}, [2]int32{60, 5}, false},
		{"negative times", loop.Standing{Points: -60}, loop.Standing{Points: -5}, [2]int32{-5, -60}, false},
		{"one has no line", loop.Standing{Points: 60}, loop.Standing{Unscored: true}, [2]int32{60, 60}, false},
		{"both finish", final(60, 10, 1, 3), final(5, 20, 2, 0), [2]int32{60, 5}, false},
		{"a second attempt", final(60, 10, 1, 2), final(5, 20, 2, 0), [2]int32{60, 60}, false},
		{"an unfinished run", final(60, 10, 1, 2), loop.Standing{Points: 5}, [2]int32{60, 60}, false},
		{"quitting afterwards", final(5, 10, 1, 2), loop.Standing{Points: 60, Left: true, Gone: 11}, [2]int32{5, 5},
			false},
		{"quitting before", final(5, 10, 2, 0), loop.Standing{Points: 2, Left: true, Gone: 9}, [2]int32{5, 5}, true},
	} {
		c.a.ID, c.b.ID = "account", "moved"
		for _, both := range []lines{{c.a, c.b}, {c.b, c.a}} {
			for i, want := range c.want {
				got := mergeLines(loop.Standings{Lines: both}, signedIn{}, i == 1).Lines
				if len(got) != 1 || got[0].Points != want || got[0].Left != c.left || got[0].Unscored {
					t.Errorf("%s, lower is better %v: %+v, want %d", c.name, i == 1, got, want)
				}
			}
		}
	}
}

func TestUnfinishedRunSetsNoRecord(t *testing.T) {
	for x, want := range map[Line][2]bool{
		{ID: "a", Points: -5}:             {true, true},
		{ID: "a", Unscored: true}:         {false, false},
		{ID: "a", Left: true}:             {false, false},
		{ID: "a", Points: -5, Left: true}: {false, false},
		{ID: "a", Points: 5, Left: true}:  {true, false},
	} {
		if got := [2]bool{x.SetsRecord(false), x.SetsRecord(true)}; got != want {
			t.Errorf("%+v: %v, want %v", x, got, want)
		}
	}
}
