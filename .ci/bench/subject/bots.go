//go:build current || templates

package main

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/overtime-server/overtime/bots"
	"github.com/overtime-server/overtime/game"
)

func init() { players["bots"] = playBots }

// onCounting is called when the progress of bots says that they have begun to measure.
type onCounting func()

func (f onCounting) Write(line []byte) (int, error) {
	if strings.HasPrefix(string(line), "counting") {
		f()
	}
	return len(line), nil
}

// playBots plays as overtime bots does.
func playBots(l load, ready func(), stop <-chan struct{}) (figures, error) {
	cfg := bots.Config{
		Target: l.Target, Admin: l.Admin, Game: l.Game, Games: map[string]game.Def{},
		Matches: l.Matches, Players: l.Players, Light: l.Light, Matchmake: l.Matchmake,
		Warmup: l.Warmup, Duration: time.Hour, End: stop, Progress: onCounting(ready), Log: slog.Default(),
	}
	for _, g := range games() {
		cfg.Games[g.Name] = g
	}
	r, err := bots.Run(context.Background(), cfg)
	if err != nil {
		return nil, err
	}
	if !r.OK() || r.Reconnects > 0 {
		var table strings.Builder
		_ = r.WriteTable(&table) // a Builder does not fail
		return nil, fmt.Errorf("the bots saw errors or had to reconnect:\n%s", table.String())
	}
	f := figures{"frames": r.FramesPerPlayerS, "bytes": r.WireBytesPerPlayerS, "gap": r.Gap.P99, "ack": r.Ack.P50}
	if m := r.Matchmaking; m != nil {
		f["wait50"], f["wait99"], f["uneven"] = m.Wait.P50, m.Wait.P99, m.Uneven.Mean
	}
	return f, nil
}
