package guard

import (
	"slices"
	"testing"
)

// nextOfMarks is the step that the disks allow a node: a mark is synced, its owner acts on it, or the process that has
// succeeded an owner reads it.
func (m *model) nextOfMarks(w world, g *Guard) (input, bool) {
	mark := m.hists.All[w.hist].marks[g.list.Epoch]
	switch {
	case !m.opt.pair:
		return 0, false
	case g.marking() && mark == 0:
		return mkInput(inSync, 0), true
	case g.marking():
		return mkInput(inMarked, 0), true
	case !g.Orphaned():
		return 0, false
	case m.opt.wraps&restores != 0:
		mark = 0
	}
	ended := w.dead>>(g.list.Owner[1]-'0')&1 == 1
	return mkInput(inInherit, mark), ended || m.opt.wraps&skipsLock != 0
}

// pairs is a model that begins with two members, and in which an owner may end at any moment.
func pairs(nodes int, changes uint32) modelOptions {
	return modelOptions{nodes: nodes, epochs: changes, inputs: 2, ballots: 2, plans: 1, pair: true, ends: true}
}

func TestModelOfTwoNodes(t *testing.T) {
	if testing.Short() {
		t.Skip("model check: make test-long")
	}
	t.Run("one change", func(t *testing.T) {
		o := pairs(3, 1)
		o.slow, o.drops = true, true
		explore(t, o, " promote", " alone", " hand-over", " standby", " witness")
	})
	t.Run("four changes", func(t *testing.T) {
		o := pairs(2, 4)
		o.plans = 2
		explore(t, o, " alone adopt hand-over promote", " hand-over alone adopt promote")
	})
	t.Run("a third node comes or goes", func(t *testing.T) {
		o := pairs(3, 3)
		o.inputs = 1
		o.plans = 2
		o.only = newWitness | dropsWitness
		explore(t, o, " witness witness promote", " promote adopt alone")
	})
	t.Run("any crash is survived", func(t *testing.T) {
		o := planned(handsOver|newWitness|newStandby, 1)
		o.nodes, o.pair = 3, true
		explore(t, o, " hand-over", " witness", " standby")
	})
}

func TestModelCatchesBrokenMarks(t *testing.T) {
	if testing.Short() {
		t.Skip("model check: make test-long")
	}
	for name, breakIt := range map[string]func(*modelOptions){
		"the owner acts before the sync":  func(o *modelOptions) { o.wraps = skipsSync },
		"marks are read without the lock": func(o *modelOptions) { o.wraps = skipsLock },
		"marks are read from a backup":    func(o *modelOptions) { o.wraps = restores },
		"only a list of one is marked":    func(o *modelOptions) { o.violation = marksOnlyAlone },
		"a standby inherits without its copy": func(o *modelOptions) {
			o.violation = noBase | startsEarly
			o.drops, o.plans = true, 0
		},
	} {
		t.Run(name, func(t *testing.T) {
			o := pairs(3, 1)
			breakIt(&o)
			bad := newModel(o).run()
			if bad == "" {
				t.Fatal("not caught")
			}
			t.Log(bad)
		})
	}
}

// orphan returns the standby of two, which holds five entries of epoch 2 and has lost its owner at time 0.
func orphan(t *testing.T) *Guard {
	t.Helper()
	g, err := Join(Config{Self: "n1", Match: "m"}, List{Epoch: 1, Since: 1, Owner: "n0"})
	if err != nil {
		t.Fatal(err)
	}
	l := List{Epoch: 2, Since: 1, Prev: 1, Owner: "n0", Standby: "n1"}
	g.Receive(0, "n0", &Message{Kind: KindDecided, Epoch: 2, List: l})
	g.Held(0, 1, 5, 0)
	g.Down(0, "n0", EOF)
	return g
}

func TestOrphanWaitsForAsLongAsItIsTold(t *testing.T) {
	for _, patience := range []int64{0, 600_000} {
		g, now := orphan(t), int64(0)
		g.SetPatience(patience)
		for g.Orphaned() {
			now = g.Deadline()
			g.Tick(now)
		}
		if want := patience + g.cfg.LostAfter; now != want || g.Role() != RoleNone {
			t.Errorf("has role %d after %d ms, want none after %d", g.Role(), now, want)
		}
	}
}

func TestInheritIsIgnored(t *testing.T) {
	for name, inherit := range map[string]func(*Guard){
		"of another epoch": func(g *Guard) { g.Inherit(1, 1, Value{}) },
		"malformed":        func(g *Guard) { g.Inherit(1, 2, Value{Owner: "a b"}) },
		"the owner is back": func(g *Guard) {
			g.Up(1, "n0")
			g.Inherit(1, 2, Value{})
		},
		"the node is about to exit": func(g *Guard) {
			g.Abstain(1, true)
			g.Inherit(1, 2, Value{})
		},
	} {
		g := orphan(t)
		inherit(g)
		if g.Role() != RoleStandby || g.List().Epoch != 2 {
			t.Errorf("%s: has role %d in %+v", name, g.Role(), g.List())
		}
	}
}

func TestHeirReleasesNothingUntilItHasLookedForAStandby(t *testing.T) {
	g := orphan(t)
	releases := func() bool {
		return slices.ContainsFunc(g.Actions(), func(a Action) bool { return a.Kind == ActRelease })
	}
	g.Inherit(1, 2, Value{})
	g.Logged(2, 6)
	if g.Role() != RoleOwner || releases() {
		t.Fatalf("has role %d, or releases at once", g.Role())
	}
	g.AwaitStandby(3, false)
	if !releases() {
		t.Fatal("releases nothing")
	}
}
