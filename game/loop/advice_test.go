package loop

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
)

// padded saves a state of a given size, as JSON or not.
type padded struct {
	drifting
	state string
}

func (p *padded) Save(b []byte) []byte {
	if p.state == "" {
		panic("cannot be saved")
	}
	return append(b, p.state...)
}

func paddedGame(state string) game.Def {
	return game.Def{Name: "padded", Version: 1,
		Kinds: []game.Kind{{Name: "body", Fields: []game.Field{{Name: "x", Bits: 31}}}},
		New:   func(game.Setup) (game.Match, error) { return &padded{state: state}, nil }}
}

func TestLargeJSONIsLoggedOncePerGame(t *testing.T) {
	long := strings.Repeat("x", largeJSON)
	for state, want := range map[string]int{`{"A":"x"}`: 0, `{"A":"` + long + `"}`: 1, long: 0} {
		bubble(t, func(t *testing.T) {
			var log strings.Builder
			stats, logger := new(Stats), slog.New(slog.NewTextHandler(&log, nil))
			for range 2 {
				startTest(t, func(c *Config) { c.Game, c.Stats, c.Log = paddedGame(state), stats, logger })
			}
			wait(10)
			if got := strings.Count(log.String(), "structs.Save"); got != want {
				t.Errorf("state %.10q: logged %d times, want %d", state, got, want)
			}
		})
	}
}

func TestPanicAtTheStartIsAnError(t *testing.T) {
	_, err := Start(Config{ID: "m", Game: paddedGame("")}, &sink{t: t})
	if err == nil || !strings.Contains(err.Error(), "game padded: panic at the start of the match: cannot be saved") {
		t.Errorf("error %v", err)
	}
}
