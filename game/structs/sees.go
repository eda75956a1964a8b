package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// Sees declares which players receive each element of the struct type E, for line of sight, fog of war or stealth. It
// applies to every shown slice, array, map and pointer of E, in addition to their tags, and cannot be combined with the
// tag near. Players always see the elements that have their number in a player field. Spectators see those
// of their [game.Viewpoint], and otherwise none.
//
// The function runs for each player and element in every state frame, so do the cheapest test first. It must not change
// the state.
func Sees[S, E any](sees func(s *S, player uint32, element *E) bool) Handler[S] {
	if inBrowser {
		return Handler[S]{}
	}
	typ := reflect.TypeFor[E]()
	return Handler[S]{callback: callback{trigger: onSight, name: titleOf(typ), argument: typ,
		sees: func(state unsafe.Pointer, player uint32, element unsafe.Pointer) bool {
			return sees((*S)(state), player, (*E)(element))
		}}}
}

// seesFunc is the function of Sees without its types.
type seesFunc func(state unsafe.Pointer, player uint32, element unsafe.Pointer) bool

// declareSees gives the tables of a type their function.
func (l *layout) declareSees(typ reflect.Type, sees seesFunc) error {
	if typ.Kind() != reflect.Struct || typ == l.state.typ {
		return mistake("Sees for "+titleOf(typ), "it needs a struct that is the element of a shown list")
	}
	found, err := l.root.declareSees(typ, sees)
	if err == nil && !found {
		return mistake("Sees for "+titleOf(typ), "no shown slice, array, map or pointer has such elements")
	}
	return err
}

func (t *table) declareSees(typ reflect.Type, sees seesFunc) (found bool, err error) {
	if name := t.shown.inlined(typ); name != "" {
		return false, worded(t.path+"."+name, "Sees cannot hide a struct that is part of another; make it a pointer",
			"sees cannot hide a struct that is part of another; make it optional")
	}
	if found = t.elem.typ == typ; found {
		t.planPublicKinds()
		t.sees = sees
		if t.hasNear() && t.public.kinds == nil {
			return false, worded(t.path, "Sees replaces the tag near; remove the tag, and test the distance in Sees",
				"sees replaces the word near; remove that, and test the distance in sees")
		}
	}
	for _, child := range t.children {
		below, err := child.declareSees(typ, sees)
		if found = found || below; err != nil {
			return false, err
		}
	}
	t.cached = t.cached && !found // who sees its rows can change while it does not
	return found, nil
}

// inlined returns the name of a member of a type that is flattened into its table's rows, or "".
func (s *shown) inlined(typ reflect.Type) string {
	for _, m := range s.members {
		if m.table != nil {
			continue
		}
		if m.typ == typ {
			return m.name
		}
		if name := m.inlined(typ); name != "" {
			return m.name + "." + name
		}
	}
	return ""
}

func (t *table) hasNear() bool {
	for _, child := range t.children {
		if child.hasNear() {
			return true
		}
	}
	return t.near
}

// spanSeen writes a container once for each player, into that player's own channel.
func (w *writer) spanSeen(c *container, length int) {
	span := func(count int) { w.spanFor(c, count) }
	if w.viewer != 0 { // inside another such container
		c.eachRun(length, span)
		return
	}
	w.spanPublic(c, length)
	for _, s := range w.seats {
		w.visits++
		w.viewer, c.ranking = s.Number, ranking{visit: w.visits}
		c.eachRun(length, span)
	}
	w.viewer = 0
}

func (w *writer) spanFor(c *container, length int) {
	for i := range length {
		e := c.entry(i)
		w.at[c.depth] = e
		if e.value == nil || c.public.has(e.value) {
			continue
		}
		if w.isSeenBy(c.table, w.viewer) {
			w.element(c.table, &c.siblings, i, e)
		}
	}
}

// isSeenBy asks a table's function about the element that is being visited.
func (w *writer) isSeenBy(t *table, player uint32) bool {
	own := t.owner != nil && t.owner.depth == t.depth && w.at.number(t.owner) == player
	return own || t.sees(w.at[0].value, player, w.at[t.depth].value)
}

// narrow returns the part of an audience that is the viewer.
func (w *writer) narrow(to game.Channel) (game.Channel, bool) {
	team, isTeam := to.IsTeam()
	return game.Own(w.viewer), to == game.All || to == game.Own(w.viewer) || isTeam && team == w.teamOf(w.viewer)
}
