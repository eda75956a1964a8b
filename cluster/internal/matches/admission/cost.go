package admission

import (
	"math"
	"math/bits"
	"time"
)

const (
	// costMemory is the time constant of a class's mean cost. It should span the phases of a match.
	costMemory = 2 * time.Minute
	// warmUp is the time of play during which a class's cost counts up to twice, so that a node fills up gradually.
	warmUp = 10 * time.Second
	// learnTime is the time of play after which measurements replace an estimate. The first may be of a countdown.
	learnTime = 35 * time.Second
	// growthHorizon is how long states are expected to go on growing, until matches have shown how far they do.
	growthHorizon = 2 * time.Minute
	// finalMatches is about how many of those are averaged.
	finalMatches = 20
	// forgetAfter is how long a class without matches is remembered.
	forgetAfter = time.Hour
)

// A Class groups the matches that are expected to cost the same.
type Class struct {
	game     string
	size, hz int
}

// ClassOf returns the class of a match. Numbers of seats within a factor of two share one.
func ClassOf(game string, seats, hz int) Class {
	return Class{game, bits.Len(uint(max(1, seats) - 1)), hz}
}

// Estimate is what a class costs according to a trial.
type Estimate struct {
	Cores  float64 // of a match with up to SmallMatch players
	Growth float64 // of its saved state, in bytes a second
}

// mean is a weighted mean whose older values fade.
type mean struct{ sum, weight float64 }

func (m *mean) add(value, weight float64) { m.sum, m.weight = m.sum+value*weight, m.weight+weight }

// merge keeps a share of the values so far, and adds newer ones.
func (m *mean) merge(keep float64, newer mean) {
	m.sum, m.weight = keep*m.sum+newer.sum, keep*m.weight+newer.weight
}

func (m mean) value() float64 {
	if m.weight == 0 {
		return 0
	}
	return m.sum / m.weight
}

// sample has the means of matches in play, weighted by their time.
type sample struct {
	cores, players, growth mean // cores are for each unit of weight
	mature                 mean // cores of those that are not young
}

// cost is what a node has learned about a class.
type cost struct {
	estimate *Estimate     // nil: none
	hint     float64       // see Ledger.Hint
	played   time.Duration // for which any match has been measured in play
	long     sample
	recent   mean // cores
	final    mean // bytes by which the last matches that have left had grown
	used     time.Time
}

func (c *cost) known() bool { return c.estimate != nil || c.played >= learnTime }

// observe adds the measurements of an interval.
func (c *cost) observe(s sample, interval time.Duration) {
	keep := math.Exp(-interval.Seconds() / costMemory.Seconds())
	c.long.cores.merge(keep, s.cores)
	c.long.mature.merge(keep, s.mature)
	c.long.players.merge(keep, s.players)
	c.long.growth.merge(1-smoothing/4, s.growth)
	c.recent.merge(1-smoothing, s.cores)
	c.played += interval
}

// weight is the factor by which a match with so many players is taken to cost more than a small one.
func weight(players int) float64 { return max(1, float64(players)/SmallMatch) }

// cores returns the CPU time that a match with so many players is expected to need for its ticks.
func (c *cost) cores(players int) float64 {
	cores := max(c.long.cores.value(), c.long.mature.value(), c.recent.value())
	doubt := max(0, 1-c.played.Seconds()/warmUp.Seconds())
	if c.played < learnTime {
		cores = max(cores, c.hint)
		if c.estimate != nil {
			cores = max(cores, c.estimate.Cores)
		}
	}
	return min(1, cores*(1+doubt)*weight(players)) // a match has one goroutine
}

// players returns how many a match is expected to get.
func (c *cost) players() int { return int(math.Round(c.long.players.value())) }

// growth returns the bytes by which a match's state is expected to grow in all.
func (c *cost) growth() float64 {
	rate := c.long.growth.value()
	if c.estimate != nil && c.long.growth.weight == 0 {
		rate = c.estimate.Growth
	}
	bytes := c.final
	bytes.add(max(0, rate)*growthHorizon.Seconds(), max(0, finalMatches-c.final.weight))
	return bytes.value()
}
