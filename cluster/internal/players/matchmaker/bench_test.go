package matchmaker

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
	"time"
)

// crowd makes tickets with normal skills; parties of 1 to largest, three regions with one or two of them near.
func crowd(rng *rand.Rand, n, largest int) []Request {
	regions := []string{"as", "eu", "us"}
	out := make([]Request, n)
	for i := range out {
		r := Request{ID: fmt.Sprintf("ticket-%d", i), Game: "arena"}
		home, mean := rng.IntN(3), 1500+300*rng.NormFloat64()
		for j := range 1 + rng.IntN(largest) {
			p := Player{ID: fmt.Sprintf("player-%d-%d", i, j), Skill: mean + 50*rng.NormFloat64()*float64(min(j, 1)), Latency: make(map[string]int)}
			for k, region := range regions {
				p.Latency[region] = 20 + rng.IntN(30) + 60*((k-home+3)%3)
			}
			r.Players = append(r.Players, p)
		}
		out[i] = r
	}
	return out
}

func versus(size int) QueueRules {
	r := DefaultRules()
	r.Size, r.Teams = size, 2
	return r
}

// TestBalance: 1,000 players of normal skills, alone and in parties, in matches of 16: nearly all are placed, and the
// teams differ by less than 50 in their mean skills.
func TestBalance(t *testing.T) {
	for _, largest := range []int{1, 4} {
		rng := rand.New(rand.NewPCG(1, uint64(largest)))
		q := New("q", versus(16), "n1")
		players, seated, matches, uneven, spread, totals := 0, 0, 0, 0.0, 0.0, 0.0
		for _, r := range crowd(rng, 10_000, largest) {
			if players+len(r.Players) > 1000 {
				break
			}
			for i := range r.Players {
				r.Players[i].Latency = nil
			}
			add(t, q, start, r)
			players += len(r.Players)
		}
		for s := range 5 {
			for _, p := range cycle(q, sec(float64(s))) {
				seated += len(p.Seats)
				matches++
				uneven += p.Uneven
				totals += 8 * p.Uneven
				spread += p.Spread
			}
		}
		n := float64(matches)
		t.Logf("parties of 1 to %d: %d of %d players in %d matches within 5 s; mean difference of the teams' means %.2f, of their sums %.1f; spread %.0f",
			largest, seated, players, matches, uneven/n, totals/n, spread/n)
		if uneven/n >= 50 || seated < players*97/100 {
			t.Errorf("parties of 1 to %d: %d of %d seated, difference %.1f", largest, seated, players, uneven/n)
		}
	}
}

func benchCycle(b *testing.B, n, largest int, rules QueueRules) {
	rng := rand.New(rand.NewPCG(2, 2))
	benchRequests(b, crowd(rng, n, largest), rules)
}

func benchRequests(b *testing.B, requests []Request, rules QueueRules) {
	q := New("q", rules, "n1")
	for _, r := range requests {
		add(b, q, start, r)
	}
	made := 0
	b.ReportAllocs()
	for b.Loop() {
		made = len(cycle(q, sec(1)))
		b.StopTimer()
		for _, p := range q.sortedProposals() {
			if err := q.Reject(p.id); err != nil {
				b.Fatal(err)
			}
		}
		b.StartTimer()
	}
	b.ReportMetric(float64(made), "matches/cycle")
	b.ReportMetric(float64(b.Elapsed().Microseconds())/1000/float64(b.N), "ms/cycle")
}

func BenchmarkCycleAllMatch(b *testing.B)   { benchCycle(b, 10_000, 1, versus(16)) }
func BenchmarkCycleParties(b *testing.B)    { benchCycle(b, 10_000, 4, versus(16)) }
func BenchmarkCycleDuels(b *testing.B)      { benchCycle(b, 10_000, 1, versus(2)) }
func BenchmarkCycleLargeMatch(b *testing.B) { benchCycle(b, 10_000, 4, versus(200)) }
func BenchmarkCycleThousands(b *testing.B)  { benchCycle(b, 10_000, 4, versus(MostSize)) }
func BenchmarkCycleNobodyNear(b *testing.B) {
	r := versus(16)
	r.Skill = Window{Start: 0.02}
	benchCycle(b, 10_000, 4, r)
}
func BenchmarkCycleNobodyPacks(b *testing.B) { benchUnpackable(b) }

// BenchmarkPass compares a cycle of five against five without the settings of competitive queues, and with all of them.
// With a scarce role, most tickets find no match.
func BenchmarkPass(b *testing.B) {
	all := versus(10)
	all.Roles = map[string]int{"tank": 1, "healer": 1, "damage": 3}
	all.Choices = map[string][]string{"map": {"dust", "mill", "port", "yard"}, "mode": {"flag", "hill"}}
	all.MaxParty, all.EvenParties, all.BotsAfter, all.ReadyCheck = 3, true, time.Minute, 20*time.Second
	for _, n := range []int{10_000, 100_000} {
		for _, largest := range []int{1, 3} {
			name := fmt.Sprintf("tickets=%d/party=%d/", n, largest)
			b.Run(name+"plain", func(b *testing.B) { benchCycle(b, n, largest, versus(10)) })
			b.Run(name+"all", func(b *testing.B) { benchRequests(b, choosyCrowd(n, largest, 0), all) })
			b.Run(name+"scarce", func(b *testing.B) { benchRequests(b, choosyCrowd(n, largest, 0.8), all) })
		}
	}
}

// choosyCrowd is a crowd with roles and maps. A share of its players take only damage.
func choosyCrowd(n, largest int, onlyDamage float64) []Request {
	rng := rand.New(rand.NewPCG(2, 2))
	requests := crowd(rng, n, largest)
	seats, places := []string{"tank", "healer", "damage", "damage", "damage"}, []string{"dust", "mill", "port", "yard"}
	for _, r := range requests {
		order, first := rng.Perm(len(seats)), rng.IntN(len(places))
		r.Players[0].Choices = map[string][]string{"map": places[first : first+1+rng.IntN(len(places)-first)]}
		damage := rng.Float64() < onlyDamage
		for i := range r.Players {
			r.Players[i].Roles = slices.Compact([]string{seats[order[i]], seats[rng.IntN(len(seats))]})
			if damage {
				r.Players[i].Roles = []string{"damage"}
			}
		}
	}
	return requests
}

// benchUnpackable has parties of three alone, crowded in skill, for teams of four: the worst that a cycle meets.
func benchUnpackable(b *testing.B) {
	rng := rand.New(rand.NewPCG(3, 3))
	q := New("q", versus(8), "n1")
	for _, r := range crowd(rng, 10_000, 1) {
		for i := range 2 {
			p := r.Players[0]
			p.ID += fmt.Sprint("-", i)
			r.Players = append(r.Players, p)
		}
		add(b, q, start, r)
	}
	for b.Loop() {
		if made := cycle(q, sec(1)); len(made) > 0 {
			b.Fatal("matches of what cannot be packed")
		}
	}
	b.ReportMetric(float64(b.Elapsed().Microseconds())/1000/float64(b.N), "ms/cycle")
}

func BenchmarkExplain(b *testing.B) {
	q := New("q", versus(16), "n1")
	for _, r := range crowd(rand.New(rand.NewPCG(2, 2)), 10_000, 1) {
		add(b, q, start, r)
	}
	for b.Loop() {
		q.Explain(sec(1), "ticket-77")
	}
}

// BenchmarkMemory prints what a waiting ticket of one player with three regions and an attribute costs, indexes included.
func BenchmarkMemory(b *testing.B) {
	for b.Loop() {
		var before, after runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&before)
		q := New("q", versus(16), "n1")
		for _, r := range crowd(rand.New(rand.NewPCG(2, 2)), 10_000, 1) {
			r.Players[0].Attributes = map[string]string{"mode": "ctf"}
			add(b, q, start, r)
		}
		runtime.GC()
		runtime.ReadMemStats(&after)
		b.ReportMetric(float64(int64(after.HeapAlloc)-int64(before.HeapAlloc))/10_000, "B/ticket")
		runtime.KeepAlive(q)
	}
}
