//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// The clients are measured without a server. The current checkout's benchmarks run on the client of each side. Figures
// are microseconds, with names such as tiles/frame.

const (
	webClientRow = "client/web"
	goClientRow  = "client/go"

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
	for _, name := range []string{webClientRow, goClientRow} {
		now, was := current[name], base[name]
		if now == nil {
			continue
		}
		for _, figure := range slices.Sorted(maps.Keys(now.samples[0])) {
			t.add(name, figure, number(now.median(figure)/was.median(figure)),
				was.or(number(was.median(figure))), number(now.median(figure)))
			empty = false
		}
	}
	if empty {
		return ""
	}
	return "\n" + t.String()
}
