package conformance

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"sync"
	"time"
)

// trial is one run of a scenario. The scenario is sequential code on one goroutine, which fail, skip and must end.
type trial struct {
	ctx        context.Context
	cfg        Config
	background sync.WaitGroup // goroutines that end with ctx or with a cleanup

	// Owned by the scenario's goroutine.
	result   Result
	cleanups []func()
	driver   *driver // the last one started

	// mu guards the following, and all that drivers and scripted servers record.
	mu      sync.Mutex
	mistake string // the first one that a background goroutine noticed
	stalled bool
}

func (t *trial) end(v Verdict, format string, args ...any) {
	t.result.Verdict, t.result.Reason = v, fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func (t *trial) fail(format string, args ...any) { t.end(Failed, format, args...) }
func (t *trial) skip(reason string)              { t.end(Skipped, "%s", reason) }

// must ends the scenario if the suite's own set-up has failed.
func (t *trial) must(err error) {
	if err != nil {
		t.end(Broken, "%v", err)
	}
}

func (t *trial) cleanup(f func()) { t.cleanups = append(t.cleanups, f) }

// notice records a mistake from any goroutine. The caller holds mu.
func (t *trial) notice(format string, args ...any) {
	if t.mistake == "" {
		t.mistake = fmt.Sprintf(format, args...)
	}
}

// locked runs f with mu held. f may end the scenario.
func (t *trial) locked(f func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	f()
}

// within reports whether cond became true in time. cond runs with mu held and may end the scenario.
func (t *trial) within(limit time.Duration, cond func() bool) (ok bool) {
	for deadline := time.Now().Add(limit); ; {
		late := time.Now().After(deadline)
		t.locked(func() {
			if t.mistake != "" {
				t.fail("%s", t.mistake)
			}
			if ok = cond(); !ok && t.driver != nil {
				t.driver.checkAlive()
			}
		})
		if ok || late {
			return ok
		}
		t.must(t.ctx.Err())
		time.Sleep(10 * time.Millisecond)
	}
}

// await waits until cond is true, and otherwise fails with the given mistake.
func (t *trial) await(mistake string, cond func() bool) {
	if !t.within(t.cfg.Timeout, cond) {
		t.locked(func() { t.fail("%s%s", mistake, t.driver.lastStatus()) })
	}
}

// pause lets time pass.
func (t *trial) pause(d time.Duration) { t.within(d, func() bool { return false }) }

func (t *trial) tempDir() string {
	dir, err := os.MkdirTemp("", "overtime-conformance-")
	t.must(err)
	t.cleanup(func() { os.RemoveAll(dir) })
	return dir
}

// watchStalls notes whether the machine is so busy that timers run late.
func (t *trial) watchStalls() {
	const period, tolerance = 20 * time.Millisecond, 100 * time.Millisecond
	for t.ctx.Err() == nil {
		began := time.Now()
		if time.Sleep(period); time.Since(began) > period+tolerance {
			t.locked(func() { t.stalled = true })
		}
	}
}
