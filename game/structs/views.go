package structs

import (
	"reflect"
	"slices"

	"github.com/overtime-server/overtime/game"
)

// The rows of a team's viewpoint or the overview are written in a pass of their own, so that their keys and ranks are
// those of one channel. The pass visits only the tables that lead to such rows. It gives the elements on the way the
// keys that they have for everybody, and discards their rows.

// viewPass is the state of that pass.
type viewPass struct {
	game.Viewpoint
	seen    int // how many tables with a function of Sees are being visited
	discard [game.MaxFields]int32
}

// declareViews follows declareSees.
func (p *program) declareViews(def *game.Def) error {
	reveal := def.Language.Name("Rules.Reveal")
	if len(p.rules.Reveal) > 0 && !def.Overview {
		return mistake(reveal, "it applies to the overview; set "+def.Language.Name("Def.Overview"))
	}
	found := map[reflect.Type]bool{}
	for _, value := range p.rules.Reveal {
		found[reflect.TypeOf(value)] = false
	}
	p.layout.root.planViews(true, found)
	for _, value := range p.rules.Reveal {
		if typ := reflect.TypeOf(value); typ == nil {
			return mistake(reveal, "it needs values of structs, like Seat{}")
		} else if !found[typ] {
			return mistake(reveal+": "+titleOf(typ), "it is neither the state nor the element of a shown list")
		}
	}
	if root := p.layout.root; root.leadsToSeen || root.leadsToRevealed {
		def.ViewRows = func(m game.Match, v game.Viewpoint, r *game.Rows) { matchOf(m).viewRows(v, r) }
	}
	return nil
}

// planViews marks the parts that the overview has. shown says whether it has the table's elements. The keys of reveal
// are the types of Rules.Reveal, and their values become true as they are found.
func (t *table) planViews(shown bool, reveal map[reflect.Type]bool) {
	_, revealed := reveal[t.elem.typ]
	if revealed {
		reveal[t.elem.typ] = true
	}
	has := func(p *part) bool { return shown && (revealed || p.guard == t.parts[0].guard) }
	t.leadsToSeen = t.sees != nil
	for _, p := range t.parts {
		p.inOverview = has(p)
		t.leadsToRevealed = t.leadsToRevealed || p.inOverview && p.guard != nil
	}
	for _, child := range t.children {
		child.planViews(has(child.parts[0]), reveal)
		t.leadsToSeen = t.leadsToSeen || child.leadsToSeen
		t.leadsToRevealed = t.leadsToRevealed || child.leadsToRevealed
	}
}

// viewRows is game.Def.ViewRows.
func (m *match) viewRows(v game.Viewpoint, r *game.Rows) {
	if m.viewWriter == nil {
		m.viewWriter = &writer{view: new(viewPass)}
	}
	w := m.viewWriter
	w.view.Viewpoint, w.view.seen = v, 0
	w.begin(m.layout, m.seats, r)
	w.writeAll(m.layout, m.state)
}

func (v *viewPass) visits(t *table) bool {
	return v.seen > 0 || t.leadsToSeen || t.mixed || v.Overview && t.leadsToRevealed
}

// audience returns the channel of a part's row, which players get in the channel to.
func (v *viewPass) audience(p *part, to game.Channel) (_ game.Channel, ok bool) {
	switch {
	case v.Overview && to != game.All:
		return game.Overview, p.inOverview
	case to != game.All && to != game.Team(v.Team):
		return 0, false
	case v.seen > 0:
		return v.Channel(), true
	}
	return to, true
}

// spanViewed is spanSeen for a viewPass.
func (w *writer) spanViewed(c *container, length int) {
	v := w.view
	seenBy := func(s seat) bool {
		return (s.Team == v.Team || v.Team == game.AnyTeam) && w.seesPath(c.table, s.Number)
	}
	w.spanPublic(c, length)
	v.seen++
	c.eachRun(length, func(count int) {
		for i := range count {
			e := c.entry(i)
			w.at[c.depth] = e
			if e.value == nil || c.public.has(e.value) {
				continue
			}
			if v.Overview || slices.ContainsFunc(w.seats, seenBy) {
				w.element(c.table, &c.siblings, i, e)
			}
		}
	})
	v.seen--
}

// seesPath reports whether a player sees the element that is being visited in a table, and all that it is in.
func (w *writer) seesPath(t *table, player uint32) bool {
	return t == nil || w.seesPath(t.outer, player) && (t.sees == nil || w.isSeenBy(t, player))
}
