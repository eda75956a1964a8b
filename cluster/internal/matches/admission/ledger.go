// Package admission is the rule by which a node takes on further matches, standbys and players.
//
// It counts what has been promised as well as what runs, and predicts the cost of a match from those of its Class. It
// has no clock, lock or goroutine; package scheduler drives it. CPU time is in cores.
package admission

import (
	"maps"
	"time"
)

const (
	// smoothing is the weight of a measurement against those before.
	smoothing = 0.4

	// A player costs CPU time outside ticks too. The default counts like measurements of defaultPlayers. What exceeds
	// the maximum is taken to have other causes.
	defaultPlayerCores = 0.0005
	defaultPlayers     = 100
	maxPlayerCores     = 0.002

	// settleReadings is the number of measurements after which a state's growth is no longer that of its set-up.
	settleReadings = 3
)

// Match is a reading of a running match.
type Match struct {
	ID      string
	Class   Class
	Seats   int  // that are likely to be taken as in other matches of its class
	Players int  // seats that are taken or reserved
	Online  int  // connections
	Playing int  // those that are no spectators
	InPlay  bool // it is typical of its class: it has players, or needs none
	Young   bool // its players or its load may be yet to come
	Open    bool // quickplay refills it, so it may never end
	State   int  // bytes
	Kept    Kept // only while it is Young

	Ticks uint64        // of its rounds on this node
	Busy  time.Duration // that those took
}

// entry is a running match.
type entry struct {
	Match
	measured Match // at the last measurement
	readings int   // measurements in play
	cores    float64
	grown    int // bytes, since its state has settled
	promised int // players, until a reading shows them
	until    time.Time
	seats    int // with which it is counted
	listed   bool
}

// given returns the seats that belong to somebody, without those that a typical match would fill.
func (e *entry) given() int { return max(e.Players, e.promised, e.Kept.Sure) }

// total adds up the running matches of a class.
type total struct {
	given                   int // see entry.given
	matches, young          int
	awaited                 int // young ones with players
	friends                 int // see Ledger.Friends
	seats, online           int // online includes the players who are expected
	grown                   int
	matureCores, youngCores float64 // as measured
	expected                float64 // cores of the young ones
	usual                   float64 // cores of the others in play, in the long run: they may all be in a cheap phase
}

type class struct {
	cost
	total
}

// Ledger has the matches of a node and what they cost. It is not safe for concurrent use.
type Ledger struct {
	entries map[string]*entry
	classes map[Class]*class

	// Smoothed measurements.
	measured  time.Time
	ticks     float64 // CPU time of the matches' ticks
	other     float64 // and of the rest of the process: connections, standbys, the lobby
	foreign   float64 // that other programs take from it
	connected float64 // players

	// Connections without a match here, at the last two measurements. Those that last are passed on to other nodes.
	unseated [2]int

	surplus map[string]bool
}

// New returns the Ledger of a node without matches.
func New(now time.Time) *Ledger {
	return &Ledger{entries: map[string]*entry{}, classes: map[Class]*class{}, measured: now}
}

func (l *Ledger) class(c Class) *class {
	if l.classes[c] == nil {
		l.classes[c] = &class{cost: cost{used: l.measured}}
	}
	return l.classes[c]
}

// count adds an entry to the total of its class with n = 1, and takes it out with -1.
func (l *Ledger) count(e *entry, n int) {
	c := l.class(e.Class)
	if n > 0 {
		e.seats = e.given()
		if e.Young {
			e.seats = max(e.seats, min(c.players(), e.Seats), e.Kept.Counted)
		}
	}
	c.matches += n
	c.seats += n * e.seats
	c.given += n * e.given()
	c.grown += n * e.grown
	if !e.Young {
		c.online += n * (e.Online + e.seats - e.Players)
		c.matureCores += float64(n) * e.cores
		if e.InPlay {
			c.usual += float64(n) * c.long.cores.value() * weight(e.Playing)
		}
		return
	}
	c.young += n
	c.friends += n * max(0, e.Kept.Counted-e.Online)
	c.awaited += n * min(1, e.seats)
	c.online += n * max(e.Online, e.seats)
	c.expected += float64(n) * c.cores(e.seats)
	c.youngCores += float64(n) * e.cores
}

// Update replaces the readings of all matches.
func (l *Ledger) Update(now time.Time, matches []Match) {
	for _, m := range matches {
		e := l.entries[m.ID]
		if e == nil || m.Ticks < e.Ticks { // it may have left and returned
			e = &entry{}
			l.entries[m.ID] = e
		}
		e.Match, e.listed = m, true
		if m.Players >= e.promised || !now.Before(e.until) {
			e.promised = 0
		}
	}
	for id, e := range l.entries {
		if !e.listed {
			delete(l.entries, id)
			if e.readings > settleReadings {
				l.class(e.Class).final.merge(1-1.0/finalMatches, mean{float64(e.grown), 1})
			}
		}
		e.listed = false
	}
	l.recount()
}

func (l *Ledger) recount() {
	for _, c := range l.classes {
		c.total = total{}
	}
	for _, e := range l.entries {
		l.count(e, 1)
	}
}

// Promise counts a match with at least so many players, until a reading shows them or the time has come.
func (l *Ledger) Promise(m Match, players int, until time.Time) {
	e := l.entries[m.ID]
	if e == nil {
		e = &entry{Match: m}
		l.entries[m.ID] = e
	} else {
		l.count(e, -1)
	}
	if players >= e.promised {
		e.promised, e.until = players, until
	}
	l.count(e, 1)
}

// Estimate tells the cost of a class, unless that is known.
func (l *Ledger) Estimate(c Class, e Estimate) {
	if x := l.class(c); !x.known() {
		x.estimate, x.hint = &e, 0
		l.recount()
	}
}

// Hint sets the least Estimate.Cores of a class, until it has been measured here or gets an Estimate.
func (l *Ledger) Hint(c Class, cores float64) {
	if x := l.class(c); cores > x.hint && x.played < learnTime {
		x.hint = cores
		l.recount()
	}
}

// Measured returns the Estimate.Cores that a class has had in play, or 0 if that is not known yet.
func (l *Ledger) Measured(c Class) float64 {
	if x := l.classes[c]; x != nil && x.played >= warmUp {
		return x.long.cores.value()
	}
	return 0
}

// Knows reports whether a class has been measured or estimated.
func (l *Ledger) Knows(c Class) bool { return l.class(c).known() }

// CoresOf returns the Estimate.Cores of a running match, or 0 if it has not been measured.
func (l *Ledger) CoresOf(match string) float64 {
	if e := l.entries[match]; e != nil {
		return e.cores / weight(e.Playing)
	}
	return 0
}

// Measure follows an Update about once a second. used is the CPU time of the process since the last call, or negative
// if that is not known, and foreign is what other programs have kept it from using. See Node for connections.
func (l *Ledger) Measure(now time.Time, used, foreign float64, connections int) {
	interval := now.Sub(l.measured)
	if interval <= 0 {
		return
	}
	var busy time.Duration
	connected := 0
	for _, e := range l.entries {
		busy, connected = busy+e.Busy-e.measured.Busy, connected+e.Online
	}
	ticks, scale := busy.Seconds()/interval.Seconds(), 1.0
	if used >= 0 && ticks > used { // the time of a tick includes waiting for a core
		ticks, scale = used, used/ticks
	}
	l.measured, l.unseated = now, [2]int{max(0, connections-connected), l.unseated[0]}
	smooth(&l.ticks, ticks)
	smooth(&l.other, max(0, used-ticks))
	smooth(&l.foreign, foreign)
	smooth(&l.connected, float64(connected))

	samples := map[Class]*sample{}
	for _, e := range l.entries {
		if samples[e.Class] == nil {
			samples[e.Class] = &sample{}
		}
		e.measure(scale, samples[e.Class])
	}
	for key, s := range samples {
		c := l.class(key)
		c.used = now
		if s.cores.weight > 0 {
			c.observe(*s, interval)
		}
	}
	maps.DeleteFunc(l.classes, func(_ Class, c *class) bool { return now.Sub(c.used) > forgetAfter })
	l.recount()
}

func smooth(mean *float64, value float64) { *mean += smoothing * (value - *mean) }

// measure finds what the match would cost at its full tick rate, and adds that to a sample.
func (e *entry) measure(scale float64, s *sample) {
	before := e.measured
	e.measured = e.Match
	if e.Ticks == before.Ticks {
		return
	}
	seconds := float64(e.Ticks-before.Ticks) / float64(e.Class.hz) // of the game's time
	cores := min(1, scale*(e.Busy-before.Busy).Seconds()/seconds)
	if before.Ticks == 0 {
		e.cores = cores
	}
	smooth(&e.cores, cores)
	if !e.InPlay {
		return
	}
	e.readings++
	cores /= weight(e.Playing)
	s.cores.add(cores, seconds)
	if !e.Young {
		s.mature.add(cores, seconds)
	}
	s.players.add(float64(e.Players), seconds)
	if e.readings > settleReadings {
		e.grown += e.State - before.State
		s.growth.add(float64(e.State-before.State)/seconds, seconds)
	}
}

// playerCores returns the CPU time of a player outside ticks.
func (l *Ledger) playerCores() float64 {
	measured := min(l.other, maxPlayerCores*l.connected)
	return (measured + defaultPlayerCores*defaultPlayers) / (l.connected + defaultPlayers)
}
