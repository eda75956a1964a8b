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
	"strings"
	"time"
)

// This file measures how a cluster serves a crowd, from half of its capacity to ten times as much.

const (
	sizingPage = "cluster/SIZING.md"
	launchPlot = "launch.svg" // beside that page
	allCurves  = "light/1,light/3,heavy/1,heavy/3"
	allLoads   = "0.5,1,2,5,10"
)

var (
	curveName    = regexp.MustCompile(`^(light|heavy)/([1-9])(/queue)?(/kill)?$`)
	launchMarker = regexp.MustCompile(`(?s)(<!-- make launch-curve -->).*?(<!-- end -->)`)
)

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

// launch measures and prints the curves. A base gets the same rates of arrival as the current checkout.
func (l *lab) launch(ctx context.Context, out, progress io.Writer) error {
	wanted, loads, err := parseCurves(l.curves, l.loads)
	if err != nil {
		return err
	}
	if l.stay <= 0 {
		return fmt.Errorf("stay (%v) must be above 0", l.stay)
	}
	l.rounds, l.warmup, l.window = 1, 2*l.stay, 3*l.stay
	sides, err := l.prepare(ctx, nil)
	if err != nil {
		return err
	}
	var curves []curve
	for _, c := range wanted {
		if c.capacity, err = c.findCapacity(ctx, l, sides[0], progress); err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
		for i, s := range sides {
			if i > 0 {
				c.name, c.points = c.name+", base", nil
			}
			for _, load := range loads {
				got, err := c.measure(ctx, l, s, load*c.capacity)
				if err != nil {
					return fmt.Errorf("%s at %g times its capacity: %w", c.name, load, err)
				}
				got["load"] = load
				c.points = append(c.points, got)
				fmt.Fprintln(progress, c.name, got)
			}
			curves = append(curves, c)
		}
	}
	return l.publishCurves(curves, fmt.Sprintf("%s\nA player stays for %g s.", l.describe(ctx), l.stay.Seconds()), out)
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

// publishCurves prints the table, and draws the plot into bin. A whole run without distortion also fills the page.
func (l *lab) publishCurves(curves []curve, about string, out io.Writer) error {
	table, distorted := launchTable(curves)
	fmt.Fprintf(out, "\n%s\n\n%s\n", about, table)
	page := filepath.Join(l.root, sizingPage)
	plot := filepath.Join(l.root, "bin", launchPlot)
	if l.curves == "all" && l.loads == allLoads && l.base == "" && !distorted {
		plot = filepath.Join(filepath.Dir(page), launchPlot)
		text, err := os.ReadFile(page)
		if err != nil {
			return err
		}
		if !launchMarker.Match(text) {
			return fmt.Errorf("%s has no marker for the curves", sizingPage)
		}
		var capacities []string
		for _, c := range curves {
			capacities = append(capacities, fmt.Sprintf("%.0f for %s", c.capacity, c.name))
		}
		section := fmt.Appendf(nil, "$1\n\n![Players served, ticks run and waits, by load](%s)\n\n"+
			"The capacity in players was %s.\n%s\n\n$2", launchPlot, strings.Join(capacities, ", "), about)
		if err := os.WriteFile(page, launchMarker.ReplaceAll(text, section), 0o644); err != nil {
			return err
		}
	}
	if err := os.MkdirAll(filepath.Dir(plot), 0o755); err != nil {
		return err
	}
	if err := os.WriteFile(plot, drawCurves(curves), 0o644); err != nil {
		return err
	}
	fmt.Fprintln(out, "wrote", plot)
	if distorted {
		return errors.New("the bots were the bottleneck at the loads with a star; the page is left alone")
	}
	return nil
}

func launchTable(curves []curve) (text string, distorted bool) {
	t := newTable("curve", "load", "playing", "× capacity", "served/s", "ticks", "wait p50, p99", "passed",
		"longest renewal", "right estimates", "waiting", "failed", "lost matches", "lost seats")
	for _, c := range curves {
		for _, p := range c.points {
			percent := func(name string) string { return fmt.Sprintf("%.1f%%", 100*p[name]) }
			load := fmt.Sprint(p["load"])
			if p["distorted"] > 0 {
				load, distorted = load+"*", true
			}
			t.add(c.name, load, whole(p["playing"], ""), fmt.Sprintf("%.2f", p["playing"]/c.capacity),
				number(p["served"]), percent("ticks"), fmt.Sprintf("%.1f, %.1f s", p["wait50"], p["wait99"]),
				percent("passed"), fmt.Sprintf("%.1f s", p["renewal"]),
				fmt.Sprint(percent("right"), " of ", p["estimates"]), whole(p["waiting"], ""),
				whole(p["failed"], ""), whole(p["lost"], ""), whole(p["seats"], ""))
		}
	}
	return t.String(), distorted
}
