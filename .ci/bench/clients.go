//go:build linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// The current checkout's benchmarks run on the client of each side. Figures are microseconds, with names such as
// tiles/frame. Only prediction is measured with a server, and per second.

const (
	webClientRow  = "client/web"
	goClientRow   = "client/go"
	predictionRow = "client/prediction"

	predictionBenchmark = "netcode/web/build/netcode/web/bench/prediction.js"

	webBenchmark = "netcode/web/build/netcode/web/bench/frames.js"
	goBenchmark  = "netcode/client/frame_bench_test.go"
)

var clientShapes = [][2]string{
	{"arena", "16 moving players"},
	{"objects", "20,000 resting objects and 100 moving"},
	{"tiles", "256 × 256 tiles"},
	{"near", "2,000 objects in sight, 4 of which change per tick"},
	{"churn", "2,000 objects, 2 of which are replaced per tick"},
}

func measureWebClient(ctx context.Context, l *lab, s *side) (sample, error) {
	out, err := output(ctx, l.root, nil, "node", webBenchmark,
		filepath.Join(s.checkout, "netcode/web/dist/overtime.js"))
	if err != nil {
		return nil, err
	}
	return webFigures(out)
}

func webFigures(out string) (sample, error) {
	got := sample{}
	for line := range strings.Lines(out) {
		var fields map[string]any
		if err := json.Unmarshal([]byte(line), &fields); err != nil {
			return nil, fmt.Errorf("%w:\n%s", err, out)
		}
		for name, value := range fields {
			if us, ok := value.(float64); ok {
				got[fmt.Sprint(fields["shape"], "/", strings.TrimSuffix(name, "_us"))] = us
			}
		}
	}
	return got, got.hasShapes("frame", out)
}

// measurePrediction has two web clients play wilds beside 14 bots. One of them predicts.
func measurePrediction(ctx context.Context, l *lab, s *side) (sample, error) {
	built := l.path(s.name + "-predicted")
	if _, err := os.Stat(built); err != nil {
		if err := buildPredicted(ctx, l, s, built); err != nil {
			return nil, errors.Join(err, os.RemoveAll(built))
		}
	}
	out, err := output(ctx, l.root, nil, "node", predictionBenchmark,
		filepath.Join(s.checkout, "netcode/web/dist/overtime.js"), built, "wilds", "14")
	if err != nil {
		return nil, err
	}
	got := sample{}
	return got, json.Unmarshal([]byte(out), &got)
}

// buildPredicted builds wilds as its author would, with a side's program. That compiles the prediction module.
func buildPredicted(ctx context.Context, l *lab, s *side, out string) error {
	source, err := l.copyScript("wilds")
	if err != nil {
		return err
	}
	program := l.path(s.name + "-overtime")
	for _, command := range [][]string{
		{"make", "-C", l.root, scriptTools + "/.package-lock.json"},
		{"go", "build", "-trimpath", "-ldflags", "-X 'main.checkout=" + s.checkout + "'", "-o", program, "./cmd/overtime"},
		{program, "build", source, "--out", out},
	} {
		if _, err := output(ctx, s.checkout, nil, command...); err != nil {
			return err
		}
	}
	return nil
}

func predictionTable(got *result) string {
	t := newTable("without prediction, µs/s", "with prediction, µs/s", "ratio")
	t.add(got.or(whole(got.median("without"), "")), whole(got.median("predicting"), ""), number(got.median("ratio")))
	return t.String()
}

func measureGoClient(ctx context.Context, l *lab, s *side) (sample, error) {
	overlay := toJSON(map[string]any{
		"Replace": map[string]string{filepath.Join(s.checkout, goBenchmark): filepath.Join(l.root, goBenchmark)},
	})
	if err := os.WriteFile(l.path("overlay.json"), []byte(overlay), 0o600); err != nil {
		return nil, err
	}
	out, err := output(ctx, s.checkout, nil, "go", "test", "-overlay", l.path("overlay.json"), "-trimpath", "-vet=off",
		"./netcode/client", "-run", "^$", "-bench", "^BenchmarkShapes$", "-benchtime", "300x")
	if err != nil {
		return nil, err
	}
	return goFigures(out)
}

var goFrameLine = regexp.MustCompile(`BenchmarkShapes/(\w+/\w+)\S*\s+\d+\s+([\d.]+) ns/op`)

func goFigures(out string) (sample, error) {
	got := sample{}
	for _, m := range goFrameLine.FindAllStringSubmatch(out, -1) {
		ns, err := strconv.ParseFloat(m[2], 64)
		if err != nil {
			return nil, err
		}
		got[m[1]] = ns / 1000
	}
	return got, got.hasShapes("decode", out)
}

// hasShapes returns an error unless there is a figure for every shape.
func (s sample) hasShapes(figure, out string) error {
	for _, shape := range clientShapes {
		if _, ok := s[shape[0]+"/"+figure]; !ok {
			return fmt.Errorf("the output has no %s for %s:\n%s", figure, shape[0], out)
		}
	}
	return nil
}

func clientTable(all results) string {
	t := newTable("state", "web: receive", "`match.state`", "`match.frame()`", "join", "Go: receive", "with `Session`")
	web, native := all[webClientRow], all[goClientRow]
	for _, shape := range clientShapes {
		us := func(r *result, figure string) string { return number(r.median(shape[0] + "/" + figure)) }
		t.add(shape[1], web.or(us(web, "receive")), us(web, "state"), us(web, "frame"), us(web, "join"),
			native.or(us(native, "decode")), us(native, "session"))
	}
	return t.String()
}

// clientComparison lists every figure of the clients on both sides. It is empty if they were not measured.
func clientComparison(current, base results) string {
	t, empty := newTable("row", "figure", "current ÷ base", "base µs", "current µs"), true
	for _, name := range []string{webClientRow, goClientRow, predictionRow} {
		now, was := current[name], base[name]
		if now == nil {
			continue
		}
		for _, figure := range slices.Sorted(maps.Keys(now.samples[0])) {
			t.add(name, figure, precise(now.median(figure)/was.median(figure)),
				was.or(precise(was.median(figure))), precise(now.median(figure)))
			empty = false
		}
	}
	if empty {
		return ""
	}
	return "\n" + t.String()
}
