package replaycost

import "testing"

func TestBudgetKeepsItsRate(t *testing.T) {
	const hz, seconds = 32, 100
	for _, size := range []int{10, maxRate / hz, 3000, maxState} {
		var b Budget
		spent := 0
		for range seconds * hz {
			b.Tick(hz)
			if b.Allows(maxState) {
				b.Spend(size)
				spent += size
			}
		}
		if least := min(size*hz, maxRate) * seconds; spent < least || spent > maxRate*(seconds+1)+size {
			t.Errorf("differences of %d bytes take %d bytes a second", size, spent/seconds)
		}
	}
	if new(Budget).Allows(maxState + 1) {
		t.Error("a large state is allowed")
	}
}
