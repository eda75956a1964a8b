package bots_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/bots"
	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/arena"
)

// Players keep arriving at a server with four seats, wait, and take the seats of those who leave.
func TestCrowdAtFullServer(t *testing.T) {
	def := arena.Game()
	def.Seats = 4
	n, err := cluster.Start(cluster.Config{
		Games: []game.Def{def}, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", MaxMatches: 1,
		Log: slog.New(slog.NewTextHandler(t.Output(), nil)),
	})
	if err != nil {
		t.Fatal(err)
	}
	server := &stopper{Node: n}
	defer server.stop()
	cfg, end := config(server), make(chan struct{})
	cfg.Matches, cfg.Players, cfg.Arrivals, cfg.Stay, cfg.End = 0, 0, 20, 500*time.Millisecond, end
	cfg.Progress = writer(func(line []byte) {
		var seconds, served int
		_, _ = fmt.Sscanf(string(line), "%d s: %d served", &seconds, &served) // other lines leave 0
		if served > 6 && end != nil {
			close(end)
			end = nil
		}
	})
	rep, err := bots.Run(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	a := rep.Arrivals
	if a.Served <= 6 || a.Waiting == 0 || a.Served+a.Waiting+a.Connecting != a.Arrived || a.Ticks == 0 ||
		a.Playing == 0 || a.Playing > 4 || a.MatchesLost > 0 || rep.SeatsLost+rep.InputsLost > 0 {
		t.Errorf("%+v\n%+v", a, rep)
	}
}

func TestCrowdWithUnknownQueue(t *testing.T) {
	cfg := config(node(t))
	cfg.Arrivals, cfg.Queue = 5, "rankde"
	if _, err := bots.Run(t.Context(), cfg); err == nil || !strings.Contains(err.Error(), "first player was refused") {
		t.Errorf("got %v", err)
	}
}

func TestCrowdEntersAMatchByItsName(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	def, asked := arena.Game(), make(chan string, 1)
	def.Named = func(name string) ([]byte, error) {
		select {
		case asked <- name:
		default:
		}
		return nil, nil
	}
	n, err := cluster.Start(cluster.Config{
		Games: []game.Def{def}, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Log: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	server := &stopper{Node: n}
	defer server.stop()
	cfg, end := config(server), make(chan struct{})
	cfg.MatchName = "town"
	if _, err := bots.Run(t.Context(), cfg); err == nil || !strings.Contains(err.Error(), "needs --arrivals") {
		t.Errorf("without arrivals: %v", err)
	}
	cfg.Arrivals, cfg.Stay = 10, 200*time.Millisecond
	cfg.End = end
	cfg.Progress = writer(func(line []byte) {
		var seconds, served int
		_, _ = fmt.Sscanf(string(line), "%d s: %d served", &seconds, &served) // other lines leave 0
		if served > 0 && end != nil {
			close(end)
			end = nil
		}
	})
	rep, err := bots.Run(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	if a := rep.Arrivals; a.Served == 0 || len(a.Refused) > 0 || len(asked) == 0 || <-asked != "town" {
		t.Errorf("%+v", a)
	}
}
