package replaycost

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

func TestAllowanceBoundsTheLoadsOfAFailover(t *testing.T) {
	a, slow := Allowance{Cores: 2}, usage{load: 20 * ms}
	admitted := 0
	for a.admit(fmt.Sprint(admitted), slow, ms) {
		admitted++
	}
	if admitted != 5 || a.Used() != 1 {
		t.Errorf("%d matches use %v", admitted, a.Used())
	}
	if !a.renew("taken over", slow) || !a.admit("on a disk", usage{rate: 1}, ms) {
		t.Error("the loads refuse a match that has switched, or has no standby")
	}
}

func TestAllowanceBoundsTheRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var a Allowance
		admitted := 0
		for a.admit(fmt.Sprint(admitted), usage{rate: maxNearRate}, ms) {
			admitted++
		}
		if admitted != admittedRate/maxNearRate || a.Used() != 0.75 {
			t.Fatalf("%d matches use %v", admitted, a.Used())
		}
		time.Sleep(reportEvery)
		kept := 0
		for i := range admitted {
			if a.renew(fmt.Sprint(i), usage{rate: 2 * maxNearRate}) {
				kept++
			}
		}
		if kept != nodeRate/(2*maxNearRate) || a.Used() != 1 {
			t.Errorf("at twice the rate, %d matches use %v", kept, a.Used())
		}
		time.Sleep(reportLasts + time.Second)
		if a.Used() != 0 {
			t.Errorf("matches that have ended use %v", a.Used())
		}
	})
}

func TestLightMatchesLeaveRoomForHeavyOnes(t *testing.T) {
	for _, u := range []usage{{rate: admittedRate / 100}, {load: loadPerCore / 100}} {
		var a Allowance
		admitted := 0
		for _, c := range []struct {
			logic time.Duration
			want  int
		}{{50 * µs, 50}, {ms, 100}} {
			for a.admit(fmt.Sprint(admitted), u, c.logic) {
				admitted++
			}
			if admitted != c.want {
				t.Errorf("%+v: %d are admitted after those with %v of logic", u, admitted, c.logic)
			}
		}
	}
}

func TestSomeLightMatchesOfEachGameKeepTheirReplay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var a Allowance
		for range 5 {
			if !a.keeps("duel", "a") || !a.keeps("duel", "b") || a.keeps("duel", "c") || !a.keeps("race", "d") {
				t.Fatalf("kept: %v", a.kept)
			}
			time.Sleep(reportEvery + time.Second)
		}
		a.keeps("duel", "b")
		time.Sleep(reportEvery)
		if !a.keeps("duel", "c") || a.keeps("duel", "e") {
			t.Errorf("after one has ended, kept: %v", a.kept)
		}
	})
}

// This takes minutes if each report goes through all others.
func TestAllowanceOfManyLightMatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const matches = 40_000
		a, light := Allowance{Cores: 4}, usage{nodeRate / 2 / matches, 2 * µs}
		for i := range matches {
			a.admit(fmt.Sprint(i), light, ms)
		}
		for _, want := range []float64{0.5, 0.5, 0.25} { // half of them have ended
			time.Sleep(reportEvery)
			for i := range matches / 2 {
				a.renew(fmt.Sprint(i), light)
			}
			if a.Used() != want {
				t.Errorf("they use %v, want %v", a.Used(), want)
			}
		}
	})
}
