// Package capacity turns the measurements of a load test into its result: how many players fit, and what gave out. It
// merges the runs of several processes, and reads and writes reports. It has no goroutines, and does no I/O of its own.
package capacity

import (
	"maps"
	"math"
	"slices"
	"time"
)

// Run is what one bot process has measured. Its JSON is stored in reports, which later releases must still read.
type Run struct {
	ID      string   `json:"id"` // random
	Host    string   `json:"host"`
	Target  string   `json:"target"`
	Local   bool     `json:"local"` // the target is on the bots' machine
	Nodes   []string `json:"nodes"` // ids of the server's nodes, if it names them
	Game    string   `json:"game"`
	Players int      `json:"players_per_match"`
	Cores   int      `json:"cores"` // that the process may use

	Interval float64 `json:"frame_interval_ms"`
	Limit    float64 `json:"max_gap_ms"` // for the 99th percentile
	Window   float64 `json:"window_s"`   // length of a step's measurement
	Period   float64 `json:"period_s"`   // steps begin at multiples of this in Unix time

	Steps []Step `json:"steps"`
	// End says why the ramp ended if its last step kept the limit, and Detail has the error behind that, if any.
	End    Cause  `json:"end"`
	Detail string `json:"detail,omitempty"`
}

// Step is the measurement of one load.
type Step struct {
	Start   time.Time `json:"start"`
	Matches int       `json:"matches"`
	Players int       `json:"players"`          // in a match, on average
	Vacant  int       `json:"vacant,omitempty"` // players who waited for their next match or the server, on average
	Gaps    Histogram `json:"gaps_us"`
	Frames  uint64    `json:"frames"`
	Bytes   uint64    `json:"bytes"`      // received
	Lost    uint64    `json:"seats_lost"` // since the step before
	Errors  uint64    `json:"errors"`     // hash mismatches and frames that could not be decoded

	BotCPU float64 `json:"bot_cpu"`    // share of the process's cores that it used; 0 where the system does not say
	BotLag float64 `json:"bot_lag_ms"` // 99th percentile of the time for which the bots had to wait for a core

	BotThink float64 `json:"bot_think_ms,omitempty"` // mean time that a bot took to choose its input

	Server *ServerLoad `json:"server,omitempty"` // nil if no admin listener answered
}

// ServerLoad has the highest values among the nodes whose metrics the bots could read.
type ServerLoad struct {
	Cores      float64 `json:"cores"`
	TickLate   float64 `json:"tick_late_ms"` // mean
	Overloaded bool    `json:"overloaded"`   // the node slows matches down, and refuses new ones
}

// Max returns the higher of each value. Either load may be nil.
func (l *ServerLoad) Max(other *ServerLoad) *ServerLoad {
	switch {
	case l == nil:
		return other
	case other == nil:
		return l
	}
	return &ServerLoad{max(l.Cores, other.Cores), max(l.TickLate, other.TickLate), l.Overloaded || other.Overloaded}
}

// add combines the steps that two processes measured at the same time. Of the bots' load it keeps the worse.
func (s Step) add(other Step) Step {
	gaps := Histogram{}
	for _, h := range []Histogram{s.Gaps, other.Gaps} {
		for value, count := range h {
			gaps[value] += count
		}
	}
	return Step{
		Start: other.Start, Matches: s.Matches + other.Matches, Players: s.Players + other.Players, Gaps: gaps,
		Frames: s.Frames + other.Frames, Bytes: s.Bytes + other.Bytes,
		Lost: s.Lost + other.Lost, Errors: s.Errors + other.Errors, Vacant: s.Vacant + other.Vacant,
		BotCPU: max(s.BotCPU, other.BotCPU), BotLag: max(s.BotLag, other.BotLag), Server: s.Server.Max(other.Server),
		BotThink: max(s.BotThink, other.BotThink),
	}
}

// Histogram counts durations by their rounded value in microseconds.
type Histogram map[uint64]uint64

func (h Histogram) count() (n float64) {
	for _, count := range h {
		n += float64(count)
	}
	return n
}

// Since returns the values that were added after an earlier copy was made.
func (h Histogram) Since(earlier Histogram) Histogram {
	added := Histogram{}
	for value, count := range h {
		if count > earlier[value] {
			added[value] = count - earlier[value]
		}
	}
	return added
}

// Quantile returns the value in ms that a share of all values does not exceed, and 0 if there are none.
func (h Histogram) Quantile(share float64) float64 {
	rank := math.Ceil(share * h.count())
	for _, value := range slices.Sorted(maps.Keys(h)) {
		if rank -= float64(h[value]); rank <= 0 {
			return float64(value) / 1000
		}
	}
	return 0
}

// Mean returns the mean in ms, and 0 if there are no values.
func (h Histogram) Mean() float64 {
	sum := 0.0
	for _, value := range slices.Sorted(maps.Keys(h)) { // the same order gives the same rounding
		sum += float64(value) * float64(h[value])
	}
	return sum / max(1, h.count()) / 1000
}
