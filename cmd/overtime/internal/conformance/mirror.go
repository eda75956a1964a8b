package conformance

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// mirror is what a game knows of the tavern if it listens only to the events of the tree. Its keys are the paths of
// values, such as "gold 1" or "stats 1/ale". Elements with an identity have the value true.
type mirror struct {
	values map[string]any
	log    []any
	left   map[string]bool // the elements that have been removed
}

// checkTreeEvents checks that the events lead to each tree that follows them. The driver subscribes late, so the first
// events are a replay.
func (d *driver) checkTreeEvents() {
	m := mirror{values: map[string]any{}, log: []any{}, left: map[string]bool{}}
	heard := false
	for _, e := range d.all {
		switch e.Event {
		case "tree-add", "tree-remove", "tree-change":
			if heard = true; !m.apply(e) {
				d.t.fail("the event %s of %s, with the key %v, the value %v and the old value %v, "+
					"does not follow from the earlier ones", e.Event, e.Path, e.Key, e.Value, e.Old)
			}
		case "tree":
			got := map[string]any{"values": m.values, "log": m.log}
			want := map[string]any{"values": mirrored(e.State), "log": e.State["log"]}
			if text := difference("events", got, want, func(string) bool { return !heard }); text != "" {
				d.t.fail("the events do not lead to the tree after move %d: %s", e.moves(), text)
			}
		}
	}
	if !heard {
		d.t.fail("the driver printed no events of the tree")
	}
}

// apply reports whether an event is possible. An element that returns has lost its identity: the game has none.
func (m *mirror) apply(e event) bool {
	list, _, _ := strings.Cut(e.Path, " ")
	key, value := e.Path, e.Value
	switch list {
	case "log":
		return m.applyToLog(e)
	case "stats":
		key = fmt.Sprint(e.Path, "/", e.Key)
	case "players", "inventory":
		key, value = fmt.Sprint(e.Path, "/", e.Value), true
	}
	old, exists := m.values[key]
	m.values[key] = value
	switch {
	case e.Event == "tree-add":
		return !exists && !m.left[key]
	case e.Event == "tree-change" && !exists: // the first call has the present value twice
		return reflect.DeepEqual(e.Old, value)
	case e.Event == "tree-change":
		return reflect.DeepEqual(e.Old, old) && !reflect.DeepEqual(old, value)
	}
	delete(m.values, key)
	if m.left[key] = list != "stats"; list == "players" {
		delete(m.values, fmt.Sprint("gold ", e.Value)) // what is in its lists and maps has events of its own
	}
	return exists && reflect.DeepEqual(old, value)
}

func (m *mirror) applyToLog(e event) bool {
	number, _ := e.Key.(float64)
	i := int(number)
	switch {
	case e.Event == "tree-add" && i >= 0 && i <= len(m.log):
		m.log = slices.Insert(m.log, i, e.Value)
	case e.Event == "tree-remove" && i >= 0 && i < len(m.log) && reflect.DeepEqual(m.log[i], e.Value):
		m.log = slices.Delete(m.log, i, i+1)
	default:
		return false
	}
	return true
}

// mirrored returns the values that a mirror must have for a state.
func mirrored(state map[string]any) map[string]any {
	values := map[string]any{"boss": state["boss"] != nil}
	players, _ := state["players"].([]any)
	for _, p := range players {
		number := at(p, "number")
		values[fmt.Sprint("players/", number)], values[fmt.Sprint("gold ", number)] = true, at(p, "gold")
		items, _ := at(p, "inventory").([]any)
		for _, item := range items {
			values[fmt.Sprint("inventory ", number, "/", at(item, "id"))] = true
		}
		stats, _ := at(p, "stats").(map[string]any)
		for name, value := range stats {
			values[fmt.Sprint("stats ", number, "/", name)] = value
		}
	}
	return values
}
