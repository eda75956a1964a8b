package matchmaker

import (
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"testing"
	"time"
)

// The same tickets give the same teams on every processor, also on one that fuses multiplication and addition.
func TestGoldenTeams(t *testing.T) {
	rng, sum, now := rand.New(rand.NewPCG(1, 2)), fnv.New64a(), time.Unix(1e9, 0)
	rules := DefaultRules()
	rules.Skill = Window{Any: true}
	for round := range 3000 {
		q, teams := New("q", rules, "p"), 2+round%3
		for i := range 8 * teams {
			p := Player{ID: fmt.Sprint("p", i), Skill: float64(rng.IntN(40)) * 50}
			if err := q.Add(now, Request{ID: p.ID, Size: 8 * teams, Teams: teams, Players: []Player{p}}); err != nil {
				t.Fatal(err)
			}
		}
		made, _ := q.Cycle(now)
		var seats []string
		for _, s := range made[0].Seats {
			seats = append(seats, fmt.Sprintf("{%s %s %d}", s.Player, s.Ticket, s.Team))
		}
		fmt.Fprint(sum, seats)
	}
	if got := sum.Sum64(); got != 0xe1f2ea0d156badb1 {
		t.Errorf("the teams hash to %#x", got)
	}
}

func TestMatchSettingsOfAQueue(t *testing.T) {
	for in, want := range map[string]string{
		`{ "a": [1, 2.50, "x y"],` + "\n" + ` "b": {} }`: `{"a":[1,2.50,"x y"],"b":{}}`, `"teams"`: `"teams"`, `7`: `7`,
	} {
		r, err := ParseRules([]byte(`{"queues": {"q": {"size": 4.0, "settings" : ` + in + ` , "rounds": 3}}}`))
		if q := r.For("q"); err != nil || string(q.Settings) != want || q.Size != 4 || q.Rounds != 3 {
			t.Errorf("%s: %+v, %v", in, q, err)
		}
	}
}
