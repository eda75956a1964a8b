// Package conformance tests a client of the Overtime protocol from outside. The client runs inside a small driver
// program that only plays and prints what happens; all checks are here. The driver protocol is described in
// netcode/conformance/README.md.
package conformance

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"
)

// Scenario is one test of a client.
type Scenario struct {
	Name  string
	About string // what a correct client does

	run   func(*trial)
	heavy bool // starts a cluster; such scenarios run one at a time
	timed bool // judges timing, which a driver that is short of CPU time gets wrong
}

// Scenarios returns all scenarios, the slowest first.
func Scenarios() []Scenario {
	return slices.Concat(nodeScenarios, stateScenarios, typeScenarios, versionScenarios, lossScenarios, lineScenarios,
		transferScenarios, lastingScenarios, shotScenarios, connectionScenarios, streamScenarios, displayScenarios,
		textScenarios)
}

// Config says what [Run] tests.
type Config struct {
	Driver    []string // the driver's command and its arguments
	Node      []string // a command that calls [ServeNode] if [IsNode] is true
	Scenarios []Scenario
	Parallel  int           // scenarios that run at the same time; at least 1
	Timeout   time.Duration // for each step that a client has to take
}

// Verdict is the outcome of a scenario.
type Verdict string

// Verdicts.
const (
	Passed  Verdict = "ok"
	Failed  Verdict = "FAIL"  // the client made a mistake
	Skipped Verdict = "skip"  // the client or the system lacks an optional feature
	Broken  Verdict = "ERROR" // the suite could not run the scenario, which says nothing about the client
)

// Result is what a scenario found.
type Result struct {
	Scenario Scenario
	Verdict  Verdict
	Reason   string   // empty if it passed
	Output   []string // the driver's last lines, if it did not pass
	Took     time.Duration
	Repeated string // why an earlier attempt did not count; empty if there was none

	stalled bool // the machine was overloaded meanwhile
}

// repeats bounds the further attempts of a scenario that failed on an overloaded machine or could not be set up.
const repeats = 2

// Run runs the scenarios and calls report with each result, never concurrently. It returns when all have ended or ctx
// is done; no process that it started is left.
func Run(ctx context.Context, cfg Config, report func(Result)) {
	var (
		wg      sync.WaitGroup
		mu      sync.Mutex // guards doubted and report
		doubted []Result
		slots   = make(chan struct{}, cfg.Parallel)
	)
	runAll := func(list []Scenario, wait bool) {
		for _, s := range list {
			slots <- struct{}{}
			done := make(chan struct{})
			wg.Go(func() {
				defer func() { <-slots; close(done) }()
				r := attempt(ctx, cfg, s)
				mu.Lock()
				defer mu.Unlock()
				if r.doubtful() {
					doubted = append(doubted, r)
				} else if ctx.Err() == nil {
					report(r)
				}
			})
			if wait {
				<-done
			}
		}
	}
	light := slices.DeleteFunc(slices.Clone(cfg.Scenarios), func(s Scenario) bool { return s.heavy })
	heavy := slices.DeleteFunc(slices.Clone(cfg.Scenarios), func(s Scenario) bool { return !s.heavy })
	wg.Go(func() { runAll(heavy, true) })
	runAll(light, false)
	wg.Wait()

	for _, r := range doubted { // alone, so that the suite itself adds no load
		first := r.Reason
		for i := 0; i < repeats && r.doubtful(); i++ {
			before := r.Reason
			if r = attempt(ctx, cfg, r.Scenario); r.Reason == before && !r.Scenario.timed {
				break // the same mistake twice is no accident
			}
		}
		if r.Repeated = first; ctx.Err() == nil {
			report(r)
		}
	}
}

func (r Result) doubtful() bool {
	return r.Verdict == Broken || r.Verdict == Failed && (r.stalled || r.Scenario.timed)
}

// attempt runs a scenario once.
func attempt(ctx context.Context, cfg Config, s Scenario) Result {
	if err := ctx.Err(); err != nil {
		return Result{Scenario: s, Verdict: Broken, Reason: err.Error()}
	}
	ctx, cancel := context.WithCancel(ctx)
	t := &trial{ctx: ctx, cfg: cfg, result: Result{Scenario: s, Verdict: Passed}}
	began := time.Now()
	t.background.Go(t.watchStalls)
	done := make(chan struct{})
	go func() { // a verdict ends this goroutine
		defer close(done)
		s.run(t)
		t.await("the end of the scenario", func() bool { return true }) // reports what went wrong in the background
	}()
	<-done
	cancel()
	for _, f := range slices.Backward(t.cleanups) {
		f()
	}
	t.background.Wait()
	r := t.result
	r.Took, r.stalled = time.Since(began), t.stalled
	if r.Verdict == Failed && t.driver != nil {
		r.Output = t.driver.output
	}
	return r
}

// Select returns the scenarios with the given names, or all of them if there are no names.
func Select(names []string) ([]Scenario, error) {
	all := Scenarios()
	for _, name := range names {
		if !slices.ContainsFunc(all, func(s Scenario) bool { return s.Name == name }) {
			return nil, fmt.Errorf("unknown scenario %q (see --list)", name)
		}
	}
	unwanted := func(s Scenario) bool { return len(names) > 0 && !slices.Contains(names, s.Name) }
	return slices.DeleteFunc(all, unwanted), nil
}
