package host

import "testing"

// A node that was frozen wakes once, however long that took. So only wake-ups can use up the time of a call.
func TestOnlyWakeUpsInOneCallCount(t *testing.T) {
	w := &watched{limit: HangTime, overdue: make(chan uint64, 1)}
	s := hangs{watched: map[*watched]bool{w: true}}
	wake := func(times int) {
		for range times {
			s.check(closeWatch, false)
		}
	}
	allowed := int(HangTime / closeWatch)
	wake(2 * allowed) // outside the game, as while the log blocks
	for range 3 {
		w.Enter()
		wake(allowed)
		w.Leave()
	}
	if len(w.overdue) > 0 || s.check(closeWatch, false) != calmWatch {
		t.Fatal("a call that has returned in time is suspected")
	}
	w.Enter()
	wake(allowed + 1)
	w.Leave()
	if len(w.overdue) == 0 || w.GiveUp(<-w.overdue) {
		t.Error("the call is not overdue, or is given up although it has returned since")
	}
}
