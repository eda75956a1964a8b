package bots

import (
	"math"
	"slices"
	"sync"
	"time"
)

// Matchmaking holds the results of a run with Config.Matchmake. It covers the first ticket of each player.
type Matchmaking struct {
	Tickets  int `json:"tickets"`
	Matched  int `json:"matched"` // tickets that were assigned a match
	Expired  int `json:"expired"`
	Matches  int `json:"matches"`
	Complete int `json:"complete"` // matches with the requested number of players
	Twice    int `json:"twice"`    // players who were assigned to two matches

	// Wait is the time from creating a ticket to receiving its match, in seconds, counted once per player.
	Wait Quantiles `json:"wait_s"`

	// Spread is the difference in mean skill between the best and the worst party of a match.
	Spread MeanMax `json:"skill_spread"`

	// Uneven is the difference in mean skill between the best and the worst team of a match, or 0 without teams.
	Uneven MeanMax `json:"team_difference"`
}

// Quantiles holds the median, 99th percentile and maximum of a measurement.
type Quantiles struct {
	P50 float64 `json:"p50"`
	P99 float64 `json:"p99"`
	Max float64 `json:"max"`
}

// quantilesOf sorts values, which must not be negative.
func quantilesOf(values []float64) Quantiles {
	n := len(values)
	if n == 0 {
		return Quantiles{}
	}
	slices.Sort(values)
	return Quantiles{round(values[n/2], 3), round(values[n*99/100], 3), round(values[n-1], 3)}
}

// MeanMax holds the mean and maximum of a measurement.
type MeanMax struct {
	Mean float64 `json:"mean"`
	Max  float64 `json:"max"`
}

// matchmade gathers what tickets get. It locks itself.
type matchmade struct {
	want int // tickets; static once they are sent

	mu      sync.Mutex // guards the following
	matches map[string]*madeMatch
	in      map[string]string // match by player
	waits   []float64         // by player
	matched int
	expired int
	twice   int
}

type madeMatch struct {
	players   int
	low, high float64         // of the parties' means
	sums      map[int]float64 // skill by team
	counts    map[int]int
}

func (m *matchmade) expire() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.expired++
}

// add counts a ticket that got a match.
func (m *matchmade) add(id string, w *wanted, teams map[string]int, wait time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.matches == nil {
		m.matches, m.in = map[string]*madeMatch{}, map[string]string{}
	}
	x := m.matches[id]
	if x == nil {
		x = &madeMatch{low: math.Inf(1), high: math.Inf(-1), sums: map[int]float64{}, counts: map[int]int{}}
		m.matches[id] = x
	}
	total := 0.0
	for _, p := range w.players {
		if was := m.in[p.ID]; was != "" && was != id {
			m.twice++
		}
		m.in[p.ID] = id
		m.waits = append(m.waits, wait.Seconds())
		total += p.Skill
		x.sums[teams[p.ID]] += p.Skill
		x.counts[teams[p.ID]]++
	}
	m.matched++
	x.players += len(w.players)
	mean := total / float64(len(w.players))
	x.low, x.high = min(x.low, mean), max(x.high, mean)
}

// report sums up. players is how many a match has.
func (m *matchmade) report(players int) *Matchmaking {
	m.mu.Lock()
	defer m.mu.Unlock()
	out := &Matchmaking{Tickets: m.want, Matched: m.matched, Expired: m.expired, Matches: len(m.matches), Twice: m.twice}
	out.Wait = quantilesOf(m.waits)
	for _, x := range m.matches {
		if x.players == players {
			out.Complete++
		}
		out.Spread.add(x.high - x.low)
		low, high := math.Inf(1), math.Inf(-1)
		for team, sum := range x.sums {
			mean := sum / float64(x.counts[team])
			low, high = min(low, mean), max(high, mean)
		}
		out.Uneven.add(high - low)
	}
	out.Spread.over(len(m.matches))
	out.Uneven.over(len(m.matches))
	return out
}

// add sums in Mean until over divides.
func (m *MeanMax) add(v float64) { m.Mean, m.Max = m.Mean+v, max(m.Max, v) }

func (m *MeanMax) over(n int) { m.Mean, m.Max = round(m.Mean/float64(max(1, n)), 1), round(m.Max, 1) }
