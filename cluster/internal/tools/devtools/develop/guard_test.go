package develop

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/sandbox"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

// rules count ticks, and do what a test wants.
type rules struct {
	Ticks int32
	Joins int32
	step  func(*rules, *game.Tick)
}

func (r *rules) Step(t *game.Tick) {
	for _, e := range t.Events {
		if e.Kind == game.EventJoin {
			r.Joins++
		}
	}
	if r.step != nil {
		r.step(r, t)
	}
	r.Ticks++
}
func (r *rules) Rows(rows *game.Rows) { rows.Add(game.All, 1, 0, r.Ticks) }
func (r *rules) Save(b []byte) []byte { return game.SaveJSON(b, r) }
func (r *rules) Load(b []byte) error  { return json.Unmarshal(b, r) }

func definition(step func(*rules, *game.Tick)) game.Def {
	return game.Def{
		Name: "g", Version: 7, Kinds: []game.Kind{{Name: "count", Fields: []game.Field{{Name: "n", Bits: 31}}}},
		New: func(game.Setup) (game.Match, error) { return &rules{step: step}, nil },
	}
}

// developed runs rules under guard for some ticks, and returns the match and what the author was told.
func developed(t *testing.T, def game.Def, o Order, saved *gametest.Saved, ticks int) (s *gametest.Sim, told []string) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		said := make(chan string, 16)
		guarded := Guard(def, o, func(kind, text string) { said <- kind + ": " + text })
		setup := game.Setup{Seed: 1}
		if saved != nil {
			setup.Saved = saved.Version
		}
		var err error
		if s, err = gametest.New(guarded, setup); err != nil {
			t.Fatal(err)
		}
		if saved != nil {
			if err := s.Match.Load(saved.State); err != nil {
				t.Fatal(err)
			}
		}
		s.Join(game.Player{Name: "Ann"})
		s.Run(ticks)
		time.Sleep(stuck) // a Step that was given up ends
		synctest.Wait()
		for len(said) > 0 {
			told = append(told, <-said)
		}
	})
	return s, told
}

func order(t *testing.T, build uint32) Order {
	o := Order{Build: build, States: t.TempDir()}
	if build > 1 {
		o.Loads = []uint32{build - 1}
	}
	return o
}

// Rules that fail hold the match still at the tick before, and the author is told once where.
func TestFailingRulesHoldStill(t *testing.T) {
	for name, step := range map[string]func(*rules, *game.Tick){
		"tick 5: panic: oh\n  ": func(r *rules, t *game.Tick) {
			if r.Ticks == 4 {
				r.Joins = 99
				panic("oh")
			}
		},
		"tick 5: the game logic does not return": func(r *rules, t *game.Tick) {
			for r.Ticks == 4 {
				time.Sleep(time.Millisecond)
				t.NewID() // which ends the loop once the match does without it
			}
		},
	} {
		s, told := developed(t, definition(step), order(t, 1), nil, 20)
		if len(told) != 1 || !strings.Contains(told[0], name) || !strings.HasPrefix(told[0], "rules: ") {
			t.Errorf("the author was told %q, want %s", told, name)
		}
		if got := string(s.Match.Save(nil)); got != `{"Ticks":4,"Joins":1}` {
			t.Errorf("%s: the match is %s", name, got)
		}
	}
}

// slowText takes longer to print than a Step may take.
type slowText struct{}

func (slowText) String() string { time.Sleep(stuck * 3 / 2); return "" }

func TestAStepIsGivenUpWhileItFormatsALogLine(t *testing.T) {
	_, told := developed(t, definition(func(_ *rules, t *game.Tick) {
		t.Log("line", "text", slowText{})
	}), order(t, 1), nil, 2)
	if len(told) != 1 || !strings.Contains(told[0], "tick 1: the game logic does not return") {
		t.Errorf("the author was told %q", told)
	}
}

// What the build before has saved is loaded as far as it goes, and the author hears what is not as it was.
func TestStatesOfTheBuildBefore(t *testing.T) {
	for state, want := range map[string]struct{ told, match string }{
		`{"Ticks":10,"Joins":1}`:         {"", `{"Ticks":12,"Joins":2}`},
		`{"Ticks":10}`:                   {"state: Joins is new", `{"Ticks":12,"Joins":1}`},
		`{"Ticks":10,"Joins":1,"Old":1}`: {"state: Old was removed", `{"Ticks":12,"Joins":2}`},
		`{"Ticks":10,"Joins":"one"}`: {"state: Joins changed from string to int32 and is reset to zero",
			`{"Ticks":12,"Joins":1}`},
		`something else`: {"state: the new code cannot load the previous state, so the round restarts",
			`{"Ticks":2,"Joins":1}`},
	} {
		o := order(t, 2)
		s, told := developed(t, definition(nil), o, &gametest.Saved{Version: 1, State: []byte(state)}, 2)
		if got := strings.Join(told, "|"); !strings.HasPrefix(got, want.told) || want.told == "" && got != "" {
			t.Errorf("%s: the author was told %q, want %q", state, got, want.told)
		}
		if got := string(s.Match.Save(nil)); got != want.match {
			t.Errorf("%s became %s, want %s", state, got, want.match)
		}
	}
}

// Until it exits, a build is the standby of its successor, whose new fields it lacks.
func TestStatesOfTheNextBuildAreNotReported(t *testing.T) {
	o, saved := order(t, 1), &gametest.Saved{Version: 2, State: []byte(`{"Ticks":10,"Joins":1,"Mana":1}`)}
	if _, told := developed(t, definition(nil), o, saved, 0); len(told) != 1 {
		t.Errorf("of a state from an earlier session, the author was told %q, want that Mana was removed", told)
	}
	Guard(definition(nil), Order{Build: 2, Loads: []uint32{1}, States: o.States}, nil)
	if _, told := developed(t, definition(nil), o, saved, 0); len(told) != 0 {
		t.Errorf("the author was told %q", told)
	}
}

// New rules play on from the newest states before they may take a match; ones that do not load are no mistake.
func TestRehearsal(t *testing.T) {
	first := order(t, 1)
	developed(t, definition(nil), first, nil, 40)
	next := Order{Build: 2, Loads: []uint32{1}, States: first.States}
	if err := Rehearse(definition(nil), next); err != nil {
		t.Error(err)
	}
	err := Rehearse(definition(func(r *rules, _ *game.Tick) {
		if r.Ticks > 45 {
			panic("soon")
		}
	}), next)
	if err == nil || !strings.Contains(err.Error(), "soon") {
		t.Errorf("rules that fail within the next second: %v", err)
	}
	other := definition(nil)
	other.New = func(game.Setup) (game.Match, error) { return refusing{&rules{}}, nil }
	if err := Rehearse(other, next); err != nil {
		t.Error(err)
	}
}

type refusing struct{ *rules }

func (refusing) Load([]byte) error { return errors.New("no") }

// The author begins a round anew: everybody there joins it.
func TestRoundAnew(t *testing.T) {
	s, _ := developed(t, definition(func(r *rules, t *game.Tick) {
		if t.N == 5 {
			Round()
		}
	}), order(t, 1), nil, 10)
	if got := string(s.Match.Save(nil)); got != `{"Ticks":5,"Joins":1}` {
		t.Errorf("the match is %s", got)
	}
}

func TestRoundLeavesWorldsAlone(t *testing.T) {
	def := definition(func(*rules, *game.Tick) {})
	def.Worlds, def.Named = true, func(string) ([]byte, error) { return nil, nil }
	s, err := gametest.New(Guard(def, order(t, 1), func(string, string) {}), game.Setup{Name: "farm"})
	if err != nil {
		t.Fatal(err)
	}
	s.Step()
	Round()
	if s.Step(); string(s.Match.Save(nil)) != `{"Ticks":2,"Joins":0}` {
		t.Errorf("the world is %s", s.Match.Save(nil))
	}
}

// What the rules ask of the match arrives there.
func TestGuardPassesCallsOn(t *testing.T) {
	s, told := developed(t, definition(func(_ *rules, t *game.Tick) {
		t.Send(game.All, []byte("hello"))
		if t.N == 2 {
			t.Lock(true)
			t.Finish([]byte("{}"))
		}
	}), order(t, 1), nil, 2)
	if len(told) != 0 || s.Messages != 2 || !s.Locked || !s.Finished {
		t.Errorf("told %q, %d messages, locked %v, finished %v", told, s.Messages, s.Locked, s.Finished)
	}
}

// A failed tick tells nobody anything, except the log.
func TestFailedTickHasNoEffects(t *testing.T) {
	def := definition(func(r *rules, t *game.Tick) {
		t.Save(1, append(t.Saved(1), 'a'))
		t.Save(1, append(t.Saved(1), 'b'))
		t.Send(game.All, []byte("hello"))
		t.Emit("event", []byte("1"))
		t.Log("tick")
		if r.Ticks == 1 {
			t.End(nil)
			panic("boom")
		}
	})
	def.Saves = true
	s, _ := developed(t, def, order(t, 1), nil, 5)
	if string(s.Saves[1]) != "ab" || s.Messages != 1 || len(s.Emitted) != 1 || s.Ended || len(s.Logged) != 2 {
		t.Errorf("save %q, %d messages, %d events, ended %v, log %q", s.Saves[1], s.Messages, len(s.Emitted), s.Ended,
			s.Logged)
	}
}

func (r *rules) NextDate() game.Time        { return 5 }
func (r *rules) AwaitedBy(game.Call) uint32 { return 6 }

func TestGuardPassesOnDatesAndTheDoor(t *testing.T) {
	def, o := definition(nil), order(t, 1)
	def.Door = func(m game.Match, v game.Visitor) error {
		switch v.ID {
		case "panics":
			panic("oops")
		case "hangs":
			time.Sleep(2 * stuck)
		}
		return fmt.Errorf("tick %d", m.(*rules).Ticks)
	}
	synctest.Test(t, func(t *testing.T) {
		said := make(chan string, 2)
		def := Guard(def, o, func(_, text string) { said <- text })
		m, _ := def.New(game.Setup{})
		own := sandbox.Own(m)
		if own.(game.DateSleeper).NextDate() != 5 || own.(game.Awaiter).AwaitedBy(game.Call{}) != 6 {
			t.Error("the guard does not lead to the game's own match")
		}
		if err := def.Door(m, game.Visitor{}); err.Error() != "tick 0" {
			t.Error(err)
		}
		for id, want := range map[string]string{"panics": "Door: panic: oops", "hangs": "paused"} {
			err := def.Door(m, game.Visitor{Player: game.Player{ID: id}})
			if text := <-said; err == nil || !strings.Contains(text, want) {
				t.Errorf("%s: %v, and the author is told %q", id, err, text)
			}
		}
		time.Sleep(2 * stuck)
	})
}

func TestGuardSurvivesTheFunctionsOfViewpoints(t *testing.T) {
	fine, panics, hangs := func() {}, func() { panic("oops") }, func() { time.Sleep(2 * stuck) }
	for want, x := range map[string]struct {
		choose, add func()
		overview    bool
		rows        int
	}{
		"Viewpoint: panic: oops": {panics, fine, false, 2}, "in Viewpoint": {hangs, fine, false, 0},
		"ViewRows: panic: oops": {fine, panics, true, 0}, "in ViewRows": {fine, hangs, false, 0},
	} {
		def, o := definition(nil), order(t, 1)
		def.Viewpoint = func(_ game.Match, _ game.Player, v game.Viewpoint) game.Viewpoint { x.choose(); return v }
		def.ViewRows = func(m game.Match, _ game.Viewpoint, r *game.Rows) { x.add(); m.(*rules).Rows(r) }
		synctest.Test(t, func(t *testing.T) {
			said, rows, began := make(chan string, 2), game.NewRows(def.Kinds), time.Now()
			def := Guard(def, o, func(_, text string) { said <- text })
			m, _ := def.New(game.Setup{})
			var v game.Viewpoint
			for range 2 {
				v = def.Viewpoint(m, game.Player{}, game.Viewpoint{Overview: true})
				def.ViewRows(m, v, rows)
			}
			text, took := <-said, time.Since(began)
			if !strings.Contains(text, want) || v.Overview != x.overview || rows.Len() != x.rows || took > stuck {
				t.Errorf("%s: %+v and %d rows after %v, and the author is told %q", want, v, rows.Len(), took, text)
			}
			time.Sleep(2 * stuck)
		})
	}
}

func TestGuardPassesOnTheWantedBots(t *testing.T) {
	def := definition(nil)
	def.Bots = func(m game.Match) int {
		if _, own := m.(*rules); own {
			return 3
		}
		return 0
	}
	def = Guard(def, order(t, 1), func(_, _ string) {})
	if m, _ := def.New(game.Setup{}); def.Bots(m) != 3 {
		t.Error("Def.Bots does not get the game's own match")
	}
}

// granting sends a grant in its migration, and may then panic.
type granting struct {
	rules
	panics bool
}

func (g *granting) Migrate(t *game.Tick, _ game.Migration) {
	if _ = t.Grant(game.Grant{Kind: "gift", To: "ann"}); g.panics {
		panic("oops")
	}
}

type callCounter struct {
	game.Host
	calls int
}

func (h *callCounter) Call(game.Call) error { h.calls++; return nil }

func TestAFailedMigrationSendsNoGrant(t *testing.T) {
	for _, panics := range []bool{false, true} {
		def, host := definition(nil), &callCounter{}
		def.New = func(game.Setup) (game.Match, error) { return &granting{panics: panics}, nil }
		m, _ := Guard(def, order(t, 1), func(string, string) {}).New(game.Setup{})
		if m.(game.Migrator).Migrate(&game.Tick{Host: host}, game.Migration{}); (host.calls == 0) != panics {
			t.Errorf("panics %v: %d calls", panics, host.calls)
		}
	}
}

func TestANewFieldOfManyElementsIsOneDifference(t *testing.T) {
	got := difference(game.Def{}.Language, []byte(`{"Trees":[{"X":1}]}`),
		[]byte(`{"Trees":{"-1":{"X":1,"Age":0},"7":{"X":1,"Age":0}}}`))
	if got != "Trees[].Age is new" {
		t.Error(got)
	}
}

func TestASlowRehearsalIsNoInfiniteLoop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		def := definition(func(*rules, *game.Tick) { time.Sleep(stuck / 10) })
		k, err := gametest.Snapshot(def, gametest.Options{Ticks: 1})
		if err == nil {
			err = rehearse(def, k)
		}
		if err != nil {
			t.Error(err)
		}
	})
}

// lowerCase is a language that declares the fields Players, Purse and Luck.
type lowerCase struct{}

func (lowerCase) Field(inGo string) string { return strings.ToLower(inGo) }

func (lowerCase) Path(inGo string) string {
	return strings.NewReplacer(".Players", ".players", ".Purse", ".purse", ".Luck", ".luck").Replace(inGo)
}

func TestDifferencesAreSpelledAsTheAuthorDoes(t *testing.T) {
	got := difference(lowerCase{}, []byte(`{"Players":[{"Purse":{"Ada":{"Gems":[{"Size":1}]}}}]}`),
		[]byte(`{"Players":[{"Purse":{"Ada":{"Luck":0}}}]}`))
	want := "players[].purse.Ada.gems was removed; players[].purse.Ada.gems[].size was removed; " +
		"players[].purse.Ada.luck is new"
	if got != want {
		t.Error(got)
	}
}

func TestNoMatchEscapesTheGuard(t *testing.T) {
	def := definition(nil)
	def.Blank = func(game.Setup, []byte) game.Match { return &rules{} }
	if Guard(def, Order{States: t.TempDir()}, func(_, _ string) {}).Blank != nil {
		t.Error("a takeover would continue with a bare match")
	}
}
