package bots

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/bots/internal/capacity"
)

// Arrivals holds the results of a run with Config.Arrivals. ServedPerS and Playing cover the measurement. The other
// figures include the warm-up, in which the crowd first meets the server. Shares are from 0 to 1.
type Arrivals struct {
	Rate float64 `json:"rate"` // players per second, as requested

	// Arrived is the sum of the next five.
	Arrived     int            `json:"arrived"`
	Served      int            `json:"served"`      // got a state frame
	Waiting     int            `json:"waiting"`     // had no place at the end
	Connecting  int            `json:"connecting"`  // had a place at the end, but no frame yet
	Unconnected int            `json:"unconnected"` // got a place, and could not connect to it
	Refused     map[string]int `json:"refused"`     // by the type of the error

	ServedPerS float64 `json:"served_per_s"`
	Playing    float64 `json:"playing"` // at once, on average

	// Wait is the time from arrival to a place, of the players who were served. LongestWaiting is the time so far of
	// the first player who still waits. Both are in seconds.
	Wait           Quantiles `json:"wait_s"`
	LongestWaiting float64   `json:"longest_waiting_s"`

	// LongestRenewal is the longest time in seconds for which a waiting player was not told their position, or in a
	// queue why they wait.
	LongestRenewal float64 `json:"longest_renewal_s"`

	// Estimates counts the players whose first estimate can be judged: they were served, or have already waited too
	// long for it. EstimatesRight is the share that was right within a factor of two, or within 2 seconds.
	// EstimateError is the absolute error for the served players, in seconds.
	Estimates      int       `json:"estimates"`
	EstimatesRight float64   `json:"estimates_right"`
	EstimateError  Quantiles `json:"estimate_error_s"`

	// Passed is the share of the served players who passed somebody that had arrived at least 5 seconds earlier.
	// Places that arrive within a second count as simultaneous.
	Passed float64 `json:"passed"`

	// Ticks is the share of the due ticks that ran while bots were in a match, and SlowestMatch that of the worst one.
	Ticks        float64 `json:"ticks"`
	SlowestMatch float64 `json:"slowest_match"`

	// MatchesLost counts the matches that ended without a result while bots played, or were silent for 30 seconds.
	MatchesLost int `json:"matches_lost"`

	// Bottleneck is "bots" or "rate-limit" if that has distorted the figures, and otherwise empty.
	Bottleneck  string  `json:"bottleneck"`
	Requests    int     `json:"requests"`     // to the player API
	RateLimited int     `json:"rate_limited"` // requests that got status 429
	Unsent      int     `json:"unsent"`       // players and requests for which the process had no room, file or port
	BotCPU      float64 `json:"bot_cpu"`      // the share of its cores that the process used
	BotLag      float64 `json:"bot_lag_ms"`   // how long a bot waited for a core, at the 99th percentile
}

// The rules of the report.
const (
	passedBy      = 5 * time.Second
	simultaneous  = time.Second
	estimateSlack = 2 * time.Second
	maxPassed     = 0.01
	maxLimited    = 0.01 // rate-limited requests per player
	maxBotLag     = 250  // ms
)

type visitState uint8

const (
	waiting visitState = iota
	connecting
	served
	unconnected
	refused
	visitStates
)

// A visit is what has become of one arrival. Its times count from the start of the run.
type visit struct {
	state             visitState
	cause             string // of a refusal
	arrived, answered time.Duration
	told, estimate    time.Duration // when the first estimate came, or 0, and the further wait that it named
	renewed           time.Duration // when the last position came, or 0
	renewalGap        time.Duration // the longest time without one until then
}

// longestGap returns the longest time without a position, in a wait that has lasted until now.
func (v visit) longestGap(now time.Duration) time.Duration {
	return max(v.renewalGap, now-max(v.arrived, v.renewed))
}

// summarize evaluates visits, which are in order of arrival, for a measurement from begin to end.
func summarize(visits []visit, begin, end time.Duration) *Arrivals {
	a := &Arrivals{Arrived: len(visits), Refused: map[string]int{}}
	waitEnd := func(v visit) time.Duration {
		if v.state == waiting {
			return end
		}
		return v.answered
	}
	var waits, misses []float64
	var measured, passed, right int
	earlier, latest := 0, time.Duration(0) // the last end of a wait in visits[:earlier]
	for _, v := range visits {
		for ; visits[earlier].arrived <= v.arrived-passedBy; earlier++ {
			latest = max(latest, waitEnd(visits[earlier]))
		}
		a.LongestRenewal = max(a.LongestRenewal, round(v.longestGap(waitEnd(v)).Seconds(), 3))
		switch v.state {
		case waiting:
			a.Waiting++
			a.LongestWaiting = max(a.LongestWaiting, round((end-v.arrived).Seconds(), 3))
		case connecting:
			a.Connecting++
		case unconnected:
			a.Unconnected++
		case refused:
			a.Refused[v.cause]++
		case served:
			a.Served++
			waits = append(waits, (v.answered - v.arrived).Seconds())
			if v.answered >= begin {
				measured++
			}
			if latest > v.answered+simultaneous {
				passed++
			}
		}
		switch took := waitEnd(v) - v.told; {
		case v.told == 0:
		case v.state == served:
			a.Estimates++
			misses = append(misses, (took - v.estimate).Abs().Seconds())
			if !farAbove(took, v.estimate) && !farAbove(v.estimate, took) {
				right++
			}
		case farAbove(took, v.estimate):
			a.Estimates++
		}
	}
	a.ServedPerS = round(float64(measured)/max(end-begin, time.Millisecond).Seconds(), 3)
	a.Wait, a.EstimateError = quantilesOf(waits), quantilesOf(misses)
	a.Passed = round(float64(passed)/float64(max(1, a.Served)), 4)
	a.EstimatesRight = round(float64(right)/float64(max(1, a.Estimates)), 4)
	return a
}

func farAbove(a, b time.Duration) bool { return a > max(2*b, b+estimateSlack) }

func (a *Arrivals) bottleneck() string {
	switch {
	case float64(a.RateLimited) > maxLimited*float64(a.Arrived):
		return "rate-limit"
	case a.Unsent > 0 || a.BotCPU >= capacity.Saturated || a.BotLag > maxBotLag:
		return "bots"
	}
	return ""
}

// refusals returns the number of refused players, and a list of the causes in parentheses.
func (a *Arrivals) refusals() (total int, causes string) {
	var all []string
	for cause, n := range a.Refused {
		total, all = total+n, append(all, fmt.Sprint(cause, ": ", n))
	}
	if total == 0 {
		return 0, ""
	}
	slices.Sort(all)
	return total, " (" + strings.Join(all, ", ") + ")"
}

// problems leaves out waiting players: a full server is meant to have them.
func (a *Arrivals) problems() (all []string) {
	add := func(is bool, format string, args ...any) {
		if is {
			all = append(all, fmt.Sprintf(format, args...))
		}
	}
	refusals, _ := a.refusals()
	add(a.Bottleneck == "bots", "the bots were the bottleneck")
	add(a.Bottleneck == "rate-limit", "the rate limit was the bottleneck")
	add(a.MatchesLost > 0, "%d matches lost", a.MatchesLost)
	add(refusals > 0, "%d players refused", refusals)
	add(a.Served > 0 && a.Ticks < capacity.MinTicks, "only %.1f %% of the ticks ran", 100*a.Ticks)
	add(a.Passed > maxPassed, "%.1f %% of the players passed others", 100*a.Passed)
	return all
}

func (a *Arrivals) writeRows(row func(name, format string, args ...any), r *Report) {
	refusals, causes := a.refusals()
	row("arrivals", "%d players, at %g per second", a.Arrived, a.Rate)
	row("served", "%d; in the last %.1f s, %.2f per second and %.1f playing at once", a.Served, r.Seconds,
		a.ServedPerS, a.Playing)
	row("not served", "%d still waiting (up to %.1f s), %d connecting, %d could not connect, %d refused%s", a.Waiting,
		a.LongestWaiting, a.Connecting, a.Unconnected, refusals, causes)
	row("wait", "p50 %.2f  p99 %.2f  max %.2f s", a.Wait.P50, a.Wait.P99, a.Wait.Max)
	row("position", "renewed at least every %.1f s", a.LongestRenewal)
	if a.Estimates > 0 {
		row("estimates", "%.0f %% of %d were right within a factor of 2; error p50 %.1f  p99 %.1f s",
			100*a.EstimatesRight, a.Estimates, a.EstimateError.P50, a.EstimateError.P99)
	} else {
		row("estimates", "none to judge")
	}
	row("order", "%.1f %% passed a player who had come 5 s earlier", 100*a.Passed)
	row("ticks", "%.1f %% of the due ticks ran; %.1f %% in the slowest match", 100*a.Ticks, 100*a.SlowestMatch)
	row("matches", "%d, %d lost", r.Matches, a.MatchesLost)
	row("generator", "used %.0f %% of its cores, waited %.0f ms for one (p99); %d requests, %d rate-limited",
		100*a.BotCPU, a.BotLag, a.Requests, a.RateLimited)
	switch {
	case a.Bottleneck == "rate-limit":
		row("bottleneck", "all bots share one address: raise --address-rate and --address-matches on the server")
	case a.Unsent > 0:
		row("bottleneck", "%d players or requests were not sent: a process runs %d bots, with a file and a port each",
			a.Unsent, maxBots)
	case a.Bottleneck == "bots":
		row("bottleneck", "the bots were short of CPU: use --light, or run them on another machine")
	}
}
