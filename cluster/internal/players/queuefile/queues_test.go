package queuefile

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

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
