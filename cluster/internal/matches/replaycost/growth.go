package replaycost

import (
	"math"
	"slices"
)

// growth estimates how fast a state keeps growing. A state also grows once, as when players join or the history for lag
// compensation fills, and it swings with the messages that wait. So only what shows both since the first window and in
// the latest ones counts, and each window stands for its smallest state. The zero value is ready. Pure.
type growth struct {
	windows int
	first   int               // bytes in the first window
	latest  [watchWindows]int // bytes, oldest first
}

// add takes the size of the smallest state of a window, in bytes.
func (g *growth) add(size int) {
	if g.windows++; g.windows == 1 {
		g.first = size
	}
	copy(g.latest[:], g.latest[1:])
	g.latest[len(g.latest)-1] = size
}

// perWindow returns the bytes by which the state grows in each window, or infinity while too few have been added.
func (g *growth) perWindow() float64 {
	const half = watchWindows / 2
	if g.windows < watchWindows {
		return math.Inf(1)
	}
	overall := float64(g.latest[watchWindows-1]-g.first) / float64(g.windows-1)
	lately := float64(slices.Min(g.latest[half:])-slices.Min(g.latest[:half])) / half
	return max(0, min(overall, lately))
}
