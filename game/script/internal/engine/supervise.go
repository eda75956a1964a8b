package engine

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"
)

// This file starts engines and retires them.

const (
	// loadTimeout ends an engine that is stopped or blocked while it loads. On a busy machine it must still come after
	// the 10 s of CPU time at which the engine itself reports a loop.
	loadTimeout = 3 * time.Minute

	checkEvery   = 250 * time.Millisecond
	restartPause = time.Second // after an engine has failed to start

	maxStarting = 2

	overdueAfter = 40  // checks for which engines have been starting, and none has loaded the game
	surplusAfter = 240 // checks for which an engine and its spare have had nothing to do

	// An engine is retired when it has grown by maxGrowth bytes since it has loaded the game. While the engines have
	// more than their share of memory, minGrowth is enough.
	maxGrowth = 256 << 20
	minGrowth = 48 << 20
)

// growLocked starts engines until so many are usable or starting, as far as the limits allow.
func (pool *Pool) growLocked(want int) {
	if pool.starting == maxStarting || pool.closed {
		return
	}
	c, most := pool.censusLocked(), 2*pool.laneWidth()+2
	if pool.lacksMemory {
		most = 3
	}
	for pool.starting < maxStarting && c.usable+pool.starting < want {
		if len(pool.engines)-c.parked+pool.starting >= most && c.usable+pool.starting > 0 {
			return
		}
		pool.starting++
		pool.running.Go(pool.startAnother)
	}
}

// cannotGrowLocked reports whether it is no use to wait for a new engine.
func (pool *Pool) cannotGrowLocked() bool {
	return pool.startErr != nil || pool.startChecks >= overdueAfter
}

func (pool *Pool) startAnother() {
	p, _, err := startProcess(pool, nil)
	if err != nil && !pool.isClosed() {
		pool.Stats.FailedStarts.Add(1)
		pool.cfg.Log.Error("cannot start an engine for the game logic: trying again", "err", err)
		pool.mu.Lock()
		pool.startErr = err
		pool.mu.Unlock()
		select {
		case <-time.After(restartPause):
		case <-pool.done:
		}
	}
	pool.mu.Lock()
	defer pool.mu.Unlock()
	pool.starting--
	if err == nil {
		pool.startErr, pool.startChecks = nil, 0
		pool.addLocked(p)
	}
	pool.changedLocked()
}

// killUnlessLoaded kills an engine that takes too long to load the game, unless the result is called before.
func (pool *Pool) killUnlessLoaded(p *process) (loaded func()) {
	stop := make(chan struct{})
	go func() {
		select {
		case <-stop:
			return
		case <-pool.done:
		case <-time.After(loadTimeout):
		}
		p.kill()
	}()
	return func() { close(stop) }
}

// Err returns why no game logic can run at present, or nil. The pool keeps trying to start an engine.
func (pool *Pool) Err() error {
	pool.mu.Lock()
	defer pool.mu.Unlock()
	works := func(p *process) bool { return p.status().responds }
	switch {
	case !pool.cannotGrowLocked() || slices.ContainsFunc(pool.engines, works):
		return nil
	case pool.startErr != nil:
		return fmt.Errorf("no engine for the game logic can be started: %w", pool.startErr)
	}
	return errors.New("no engine for the game logic has started in time")
}

// watch is a goroutine.
func (pool *Pool) watch() {
	ticker := time.NewTicker(checkEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			pool.check()
		case <-pool.done:
			return
		}
	}
}

func (pool *Pool) check() {
	share, now := pool.cfg.Memory(), pool.now()
	pool.mu.Lock()
	defer pool.mu.Unlock()
	for _, p := range pool.engines {
		p.check()
	}
	if pool.starting > 0 {
		pool.startChecks++
	} else if pool.startErr == nil {
		pool.startChecks = 0
	}
	maps.DeleteFunc(pool.suspects, func(_ string, until time.Duration) bool { return now >= until })
	pool.limitMemoryLocked(share)
	if n := len(pool.engines); n > 2 {
		if last := pool.engines[n-1]; min(last.status().idle, pool.engines[n-2].status().idle) >= surplusAfter {
			last.retire()
		}
	}
	pool.growLocked(1) // also without a match, or the node would never be ready again
	pool.changedLocked()
}

// limitMemoryLocked retires the engine that has grown most, if all of them have more than a share in bytes.
func (pool *Pool) limitMemoryLocked(share int64) {
	var largest *process
	var total, grown, fresh int64
	for _, p := range pool.engines {
		if p.status().retired {
			continue
		}
		has := p.memory.Load()
		total, fresh = total+has, p.loaded
		if has-p.loaded > grown {
			largest, grown = p, has-p.loaded
		}
	}
	pool.lacksMemory = total+fresh > share
	if total > share && grown >= minGrowth {
		largest.retire()
	}
}
