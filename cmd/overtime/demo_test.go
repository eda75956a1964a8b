package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/overtime-server/overtime/bots"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/demo"
	"github.com/overtime-server/overtime/cmd/overtime/internal/history"
)

// smallDemo is a demonstration that is over soon.
func smallDemo(t *testing.T, fault string) demo.Config {
	t.Helper()
	cfg := demo.Defaults()
	cfg.Fault, cfg.Matches, cfg.Players, cfg.Dir = fault, 3, 2, kept(t)
	cfg.Before, cfg.Away, cfg.After = time.Second, time.Second, time.Second
	cfg.Limit, cfg.Slack, cfg.Games = 2*patience, patience, games()
	var err error
	if cfg.Exe, err = os.Executable(); err != nil {
		t.Fatal(err)
	}
	return cfg
}

// kept is a directory that is left behind by a test that fails: there are the nodes' logs.
func kept(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "overtime-test-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if !t.Failed() {
			_ = os.RemoveAll(dir)
		}
	})
	return dir
}

// TestDemo breaks a node of a real cluster in each of three ways, and restarts a single durable node.
func TestDemo(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a cluster of processes: make test-long")
	}
	for _, fault := range []string{"kill", "stop", "cut", "restart"} {
		t.Run(fault, func(t *testing.T) {
			if err := demo.Possible(fault); err != nil {
				t.Skip(err)
			}
			t.Parallel()
			var out, says buffer
			c := &server.Call{Process: server.Process{Stdout: &out, Stderr: &says}, Context: t.Context(),
				Force: t.Context()}
			err := demonstrate(c, smallDemo(t, fault), true)
			var r demo.Report
			if e := json.Unmarshal([]byte(out.String()), &r); e != nil || strings.Count(out.String(), "\n") != 1 {
				t.Fatalf("standard output is not one line of JSON: %v\n%s\n%v\n%s", e, out.String(), err, says.String())
			}
			if err != nil || !r.OK || r.Matches != 3 || r.Players != 6 || r.Affected == 0 || r.Affected%2 != 0 || r.Fault != fault ||
				r.Gap.P50 <= 0 || r.Gap.Max < r.Gap.P99 || r.Gap.P99 < r.Gap.P50 || r.FaultedNode == "" {
				t.Errorf("%v, %+v\n%s", err, r, says.String())
			}
			lines := []string{"they have formed a cluster", "takes over m", "every match is protected again"}
			if fault == "restart" {
				lines = []string{"one node starts", "starts again on the same data folder", "resumes m"}
			}
			for _, line := range append(lines, "agree: every match continued") {
				if !strings.Contains(says.String(), line) {
					t.Errorf("%q is not told:\n%s", line, says.String())
				}
			}
			if strings.ContainsRune(says.String(), 27) {
				t.Error("escape codes where there is no terminal")
			}
		})
	}
}

// TestDemoForged: a recording that appears in two nodes, or is missing, is found where recordings are read, and so is a forged frame.
func TestDemoForged(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a cluster of processes: make test-long")
	}
	t.Parallel()
	var says bytes.Buffer
	d, err := demo.New(smallDemo(t, "kill"), &says, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	r, err := d.Run(t.Context())
	if err != nil || !r.OK {
		t.Fatalf("%v, %+v\n%s", err, r, says.String())
	}
	last := lastTaken(t, d)
	b, err := os.ReadFile(last)
	if err != nil {
		t.Fatal(err)
	}
	other := filepath.Join(d.Dir, d.Victim.Name, filepath.Base(last))
	judge := func() *demo.Report {
		r, err := d.Judge(&bots.Report{Players: 6})
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	write := func(file string, content []byte) *demo.Report {
		if err := os.WriteFile(file, content, 0o600); err != nil {
			t.Fatal(err)
		}
		return judge()
	}
	remove := func(file string) *demo.Report {
		if err := os.Remove(file); err != nil {
			t.Fatal(err)
		}
		return judge()
	}
	forged := func(change func(f *bots.Seen)) *demo.Report { // one frame of one player
		f := wholeFrame(t, d)
		keep := *f
		defer func() { *f = keep }()
		change(f)
		return judge()
	}
	if r := forged(func(f *bots.Seen) { f.Ack-- }); r.OK || r.InputsLost == 0 {
		t.Errorf("an answer that the journal lacks: %+v", r)
	}
	if r := forged(func(f *bots.Seen) { f.View++ }); r.OK || r.HashMismatches == 0 {
		t.Errorf("another view: %+v", r)
	}
	if r := forged(func(f *bots.Seen) { f.Tick = 1 }); r.OK || r.Rollbacks == 0 {
		t.Errorf("the clock goes back: %+v", r)
	}
	if r := write(other, b); r.OK || r.TwoOwners != 1 || r.MatchesLost+r.Rollbacks+r.HashMismatches != 0 {
		t.Errorf("two owners: %+v", r)
	}
	if r := remove(other); !r.OK {
		t.Errorf("as it was: %+v", r)
	}
	if r := write(last, b[:len(b)/2]); r.OK || r.Rollbacks == 0 {
		t.Errorf("half of a recording: %+v", r)
	}
	if r := remove(last); r.OK || r.Rollbacks == 0 {
		t.Errorf("no recording: %+v", r)
	}
}

// lastTaken returns the recording of whoever had a match at the end that was taken over.
func lastTaken(t *testing.T, d *demo.Demonstration) (file string) {
	t.Helper()
	var last uint32
	for _, n := range d.Nodes {
		list, err := history.Read(n.Name, n.Dir, games())
		if err != nil {
			t.Fatal(err)
		}
		for _, x := range list {
			if d.Hit[x.Match] && n != d.Victim && x.Epoch > last {
				last, file = x.Epoch, filepath.Join(n.Dir, fmt.Sprintf("%s.%d.otj", x.Match, x.Epoch))
			}
		}
	}
	if last < 2 {
		t.Fatal("no match was taken over")
	}
	return file
}

// wholeFrame returns a frame that a player surely has as it is, as another player of the match has theirs of the same tick: after a gap, on a busy
// machine, some are not.
func wholeFrame(t *testing.T, d *demo.Demonstration) (found *bots.Seen) {
	t.Helper()
	byMatch := map[string][]*history.Sight{}
	d.Sights.All(func(x *bots.Sight, saw *bots.Saw) {
		byMatch[x.Match] = append(byMatch[x.Match], &history.Sight{Match: x.Match, Player: saw.Player, Frames: saw.Frames})
	})
	for _, list := range byMatch {
		step := history.FrameStep(list)
		whole := map[uint32]bool{}
		for i, s := range list {
			for k := range s.Frames {
				f := &s.Frames[k]
				switch {
				case !s.Whole(k, step) || f.Ack == 0:
				case i == 0:
					whole[f.Tick] = true
				case whole[f.Tick]:
					found = f
				}
			}
		}
	}
	if found == nil {
		t.Fatal("no two players have the same frame")
	}
	return found
}

// A demonstration that is interrupted, or takes too long, ends at once, with its nodes.
func TestDemoEnds(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a cluster of processes: make test-long")
	}
	for name, c := range map[string]struct {
		limit time.Duration
		says  string
	}{"interrupted": {time.Minute, "interrupted"}, "too long": {2 * time.Second, "timed out"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := &program{signals: make(chan os.Signal, 2), code: make(chan int, 1)}
			cfg := smallDemo(t, "kill")
			cfg.Limit = c.limit
			cmd := server.Command{Name: "demo", Run: func(c *server.Call) error { return demonstrate(c, cfg, true) }}
			only := server.Program{Commands: []server.Command{cmd}}
			go func() {
				p.code <- only.Run(server.Process{Stdout: &p.out, Stderr: &p.err, Signals: p.signals}, []string{"demo"})
			}()
			if name == "interrupted" {
				within(t, "the nodes serve",
					func() bool { return strings.Contains(p.err.String(), "they have formed a cluster") })
				p.signals <- os.Interrupt
			}
			if code := p.wait(t); code != exitFound || !strings.Contains(p.err.String(), c.says) || p.out.String() != "" {
				t.Errorf("exit code %d, standard output %q\n%s", code, p.out.String(), p.err.String())
			}
			within(t, "the nodes are gone", func() bool { return len(processesWith(cfg.Dir)) == 0 })
		})
	}
}

// Nodes do not outlive a demonstration that is killed.
func TestDemoKilled(t *testing.T) {
	t.Parallel()
	if _, err := os.Stat("/proc/self/cmdline"); err != nil {
		t.Skip("there is no /proc")
	}
	dir := t.TempDir()
	var says buffer
	cmd := demoProcess(t, dir, &says)
	within(t, "three nodes run", func() bool { return len(processesWith(dir)) == 3 })
	if err := cmd.Process.Signal(syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait()
	within(t, "the nodes are gone", func() bool { return len(processesWith(dir)) == 0 })
}

func TestDemoUsage(t *testing.T) {
	for _, c := range [][]string{{"demo", "--fault", "flood"}, {"demo", "now"}} {
		p := start(nil, c...)
		if code := p.wait(t); code != exitUsage || strings.Count(p.err.String(), "\n") != 1 || p.out.String() != "" {
			t.Errorf("%v: exit code %d\n%s%s", c, code, p.out.String(), p.err.String())
		}
	}
}
