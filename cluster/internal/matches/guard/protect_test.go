package guard

import (
	"fmt"
	"slices"
	"testing"
)

// crashes kills each node of a world in turn, with all that it has on the wire, and asks the others for progress.
func (m *model) crashes(w world) string {
	promised := slices.ContainsFunc(m.hists.All[w.hist].acked[:], func(log string) bool { return log != "" })
	for i := range m.opt.nodes {
		g := m.nodes[w.n[i]].g
		promised = promised || g.owning && g.Record().Protected
	}
	for i := range m.opt.nodes {
		g := m.nodes[w.n[i]].g
		onlyTwo := g.pairs || g.list.Standby != "" && !g.list.voted()
		if g.owning && (!promised || onlyTwo && !m.opt.pair) {
			continue // nobody has seen the match, or it has only two nodes and no marks
		}
		after := w
		after.msgs = m.sets.Of(slices.DeleteFunc(slices.Clone(m.sets.All[w.msgs]), func(id uint32) bool {
			return int(m.msgs.All[id].from) == i
		}))
		after, _ = m.move(after, label{uint8(i), mkInput(inEnd, 0)})
		if m.survived[after] {
			continue
		}
		if bad := m.progress(after) + m.failure; bad != "" {
			return fmt.Sprintf("after the crash of n%d: %s", i, bad)
		}
		m.survived[after] = true
	}
	return ""
}

// planned is a model without faults, in every state of which any one node may crash.
func planned(only plan, changes uint8) modelOptions {
	return modelOptions{
		nodes: 4, epochs: uint32(changes), inputs: 2, ballots: 2, plans: changes, only: only,
		slow: true, calm: true, steady: true, crashes: true,
	}
}

func TestModelOfPlannedSteps(t *testing.T) {
	if testing.Short() {
		t.Skip("model check: make test-long")
	}
	t.Run("birth", func(t *testing.T) {
		o := planned(0, 0)
		o.newborn = true
		explore(t, o, "")
	})
	t.Run("each step", func(t *testing.T) {
		explore(t, planned(0, 1), " standby", " witness", " move", " hand-over")
	})
	t.Run("the witness takes a copy", func(t *testing.T) {
		explore(t, planned(promotesWitness, 1), " standby", " move")
	})
	t.Run("the witness is dropped", func(t *testing.T) { explore(t, planned(dropsWitness, 1), " witness") })
	t.Run("two steps", func(t *testing.T) {
		explore(t, planned(newStandby|migrates|handsOver|promotesWitness, 2), " hand-over standby", " move standby")
	})
}

func TestModelCatchesUnprotectedSteps(t *testing.T) {
	if testing.Short() {
		t.Skip("model check: make test-long")
	}
	for name, breakIt := range map[string]func(*modelOptions){
		"the first frame does not wait":      func(o *modelOptions) { o.newborn, o.wraps = true, startsAlone },
		"the old owner drops its copy":       func(o *modelOptions) { o.wraps = dropsAtStop },
		"a standby is named before it can":   func(o *modelOptions) { o.violation = namesEarly },
		"only the owner tells of a new list": func(o *modelOptions) { o.violation = noRelay },
	} {
		t.Run(name, func(t *testing.T) {
			o := planned(0, 1)
			breakIt(&o)
			bad := newModel(o).run()
			if bad == "" {
				t.Fatal("not caught")
			}
			t.Log(bad)
		})
	}
}

func TestAwaitStandbyEnds(t *testing.T) {
	for name, end := range map[string]func(*sim){
		"no candidate": func(s *sim) { s.nodes[0].g.AwaitStandby(s.now, false) },
		"timeout":      func(s *sim) { s.run(s.nodes[0].g.cfg.Learn) },
	} {
		s := newSim(t, 1, 1, Config{})
		s.nodes[0].g.AwaitStandby(s.now, true)
		s.run(1000)
		if len(s.shown) > 0 {
			t.Fatalf("%d entries were released without a standby", len(s.shown))
		}
		end(s)
		s.nodes[0].act()
		if len(s.shown) != len(s.nodes[0].log) {
			t.Errorf("%s: %d of %d entries are released", name, len(s.shown), len(s.nodes[0].log))
		}
	}
}

// A candidate that stops following just when it has caught up holds the players back for a few ticks only.
func TestStuckCandidateDoesNotBlockReleases(t *testing.T) {
	s := newSim(t, 1, 3, Config{})
	n := s.protected(300)
	s.run(200)
	n.g.newS = candidate{id: "stuck", enlisted: true, holds: true, index: n.g.released - 1}
	s.gaps = 0
	s.run(500)
	if s.gaps < 2*simTick || s.gaps > 6*simTick || n.g.list.Has("stuck") {
		s.fatalf("gap of %d ms, list %+v", s.gaps, n.g.list)
	}
}
