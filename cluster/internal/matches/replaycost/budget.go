package replaycost

// A Budget bounds the differences that a replayed match stores for single ticks, by the limits of a match that switches
// to them. The zero value is ready, and has the bytes of one second. Pure; not safe for concurrent use.
type Budget struct {
	spent int // bytes that the ticks since have not made up for
}

// Tick notes that a tick has passed, at a tick rate.
func (b *Budget) Tick(hz int) { b.spent = max(0, b.spent-maxRate/hz) }

// Allows reports whether there is room for a difference of a state with so many bytes.
func (b *Budget) Allows(state int) bool { return state <= maxState && b.spent < maxRate }

// Spend takes the bytes of a difference, which may be more than are left.
func (b *Budget) Spend(bytes int) { b.spent += bytes }
