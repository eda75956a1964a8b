package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/demo"
)

// showDemo runs overtime demo.
func showDemo(c *server.Call) error {
	cfg := demo.Defaults()
	cfg.Games = games()
	f := c.Flags
	f.StringVar(&cfg.Fault, "fault", cfg.Fault,
		"`FAULT` to inject into the busiest node: kill (kill -9), stop (freeze and resume) "+
			"or cut (network partition); restart kills a single durable node instead")
	asJSON := f.Bool("json", false, "print one line of JSON")
	if _, err := c.Parse(0, 0); err != nil {
		return err
	}
	var err error
	if _, err = c.Logger(); err != nil { // logs go to files: here is the timeline
		return err
	}
	if cfg.Exe, err = os.Executable(); err != nil {
		return err
	}
	return demonstrate(c, cfg, *asJSON)
}

// demonstrate runs a demonstration and prints its result.
func demonstrate(c *server.Call, cfg demo.Config, asJSON bool) error {
	switch cfg.Fault {
	case "kill", "stop", "cut", demo.FaultRestart:
	default:
		return fmt.Errorf("--fault %q: want kill, stop, cut or restart", cfg.Fault)
	}
	if err := demo.Possible(cfg.Fault); err != nil {
		return fmt.Errorf("--fault %s: %w", cfg.Fault, err)
	}
	began := time.Now()
	ctx, cancel := context.WithDeadlineCause(c.Context, began.Add(cfg.Limit), demo.ErrTime)
	defer cancel()
	d, err := demo.New(cfg, c.Stderr, began)
	if err != nil {
		return err
	}
	defer d.Clean()
	report, err := d.Run(ctx)
	if c.Context.Err() != nil {
		return server.Failure(errors.New("interrupted"))
	}
	if err != nil || !report.OK {
		d.Keep()
	}
	switch {
	case errors.Is(err, demo.ErrRecording):
		return server.Failure(err)
	case err != nil && errors.Is(context.Cause(ctx), demo.ErrTime):
		return server.Failure(fmt.Errorf("timed out: %w", err))
	case err != nil:
		return err
	}
	if asJSON {
		err = json.NewEncoder(c.Stdout).Encode(report)
	} else {
		fmt.Fprintln(c.Stderr)
		err = report.Print(c.Stdout)
	}
	if err == nil && !report.OK {
		err = server.Failure(errors.New("not every match survived the fault intact; see the report"))
	}
	return err
}
