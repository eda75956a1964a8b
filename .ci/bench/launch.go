//go:build linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"time"
)

// This file measures how a cluster serves a crowd, from half of its capacity to ten times as much.

const (
	launchPlot = "launch.svg"
	shownCurve = "light/3" // on docs/operations/capacity.md
	allCurves  = "light/1,light/3,heavy/1,heavy/3"
	allLoads   = "0.5,1,2,5,10"
)

var curveName = regexp.MustCompile(`^(light|heavy)/([1-9])(/queue)?(/kill)?$`)

// launchGames has the seats of the subject's games, and a number of players with which the search for capacity begins.
var launchGames = map[string]struct{ seats, guess int }{"light": {8, 450}, "heavy": {4, 90}}

// A curve is one game on one cluster, under growing loads.
type curve struct {
	name, game  string
	nodes       int
	queue, kill bool
	points      []sample // each has its "load", as a multiple of the capacity
	capacity    float64  // players at once
}

func parseCurves(names, loads string) (curves []curve, factors []float64, err error) {
	if names == "all" {
		names = allCurves
	}
	for _, name := range words(names) {
		m := curveName.FindStringSubmatch(name)
		if m == nil || m[4] != "" && m[2] < "3" {
			return nil, nil, fmt.Errorf("curve %q: want light or heavy, /NODES, and optionally /queue and "+
				"(from 3 nodes on) /kill, as in heavy/3/kill", name)
		}
		curves = append(curves, curve{
			name: name, game: m[1], nodes: int(m[2][0] - '0'), queue: m[3] != "", kill: m[4] != "",
		})
	}
	for _, word := range words(loads) {
		factor, err := strconv.ParseFloat(word, 64)
		if err != nil || !(factor > 0) {
			return nil, nil, fmt.Errorf("load %q: want a multiple of the capacity, such as 0.5", word)
		}
		factors = append(factors, factor)
	}
	if len(curves) == 0 || len(factors) == 0 {
		return nil, nil, errors.New("name at least one curve and one load")
	}
	slices.Sort(factors)
	return curves, factors, nil
}

// launch measures and prints the curves that the options name, and draws them into bin.
func (l *lab) launch(ctx context.Context, out, progress io.Writer) error {
	sides, err := l.prepare(ctx, nil)
	if err != nil {
		return err
	}
	crowd := l.forCrowds()
	curves, err := crowd.measureCurves(ctx, sides, l.curves, progress)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "\n%s\nA player stays for %g s.\n\n%s\n", crowd.describe(ctx), l.stay.Seconds(), launchTable(curves))
	plot := filepath.Join(l.root, "bin", launchPlot)
	if err := os.MkdirAll(filepath.Dir(plot), 0o755); err != nil {
		return err
	}
	if err := os.WriteFile(plot, drawCurves(curves), 0o644); err != nil {
		return err
	}
	fmt.Fprintln(out, "wrote", plot)
	return checkCurves(curves)
}

// pageCurve measures the curve that the manual shows. After an error, it has no points.
func (l *lab) pageCurve(ctx context.Context, sides []*side, progress io.Writer) (crowdFigures, error) {
	curves, err := l.forCrowds().measureCurves(ctx, sides, shownCurve, progress)
	if err == nil {
		err = checkCurves(curves)
	}
	if err != nil {
		return crowdFigures{}, fmt.Errorf("the launch curve is not reported: %w", err)
	}
	return crowdFigures{l.whenAndWhere(ctx), l.stay.Seconds(), curves[0].capacity, curves[0].points}, nil
}

// forCrowds returns a lab with the times of a curve's point.
func (l lab) forCrowds() *lab {
	l.rounds = 1
	l.warmup, l.window = 2*l.stay, 3*l.stay
	return &l
}

// measureCurves sends crowds to each side. A base gets the same rates of arrival as the current checkout.
func (l *lab) measureCurves(ctx context.Context, sides []*side, names string, progress io.Writer) ([]curve, error) {
	wanted, loads, err := parseCurves(names, l.loads)
	if err != nil {
		return nil, err
	}
	var curves []curve
	for _, c := range wanted {
		if c.capacity, err = c.findCapacity(ctx, l, sides[0], progress); err != nil {
			return nil, fmt.Errorf("%s: %w", c.name, err)
		}
		for i, s := range sides {
			if i > 0 {
				c.name, c.points = c.name+", base", nil
			}
			for _, load := range loads {
				got, err := c.measure(ctx, l, s, load*c.capacity)
				if err != nil {
					return nil, fmt.Errorf("%s at %g times its capacity: %w", c.name, load, err)
				}
				got["load"] = load
				c.points = append(c.points, got)
				fmt.Fprintln(progress, c.name, got)
			}
			curves = append(curves, c)
		}
	}
	return curves, nil
}

// findCapacity returns how many players the cluster admits at once. It doubles the demand until a third is not served.
func (c curve) findCapacity(ctx context.Context, l *lab, s *side, progress io.Writer) (float64, error) {
	c.kill = false
	for demand := float64(launchGames[c.game].guess); ; demand *= 2 {
		got, err := c.measure(ctx, l, s, demand)
		if err != nil {
			return 0, err
		}
		fmt.Fprintf(progress, "%s: %.0f of %.0f players play at once\n", c.name, got["playing"], demand)
		if got["playing"] == 0 {
			return 0, errors.New("no player was served")
		}
		if got["playing"] < demand*2/3 {
			return got["playing"], nil
		}
	}
}

// measure sends a crowd to fresh nodes. If all were served, demand players would play at once.
func (c curve) measure(ctx context.Context, l *lab, s *side, demand float64) (got sample, err error) {
	ctx, cancel := context.WithTimeout(ctx, setupTimeout+l.warmup+l.window)
	defer cancel()
	w := workload{nodes: c.nodes}
	if c.queue {
		w.queue = c.game
		queues := fmt.Appendf(nil, `{"queues": {%q: {"game": %[1]q, "size": %d}}}`, c.game, launchGames[c.game].seats)
		if err := errors.Join(
			os.WriteFile(l.path("queues.json"), queues, 0o600),
			os.WriteFile(l.path("players.json"), fmt.Appendf(nil, `{"queues": {%q: {}}}`, c.game), 0o600),
		); err != nil {
			return nil, err
		}
	}
	nodes, err := w.startNodes(ctx, l, s)
	for _, n := range nodes {
		defer n.kill()
	}
	if err != nil {
		return nil, err
	}
	players, err := l.start(ctx, w.botsCores(l), l.bots, "crowd", toJSON(map[string]any{
		"Target": nodes[0].url, "Admin": nodes[0].admin, "Game": c.game, "Queue": w.queue, "Spread": c.nodes > 1,
		"Arrivals": demand / l.stay.Seconds(), "Stay": l.stay, "Warmup": l.warmup, "Window": l.window,
	}))
	if err != nil {
		return nil, err
	}
	defer players.kill()
	if c.kill { // the oldest node, early enough for the bots to learn of a loss
		defer time.AfterFunc(l.window/10, func() { _ = nodes[0].cmd.Process.Kill() }).Stop()
	}
	line, err := players.line()
	if err != nil {
		return nil, err
	}
	err = json.Unmarshal([]byte(line), &got)
	return got, err
}

// checkCurves refuses curves with a point at which the bots did not keep up.
func checkCurves(curves []curve) error {
	for _, c := range curves {
		for _, p := range c.points {
			if p["distorted"] > 0 {
				return fmt.Errorf("the bots were the bottleneck of %s at %g times its capacity", c.name, p["load"])
			}
		}
	}
	return nil
}

// launchTable marks a load at which the bots did not keep up with a star.
func launchTable(curves []curve) string {
	t := newTable("curve", "load", "playing", "× capacity", "served/s", "ticks", "wait p50, p99", "passed",
		"longest renewal", "right estimates", "waiting", "failed", "lost matches", "lost seats")
	for _, c := range curves {
		for _, p := range c.points {
			percent := func(name string) string { return fmt.Sprintf("%.1f%%", 100*p[name]) }
			load := fmt.Sprint(p["load"])
			if p["distorted"] > 0 {
				load += "*"
			}
			t.add(c.name, load, exact(p["playing"]), fmt.Sprintf("%.2f", p["playing"]/c.capacity),
				precise(p["served"]), percent("ticks"), fmt.Sprintf("%.1f, %.1f s", p["wait50"], p["wait99"]),
				percent("passed"), fmt.Sprintf("%.1f s", p["renewal"]),
				fmt.Sprint(percent("right"), " of ", p["estimates"]), exact(p["waiting"]),
				exact(p["failed"]), exact(p["lost"]), exact(p["seats"]))
		}
	}
	return t.String()
}
