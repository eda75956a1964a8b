package gametest_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

// village has a lobby. Its figures appear by the command start, which needs two players.
type village struct {
	Started bool       `show:"all"`
	Figures []villager `show:"predict"`
	Storm   bool
}

type villager struct {
	Number uint32 `show:"player"`
	X      int32  `show:"linear"`
	Steps  int32  `show:"own"`
}

func villageWith(mistake string) game.Def {
	start := func(m *village, t *structs.Tick, _ uint32, password string) error {
		if m.Started || len(t.Players) < 2 || mistake == "password" && password != "open sesame" {
			return errors.New("not now")
		}
		m.Started = true
		if len(m.Figures) > 0 {
			return nil
		}
		for _, p := range t.Players {
			if mistake == "wrong number" {
				p.Number += 1000
			}
			m.Figures = append(m.Figures, villager{Number: p.Number})
		}
		return nil
	}
	storm := func(m *village, _ *structs.Tick, _ uint32, _ struct{}) error {
		m.Storm = true
		return nil
	}
	move := func(m *village, t *structs.Tick, number uint32, in struct{ X float64 }) {
		if !m.Started || mistake == "skipped after the lobby" && t.Predicting {
			return
		}
		for i := range m.Figures {
			f := &m.Figures[i]
			if f.Number == number && (!strings.HasPrefix(mistake, "hidden movement") || !m.Storm) {
				f.X += int32(8 * in.X)
			}
			if f.Number == number && (mistake != "hidden count" || !m.Storm) {
				f.Steps++
			}
		}
	}
	return ruled(structs.Rules[village]{
		Def: game.Def{Seats: 4},
		Join: func(m *village, _ *structs.Tick, p game.Player) {
			if mistake == "skipped after the lobby" {
				m.Figures = append(m.Figures, villager{Number: p.Number})
			}
		},
		Leave: func(m *village, t *structs.Tick, number uint32) {
			m.Figures = slices.DeleteFunc(m.Figures, func(f villager) bool { return f.Number == number })
			if strings.HasSuffix(mistake, "last one standing") && m.Started && len(m.Figures) < 2 {
				t.Finish(nil)
			}
		},
		Input:    structs.Input(move),
		Commands: []structs.Handler[village]{structs.Command("start", start), structs.Command("storm", storm)},
	})
}

func TestPredictionBeyondTheLobby(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	for mistake, want := range map[string]string{
		"": "", "password": "", "hidden movement": "the field Storm", "hidden count": "the field Storm",
		"wrong number": "no player ever has an element", "skipped after the lobby": "most of the time",
		"last one standing": "", "hidden movement, last one standing": "the field Storm",
	} {
		for _, contact := range []bool{false, true} {
			err := gametest.Verify(villageWith(mistake), gametest.Options{Runs: 1, Contact: contact})
			if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
				t.Errorf("mistake %q, contact %v: got %v, want %q", mistake, contact, err, want)
			}
		}
	}
}

func TestWhatIsNotCheckedIsLogged(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	c := checked(t, villageWith("password"), true)
	c.expect(t)
	for _, want := range []string{"prediction is not checked", "is not checked: start;"} {
		if !strings.Contains(c.log, want) {
			t.Errorf("the log lacks %q:\n%s", want, c.log)
		}
	}
	if c = checked(t, villageWith("last one standing"), true); !strings.Contains(c.log, "only for movement") {
		t.Errorf("a game that nobody can play alone logs:\n%s", c.log)
	}
	if c = checked(t, villageWith(""), true); strings.Contains(c.log, "not checked") {
		t.Errorf("a game that is fully checked logs:\n%s", c.log)
	}
}

func TestPredictionBeyondTheLobbyFailsOnlyAStrictCheck(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	for _, mistake := range []string{"hidden movement", "hidden count", "skipped after the lobby"} {
		if c := checked(t, villageWith(mistake), false); c.Failed() || !strings.Contains(c.log, "(prediction)") {
			t.Errorf("%s: got the failure %q, and the log:\n%s", mistake, c.text, c.log)
		}
		if c := checked(t, villageWith(mistake), true); !strings.Contains(c.text, "(prediction)") {
			t.Errorf("%s: a strict test gets %q", mistake, c.text)
		}
	}
}

func TestAdviceKeepsASecret(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	err := gametest.Verify(minefield(false), gametest.Options{})
	if err == nil || !strings.Contains(err.Error(), "Mines, which the player is not sent, or not exactly; if it is a "+
		"secret, skip the code") {
		t.Errorf("got %v", err)
	}
	if err := gametest.Verify(minefield(true), gametest.Options{}); err != nil {
		t.Errorf("after following the advice: %v", err)
	}
}

// minefield is the game of mines, whose Step may be skipped in prediction.
func minefield(skips bool) game.Def {
	rules := minesRules()
	rules.Step = func(m *mineField, t *structs.Tick) {
		if !skips || !t.Predicting {
			m.explode(t)
		}
	}
	return rules.Game()
}
