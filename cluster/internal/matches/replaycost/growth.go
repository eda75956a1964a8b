package replaycost

import "slices"

// growth estimates how fast a state keeps growing. A state also grows once, as when players join or the history for lag
// compensation fills. So growth counts from the first time that the state has been steady. It also swings with the
// messages that wait, so each window stands for its smallest state. The zero value is ready. Pure.
type growth struct {
	windows int
	latest  [watchWindows]int // bytes, oldest first

	steady      bool // it has been
	base, since int  // its bytes at that time, and their window
}

// add takes the size of the smallest state of a window, in bytes. It reports whether the state grows by at most so many
// bytes in each window. That is false while too few have been added.
func (g *growth) add(size int, limit float64) (within bool) {
	g.windows++
	copy(g.latest[:], g.latest[1:])
	g.latest[len(g.latest)-1] = size
	if g.windows < watchWindows {
		return false
	}
	if !g.steady {
		older := g.latest[:watchWindows/2]
		g.base, g.since = slices.Min(older), g.windows-watchWindows+1
	}
	within = float64(max(0, size-g.base))/float64(g.windows-g.since) <= limit
	g.steady = g.steady || within
	return within
}
