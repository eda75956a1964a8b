package gametest_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type Choice struct{ Color, Password string }

type ClubSettings struct {
	Mode     string `show:"all"`
	Password string // not shown, so it stays on the server
}

type ClubMember struct {
	Number uint32 `show:"player"`
	Color  string `show:"all"`
}

type Club struct {
	Members  []ClubMember `show:"all"`
	Settings ClubSettings `show:"all"`
	Phase    string       `show:"all"`
}

func (m *Club) join(_ *structs.Tick, p game.Player, c Choice) {
	m.Members = append(m.Members, ClubMember{Number: p.Number, Color: c.Color})
}

func (m *Club) door(_ game.Visitor, c Choice) error {
	if m.Settings.Password != "" && c.Password != m.Settings.Password {
		return errors.New("wrong password")
	}
	if !slices.Contains([]string{"red", "green", "blue"}, c.Color) {
		return errors.New("there is no such color")
	}
	return nil
}

func (m *Club) listing() any {
	return map[string]any{"phase": m.Phase, "locked": m.Settings.Password != ""}
}

func clubRules() structs.Rules[Club] {
	return structs.Rules[Club]{
		Def: game.Def{
			Name: "club", Version: 1, Seats: 2, Exact: true,
			QuickplaySettings: true,
			Room:              func(wish []byte) ([]byte, error) { return wish, nil }, // the handler below checks it
		},
		Settings: structs.Settings(ClubSettings{Mode: "duel"}, func(m *Club, s ClubSettings) error {
			if s.Mode != "duel" && s.Mode != "teams" {
				return errors.New("there is no such mode")
			}
			m.Settings, m.Phase = s, "lobby"
			return nil
		}),
		Options: structs.Options(Choice{Color: "green"}, (*Club).door, (*Club).join),
		Listing: (*Club).listing,
		Leave: func(m *Club, _ *structs.Tick, player uint32) {
			m.Members = slices.DeleteFunc(m.Members, func(x ClubMember) bool { return x.Number == player })
		},
	}
}

func ExampleSim_JoinWith() {
	sim, _ := gametest.New(clubRules().Game(), game.Setup{Settings: []byte(`{"password": "owl"}`)})
	_, err := sim.JoinWith(game.Player{Name: "Eve"}, `{"password": "fox"}`)
	fmt.Println(err)
	_, _ = sim.JoinWith(game.Player{Name: "Ada"}, `{"password": "owl", "color": "blue"}`)
	sim.Step()
	listing, _ := sim.Listing()
	fmt.Println(structs.State[Club](sim.Match).Members, string(listing))
	// Output:
	// wrong password
	// [{1 blue}] {"locked":true,"phase":"lobby"}
}

func ExampleCluster_Quickplay() {
	c := gametest.NewCluster(clubRules().Game())
	for i, settings := range []string{`{"mode": "teams"}`, ``, `{"mode": "duel"}`, `{"password": "", "mode": "teams"}`} {
		sim, _, _ := c.Quickplay("club", settings, game.Player{ID: fmt.Sprint("player-", i)}, "")
		fmt.Print(slices.Index(c.Matches, sim))
	}
	// Output: 0110
}

func TestOptionsAreCheckedAndKept(t *testing.T) {
	sim, err := gametest.New(clubRules().Game(), game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	for options, want := range map[string]string{
		`{"color": 5}`: "options: color must be of type string", `{"hat": 1}`: `unknown field "hat"`,
		`[]`: "a JSON object", `{"color"`: "a JSON object", `{"color": "pink"}`: "no such color",
		`{"password": "` + strings.Repeat("x", 250) + `"}`: "the maximum is 256",
	} {
		if _, err := sim.JoinWith(game.Player{}, options); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", options, err, want)
		}
	}
	for _, options := range []string{``, `null`, `{"color": "red"` + strings.Repeat(" ", 300) + `}`} {
		if _, err := sim.JoinWith(game.Player{}, options); err != nil {
			t.Fatal(err)
		}
	}
	for range 2 {
		sim.Step()
		if got := fmt.Sprint(structs.State[Club](sim.Match).Members); got != "[{1 green} {2 green} {3 red}]" {
			t.Errorf("round %d has %s", sim.Setup.Round, got)
		}
		if err := sim.NextRound(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestAnotherVersionKeepsTheOptionsThatFit(t *testing.T) {
	sim, err := gametest.New(clubRules().Game(), game.Setup{Settings: []byte(`{"password": "owl"}`)})
	if err != nil {
		t.Fatal(err)
	}
	if err := sim.Def.OptionsDoor(sim.Match, game.Visitor{}, `{"color":7,"hat":1,"password":"owl"}`); err != nil {
		t.Error(err)
	}
}

func TestVerifyTriesOptionsAndListings(t *testing.T) {
	type level struct{ Level int8 }
	for want, change := range map[string]func(*structs.Rules[Club]){
		"": func(*structs.Rules[Club]) {},
		"index out of range": func(r *structs.Rules[Club]) {
			r.Options = structs.Options(level{}, nil, func(m *Club, _ *structs.Tick, _ game.Player, o level) {
				m.Phase = []string{"lobby"}[o.Level]
			})
		},
		"the maximum is 256": func(r *structs.Rules[Club]) {
			r.Listing = func(*Club) any { return map[string]string{"words": strings.Repeat("x", 300)} }
		},
		"must return an object": func(r *structs.Rules[Club]) { r.Listing = func(m *Club) any { return m.Phase } },
		"remove one of the two": func(r *structs.Rules[Club]) { r.Join = func(*Club, *structs.Tick, game.Player) {} },
		"requires Def.Room":     func(r *structs.Rules[Club]) { r.Def.Room = nil },
	} {
		r := clubRules()
		change(&r)
		err := func() (err error) {
			defer func() {
				if p := recover(); p != nil {
					err = fmt.Errorf("panic: %v", p)
				}
			}()
			return gametest.Verify(r.Game(), gametest.Options{Runs: 2, Ticks: 200})
		}()
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
