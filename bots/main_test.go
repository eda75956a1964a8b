package bots_test

import (
	"context"
	"log/slog"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/bots"
	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/cards"
)

// A game's own program loads its server, and its bots play by commands.
func TestMainPlaysAnyGame(t *testing.T) {
	if os.Getenv("OVERTIME_TEST_BOTS") != "" {
		os.Args = append([]string{"bots"}, strings.Fields(os.Getenv("OVERTIME_TEST_BOTS"))...)
		bots.Main(cards.Game())
		os.Exit(0)
	}
	node, err := cluster.Start(cluster.Config{
		Games: []game.Def{cards.Game()}, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0",
		Log: slog.New(slog.NewTextHandler(t.Output(), nil)),
	})
	if err != nil {
		t.Fatal(err)
	}
	defer node.Stop(context.Background())
	run := func(args string) (string, error) {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^TestMainPlaysAnyGame$")
		cmd.Env = append(os.Environ(), "OVERTIME_TEST_BOTS="+args)
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	out, err := run("-players 4 -duration 4s -json -target " + node.URL() + " -admin " + node.AdminURL())
	if err != nil || !strings.Contains(out, `"players":4`) {
		t.Errorf("%v\n%s", err, out)
	}
	if out, err := run("-game chess -target " + node.URL()); err == nil || !strings.Contains(out, "chess") {
		t.Errorf("an unknown game: %v\n%s", err, out)
	}
}
