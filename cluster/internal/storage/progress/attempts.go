package progress

import (
	"slices"
	"sync"
	"time"
)

// attempts lists the calls of the game's hook that run on a node: at most maxAttempts, and one for each round. Its
// methods may be called from any goroutine.
type attempts struct {
	mu      sync.Mutex
	running []runningAttempt
}

type runningAttempt struct {
	report *Report
	began  time.Time
}

// begin adds an attempt. It reports false if there is no room, or if the round has one.
func (a *attempts) begin(r *Report) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	sameRound := func(x runningAttempt) bool { return x.report.Match == r.Match && x.report.Round == r.Round }
	if len(a.running) >= maxAttempts || slices.ContainsFunc(a.running, sameRound) {
		return false
	}
	a.running = append(a.running, runningAttempt{r, time.Now()})
	return true
}

// end removes the attempt that has begun with r, if it is still listed.
func (a *attempts) end(r *Report) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.running = slices.DeleteFunc(a.running, func(x runningAttempt) bool { return x.report == r })
}

func (a *attempts) count() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return len(a.running)
}

// overdue returns the rounds that are older than retryFor, and whose attempts have run for attemptTime.
func (a *attempts) overdue() (rounds []*Report) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, x := range a.running {
		if time.Since(x.report.Ended) >= retryFor && time.Since(x.began) >= attemptTime {
			rounds = append(rounds, x.report)
		}
	}
	return rounds
}
