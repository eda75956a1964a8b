package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/conformance"
)

var conformanceCommand = server.Command{
	Name: "conformance", Args: "[flags] -- COMMAND...", Example: "--run kill,resume -- node driver.mjs",
	Summary: "test a client of the protocol from outside and name its mistakes", Run: testClient,
}

func testClient(c *server.Call) error {
	if conformance.IsNode() {
		return conformance.ServeNode()
	}
	var cfg conformance.Config
	names := c.Flags.String("run", "", "comma-separated `NAMES` of the scenarios to run (default all)")
	list := c.Flags.Bool("list", false, "list the scenarios and exit")
	c.Flags.IntVar(&cfg.Parallel, "parallel", 6, "`NUMBER` of scenarios that run at the same time")
	c.Flags.DurationVar(&cfg.Timeout, "timeout", 20*time.Second, "`DURATION` that the client has for each step")
	var err error
	if cfg.Driver, err = c.Parse(0, -1); err != nil {
		return err
	}
	cfg.Scenarios, err = conformance.Select(strings.Fields(strings.ReplaceAll(*names, ",", " ")))
	switch {
	case err != nil:
		return err
	case *list:
		for _, s := range cfg.Scenarios {
			fmt.Fprintf(c.Stdout, "%-14s %s\n", s.Name, s.About)
		}
		return nil
	case len(cfg.Driver) == 0:
		return errors.New("missing the command that starts the driver (usage: overtime conformance -- COMMAND...)")
	case cfg.Parallel < 1 || cfg.Timeout <= 0:
		return errors.New("--parallel and --timeout must be positive")
	}
	if _, err := exec.LookPath(cfg.Driver[0]); err != nil {
		return fmt.Errorf("cannot start the driver: %w", err)
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	cfg.Node = []string{self, "conformance"}

	count := map[conformance.Verdict]int{}
	conformance.Run(c.Context, cfg, func(r conformance.Result) {
		count[r.Verdict]++
		printResult(c.Stdout, r)
	})
	if c.Context.Err() != nil {
		return server.Failure(errors.New("interrupted"))
	}
	fmt.Fprintf(c.Stdout, "%d passed, %d failed, %d skipped\n",
		count[conformance.Passed], count[conformance.Failed], count[conformance.Skipped])
	switch {
	case count[conformance.Failed] > 0:
		return server.Failure(nil)
	case count[conformance.Broken] > 0:
		return server.Failure(fmt.Errorf("%d scenarios could not be set up", count[conformance.Broken]))
	}
	return nil
}

func printResult(w io.Writer, r conformance.Result) {
	fmt.Fprintf(w, "%-5s %-14s %4.1fs  %s\n", r.Verdict, r.Scenario.Name, r.Took.Seconds(), r.Scenario.About)
	if r.Reason != "" {
		fmt.Fprintf(w, "      %s\n", r.Reason)
	}
	if r.Repeated != "" && r.Repeated != r.Reason {
		fmt.Fprintf(w, "      repeated because the machine may have been overloaded; first attempt: %s\n", r.Repeated)
	}
	for _, line := range r.Output {
		fmt.Fprintf(w, "      | %s\n", line)
	}
}
