package bots_test

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/bots"
	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/cards"
	"github.com/overtime-server/overtime/game/tag"
)

type rampReport struct {
	Result struct {
		Players     int
		Cause, Text string
	}
	Steps []struct {
		Players int
		Problem string
	}
}

// rampTarget starts a node, and returns the configuration of a quick ramp against it.
func rampTarget(t *testing.T, g game.Def, maxMatches int) bots.Config {
	t.Helper()
	n, err := cluster.Start(cluster.Config{
		Games: []game.Def{g}, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", MaxMatches: maxMatches,
		Log: slog.New(slog.NewTextHandler(t.Output(), nil)),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup((&stopper{Node: n}).stop)
	return bots.Config{
		Target: n.URL(), Admin: n.AdminURL(), Game: g.Name, Games: map[string]game.Def{g.Name: g},
		Matches: 1, Players: 2, Duration: 200 * time.Millisecond,
	}
}

// runRamp runs a ramp. By default its limit is one that a busy machine keeps.
func runRamp(ctx context.Context, t *testing.T, r bots.Ramp, cfg bots.Config) (report rampReport, file string,
	ok bool) {
	r.Report, r.JSON = filepath.Join(t.TempDir(), "report.html"), true
	if r.MaxGap == 0 {
		r.MaxGap = patience
	}
	var out bytes.Buffer
	ok, err := r.Run(ctx, cfg, &out)
	if err != nil || json.Unmarshal(out.Bytes(), &report) != nil {
		t.Errorf("%v\n%s", err, &out)
	}
	return report, r.Report, ok
}

func TestRampsMerge(t *testing.T) {
	t.Parallel()
	cfg := rampTarget(t, cards.Game(), 0)
	cfg.Duration = 300 * time.Millisecond
	var files [2]string
	var both sync.WaitGroup
	for i := range files {
		both.Go(func() {
			got, file, ok := runRamp(t.Context(), t, bots.Ramp{Step: 1, Max: 11}, cfg)
			if files[i] = file; !ok || got.Result.Cause != "maximum" || got.Result.Players != 10 ||
				len(got.Steps) != 5 {
				t.Errorf("%+v", got)
			}
		})
	}
	both.Wait()
	var out bytes.Buffer
	var got rampReport
	merge := bots.Ramp{JSON: true, Report: filepath.Join(t.TempDir(), "all.html")}
	ok, err := merge.MergeFiles(files[:], &out, io.Discard)
	if err != nil || !ok || json.Unmarshal(out.Bytes(), &got) != nil || got.Result.Players < 4 ||
		got.Steps[len(got.Steps)-1].Players != got.Result.Players {
		t.Errorf("%v, %+v", err, got)
	}

	before, _ := os.ReadFile(files[0])
	merge.Report = files[0]
	_, err = merge.MergeFiles(files[:], io.Discard, io.Discard)
	if after, _ := os.ReadFile(files[0]); err == nil || !bytes.Equal(before, after) {
		t.Errorf("a merge into one of its files: %v", err)
	}
}

// slowed is a match whose ticks take long once six players have joined the server. Any earlier, the server might refuse
// their match.
type slowed struct {
	game.Match
	joined *atomic.Int32
}

func (m slowed) Step(t *game.Tick) {
	for _, e := range t.Events {
		if e.Kind == game.EventJoin {
			m.joined.Add(1)
		}
	}
	if m.joined.Load() >= 6 {
		time.Sleep(400 * time.Millisecond)
	}
	m.Match.Step(t)
}

func TestRampFindsTheLimit(t *testing.T) {
	if testing.Short() {
		t.Skip("load test: make test-long")
	}
	t.Parallel()
	g, joined := tag.Game(), new(atomic.Int32)
	g.New = func(s game.Setup) (game.Match, error) {
		m, err := tag.Game().New(s)
		return slowed{m, joined}, err
	}
	cfg := rampTarget(t, g, 0)
	cfg.Duration = time.Second
	got, _, ok := runRamp(t.Context(), t, bots.Ramp{Step: 1, MaxGap: 350 * time.Millisecond}, cfg)
	n := len(got.Steps)
	if !ok || got.Result.Players != 4 || n < 4 || got.Steps[n-2].Problem == "" || got.Steps[n-1].Players != 6 ||
		got.Result.Cause != "server" && got.Result.Cause != "machine" { // which may be busy with other tests
		t.Errorf("%+v", got)
	}
}

func TestRampStopsAtALimitOfTheServer(t *testing.T) {
	if testing.Short() {
		t.Skip("the bots ask again for 10 s: make test-long")
	}
	t.Parallel()
	got, _, ok := runRamp(t.Context(), t, bots.Ramp{}, rampTarget(t, tag.Game(), 3))
	if !ok || got.Result.Cause != "refused" || got.Result.Players != 6 || !strings.Contains(got.Result.Text, "full") {
		t.Errorf("%+v", got)
	}
}

func TestInterruptedRampReports(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	cfg := rampTarget(t, tag.Game(), 0)
	cfg.Progress = writer(func(line []byte) {
		if bytes.Contains(line, []byte("4 players")) {
			cancel()
		}
	})
	got, file, ok := runRamp(ctx, t, bots.Ramp{}, cfg)
	page, _ := os.ReadFile(file)
	if ok || got.Result.Cause != "interrupted" || got.Result.Players != 4 || !bytes.Contains(page, []byte("<svg")) {
		t.Errorf("%+v\n%s", got, page)
	}
}

func TestRampRefusesBadSettings(t *testing.T) {
	t.Parallel()
	target, dir := rampTarget(t, tag.Game(), 0), t.TempDir()
	for args, want := range map[string]string{
		"--max-gap 50ms":                     "--max-gap requires --ramp",
		"--ramp --merge a":                   "exclude each other",
		"--merge":                            "requires the files",
		"--ramp a.html":                      "only --merge takes files",
		"--ramp --matchmake":                 "does not work with --matchmake",
		"--ramp --ramp-max 1":                "--ramp-max is 1; want 2",
		"--ramp --max-gap 5ms":               "sends a frame only every",
		"--ramp --report DIR/no/such/a.html": "cannot write the report",
	} {
		var r bots.Ramp
		cfg, f := target, flag.NewFlagSet("bots", flag.ContinueOnError)
		r.Flags(f)
		f.BoolVar(&cfg.Matchmake, "matchmake", false, "")
		words := []string{}
		if strings.HasPrefix(args, "--ramp") {
			words = []string{"--report", filepath.Join(dir, "report.html")}
		}
		for word := range strings.FieldsSeq(args) {
			words = append(words, strings.Replace(word, "DIR", dir, 1))
		}
		err := f.Parse(words)
		if err == nil {
			err = r.Check(f, f.Args(), &cfg)
		}
		if err == nil {
			_, err = r.Run(t.Context(), cfg, io.Discard)
		}
		if left, _ := os.ReadDir(dir); err == nil || !strings.Contains(err.Error(), want) || len(left) > 0 {
			t.Errorf("%s: %v, and %d files", args, err, len(left))
		}
	}
}

// silent is a brain that never moves.
type silent struct{}

func (silent) Think(game.View, uint32) game.Input { return game.Input{} }

// The frames that the server leaves out of an idle match are neither gaps nor a failure.
func TestIdleMatchesHaveNoGaps(t *testing.T) {
	if testing.Short() {
		t.Skip("it waits for heartbeats: make test-long")
	}
	t.Parallel()
	g := cards.Game()
	g.Brain = func(game.BrainSetup) game.Brain { return silent{} }
	cfg := rampTarget(t, g, 0)
	cfg.Players, cfg.Warmup, cfg.Duration = 4, 2*time.Second, 4*time.Second
	report, err := bots.Run(t.Context(), cfg)
	if err != nil || !report.OK() || report.Quiet != 4 || report.InputsSent > 0 || report.FramesPerPlayerS > 5 ||
		report.Gap.Max == 0 || report.Gap.Max > 2000 {
		t.Errorf("%+v, %v", report, err)
	}
}
