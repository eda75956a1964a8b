package simtest

import (
	"flag"
	"fmt"
	"testing"
)

// Seeds runs a simulation with the seeds that were asked for, or with a few.
func Seeds(t *testing.T, few uint64, f func(w *World)) {
	n := *SeedCount
	if n == 0 {
		n = few
	}
	runSeeds(t, n, f)
}

// Share runs a simulation that takes long with one of so many seeds that were asked for, at least one; or with a few.
func Share(t *testing.T, few, of uint64, f func(w *World)) {
	n := max(1, *SeedCount/of)
	if *SeedCount == 0 {
		n = few
	}
	runSeeds(t, n, f)
}

// runSeeds runs a simulation with so many seeds, each under its own Conditions.
func runSeeds(t *testing.T, n uint64, f func(w *World)) {
	eachSeed(t, n, func(t *testing.T, seed uint64) {
		Run(t, seed, func(w *World) {
			w.Conditions = conditionsOf(seed)
			f(w)
		})
	})
}

func eachSeed(t *testing.T, n uint64, f func(t *testing.T, seed uint64)) {
	if raceDetector && *SeedCount == 0 {
		n = 1
	}
	for i := range n {
		seed := *FirstSeed + i
		if n == 1 {
			f(t, seed)
			continue
		}
		t.Run(fmt.Sprint(seed), func(t *testing.T) { f(t, seed) })
	}
}

// The flags of a test binary with simulations.
var (
	FirstSeed = flag.Uint64("simseed", 1, "first seed of the simulations of whole nodes")
	SeedCount = flag.Uint64("simseeds", 0, "number of seeds to simulate, one after the other; 0 is a few")
	logFolder = flag.String("simlogs", "", "directory for the nodes' logs of simulations that fail")
)
