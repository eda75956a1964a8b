package loop

import (
	"fmt"
	"testing"
)

func TestWorldForgetsItsVisitors(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, l := startMarket(t, nil)
		for i := range 3 * forgetBatch {
			a := who(fmt.Sprint("v", i))
			a.Who.Lease = uint64(100 + i)
			ok(t, m.Leave(enter(t, m, a.Who.ID, a)))
			if wait(1); len(m.Info().Leavers) > forgetBatch+10 {
				t.Fatalf("%d leavers", len(m.Info().Leavers))
			}
		}
		ok(t, m.Leave(l))
		if wait(32); len(m.Info().Leavers) > 0 {
			t.Errorf("the empty world remembers %v", m.Info().Leavers)
		}
	})
}

func TestForgetLeavesNothingOfAPlayer(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startMarket(t, nil)
		b, c := who("b"), who("c")
		b.Who.Lease, c.Who.Lease = 8, 9
		enter(t, m, "b", b)
		seated := enter(t, m, "c", c)
		ok(t, m.Kick("b", "bye"))
		wait(1)
		ok(t, m.Forget("b", ""))
		ok(t, m.Forget("c", "deleted"))
		wait(2)
		if i := m.Info(); len(i.Leavers)+len(i.Removed) > 0 || len(i.Present) != 1 || seated.why != "deleted" {
			t.Errorf("leavers %v, kicked %v, present %v; the link is %+v", i.Leavers, i.Removed, i.Present, seated)
		}
	})
}
