package files

import (
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/base/matchmaker"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/arena"
)

// What would make every match of a queue fail is an error of the file.
func TestQueueMatchesAreChecked(t *testing.T) {
	for rules, want := range map[string]string{
		`"settings": {"mode": "teams"}, "tick_hz": 20, "labels": {"league": "gold"}`: "",
		`"settings": {"mode": "nonsense"}`:                                           "game arena",
		`"tick_hz": 5000`:                                                            "tick_hz",
		`"labels": {"queue": "x"}`:                                                   "reserved for matchmaking",
	} {
		name := filepath.Join(t.TempDir(), "queues.json")
		if err := os.WriteFile(name, []byte(`{"queues": {"q": {"game": "arena", `+rules+`}}}`), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := ReadQueues(name, []game.Def{arena.Game()}, slog.New(slog.DiscardHandler))
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", rules, err, want)
		}
	}
}

func TestSeriesWithoutRatingGetsAWarning(t *testing.T) {
	games := []game.Def{{Name: "endless"}, {Name: "series", Rounds: 3}}
	for queues, want := range map[string]string{
		`"q": {"game": "endless", "rounds": 5}`:                    "q",
		`"q": {"game": "series"}`:                                  "q",
		`"q": {}`:                                                  "q",
		`"r": {"rounds": 1}`:                                       "q",
		`"*": {"rounds": 2}`:                                       "*",
		`"q": {"game": "endless"}`:                                 "",
		`"q": {"game": "series", "rounds": 1}`:                     "",
		`"q": {"game": "series", "rounds": 255}`:                   "",
		`"q": {"game": "series", "rating": "round"}`:               "",
		`"q": {"game": "endless", "rounds": 5, "rating": "match"}`: "",
	} {
		rules, err := matchmaker.ParseRules([]byte(`{"queues": {` + queues + `}}`))
		if err != nil {
			t.Fatal(err)
		}
		var log strings.Builder
		(&Queues{Rules: rules}).WarnOfRatings([]string{"q"}, games, slog.New(slog.NewTextHandler(&log, nil)))
		got := regexp.MustCompile(`.*WARN.*"rating.* queue=(.*)\n`).ReplaceAllString(log.String(), "$1")
		if got != want {
			t.Errorf("%s: warned of %q, want %q", queues, got, want)
		}
	}
}
