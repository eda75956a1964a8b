package main

import (
	"os"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cmd/overtime/internal/demo"
)

// restartDurable kills or stops a durable single node again and again, and compares what its processes recorded with
// what players saw.
func restartDurable(t *testing.T, restarts, matches, players int) {
	t.Helper()
	cfg := demo.Defaults()
	cfg.Fault, cfg.Restarts, cfg.Matches, cfg.Players = demo.FaultRestart, restarts, matches, players
	cfg.Exe, cfg.Games, cfg.Limit, cfg.Slack = siegeOf(t, 1, matches, players).exe, games(), siegeLimit, patience
	cfg.Before, cfg.After = time.Second, 1300*time.Millisecond
	// A write that takes 250 ms lets a match go on unprotected, and other tests keep the disk busy.
	if dir, err := os.MkdirTemp("/dev/shm", "overtime-durable-"); err == nil {
		cfg.Dir = dir
		defer func() {
			if !t.Failed() {
				_ = os.RemoveAll(dir)
			}
		}()
	}
	var told buffer
	d, err := demo.New(cfg, &told, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	defer d.Clean()
	r, err := d.Run(t.Context())
	if err != nil || !r.OK {
		d.Keep()
		t.Fatalf("error %v, report %+v (load %s)\n%s", err, r, machineLoad(), told.String())
	}
	t.Logf("%d restarts of a durable node; gap in the last one: %+v ms", restarts, r.Gap)
}

func TestDurableRestarts(t *testing.T) {
	if testing.Short() {
		t.Skip("runs processes: make test-long")
	}
	t.Parallel()
	restartDurable(t, 3, 2, 2)
}

// TestSoakDurable is the cell "durable" of make soak.
func TestSoakDurable(t *testing.T) {
	runs := soakRuns(t, "durable")
	t.Parallel()
	for ; runs > 0; runs -= perSiege {
		restartDurable(t, min(runs, perSiege), 10, 4)
	}
}
