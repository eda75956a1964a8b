package progress

import (
	"bytes"
	"cmp"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// These tests play every combination of habits in small matches of 60 s, at one tick a second. The scores do not depend
// on who is there, so that only the rules can make an absence pay.

// A habit says in which ticks a player connects (+), leaves (-), closes the tab (~) and goes idle (z).
type habit map[uint32]byte

// Larger matches, and the quick tests, use the first ones.
var habits = []habit{
	{1: '+'}, // stays
	{},
	{25: '+'},
	{1: '+', 3: '-'},
	{1: '+', 46: '~'},
	{1: '+', 52: '-'},
	{1: '+', 3: '-', 58: '+'},
	{1: '+', 24: '-'},
	{1: '+', 4: 'z'},
	{1: '+', 22: '~'},
	{1: '+', 58: '-'},
	{1: '+', 36: '~', 44: '+'},
	{1: '+', 59: '~'},
	{8: '+'},
	{58: '+'},
	{1: '+', 2: '~'},
	{1: '+', 2: '~', 25: '+'},
	{1: '+', 31: '-'},
	{1: '+', 31: '~'},
	{1: '+', 40: 'z'},
	{18: '+'},
	{18: '+', 36: '~', 44: '+'},
	{1: '+', 17: '-'},
}

// smallMatch is all that is fixed in a search.
type smallMatch struct {
	players  string // as in a contest
	rounds   loop.Rounds
	once     bool // it is rated as a whole
	walkover bool // the game ends when only one side has seats, and is connected
	points   []int32
	kickoff  uint32 // the tick of the first points
}

// fate is what a match has done to a player.
type fate struct {
	change  float64
	worst   float64 // the lowest change by one rated round, among all careers
	offence bool
	scored  bool // it has lasted until the points came
	shutOut bool // somebody else has ended it before they or their party were late
}

func TestNoAbsencePaysOrPunishesOthers(t *testing.T) {
	for _, players := range []string{"a b", "a b c", "a+b c", "a b|c d", "a+b|c d"} {
		for _, mode := range []smallMatch{{rounds: 1}, {rounds: 1, walkover: true}, {rounds: 2},
			{rounds: 2, once: true}, {rounds: 1, once: true, kickoff: 28}} {
			for _, points := range [][]int32{{5, 3, 1}, {1, 3, 5}, {3, 3, 1}} {
				mode := mode
				mode.players, mode.points = players, points
				mode.kickoff = cmp.Or(mode.kickoff, 10)
				t.Run(fmt.Sprint(mode), func(t *testing.T) {
					t.Parallel()
					mode.search(t)
				})
			}
		}
	}
}

func (m smallMatch) search(t *testing.T) {
	lineup, terms := lineupOf(m.players)
	n := map[int]int{2: len(habits), 3: 12, 4: 8}[len(lineup)]
	if testing.Short() {
		n = map[int]int{2: 8, 3: 4, 4: 3}[len(lineup)]
	}
	terms.RateOnce = m.once
	play := m.player(t, lineup, terms)
	fates := map[[4]int][]fate{}
	var all [][4]int
	for k := 0; k < pow(n, len(lineup)); k++ {
		var chosen [4]int
		for p := range lineup {
			chosen[p] = k / pow(n, p) % n
		}
		all, fates[chosen] = append(all, chosen), play(chosen)
	}
	for _, chosen := range all {
		if !slices.ContainsFunc(chosen[:len(lineup)], func(h int) bool { return habits[h][1] == '+' }) {
			continue // nobody is late, since a match begins with its first player
		}
		for p, e := range lineup {
			stayed := chosen // had the player and their party stayed
			for k, other := range lineup {
				if k == p || e.Party != 0 && other.Party == e.Party {
					stayed[k] = 0
				}
			}
			got, complaint := fates[chosen][p], ""
			switch ifAllStay := fates[[4]int{}][p].change; {
			case got.change > fates[stayed][p].change+1e-9 && !got.shutOut && !m.givesUp(chosen, stayed):
				complaint = fmt.Sprintf("the absence pays: staying gives %.1f", fates[stayed][p].change)
			case got.worst < 0 && got.scored && m.leads(lineup, p) && m.inTime(chosen, p):
				complaint = fmt.Sprintf("they have won, and with some career a round gives them %.1f", got.worst)
			case m.inTime(chosen, p) && got.offence:
				complaint = "they have missed nothing, and have to wait"
			case m.allPlay(chosen) && got.change != fates[[4]int{}][p].change:
				complaint = "nobody has missed anything, but it is not rated like any other match"
			case chosen[p] != 0:
			case chosen == stayed && got.change < min(0, ifAllStay)-1e-9:
				complaint = fmt.Sprintf("they are punished for others: if all stay, they get %.1f", ifAllStay)
			case chosen == stayed && got.change < 0 && m.isDeserted(lineup, chosen, p):
				complaint = "their teammate has missed most of the match"
			}
			if chosen[p] == 7 && got.offence && m.isDeserted(lineup, chosen, p) {
				complaint = "they have left long after their teammate, and have to wait"
			}
			if complaint != "" {
				t.Fatalf("habits %v: %s gets %.1f; %s", chosen[:len(lineup)], e.ID, got.change, complaint)
			}
		}
	}
}

// plays reports whether a player with a habit is there from before the first points to the end.
func (m smallMatch) plays(h int) bool { return len(habits[h]) == 1 && arrival(h) < m.kickoff }

// inTime reports whether a player plays, and was either not late or came before anybody had gone.
func (m smallMatch) inTime(chosen [4]int, p int) bool {
	came := arrival(chosen[p])
	gone := slices.ContainsFunc(chosen[:], func(h int) bool { return goesBy(h, came) })
	return m.plays(chosen[p]) && (came <= 1+game.ArrivalSeconds || !gone)
}

// goesBy reports whether a player with a habit is absent again by some tick.
func goesBy(h int, last uint32) bool {
	for tick, what := range habits[h] {
		if what != '+' && tick <= last {
			return true
		}
	}
	return false
}

// givesUp reports whether a player or their party has gone while somebody else was late at 0:0. That
// is free, although the match would have counted had they waited. In stayed, they have the first habit.
func (m smallMatch) givesUp(chosen, stayed [4]int) bool {
	for _, other := range stayed {
		came := arrival(other)
		for k, h := range chosen {
			if h != stayed[k] && came > 1+game.ArrivalSeconds && came <= m.kickoff && goesBy(h, came) {
				return true
			}
		}
	}
	return false
}

// arrival returns the tick in which a player with a habit first connects, or 0.
func arrival(h int) uint32 {
	if len(habits[h]) == 0 {
		return 0
	}
	return slices.Min(slices.Collect(maps.Keys(habits[h])))
}

func (m smallMatch) allPlay(chosen [4]int) bool {
	return !slices.ContainsFunc(chosen[:], func(h int) bool { return !m.plays(h) })
}

// isDeserted reports whether a teammate has come much too late, or has left at once.
func (m smallMatch) isDeserted(lineup game.Lineup, chosen [4]int, p int) bool {
	for k, e := range lineup {
		missed := slices.Contains([]int{1, 2, 3, 6, 8}, chosen[k]) && !m.plays(chosen[k])
		if k != p && e.Team != 0 && e.Team == lineup[p].Team && missed {
			return true
		}
	}
	return false
}

func (m smallMatch) pointsOf(lineup game.Lineup, p int) int32 {
	if team := lineup[p].Team; team != 0 {
		return m.points[team-1]
	}
	return m.points[p]
}

// leads reports whether a player's side has the most points, also with others, unless all have.
func (m smallMatch) leads(lineup game.Lineup, p int) bool {
	ahead := false
	for k := range lineup {
		if m.pointsOf(lineup, k) > m.pointsOf(lineup, p) {
			return false
		}
		ahead = ahead || m.pointsOf(lineup, k) < m.pointsOf(lineup, p)
	}
	return ahead
}

func pow(n, k int) int {
	if k == 0 {
		return 1
	}
	return n * pow(n, k-1)
}

// player returns a function that plays the match with a habit for each player.
func (m smallMatch) player(t *testing.T, lineup game.Lineup, terms loop.Terms) func([4]int) []fate {
	var chosen [4]int
	def := game.Def{Name: "fixed", Version: 1, Hz: 1, Pause: 2, SeatHold: 30,
		Kinds: []game.Kind{{Name: "none", Fields: []game.Field{{Name: "x", Bits: 1}}}},
		New:   func(game.Setup) (game.Match, error) { return &fixedGame{m, lineup, &chosen, nil, 0}, nil }}
	var recording bytes.Buffer
	cfg := loop.Config{ID: "m", Game: def, Log: slog.New(slog.DiscardHandler), Empty: 1, Stats: new(loop.Stats)}
	first := cfg
	first.Lineup, first.Terms, first.Seats, first.Rounds = lineup, terms, len(lineup), m.rounds
	first.Progress, first.Format, first.Record = true, journal.Latest(), &recording
	started, err := loop.Start(first, noSink{})
	must(t, err)
	started.Retire(loop.OverMoved, "")
	<-started.Done()
	reader, err := journal.NewReader(&recording)
	must(t, err)
	start, err := reader.Next()
	must(t, err)

	return func(habitOf [4]int) []fate {
		chosen = habitOf
		core, err := loop.NewCore(def, reader.Header())
		must(t, err)
		must(t, core.Load(start.State))
		cfg.Awaited = func() bool { return core.Tick() < game.ArrivalSeconds } // as a node's reservations are
		match, err := loop.ContinueManually(cfg, core)
		must(t, err)
		links := make([]*int, len(lineup))
		for tick := uint32(1); !core.Over() && tick < 200; tick++ {
			for p, e := range lineup {
				switch habits[chosen[p]][tick] {
				case '+':
					links[p] = new(int)
					must(t, match.Attach(links[p], loop.Attach{Who: journal.Join{ID: e.ID, Team: e.Team}}))
				case '-':
					must(t, match.Leave(links[p]))
				case '~':
					match.Detach(links[p])
				}
			}
			match.Step()
		}
		return m.fatesOf(lineup, match.Info())
	}
}

// careers are the ratings and rated rounds of the players a to d. The first are all established. The others meet the
// ceiling of 1,150 for new players, and for those who beat them: from below, at it, and from above.
var careers = func() (list []map[string]store.Skill) {
	for _, players := range [][4][2]int{
		{{1500, 50}, {900, 50}, {1100, 50}, {1000, 50}},
		{{1000, 0}, {1000, 0}, {1000, 0}, {1000, 0}},
		{{1150, 4}, {1400, 50}, {1149, 1}, {1300, 2}},
		{{1400, 5}, {1300, 4}, {1140, 50}, {700, 50}},
	} {
		skills := map[string]store.Skill{}
		for p, x := range players {
			rating := store.Rating{Mu: float64(x[0]), Sigma: max(150, store.NewRating.Sigma-30*float64(x[1]))}
			skills[string(rune('a'+p))] = store.Skill{Rating: rating, Rounds: x[1]}
		}
		list = append(list, skills)
	}
	return list
}()

// fatesOf rates all rounds of a match.
func (m smallMatch) fatesOf(lineup game.Lineup, i *loop.Info) []fate {
	owners := map[string]string{}
	for _, e := range lineup {
		owners[e.ID] = e.ID
	}
	fates := make([]fate, len(lineup))
	for _, round := range pendingRounds(i, nil, unrelated{}, false) {
		v := round.Judge(false)
		result := store.Result{Teams: v.Teams, Left: v.Left, Spared: v.Spared, Unrated: v.Unrated}
		for k, skills := range careers { // each round from the same skills, so that they add up
			for id, x := range result.Reratings(owners, skills, nil) {
				f, change := &fates[id[0]-'a'], x.After.Mu-x.Before.Mu
				f.worst = min(f.worst, change)
				if k == 0 {
					f.change += change
				}
			}
		}
	}
	for p, x := range i.Conduct().Players {
		fates[p].offence, fates[p].scored = x.Blamed, i.Tick >= m.kickoff
		for k, e := range lineup {
			mine := k == p || e.Party != 0 && e.Party == x.Party
			fates[k].shutOut = fates[k].shutOut || mine && !x.Came && i.Tick < game.ArrivalSeconds
		}
	}
	return fates
}

func must(t *testing.T, err error) {
	if err != nil {
		t.Helper()
		t.Fatal(err)
	}
}

// fixedGame has the points of a smallMatch from its kickoff on.
type fixedGame struct {
	smallMatch
	lineup  game.Lineup
	chosen  *[4]int
	players []game.Player
	tick    uint32
}

func (g *fixedGame) Step(t *game.Tick) {
	g.players, g.tick = append(g.players[:0], t.Players...), t.N
	sides, left := map[string]bool{}, false
	for _, p := range t.Players {
		if habits[g.chosen[p.ID[0]-'a']][t.N] == 'z' {
			t.SetAbsent(p.Number, true)
		}
		side := fmt.Sprint(p.Team)
		if p.Team == 0 {
			side = p.ID
		}
		sides[side] = sides[side] || p.Online
	}
	for _, e := range t.Events {
		left = left || e.Kind == game.EventLeave
	}
	alone := slices.Equal(slices.Collect(maps.Values(sides)), []bool{true})
	if t.N == 60 || t.N == 30 && g.rounds == 2 || g.walkover && left && alone {
		t.End(nil)
	}
}

func (g *fixedGame) Scores(s []game.Score) []game.Score {
	scored := int32(min(1, g.tick/g.kickoff))
	if strings.Contains(g.smallMatch.players, "|") {
		return append(s, game.Score{Team: 1, Points: scored * g.points[0]},
			game.Score{Team: 2, Points: scored * g.points[1]})
	}
	for _, p := range g.players {
		s = append(s, game.Score{Player: p.Number, Points: scored * g.points[p.ID[0]-'a']})
	}
	return s
}

func (g *fixedGame) Rows(*game.Rows)      {}
func (g *fixedGame) Load([]byte) error    { return nil }
func (g *fixedGame) Save(b []byte) []byte { return b }
