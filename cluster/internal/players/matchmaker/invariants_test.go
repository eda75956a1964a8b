package matchmaker

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"
)

func TestInvariantsHoldAfterEachStep(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := newWorld(drawRules(t))
		for range rapid.IntRange(1, 12).Draw(t, "steps") {
			w.step(t)
		}
	})
}

// step does one thing to the queue.
func (w *world) step(t *rapid.T) {
	w.now = w.now.Add(time.Duration(rapid.IntRange(0, 40_000).Draw(t, "ms")) * time.Millisecond)
	switch rapid.IntRange(0, 6).Draw(t, "step") {
	case 0, 1, 2:
		for range 3 {
			w.add(t)
		}
	case 3:
		w.settle(t, cycle(w.q, w.now))
	case 4:
		if w.n > 0 {
			w.q.Forget(fmt.Sprintf("t%d", rapid.IntRange(1, w.n).Draw(t, "ticket")))
		}
	case 5:
		b := Backfill{Match: rapid.SampledFrom([]string{"m1", "m2"}).Draw(t, "match"), Layout: w.o.rules.Layout,
			Open: slices.Clone(w.o.rules.Layout), Skill: 70, Region: rapid.SampledFrom([]string{"", "eu"}).Draw(t, "region")}
		if err := w.q.SetBackfill(w.now, b); err != nil {
			t.Fatal(err)
		}
	case 6:
		w.q.RemoveBackfill("m1")
	}
	invariants(t, w.q)
}

// invariants checks what must hold of any queue.
func invariants(t failer, q *Queue) {
	t.Helper()
	players, uses, groups := make(map[string]string), make(map[string]int), make(map[*group]int)
	held := make(map[string]int)
	for _, tk := range q.order {
		if tk.state == 0 {
			continue
		}
		if q.tickets[tk.id] != tk {
			t.Fatalf("ticket %s is not the one of its name", tk.id)
		}
		if (tk.state == Proposed) != (tk.proposal != "") || tk.live() != (tk.group != nil) {
			t.Fatalf("ticket %s: %+v", tk.id, *tk)
		}
		if !tk.live() {
			continue
		}
		groups[tk.group]++
		for _, l := range tk.reach {
			uses[q.regions.names[l.region]]++
		}
		for _, m := range tk.players {
			if was := players[m.id]; was != "" || q.players[m.id] != tk {
				t.Fatalf("player %s is in %s and %s", m.id, was, tk.id)
			}
			players[m.id] = tk.id
		}
		if tk.state == Proposed {
			held[tk.proposal]++
		}
	}
	for id, p := range q.proposals {
		if held[id] != len(p.seats) || len(p.seats) == 0 {
			t.Fatalf("proposal %s holds %d tickets of %d", id, held[id], len(p.seats))
		}
		delete(held, id)
	}
	for _, b := range q.backfills {
		groups[b.group]++
		if b.slot >= 0 {
			uses[b.Region]++
		}
	}
	for i, name := range q.regions.names {
		if uses[name] != q.regions.uses[i] {
			t.Fatalf("region %q: %d uses, counted as %d", name, uses[name], q.regions.uses[i])
		}
	}
	for g, n := range groups {
		if g.n != n || q.groups[g.key] != g {
			t.Fatalf("group %s: %d members, counted as %d", g.key, n, g.n)
		}
	}
	if len(held) > 0 || len(players) != len(q.players) || len(groups) != len(q.groups) {
		t.Fatalf("left over: %v, %d players for %d, %d groups for %d", held, len(q.players), len(players), len(q.groups), len(groups))
	}
}
