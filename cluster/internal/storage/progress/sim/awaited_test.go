package sim

import (
	"strings"
	"testing"
	"time"
)

// leaveWithoutSave has "ga" play elsewhere, and then leave a turn-based match, which costs a coin.
func (w tables) leaveWithoutSave() (elsewhere *tab) {
	first := w.open("ga", "mail", "north")
	w.open("gb", "mail", "north")
	elsewhere = w.open("ga", "live", "south")
	elsewhere.send("spend 20")
	if err := w.owner(first.match).Host.Get(first.match).Remove("ga", "goodbye"); err != nil {
		w.T.Fatal(err)
	}
	w.Endure(5 * time.Second)
	w.want(80)
	return elsewhere
}

func TestSimLeaveWaitsForItsSave(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation")
	}
	for name, c := range map[string]struct {
		then func(w tables, elsewhere *tab)
		want int32
	}{
		"for a minute":         {func(w tables, _ *tab) { w.Endure(time.Minute) }, 78},
		"until it is free":     {func(w tables, elsewhere *tab) { w.finish(elsewhere) }, 79},
		"until the next entry": {func(w tables, _ *tab) { w.open("ga", "mail", "north").send("spend 10") }, 68},
	} {
		t.Run(name, func(t *testing.T) {
			atTables(t, 0, oneAndThree, func(w tables) {
				c.then(w, w.leaveWithoutSave())
				w.Endure(5 * time.Second)
				w.want(c.want)
			})
		})
	}
}

func TestSimMatchesThatWaitForEachOtherGoOn(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation")
	}
	atTables(t, 0, oneAndThree, func(w tables) {
		w.open("ga", "mail", "south")
		w.open("gb", "mail", "south").send("invest 30")
		w.open("gb", "mail", "north")
		w.open("ga", "mail", "north").send("invest 30")
		w.open("gb", "mail", "south")
		w.Endure(100 * time.Second)
		w.want(2100, 2100)
	})
}

func TestSimOnlyTheBuyerWaitsAfterTheEnd(t *testing.T) {
	atTables(t, 0, oneAndThree, func(w tables) {
		buyer, rival := w.open("ga", "live", "north"), w.open("gb", "live", "north")
		buyer.send("buy 1")
		if err := w.owner(buyer.match).Host.Get(buyer.match).Finish(nil); err != nil {
			w.T.Fatal(err)
		}
		w.Endure(11 * time.Second)
		if !strings.Contains(rival.end(), "finished") || buyer.end() != "" {
			w.Fail("the rival has ended with %q, and the buyer with %q", rival.end(), buyer.end())
		}
		w.Endure(5 * time.Second)
		w.want(107, 100)
		if buyer.end() != rival.end() {
			w.Fail("the buyer has ended with %q", buyer.end())
		}
	})
}

func TestSimRestartLeavesTheSaveWithItsBuyer(t *testing.T) {
	atTables(t, 0, []int{1}, func(w tables) {
		for _, name := range []string{"a", "b", "c", "d"} {
			w.open("ga", "mail", name)
		}
		buyer := w.open("ga", "live", "north")
		lease := w.owner(buyer.match).Host.Get(buyer.match).Info().Leases[0]
		buyer.send("buy 1")
		w.Boot(w.ShutDown(0, w.owner(buyer.match))[0])
		w.Endure(20 * time.Second)
		w.want(107)
		if w.owner(buyer.match).Host.Get(buyer.match).Info().Leases[0] != lease {
			w.Fail("another match has had the save")
		}
	})
}
