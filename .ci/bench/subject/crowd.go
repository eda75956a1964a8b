//go:build current

package main

import (
	"context"
	"fmt"

	"github.com/overtime-server/overtime/bots"
	"github.com/overtime-server/overtime/game"
)

func init() { players["crowd"] = playCrowd }

// playCrowd plays as overtime bots --arrivals does. What goes wrong on the server is a figure, and no error.
func playCrowd(l load, ready func(), stop <-chan struct{}) (figures, error) {
	cfg := bots.Config{
		Target: l.Target, Admin: l.Admin, Game: l.Game, Games: map[string]game.Def{}, Light: true, Spread: l.Spread,
		Arrivals: l.Arrivals, Stay: l.Stay, Queue: l.Queue,
		Warmup: l.Warmup, Duration: l.Window, End: stop, Progress: onCounting(ready),
	}
	for _, g := range games() {
		cfg.Games[g.Name] = g
	}
	r, err := bots.Run(context.Background(), cfg)
	if err != nil {
		return nil, fmt.Errorf("%g arrivals per second: %w", l.Arrivals, err)
	}
	a := r.Arrivals
	f := figures{
		"served": a.ServedPerS, "playing": a.Playing, "ticks": a.Ticks, "wait50": a.Wait.P50, "wait99": a.Wait.P99,
		"passed": a.Passed, "estimates": float64(a.Estimates), "right": a.EstimatesRight,
		"waiting": float64(a.Waiting), "failed": float64(a.Unconnected), "lost": float64(a.MatchesLost),
		"seats": float64(r.SeatsLost), "renewal": a.LongestRenewal,
	}
	for _, n := range a.Refused {
		f["failed"] += float64(n)
	}
	if a.Bottleneck != "" {
		f["distorted"] = 1
	}
	return f, nil
}
