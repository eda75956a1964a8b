package balance

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
)

// model is a region whose nodes all plan at once, from loads that are up to five rounds old.
type model struct {
	nodes   []Node
	matches [][]Match
	moves   int
}

// add adds a node with matches of some weights.
func (c *model) add(limit int, weights ...float64) *model {
	x := Node{ID: strconv.Itoa(len(c.nodes)), Limit: limit}
	var matches []Match
	for i, w := range weights {
		x, matches = x.With(1, w), append(matches, Match{fmt.Sprint(x.ID, "/", i), w, "", func(string) int { return 0 }})
	}
	c.nodes, c.matches = append(c.nodes, x), append(c.matches, matches)
	return c
}

func small(n int) []float64 { return slices.Repeat([]float64{1}, n) }

// run plays rounds until nothing moves any more. A match rests for 60 rounds after a move, as on a node.
func (c *model) run(t *testing.T, rng *rand.Rand) {
	t.Helper()
	const rest = 60
	var past [][]Node
	came, restsUntil := map[string]int{}, map[string]int{}
	for round, last := 0, 0; round < last+rest+10; round++ {
		if round > 2000 {
			t.Fatalf("matches still move: %v", c.nodes)
		}
		past = append(past, slices.Clone(c.nodes))
		for _, from := range rng.Perm(len(c.nodes)) {
			others := slices.Delete(slices.Clone(past[max(0, round-rng.IntN(6))]), from, from+1)
			rests := func(m Match) bool { return round < restsUntil[m.ID] }
			movable := slices.DeleteFunc(slices.Clone(c.matches[from]), rests)
			moves := Plan(past[round][from], others, movable)
			if len(moves) > 1+len(c.matches[from])/100 {
				t.Fatalf("%d of %d matches move at once", len(moves), len(c.matches[from]))
			}
			for _, move := range moves {
				to, _ := strconv.Atoi(move.To)
				i := slices.IndexFunc(c.matches[from], func(m Match) bool { return m.ID == move.Match })
				m := c.matches[from][i]
				if !Improves(move.From, c.nodes[to], m.Weight) {
					continue
				}
				if was, ok := came[m.ID]; ok && was == to {
					t.Fatalf("match %s goes back from node %d to %d: %v", m.ID, from, to, c.nodes)
				}
				m.Sender = c.nodes[from].ID
				c.nodes[from], c.nodes[to] = c.nodes[from].With(-1, m.Weight), c.nodes[to].With(1, m.Weight)
				c.matches[from], c.matches[to] = slices.Delete(c.matches[from], i, i+1), append(c.matches[to], m)
				if c.nodes[to].Count > c.nodes[to].Limit {
					t.Fatalf("a node is filled beyond its limit: %v", c.nodes[to])
				}
				came[m.ID], restsUntil[m.ID], last = from, round+rest, round
				c.moves++
			}
		}
	}
}

func TestLoadsEvenOut(t *testing.T) {
	crowd := new(model)
	for range 30 {
		crowd.add(1000, small(20)...)
	}
	for name, x := range map[string]struct {
		*model
		low, high float64 // bounds of the loads in the end
		moves     int     // at most
	}{
		"a deploy":         {new(model).add(1000, small(18)...).add(1000).add(1000), 5, 7, 12},
		"nearly even":      {new(model).add(1000, small(100)...).add(1000, small(86)...), 86, 100, 0},
		"many senders":     {crowd.add(1000), 17, 20, 17},
		"one huge match":   {new(model).add(1000, 50).add(1000), 0, 50, 0},
		"two huge matches": {new(model).add(1000, 50, 50).add(1000), 50, 50, 1},
		"huge and small":   {new(model).add(1000, append(small(10), 50)...).add(1000), 10, 50, 10},
		"thousands":        {new(model).add(8000, small(3000)...).add(8000).add(8000), 900, 1120, 2000},
		"a small new node": {new(model).add(900, small(100)...).add(100), 10, 90, 10},
		"a large new node": {new(model).add(100, small(100)...).add(900), 46, 54, 50},
		"beyond the limit": {new(model).add(10, small(15)...).add(100, small(15)...), 10, 20, 5},
	} {
		t.Run(name, func(t *testing.T) {
			x.run(t, rand.New(rand.NewPCG(1, 0)))
			outside := func(n Node) bool { return n.Load < x.low || n.Load > x.high }
			if slices.ContainsFunc(x.nodes, outside) || x.model.moves > x.moves {
				t.Errorf("%v after %d moves", x.nodes, x.model.moves)
			}
		})
	}
}

func TestRandomRegionsComeToRest(t *testing.T) {
	for seed := range uint64(200) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			rng, c, total, largest := rand.New(rand.NewPCG(seed, 0)), new(model), 0, 1.0
			unequal, mixed := seed&1 != 0, seed&2 != 0
			for range 2 + rng.IntN(9) {
				limit, weights := 1000, small(rng.IntN(2)*rng.IntN(80))
				if unequal {
					limit = 20 << rng.IntN(5)
				}
				for i := range weights {
					if mixed && rng.IntN(10) == 0 {
						weights[i] = float64(2 + rng.IntN(30))
						largest = max(largest, weights[i])
					}
				}
				total += len(weights)
				c.add(limit, weights...)
			}
			if c.run(t, rng); c.moves > total*3/2 {
				t.Errorf("%d moves of %d matches", c.moves, total)
			}
			for _, a := range c.nodes {
				for _, b := range c.nodes {
					if b.Limit >= a.Limit && b.Count < b.Limit && a.Load-b.Load > max(2*largest, 0.15*a.Load) {
						t.Fatalf("%v and %v stay uneven", a, b)
					}
				}
			}
		})
	}
}

func TestPlanTakesTheCheapestMoveThatIsAllowed(t *testing.T) {
	match := func(id string, cost int) Match {
		costs := map[string]int{"empty": -1, "light": cost}
		return Match{ID: id, Weight: 1, Cost: func(to string) int { return costs[to] }}
	}
	from := Node{"busy", 9, 9, 100}
	got := Plan(from, []Node{{"light", 2, 2, 100}, {"empty", 0, 0, 100}},
		[]Match{match("a", 4), match("b", 1), match("c", -1)})
	if want := []Move{{"b", "light", from}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
