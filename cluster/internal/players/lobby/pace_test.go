package lobby

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// launch is a crowd of players who each want a seat. Times are in seconds, and pairs are ranges.
type launch struct {
	seats, ramp    int // half of the seats open at once, and the others during the ramp
	added          int // seats that open halfway through
	match          [2]int
	rate, arrivals int // players a second, and for how long
	patience       [2]int
	length         int
}

// run returns the share of the served players' estimates that were right within a factor of 2, or 5 s, and the share of
// those who waited for a minute that had one 10 s or more before their turn.
func (c launch) run(seed uint64) (good, told float64) {
	type player struct {
		Waiter
		came, leaves int
		estimates    [][2]int // when, and what
	}
	rng, m := rand.New(rand.NewPCG(seed, 0)), NewMatcher("t")
	draw := func(r [2]int) int { return r[0] + rng.IntN(r[1]-r[0]+1) }
	opens := map[int]int{0: c.seats / 2, c.length / 2: c.added}
	for range c.seats / 2 {
		opens[rng.IntN(c.ramp+1)]++
	}
	var waiting []*player
	var estimates, long float64
	for s, free := 0, 0; s < c.length; s++ {
		now := time.Unix(int64(1000+s), 0)
		for i := 0; i < c.rate && s < c.arrivals; i++ {
			in := Waiter{Need: NewNeed("room", "tag", nil), Player: fmt.Sprint(s, " ", i)}
			waiting = append(waiting, &player{Waiter: in, came: s, leaves: s + draw(c.patience)})
		}
		free += opens[s]
		waiting = slices.DeleteFunc(waiting, func(p *player) bool {
			switch {
			case s >= p.leaves:
				p.Outcome = Gone
			case free > 0:
				p.Outcome, free = Served, free-1
				opens[s+draw(c.match)]++
				for _, e := range p.estimates {
					estimates++
					if took := s - e[0]; max(took-e[1], e[1]-took) <= max(5, min(took, e[1])) {
						good++
					}
				}
				if s-p.came >= 60 {
					long++
					if len(p.estimates) > 0 && s-p.estimates[0][0] >= 10 {
						told++
					}
				}
			case (s-p.came)%3 != 0:
				return false
			}
			spot := m.Wait(now, "n", p.Waiter)
			if spot == nil {
				return true
			}
			p.Since = spot.Since
			if spot.Estimate > 0 {
				p.estimates = append(p.estimates, [2]int{s, int(spot.Estimate.Seconds())})
			}
			return false
		})
		m.Recount(now)
	}
	return good / max(1, estimates), told / max(1, long)
}

func TestEstimatesAreHonest(t *testing.T) {
	if testing.Short() {
		t.Skip("takes some seconds")
	}
	patient := [2]int{9999, 9999}
	for name, c := range map[string]launch{
		"steady":           {40, 0, 0, [2]int{10, 70}, 5, 80, patient, 400},
		"giving up":        {12, 12, 0, [2]int{12, 12}, 10, 200, [2]int{20, 80}, 200},
		"one timeout":      {30, 10, 0, [2]int{20, 40}, 10, 240, [2]int{90, 90}, 240},
		"waves":            {40, 0, 0, [2]int{30, 30}, 13, 30, patient, 320},
		"waves, giving up": {60, 15, 0, [2]int{45, 47}, 10, 300, [2]int{30, 150}, 300},
		"gradual start":    {100, 25, 0, [2]int{110, 130}, 30, 20, patient, 700},
		"long matches":     {100, 25, 0, [2]int{540, 660}, 2, 300, patient, 3200},
		"few seats":        {4, 0, 0, [2]int{20, 100}, 1, 60, patient, 900},
		"more nodes":       {30, 10, 30, [2]int{30, 90}, 3, 160, patient, 600},
	} {
		want := 0.8
		if c.added > 0 {
			want = 0.75 // the estimates from before the capacity doubles count too
		}
		for seed := range uint64(3) {
			good, told := c.run(seed)
			t.Logf("%s: %.2f of the estimates were good, and %.2f of the players had one", name, good, told)
			if good < want || told < 0.9 {
				t.Errorf("%s, seed %d: want %v and 0.9", name, seed, want)
			}
		}
	}
}
