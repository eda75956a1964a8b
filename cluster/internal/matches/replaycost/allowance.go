package replaycost

import (
	"slices"
	"sync"
	"time"
)

const (
	// nodeRate bounds the sum of the differences, in bytes a second. It is an eighth of a gigabit link, and of a
	// cloud's ordinary volume.
	nodeRate = 16_000_000
	// admittedRate is the part of it up to which matches switch. The rest is for the growth of those that have.
	admittedRate = nodeRate * 3 / 4
	// loadPerCore bounds the sum of the loads that standbys must do when this node fails. It is the most that they add
	// to the pause, if one node of the same size takes over all matches.
	loadPerCore = 50 * time.Millisecond

	// A match reports its usage at intervals of reportEvery. So one that has ended or left need not say so.
	reportEvery = 5 * time.Second
	reportLasts = 2 * reportEvery
	// Old reports are looked for only so often, since thousands of light matches may report, each within its tick.
	expireEvery = time.Second

	// keptReplays is the number of a game's light matches that do not switch. They cost little, and check in every tick
	// that the game is deterministic.
	keptReplays = 2
)

// An Allowance is a node's budget for the matches whose differences exceed the limits between zones. The zero value is
// that of a node with one core. Any goroutine.
type Allowance struct {
	Cores float64 // of the node; not changed once in use

	mu      sync.Mutex // guards the following
	reports map[string]report
	sum     usage             // of the reports
	expired time.Time         // when old ones were last dropped
	kept    map[string][]kept // by game
}

// kept is a light match that keeps its replay.
type kept struct {
	match string
	at    time.Time // when it last asked
}

// usage is what a match takes of an Allowance.
type usage struct {
	rate int           // bytes a second
	load time.Duration // of a standby that takes over; 0 if there is none
}

type report struct {
	usage
	at time.Time
}

// Used returns the share that is taken of the budget for bytes or of that for loads, whichever is higher. A nil
// Allowance has none.
func (a *Allowance) Used() float64 {
	if a == nil {
		return 0
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.expireLocked()
	return max(float64(a.sum.rate)/nodeRate, float64(a.sum.load)/float64(a.maxLoad()))
}

func (a *Allowance) maxLoad() time.Duration {
	return time.Duration(max(1, a.Cores) * float64(loadPerCore))
}

// admit reports whether a match may switch to differences, and counts it if so. Matches whose ticks have little logic
// leave half of the budget to those that save more with it.
func (a *Allowance) admit(match string, u usage, logic time.Duration) bool {
	limit := usage{admittedRate, a.maxLoad()}
	if logic < heavyLogic {
		limit = usage{limit.rate / 2, limit.load / 2}
	}
	return a.take(match, u, func(sum usage) bool {
		return sum.rate <= limit.rate && (u.load == 0 || sum.load <= limit.load)
	})
}

// keeps reports whether a light match is one of those that keep their replay. It must ask again after reportEvery.
func (a *Allowance) keeps(game, match string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := time.Now()
	others := slices.DeleteFunc(a.kept[game], func(k kept) bool {
		return k.match == match || now.Sub(k.at) > reportLasts
	})
	if len(others) == keptReplays {
		return false
	}
	if a.kept == nil {
		a.kept = map[string][]kept{}
	}
	a.kept[game] = append(others, kept{match, now})
	return true
}

// renew reports whether a match may keep its differences. If not, it stops counting, so no other has to give way too.
// Loads end none: their sum grows mostly by a failover, after which a node has no time for replays.
func (a *Allowance) renew(match string, u usage) bool {
	return a.take(match, u, func(sum usage) bool { return sum.rate <= nodeRate })
}

// drop ends the counting of a match.
func (a *Allowance) drop(match string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.dropLocked(match)
}

func (a *Allowance) take(match string, u usage, fits func(sum usage) bool) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.reports == nil {
		a.reports = map[string]report{}
	}
	a.expireLocked()
	a.dropLocked(match)
	sum := usage{a.sum.rate + u.rate, a.sum.load + u.load}
	if !fits(sum) {
		return false
	}
	a.reports[match], a.sum = report{u, time.Now()}, sum
	return true
}

func (a *Allowance) expireLocked() {
	now := time.Now()
	if now.Sub(a.expired) < expireEvery {
		return
	}
	a.expired = now
	for match, r := range a.reports {
		if now.Sub(r.at) > reportLasts {
			a.dropLocked(match)
		}
	}
}

func (a *Allowance) dropLocked(match string) {
	r := a.reports[match]
	a.sum.rate -= r.rate
	a.sum.load -= r.load
	delete(a.reports, match)
}
