package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"
)

var subject = flag.Bool("subject", false, "run the tests that the others watch")

func TestSubject(t *testing.T) {
	if !*subject {
		t.Skip("runs as a process of the other tests")
	}
	t.Run("passes", func(t *testing.T) { t.Log("all is well") })
	t.Run("fails", func(t *testing.T) { t.Error("something is wrong") })
	t.Run("steps", func(t *testing.T) {
		for range 30 {
			t.Run("step", func(*testing.T) { time.Sleep(50 * time.Millisecond) })
		}
	})
	t.Run("locks", func(t *testing.T) {
		synctest.Test(t, func(*testing.T) {
			var mu sync.Mutex
			mu.Lock()
			time.AfterFunc(time.Second, mu.Unlock) // time stands still while a goroutine waits for a mutex
			mu.Lock()
		})
	})
	t.Run("spins", func(t *testing.T) {
		synctest.Test(t, func(*testing.T) {
			for {
				time.Sleep(time.Second)
			}
		})
	})
	t.Run("chatters", func(t *testing.T) {
		for range time.Tick(50 * time.Millisecond) {
			t.Log("still waiting")
		}
	})
}

// watchSubject returns the output of some subtests of TestSubject, and the stacks that were kept.
func watchSubject(t *testing.T, limit time.Duration, subtests string, flags ...string) (output, kept string, _ error) {
	var out strings.Builder
	dumps := t.TempDir()
	command := append([]string{os.Args[0], "-subject", "-test.run=^TestSubject$/" + subtests}, flags...)
	err := watch(command, limit, &out, dumps)
	files, _ := filepath.Glob(filepath.Join(dumps, "*"))
	for _, file := range files {
		text, _ := os.ReadFile(file)
		kept += string(text)
	}
	return out.String(), kept, err
}

func TestHangFailsWithItsStacks(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("needs /proc")
	}
	for subtest, want := range map[string]string{
		"locks": "sync.(*Mutex).Lock", "spins": "synctest bubble", "chatters": "still waiting",
	} {
		t.Run(subtest, func(t *testing.T) {
			t.Parallel()
			output, kept, err := watchSubject(t, time.Second, subtest, "-test.timeout=5m")
			for _, want := range []string{want, "(HANG_AFTER)", "TestSubject/" + subtest, "testing.(*M).Run"} {
				if err == nil || !strings.Contains(output, want) || !strings.Contains(kept, want) {
					t.Fatalf("got %v; want %q in the output and in a file:\n%s", err, want, output)
				}
			}
		})
	}
}

func TestTimeoutKeepsItsStacks(t *testing.T) {
	t.Parallel()
	output, kept, err := watchSubject(t, 0, "locks", "-test.timeout=1s", "-test.v=test2json")
	if err == nil || !strings.Contains(kept, "sync.(*Mutex).Lock") ||
		!strings.Contains(output, frame+"=== NAME  TestSubject/locks\nwatchdog:") {
		t.Errorf("got %v:\n%s", err, output)
	}
}

func TestProgressExtendsTheLimit(t *testing.T) {
	t.Parallel()
	if output, kept, err := watchSubject(t, time.Second, "steps"); err != nil || kept != "" {
		t.Errorf("got %v:\n%s", err, output)
	}
}

func TestOnlyVerboseRunsShowPassedTests(t *testing.T) {
	for verbose, flags := range map[bool][]string{false: nil, true: {"-test.v=true"}} {
		output, kept, err := watchSubject(t, time.Minute, "(passes|fails)", flags...)
		if err == nil || kept != "" || !strings.Contains(output, "--- FAIL: TestSubject/fails") ||
			!strings.Contains(output, "something is wrong") || strings.Contains(output, "all is well") != verbose {
			t.Errorf("verbose %v: got %v:\n%s", verbose, err, output)
		}
	}
}

func TestStopwatch(t *testing.T) {
	for _, test := range []struct {
		name                         string
		thread, grandchild, stranger string // their states
		ticks                        int    // that the process has used in a second
		want                         time.Duration
	}{
		{"asleep", "S", "S", "R", 0, time.Second},
		{"computing on two cores", "R", "S", "S", 200, time.Second},
		{"starved", "R", "S", "R", 2, 20 * time.Millisecond},
		{"waiting for a compiler", "S", "R", "S", 0, 0},
		{"waiting for a node that spins", "S", "R", "S", 0, time.Second},
	} {
		proc := fstest.MapFS{}
		add := func(folder, state string, parent, ticks int) {
			text := fmt.Sprintf("1 (a) b) %s %d 0 0 0 0 0 0 0 0 0 %d %d 0 0", state, parent, ticks/2, ticks/2)
			proc[folder+"/stat"] = &fstest.MapFile{Data: []byte(text)}
		}
		add("10", "S", 1, 500+test.ticks)
		add("10/task/11", test.thread, 1, 0)
		add("20", "S", 10, 0)
		add("30", "S", 20, 0)
		if strings.HasSuffix(test.name, "spins") {
			add("30", "S", 20, int(spinning/clockTick))
		}
		add("30/task/31", test.grandchild, 20, 0)
		add("40", "S", 1, 0)
		add("40/task/40", test.stranger, 1, 0)
		clock := stopwatch{proc: proc, pid: 10, used: 5 * time.Second}
		clock.advance(time.Second)
		if clock.elapsed != test.want {
			t.Errorf("%s: %v have elapsed, want %v", test.name, clock.elapsed, test.want)
		}
	}
}
