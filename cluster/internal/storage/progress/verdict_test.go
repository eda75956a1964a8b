package progress

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// A contest is a script of what happens in a match, and what that does to the ratings.
//
// In players, a bar separates teams, and a plus joins a party. The words of a script are +a (a connects), -a (leaves),
// ~a (closes the tab), !a (is kicked), ?e2 (is assigned to team 2), a5 (has 5 points), a duration, and the game's end,
// final, finish, remake and cancel. The pause is 4 s and the seat hold 20 s. Each round of want has the rated players
// by rank, with a star if they have left and a plus if they are spared, and the others by reason. An operator can halt
// and resume the match. za and wa make the game call a absent, and present again. release raises Def.MinClient, and
// raise the match's format.
type contest struct {
	name, players string
	rounds        loop.Rounds
	script, want  string
}

var contests = []contest{
	{"a duel", "a b", 1, "+a +b a5 b1 end", "a > b"},
	{"both close the tab at the result", "a b", 0, "+a +b a5 end ~a ~b", "a > b; unplayed ab"},
	{"the loser plays on alone", "a b", 0, "+a +b a5 end ~a 6s b9 end", "a > b; unplayed ab"},
	{"the winner notices the next round late", "a b", 0, "+a +b a5 end 7s ~a -b", "a > b; unplayed ab"},
	{"both leave the result open", "a b", 0, "+a +b a5 end 60s ~a ~b", "a > b; unplayed ab"},
	{"quitting a further round", "a b", 0, "+a +b a5 end 20s b1 -a end", "a > b; b > a*"},
	{"the loser scores when the winner has gone", "a b", 0, "+a +b a5 end 7s ~a b9 end", "a > b; unplayed ab"},
	{"a further round passes idly", "a b", 0, "+a +b a5 end 25s ~a 21s end", "a > b; unplayed ab"},
	{"a late replacement", "a b|c d", 0, "+a +b +c +d a1 end -a 5s c9 ?e1 +e end",
		"ab > cd; unplayed a, uneven bcd, replacement e"},
	{"one leaves, and the other closes the tab", "a b", 3, "+a +b a5 end -a ~b 6s", "a > b; b > a*; b > a*"},
	{"offline when the game ends early", "a b", 3, "+a +b a5 end 5s b1 ~a finish", "a > b; b > a"},
	{"giving up on the opponent", "a b", 1, "+a 8s -a end", "no-show ab"},
	{"three of four go on", "a b c d", 0, "+a +b +c +d a1 end ~a 5s b2 c1 end", "a > bcd; b > c > d, unplayed a"},
	{"one against two", "a b|c d", 0, "+a +b +c +d a1 end -a 5s c1 end", "ab > cd; unplayed a, uneven bcd"},
	{"dodging an opponent", "a b", 1, "+a +b -a -b", "b > a*"},
	{"the fourth never comes", "a b|c d", 1, "+a +b +c 17s -a -b -c", "d*, no-show abc"},
	{"they play without the fourth", "a b|c d", 2, "+a +b +c 17s a1 end 5s a1 end",
		"d*, no-show abc; d*, no-show abc"},
	{"the fourth goes at once", "a b|c d", 1, "+a +b +c +d -d -a -b -c", "d*, unplayed abc"},
	{"dodging before all have come", "a b|c d", 1, "+a +c -a end", "a*, no-show bcd"},
	{"leaving in the pause", "a b", 3, "+a +b a5 end -a 5s b1 end 5s end", "a > b; b > a*; b > a*"},
	{"both leave in the pause", "a b", 3, "+a +b a5 end ~a ~b", "a > b; b > a*; b > a*"},
	{"the game ends when one leaves", "a b", 3, "+a +b a5 end 5s -a finish", "a > b; b > a*; b > a*"},
	{"the game ends at 2:0", "a b", 3, "+a +b a5 end 5s a1 finish", "a > b; a > b"},
	{"a tab closes before an operator's pause", "a b", 1, "+a +b b5 ~a halt 5s -b 30s resume", "b > a*"},
	{"a dodger and an operator's pause", "a b|c d", 1, "+a +b +c +d -d ~a halt 30s resume -b -c", "d*, unplayed abc"},
	{"a kick", "a b|c d", 1, "+a +b +c +d b5 !a end", "a*b+ > cd"},
	{"a replacement", "a b|c d", 1, "+a +b +c +d a9 -d ?e2 +e end", "ab > c+d*, replacement e"},
	{"a replacement in a duel", "a b", 1, "+a +b a1 -b ?e0 +e e9 end", "a > b*, replacement e"},
	{"a replacement for a whole team", "a|b", 1, "+a +b a1 -b ?e2 +e e9 end", "a > b*, replacement e"},
	{"a replacement quits", "a b|c d", 1, "+a +b +c +d a9 -d ?e2 +e -e end", "ab > c+d*, replacement e"},
	{"a leaver returns to a full team", "a b|c d", 1, "+a +b +c +d a9 -d ?e2 +e -b +d d20 end",
		"a+b* > c+d*, replacement e"},
	{"a party against itself", "a+b", 1, "+a +b a1 -b end", "b*, party a"},
	{"a party among others", "a+b c d", 1, "+a +b +c +d a3 c2 b1 end", "c > d, party ab"},
	{"alone", "a", 1, "+a a1 end", "alone a"},
	{"offline at the final whistle", "a b", 1, "+a +b a9 20s ~a 1s end", "a > b"},
	{"a friend stays away from a loss", "a b|c+d", 1, "+a +b +c a9 25s end", "c*d*, no-show ab"},
	{"a friend stays away from a win", "a b|c+d", 1, "+a +b +c c9 25s end", "d*, no-show abc"},
	{"a deserted teammate", "a b|c d", 1, "+a +b +c +d a9 -d 20s end", "ab > c+d*"},
	{"a deserted friend", "a b|c+d", 1, "+a +b +c +d a9 -d 20s end", "ab > cd*"},
	{"quitting for the team", "a b|c d", 1, "+a +b +c +d a9 20s -d end", "ab > cd*"},
}

// Format 6 forgets what these need if the match changes its node at the wrong time.
var detailedContests = []contest{
	{"the fourth comes too late", "a b|c d", 1, "+a +b +c 17s -a +d d1 end", "d*, no-show abc"},
	{"a replacement's next round", "a|b", 0, "+a +b a9 -b ?e2 +e end 5s e1 end",
		"a > b*, replacement e; e > a, unplayed b"},
	{"quitting a further round at once", "a b", 0, "+a +b a5 end 5s b1 -a end", "a > b; b > a*"},
}

func TestVerdicts(t *testing.T) {
	for _, c := range contests {
		c.check(t, loop.Config{}, true)
	}
	for _, c := range detailedContests {
		c.check(t, loop.Config{}, false)
	}
	for _, c := range slices.Concat(contests, detailedContests, []contest{
		{"a remake", "a b|c d", 1, "+a +b +c +d a3 ~c -a cancel", "c*, off abd"},
		{"a remake after an operator's pause", "a b|c d", 1, "+a +b +c +d -a ~c halt 30s resume cancel", "a*, off bcd"},
		{"a round is called off", "a b", 2, "+a +b a3 remake 5s b1 end", "off ab; b > a"},
	}) {
		c.check(t, loop.Config{Game: game.Def{Lineup: true}}, true)
	}
	casual := contest{"unrated", "a b", 1, "+a +b -a end", "unrated ab"}
	casual.check(t, loop.Config{Terms: loop.Terms{Unrated: true}}, true)
}

func TestVerdictsOnLateness(t *testing.T) {
	const rated, void = "b > a", "b*, no-show a"
	for _, c := range []struct {
		name, script string
		hold         int       // seconds, if not 20
		want         [3]string // in formats 7 and 8, and in the latest
	}{
		{"at 0:0", "+a 17s +b a1 b9 end", 0, [3]string{rated, void, rated}},
		{"in time, at 1:0", "+a a1 10s +b b9 end", 0, [3]string{rated, rated, rated}},
		{"at 1:0", "+a a1 17s +b b9 end", 0, [3]string{rated, void, void}},
		{"just after a point", "+a 17s a1 +b b9 end", 0, [3]string{rated, void, void}},
		{"after a penalty", "+a a-1 17s +b b9 end", 0, [3]string{rated, void, void}},
		{"after a final score", "+a final 17s +b b9 end", 0, [3]string{rated, void, void}},
		{"after the seat hold", "+a 22s +b b9 end", 0, [3]string{rated, void, void}},
		{"and a short drop", "+a 17s +b ~b 3s +b b9 end", 0, [3]string{rated, void, rated}},
		{"and a long drop", "+a 50s +b b9 ~b 17s +b end", 60, [3]string{rated, void, "a > b*"}},
		{"and the other drops", "+a 50s +b b9 ~a 17s +a end", 60, [3]string{rated, void, rated}},
		{"while the other reconnects", "+a 16s ~a 1s +b 1s +a b9 end", 0, [3]string{rated, void, rated}},
		{"after the other has closed the tab", "+a 16s ~a 1s +b b9 10s end", 0, [3]string{void, void, void}},
		{"after the other has left", "+a 16s -a +b b9 end", 0, [3]string{void, void, void}},
		{"by mail", "+a a1 ~a 40s +b b9 +a end", 600, [3]string{rated, rated, rated}},
	} {
		for k, format := range []journal.Format{journal.Format7, journal.Format8, journal.Latest()} {
			cfg := loop.Config{Format: format, Game: game.Def{Lineup: true, SeatHold: c.hold}}
			contest{c.name, "a b", 1, c.script, c.want[k]}.check(t, cfg, true)
		}
	}
	for _, c := range []contest{
		{"coming only to a win", "a b|c d", 1, "+a +b +c c9 17s +d end", "d*, no-show abc"},
		{"at 3:3", "a|b|c", 1, "+a +b a3 b3 17s +c c9 end", "c*, no-show ab"},
		{"to the second round", "a b", 2, "+a a1 end 21s +b b9 end", "b*, no-show a; b*, no-show a"},
		{"after a dodger", "a b c", 1, "+a +b -a 17s +c c9 end", "c*, no-show ab"},
		{"after one who is forgiven", "a b c", 1, "+a 17s +b a1 1s +c b9 end", "c*, no-show ab"},
		{"two who load slowly", "a b|c d", 1, "+a +c 16s +b 2s +d d9 end", "cd > ab"},
		{"a friend stays away from a shared win", "a|b|c+d|e", 1, "+a +b +c +e a9 c9 25s end", "d*, no-show abce"},
	} {
		c.check(t, loop.Config{Format: journal.Latest()}, true)
	}
}

func TestVerdictsOnAReplacedPlayer(t *testing.T) {
	const excused, blamed = "no-show ab, replacement e", "b*, no-show a, replacement e"
	for _, c := range []contest{
		{"at 0:0", "a b", 1, "+a 16s ?e0 +e +b a1 end", excused},
		{"in a team", "a|b", 1, "+a 16s ?e2 +e +b a1 end", excused},
		{"before the replacement", "a b", 1, "+a 16s ?e0 +b +e a1 end", excused},
		{"in each round", "a b", 2, "+a 16s ?e0 +e +b a1 end 5s a1 end", excused + "; " + excused},
		{"who never comes", "a b", 1, "+a 16s ?e0 +e a1 end", blamed},
		{"at 1:0", "a b", 1, "+a 16s ?e0 +e a1 +b end", blamed},
		{"after the seat hold", "a b", 1, "+a 16s ?e0 +e 6s +b a1 end", blamed},
		{"after the other has closed the tab", "a b", 1, "+a 16s ?e0 +e ~a +b 30s e1 end", blamed},
		{"whose friend is there", "a b|c+d", 1, "+a +b +c 16s ?e2 +e +d a1 end", "c*d*, no-show ab, replacement e"},
		{"whose friend never comes", "a b|c+d", 1, "+a +b 16s ?e2 ?f2 +e +f +d a1 end",
			"c*, no-show abd, replacement ef"},
	} {
		c.check(t, loop.Config{Format: journal.Latest()}, true)
	}
	old := contest{"in format 9", "a b", 1, "+a 16s ?e0 +e +b a1 end", blamed}
	old.check(t, loop.Config{Format: journal.Format9}, true)
}

func TestLatenessInAMatchWhoseFormatIsRaised(t *testing.T) {
	for _, c := range []contest{
		{"after the arrival", "a b", 1, "+a a1 17s +b raise b9 end", "b > a"},
		{"before it, at 0:0", "a b", 1, "+a 17s raise +b b9 end", "b > a"},
		{"before it, at 1:0", "a b", 1, "+a a1 17s raise +b b9 end", "b*, no-show a"},
		{"while the other reconnects", "a b", 1, "+a 16s ~a 1s +b raise +a b9 end", "b > a"},
		{"after the other has left", "a b", 1, "+a 16s -a 1s +b raise b9 end", "b*, no-show a"},
	} {
		c.check(t, loop.Config{Format: journal.Format7, Game: game.Def{Lineup: true}}, false)
	}
	byMail := contest{"by mail", "a b", 1, "+a a1 16s ~a 20s +b raise +a b9 end", "b > a"}
	byMail.check(t, loop.Config{Format: journal.Format7, Game: game.Def{Lineup: true, SeatHold: 600}}, false)
}

// These need the attendance of format 8.
func TestVerdictsAfterARelease(t *testing.T) {
	for _, c := range []contest{
		{"all come with the new client", "a b", 1, "release +a +b a5 end", "a > b"},
		{"and one of them quits", "a b", 1, "release +a +b a5 -b end", "a > b*"},
		{"one cannot come", "a b", 1, "release +a a5 25s end", "update ab"},
		{"the end comes before an answer", "a b|c d", 1, "+a +b +c +d a5 -d release end", "d*, update abc"},
		{"a return excuses no earlier leaver", "a b|c d", 1, "+a +b +c +d a5 -d release ~a +a end", "d*, update abc"},
		{"a leaver's friend is locked out", "a b|c+d", 1, "+a +b +c +d c5 -d release ~c 25s end", "d*, update abc"},
	} {
		c.check(t, loop.Config{Format: journal.Latest()}, false)
	}
}

func TestVerdictsOfTheWholeMatch(t *testing.T) {
	for _, c := range []contest{
		{"an idler", "a b|c d", 1, "+a +b +c +d a9 za 16s end", "a*b+ > cd"},
		{"an idler joins again", "a b", 0, "+a +b b5 za -a end 1s +a 16s b1 end", "b > a*; b > a"},
		{"a short nap", "a b", 1, "+a +b a9 za 14s wa 5s end", "a > b"},
		{"an idler's teammate gives up", "a b|c d", 1, "+a +b +c +d c1 za 8s -b 9s end", "cd > a*b+"},
		{"back for the last second", "a b|c d", 1, "+a +b +c +d c1 -a 15s -b 2s +a end", "cd > a*b+"},
		{"many short drops", "a b", 1, "+a +b a9 ~a 6s +a ~a 6s +a ~a 6s +a end", "b > a*"},
		{"the same in a long match", "a b", 1, "+a +b a9 60s ~a 6s +a ~a 6s +a ~a 6s +a end", "a > b"},
		{"everybody is cut off", "a b", 1, "+a +b a9 ~a ~b 18s +b +a end", "a > b"},
		{"a party excuses itself", "a+b|c d", 1, "+a +b +c +d c9 60s ~a 6s -b 10s end", "cd > ab"},
		{"a change of sides", "a b|c d", 2, "+a +b +c +d c9 -a 20s end 5s swap c9 20s end", "cd > a*b+; cd > a*b+"},
		{"leaving in an operator's pause", "a b", 1, "+a +b a9 20s halt -a 5s -b 5s resume", "b > a*"},
		{"giving up on an absent player", "a b|c d", 1, "5s +a +b +c 11s -a +d 20s b1 end", "d*, no-show abc"},
		{"a slow start of all", "a b", 1, "14s +a 8s +b a1 end", "a > b"},
		{"going and coming while a further round opens", "a b", 0, "+a +b a5 end 5s -a +a a9 20s end", "a > b; a > b"},
		{"a leaver returns for the next round", "a b", 2, "+a +b a1 -a +a end 5s a9 end", "b > a*; b > a*"},
	} {
		c.check(t, loop.Config{Format: journal.Latest()}, true)
	}
}

func TestChangeOfSidesKeepsALeaverInTheirTeam(t *testing.T) {
	for _, c := range []contest{
		{"a duel", "a|b", 3, "+a +b b9 -a end 5s swap b9 end 5s b1 end", "b > a*"},
		{"teams", "a b|c d", 2, "+a +b +c +d c9 -a 20s end 5s swap c9 20s end", "cd > a*b+"},
	} {
		c.check(t, loop.Config{Format: journal.Latest(), Terms: loop.Terms{RateOnce: true}}, true)
	}
}

func TestScoresThatCarryOver(t *testing.T) {
	const comeback = "+a +b a1 end 5s a2 end 5s b1 end 5s b2 end 5s b3 end"
	cfg := loop.Config{Format: journal.Latest(), Game: game.Def{Intermission: true}}
	contest{"each round", "a b", 5, comeback, "a > b; a > b; b > a; b > a; b > a"}.check(t, cfg, true)
	contest{"a further round without a point", "a b", 0, "+a +b a5 end 7s ~a -b", "a > b; unplayed ab"}.
		check(t, cfg, true)
	cfg.Terms.RateOnce = true
	contest{"a comeback", "a b", 5, comeback, "b > a"}.check(t, cfg, true)
	contest{"a total", "a b", 3, "+a +b a1 end 5s b90 end 5s a2 end", "b > a"}.check(t, cfg, true)
}

func TestMatchIsRatedOnce(t *testing.T) {
	for _, c := range []contest{
		{"by rounds won", "a b", 3, "+a +b a1 end 5s b90 end 5s a1 end", "a > b"},
		{"teams", "a b|c d", 3, "+a +b +c +d c1 end 5s d1 end 5s a9 end", "cd > ab"},
		{"a draw", "a b", 2, "+a +b a1 end 5s b1 end", "ab"},
		{"leaving with a lead", "a b", 3, "+a +b a1 end -a -b", "b > a*"},
		{"leaving when it is decided", "a b", 3, "+a +b a1 end 5s a1 end -a 5s b1 end", "a > b"},
		{"closing the tab with a lead", "a b", 3, "+a +b a1 end 5s ~a 21s finish", "b > a*"},
		{"final scores", "a b", 3, "+a +b a1 final end 5s a1 final end -a -b", "a > b"},
		{"called off when it is decided", "a b", 3, "+a +b a1 end 5s a1 end 5s -b cancel", "a > b"},
		{"a no-show", "a b", 2, "+a 17s a1 end 5s end", "b*, no-show a"},
		{"called off", "a b", 3, "+a +b a1 end 5s cancel", "off ab"},
	} {
		c.check(t, loop.Config{Game: game.Def{Lineup: true}, Terms: loop.Terms{RateOnce: true}}, true)
	}
}

// check plays a contest and, with moves, again with a change of the node after each of its steps.
// Without a format, it does so in that of the last release and in the latest.
func (c contest) check(t *testing.T, cfg loop.Config, moves bool) {
	if cfg.Format == 0 {
		cfg.Format = journal.Previous
		c.check(t, cfg, moves)
		cfg.Format, moves = journal.Latest(), true
	}
	steps := strings.Fields(c.script)
	for move := -1; move < 0 || moves && move < len(steps); move++ {
		synctest.Test(t, func(inner *testing.T) {
			r := c.start(inner, cfg)
			for k, step := range steps {
				if r.do(step); k == move && r.m.Info().Outcome == 0 {
					r.move()
				}
			}
			if len(r.links) == 0 {
				r.wait(time.Minute)
			}
			r.m.Retire(loop.OverShutdown, "")
			<-r.m.Done()
			if got := strings.Join(r.verdicts, "; "); got != c.want {
				t.Errorf("%s, format %d, moved after step %d: %q, want %q",
					c.name, r.m.Config().Format, move, got, c.want)
			}
		})
	}
}

// contestRun stands in for the node.
type contestRun struct {
	t        *testing.T
	cfg      loop.Config
	m        *loop.Match
	record   bytes.Buffer
	teams    map[string]uint32
	links    map[string]*int
	format   journal.Format // to which a move raises the match
	judged   uint32
	verdicts []string
}

// lineupOf reads the players of a contest.
func lineupOf(players string) (lineup game.Lineup, terms loop.Terms) {
	teams := strings.Split(players, "|")
	for k, team := range teams {
		before := len(lineup)
		for party := range strings.FieldsSeq(team) {
			for id := range strings.SplitSeq(party, "+") {
				lineup = append(lineup, game.Entry{ID: id, Team: uint32((k + 1) * min(1, len(teams)-1)),
					Party: uint32(len(party) - 1)})
			}
		}
		terms.Teams = append(terms.Teams, len(lineup)-before)
	}
	return lineup, terms
}

func (c contest) start(t *testing.T, cfg loop.Config) *contestRun {
	r := &contestRun{t: t, teams: map[string]uint32{}, links: map[string]*int{}}
	lineup, terms := lineupOf(c.players)
	cfg.Lineup, cfg.Terms.Teams = lineup, terms.Teams
	for _, e := range lineup {
		r.teams[e.ID] = e.Team
	}
	cfg.Game = game.Def{Name: "points", Version: 1, Hz: 4, Pause: 4, Lineup: cfg.Game.Lineup,
		SeatHold:     cmp.Or(cfg.Game.SeatHold, 20),
		Kinds:        []game.Kind{{Name: "none", Fields: []game.Field{{Name: "x", Bits: 1}}}},
		Intermission: cfg.Game.Intermission, New: newPointsGame}
	cfg.ID, cfg.Seats, cfg.Rounds, cfg.Progress, cfg.Phase = "m", len(cfg.Lineup), c.rounds, true, 0.5
	cfg.Record, cfg.Log = &r.record, slog.New(slog.DiscardHandler)
	var err error
	r.m, err = loop.Start(cfg, noSink{})
	r.ok(err)
	for _, e := range cfg.Lineup {
		r.ok(r.m.Assign(e))
	}
	r.cfg = loop.Config{ID: "m", Game: cfg.Game, Phase: 0.5, Log: cfg.Log}
	return r
}

func (r *contestRun) ok(err error) {
	if r.t.Helper(); err != nil {
		r.t.Fatal(err)
	}
}

func (r *contestRun) connect(id string) {
	r.links[id] = new(int)
	r.ok(r.m.Attach(r.links[id], loop.Attach{Who: journal.Join{ID: id, Team: r.teams[id]}}))
}

func (r *contestRun) do(step string) {
	pause, _ := time.ParseDuration(step)
	id := step[1:2]
	switch step[0] {
	case '+':
		r.connect(id)
	case '-':
		r.ok(r.m.Leave(r.links[id]))
	case '~':
		r.m.Detach(r.links[id])
	case '!':
		r.ok(r.m.Kick(id, "out"))
	case '?':
		r.teams[id] = uint32(step[2] - '0')
		r.ok(r.m.Assign(game.Entry{ID: id, Team: r.teams[id]}))
	default:
		if step == "halt" || step == "resume" {
			r.ok(r.m.Pause(step == "halt"))
		} else if step == "raise" {
			r.format = journal.Latest()
			r.move()
		} else if step == "release" {
			r.cfg.Game.MinClient = 1
			r.move()
		} else {
			r.ok(r.m.Admin([]byte(step)))
		}
	}
	if strings.ContainsAny(step, "-~!") {
		delete(r.links, id)
	}
	r.wait(cmp.Or(pause, time.Second/2))
}

// wait lets time pass, and judges each round once.
func (r *contestRun) wait(d time.Duration) {
	for ; d > 0; d -= time.Second / 4 {
		time.Sleep(time.Second / 4)
		for _, round := range pendingRounds(r.m.Info(), nil, unrelated{}, false) {
			if text := describeVerdict(round.Judge(false)); round.Round > r.judged && text != "" {
				r.verdicts = append(r.verdicts, text)
			}
			r.judged = max(r.judged, round.Round)
			_ = r.m.Stored(round.Tick) // it may be over
		}
	}
}

// move replays the match, and continues it from its last saved state.
func (r *contestRun) move() {
	r.m.Retire(loop.OverMoved, "")
	<-r.m.Done()
	reader, err := journal.NewReader(&r.record)
	r.ok(err)
	core, err := loop.NewCore(r.cfg.Game, reader.Header())
	r.ok(err)
	for e, err := reader.Next(); err == nil && e.Kind != journal.KindEnd; e, err = reader.Next() {
		if e.Kind == journal.KindCheckpoint {
			r.ok(core.Load(e.State))
		} else {
			r.ok(core.Replay([]journal.Record{*e.Record}))
		}
	}
	if r.format != 0 && !core.Raise(r.format) {
		r.t.Fatal("the format stays")
	}
	r.m, err = loop.Continue(r.cfg, core, noSink{})
	r.ok(err)
	for _, id := range slices.Sorted(maps.Keys(r.links)) {
		r.connect(id)
	}
	r.wait(time.Second / 4)
}

func describeVerdict(v Verdict) string {
	byRank, byReason := map[int][]string{}, map[store.Reason]string{}
	for _, x := range v.Unrated {
		byReason[x.Reason] += x.Player
	}
	for _, team := range v.Teams {
		for _, id := range team.Players {
			if slices.ContainsFunc(v.Unrated, func(x store.Unrated) bool { return x.Player == id }) {
				continue
			}
			if slices.Contains(v.Left, id) {
				id += "*"
			} else if slices.Contains(v.Spared, id) {
				id += "+"
			}
			byRank[team.Rank] = append(byRank[team.Rank], id)
		}
	}
	var ranks []string
	for _, rank := range slices.Sorted(maps.Keys(byRank)) {
		ranks = append(ranks, strings.Join(slices.Sorted(slices.Values(byRank[rank])), ""))
	}
	text := strings.Join(ranks, " > ")
	names := strings.Fields("rated unrated unscored bots no-show off unplayed alone uneven replacement party " +
		"annulled spared update")
	for _, why := range slices.Sorted(maps.Keys(byReason)) {
		text += fmt.Sprintf(", %s %s", names[why], byReason[why])
	}
	return strings.TrimPrefix(text, ", ")
}

type unrelated struct{}

func (unrelated) Owner(id string) string     { return id }
func (unrelated) Related(id string) []string { return []string{id} }

type noSink struct{}

func (noSink) Joined(loop.Link, loop.Seat)            {}
func (noSink) Refused(loop.Link, loop.Refusal)        {}
func (noSink) Gone(loop.Link, loop.Departure, string) {}
func (noSink) Frame(*loop.Frame)                      {}
func (noSink) Over(loop.Outcome, string)              {}

// pointsGame does what a contest's script says.
type pointsGame struct{ Points [8]int32 } // by player number

// newPointsGame keeps the points if the game has an intermission.
func newPointsGame(s game.Setup) (game.Match, error) {
	g := &pointsGame{}
	if s.Previous != nil {
		return g, g.Load(s.Previous)
	}
	return g, nil
}

func (g *pointsGame) Step(t *game.Tick) {
	ends := map[string]func([]byte){
		"end": t.End, "finish": t.Finish, "remake": t.CallOffRound, "cancel": t.CallOffMatch,
	}
	for _, e := range t.Events {
		if end := ends[string(e.Data)]; end != nil {
			end(nil)
		}
		for _, p := range t.Players {
			if points, err := strconv.Atoi(strings.TrimPrefix(string(e.Data), p.ID)); err == nil {
				g.Points[p.Number] = int32(points)
			} else if string(e.Data) == "final" {
				t.FinalScore(p.Number, g.Points[p.Number])
			} else if string(e.Data) == "swap" {
				t.SetTeam(p.Number, 3-p.Team)
			} else if word := string(e.Data); word == "z"+p.ID || word == "w"+p.ID {
				t.SetAbsent(p.Number, word[0] == 'z')
			}
		}
	}
}

func (g *pointsGame) Scores(s []game.Score) []game.Score {
	for n, points := range g.Points[1:] {
		s = append(s, game.Score{Player: uint32(n + 1), Points: points})
	}
	return s
}

func (g *pointsGame) Rows(*game.Rows)     {}
func (g *pointsGame) Load(b []byte) error { return json.Unmarshal(b, g) }

func (g *pointsGame) Save(b []byte) []byte {
	text, _ := json.Marshal(g)
	return append(b, text...)
}
