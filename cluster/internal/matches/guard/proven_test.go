package guard

import (
	"fmt"
	"math/bits"
	"strings"
	"testing"
)

// With Config.Proven one list after the other is on record with a quorum of the cluster, and only what comes from the newest is shown. The model
// takes that as one place.

func onRecord(l *List) recorded {
	return recorded{Epoch: l.Epoch, Since: l.Since, Prev: l.Prev, Owner: l.Owner, Standby: l.Standby, Witness: l.Witness}
}

// eachProven tries what only happens with Config.Proven.
func (m *model) eachProven(w world, i int, try func(int, input)) {
	g := m.nodes[w.n[i]].g
	if !m.opt.proven || g.over {
		return
	}
	if bits.OnesCount8(w.dead) < m.opt.ends {
		try(i, mkInput(inEnd, 0))
	}
	for j, id := range m.ids {
		if w.dead>>j&1 == 1 && g.list.Has(id) && g.list.Has(g.cfg.Self) && g.link(id) != linkGone {
			try(i, mkInput(inGone, uint32(j)))
		}
	}
	if m.opt.impatient && !g.asked && g.mayGoAlone() {
		try(i, mkInput(inLost, 0))
	}
	if m.opt.replaced && !m.hists.All[w.hist].replaced {
		try(i, mkInput(inShow, 1))
	} else if m.opt.replaced {
		try(i, mkInput(inShow, 2))
	}
	if h := &m.hists.All[w.hist]; g.owning && !h.replaced && (g.released > uint32(len(h.shown)) || onRecord(&m.nodes[w.n[i]].at) != h.record) {
		try(i, mkInput(inShow, 0))
	}
}

// show puts an owner's list on record, and shows what it has released.
func (m *model) show(w world, i uint8, h *histRef) world {
	n := m.nodes[w.n[i]]
	l := onRecord(&n.at)
	if m.opt.wraps&showsFirst == 0 {
		if !l.Follows(h.record) {
			return w
		}
		h.edit().record = l
	}
	m.keeps(h, n)
	if log := n.log[:n.g.released]; len(log) > len(h.shown) {
		h.edit().shown, h.edit().said = log, l
		m.changes[fmt.Sprintf(" %s shows after %d ended", l.Owner, bits.OnesCount8(w.dead))]++
	}
	w.hist = m.hists.Of(*h.hist)
	return w
}

// record puts a new owner's list on record, unless there is a newer one than that from which it continues.
func (m *model) record(h *histRef, n *modelNode, c *Message) bool {
	l := onRecord(&c.List)
	if h.replaced || !l.Newest(h.record) {
		return false
	}
	m.keeps(h, n)
	next := c.List.Next(c.Value)
	h.edit().record = onRecord(&next)
	return true
}

// handOver gives what a node has of the match to the one that has taken its place: its copy, or the last one that others went on without.
func (m *model) handOver(h *histRef, n *modelNode) {
	for _, b := range []modelBackup{{n.g.Whole(), n.log}, n.backup} {
		if l := onRecord(&b.list); b.list.Epoch > 0 && (l.Covers(n.g.cfg.Self, h.said) || m.opt.wraps&anyCopy != 0) {
			m.keeps(h, &modelNode{g: n.g, log: b.log})
			m.changes[fmt.Sprintf(" %s hands over", n.g.cfg.Self)]++
		}
	}
}

// survives checks that somebody can hand over all that was shown, unless all have ended who had it.
func (m *model) survives(w *world) {
	h := &m.hists.All[w.hist]
	had, has := false, false
	for i, id := range m.ids {
		if w.dead>>i&1 == 1 {
			continue
		}
		had = had || id == h.said.Owner || id == h.said.Standby
		n := m.nodes[w.n[i]]
		for _, l := range []List{n.g.Whole(), n.backup.list} {
			r := onRecord(&l)
			has = has || l.Epoch > 0 && r.Covers(id, h.said)
		}
	}
	if had && !has {
		m.failure = fmt.Sprintf("nobody has %q any more, which was shown by %+v", h.shown, h.said)
	}
}

// keeps checks that whoever is on record has all that was shown.
func (m *model) keeps(h *histRef, n *modelNode) {
	if !strings.HasPrefix(n.log, h.shown) {
		m.failure = fmt.Sprintf("%s goes on with %q in epoch %d, but players saw %q", n.g.cfg.Self, n.log, n.g.list.Epoch, h.shown)
	}
}

// only checks that nobody else who lives owns the match, where none can have been given up while it lives.
func (m *model) only(w *world, i uint8) {
	for j := range m.opt.nodes {
		if m.opt.replaced {
			return
		}
		if other := m.nodes[w.n[j]]; m.opt.steady && j != int(i) && w.dead>>j&1 == 0 && other.g.owning {
			m.failure = fmt.Sprintf("%s and %s own the match", m.ids[i], other.g.cfg.Self)
		}
	}
}

// proven are processes that end one after the other, while the owner takes another standby or witness.
var proven = modelOptions{proven: true, nodes: 4, epochs: 2, inputs: 1, ballots: 2, plans: 1, calm: true, ends: 2}

func TestProven(t *testing.T) {
	for _, v := range []struct {
		name string
		with func(o *modelOptions)
		got  []string
	}{
		{"two end", func(o *modelOptions) { o.only, o.steady, o.epochs = newStandby, true, 3 },
			[]string{" n0 shows after 2 ended", " n1 shows after 2 ended", " n3 shows after 2 ended"}},
		{"two end, another witness", func(o *modelOptions) { o.only, o.steady, o.epochs = newWitness, true, 3 }, []string{" n1 shows after 2 ended"}},
		{"one ends, links break", func(o *modelOptions) { o.plans, o.ends, o.epochs = 0, 1, 1 }, []string{" n1 shows after 0 ended", " n1 shows after 1 ended"}},
		{"replaced", func(o *modelOptions) { o.only, o.steady, o.ends, o.replaced = newStandby, true, 1, true }, []string{" n1 hands over", " n3 hands over"}},
		{"all others seem to be lost", func(o *modelOptions) { o.plans, o.ends, o.epochs, o.impatient = 0, 0, 1, true }, []string{" n0 shows after 0 ended", " n1 shows after 0 ended"}},
	} {
		o := proven
		v.with(&o)
		if *big {
			o.epochs, o.inputs, o.max = o.epochs+1, 2, 12_000_000
		}
		t.Run(v.name, func(t *testing.T) { explore(t, o, v.got...) })
	}
}

func TestEveryBrokenVariantOfProvenIsCaught(t *testing.T) {
	for _, v := range []struct {
		name string
		with func(o *modelOptions)
	}{
		{"the last one goes on since the others have ended: they had just changed the list", func(o *modelOptions) { o.violation = unrecorded }},
		{"any copy of a match that was replaced is handed over", func(o *modelOptions) { o.wraps, o.replaced, o.impatient = anyCopy, true, true }},
		{"a copy is thrown away when others go on without it", func(o *modelOptions) { o.wraps, o.replaced = noBackup, true }},
		{"an owner shows something before its list is on record", func(o *modelOptions) { o.wraps = showsFirst }},
	} {
		t.Run(v.name, func(t *testing.T) {
			o := proven
			o.only, o.steady = newStandby, true
			v.with(&o)
			m := newModel(o)
			bad := m.run()
			if bad == "" {
				t.Fatalf("not caught in %d states", len(m.States))
			}
			t.Logf("%d states\n%s", len(m.States), bad)
		})
	}
}
