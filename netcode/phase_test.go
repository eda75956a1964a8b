package netcode

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"
)

const testBudget = 2 * time.Millisecond

func planOf(matches []*placement) *phasePlan {
	p := &phasePlan{budget: testBudget, first: 5}
	for _, m := range matches {
		p.add(*m)
	}
	return p
}

func usedPhases(p *phasePlan) (used []int) {
	for phase, n := range p.count {
		if n > 0 {
			used = append(used, phase)
		}
	}
	return used
}

// A batch is filled before the next one is opened, as far from the others as possible.
func TestPlaceFillsBatches(t *testing.T) {
	p := planOf(nil)
	for range 80 {
		p.add(placement{phase: p.place(testBudget / 20), cost: testBudget / 20})
	}
	if got, want := usedPhases(p), []int{5, 13, 21, 29}; !slices.Equal(got, want) {
		t.Errorf("phases %v, want %v", got, want)
	}
	for range 2*phases - 4 {
		p.add(placement{phase: p.place(testBudget), cost: testBudget})
	}
	if slices.Min(p.work[:]) != slices.Max(p.work[:]) {
		t.Errorf("a full node's work is uneven: %v", p.work)
	}
}

func TestRebalanceMovesSlowMatchOut(t *testing.T) {
	matches := []*placement{{phase: 3, cost: 10 * time.Millisecond}}
	for range 20 {
		matches = append(matches, &placement{phase: 3, cost: testBudget / 20})
	}
	p := planOf(matches)
	if p.rebalance(matches); p.count[3] != 20 || matches[0].phase != 3+phases/2 {
		t.Errorf("matches per phase: %v", p.count)
	}
}

// Matches that came one by one from other nodes end up in few batches.
func TestRebalanceMergesScatteredMatches(t *testing.T) {
	var matches []*placement
	for i := range 2 * phases {
		matches = append(matches, &placement{phase: i % phases, cost: testBudget / 32})
	}
	for range 3 {
		planOf(matches).rebalance(matches)
	}
	if used := usedPhases(planOf(matches)); len(used) > 3 {
		t.Errorf("two batches of work use the phases %v", used)
	}
}

// With constant costs, rebalancing comes to rest, and leaves no batch too large while a phase is free.
func TestRebalanceSettles(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		most := rapid.SampledFrom([]int{50, 500, 9000}).Draw(t, "highest cost, us")
		matches := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) *placement {
			cost := time.Duration(rapid.IntRange(0, most).Draw(t, "us")) * time.Microsecond
			return &placement{phase: rapid.IntRange(0, phases-1).Draw(t, "phase"), cost: cost}
		}), 0, 300).Draw(t, "matches")
		for round := 0; ; round++ {
			before, p := *planOf(matches), planOf(matches)
			if p.rebalance(matches); *p != *planOf(matches) {
				t.Fatal("the plan does not match the placements")
			}
			if *p == before {
				break
			}
			if round == 10 {
				t.Fatal("matches still move after 10 rounds")
			}
		}
		p := planOf(matches)
		for phase, work := range p.work {
			if work > 2*testBudget && p.count[phase] > 1 && len(usedPhases(p)) < phases {
				t.Fatalf("%d matches with %v of work share phase %d", p.count[phase], work, phase)
			}
		}
	})
}

func TestTimingIgnoresStalls(t *testing.T) {
	start := time.Unix(0, 0)
	x := timing{estimate: 70, since: start}
	for i, c := range []struct{ after, sample, want time.Duration }{
		{time.Second, 20, 70}, // players may still be joining
		{settleTime, 20, 0}, {settleTime, 20, 20},
		{settleTime, 9000, 20}, {settleTime, 9000, 20}, {settleTime, 9000, 9000},
	} {
		if x.measure(c.sample, start.Add(c.after)); x.cost != c.want {
			t.Errorf("sample %d: cost %v, want %v", i, x.cost, c.want)
		}
	}
}

func TestStagedBatches(t *testing.T) {
	duel := placement{cost: 70 * time.Microsecond, writes: 20 * time.Microsecond}
	slow := placement{cost: 3 * time.Millisecond, writes: 20 * time.Microsecond}
	for name, c := range map[string]struct {
		duels, slow, cores int
		want               bool
	}{
		"full":                  {29, 0, 1, true},
		"full on four cores":    {116, 0, 4, true},
		"a lone match":          {1, 0, 1, false},
		"a core for each match": {29, 0, 32, false},
		"frames would be late":  {50, 0, 1, false},
		"beside a slow match":   {10, 1, 1, false},
	} {
		p := &phasePlan{}
		for range c.duels {
			p.add(duel)
		}
		for range c.slow {
			p.add(slow)
		}
		if got := p.staged(0, c.cores); got != c.want {
			t.Errorf("%s: staged is %v", name, got)
		}
	}
}
