// Package rename gives the fields of a recording the names that another version of its game has for them. It is pure.
//
// Two fields are the same if they have the same saved name: that of their save tag, or else their own. Only names
// change, so the state frames stay as they are. game/structs/layout.go defines the notation of kinds and fields, and
// game/structs/typeinfo.go the description.
package rename

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
	"github.com/overtime-server/overtime/game"
)

// description is the part of game.Def.TypeInfo that a replay needs.
type description struct {
	IDs        map[string]string          `json:"ids,omitempty"`
	Restricted []string                   `json:"restricted,omitempty"`
	Types      map[string]string          `json:"types"`
	Messages   map[string]json.RawMessage `json:"messages,omitempty"`
	Result     json.RawMessage            `json:"result,omitempty"`
	Saved      map[string]string          `json:"saved,omitempty"`
}

// Apply changes the welcome and the messages of a track to the names of def, without writing to the memory that they
// refer to. The error says why that would be ambiguous, and the track must then be dropped.
func Apply(def *game.Def, t *segment.Track) error {
	w := &t.Welcome
	var was, now description
	if w.Description == def.TypeInfo || !strings.Contains(w.Description+def.TypeInfo, `"saved":`) ||
		json.Unmarshal([]byte(w.Description), &was) != nil || json.Unmarshal([]byte(def.TypeInfo), &now) != nil {
		return nil
	}
	n := newNames(def.Kinds, &was, &now)
	w.Kinds = slices.Clone(w.Kinds)
	for i := range w.Kinds {
		k := &w.Kinds[i]
		k.Fields = slices.Clone(k.Fields)
		for j := range k.Fields {
			k.Fields[j].Name = renameField(k.Name, k.Fields[j].Name, n.rename)
		}
		k.Name = renameAll("", k.Name, n.rename)
	}
	described, _ := json.Marshal(n.describe(&was)) // it has only strings and valid JSON
	w.Description = string(described)
	for i := range t.Ticks {
		t.Ticks[i].Messages = n.messages(t.Ticks[i].Messages)
	}
	if n.clash != "" {
		return fmt.Errorf("two of its fields would now be %s", n.clash)
	}
	return nil
}

// names maps the paths of a recording to those of the game. A path has only names and dots: state.players.role.
type names struct {
	types map[string]string // of the recording's description
	saved map[string]string // the names in the recording's save tags, by path

	// The game's names with and without a save tag, by their parent's path and their folded saved name.
	tagged, plain map[[2]string]string

	renamed map[string]string // the results of rename, by the recording's path
	taken   map[string]bool   // the game's paths that these lead to
	clash   string            // one that two lead to
}

func newNames(kinds []game.Kind, was, now *description) *names {
	n := &names{types: was.Types, saved: byPath(was.Saved), renamed: map[string]string{}, taken: map[string]bool{}}
	n.tagged, n.plain = map[[2]string]string{}, map[[2]string]string{}
	saved := byPath(now.Saved)
	note := func(parent, name string) string {
		if former, ok := saved[join(parent, name)]; ok {
			n.tagged[[2]string{parent, fold(former)}] = name
		} else {
			n.plain[[2]string{parent, fold(name)}] = name
		}
		return name
	}
	for _, k := range kinds {
		renameAll("", k.Name, note)
		for _, f := range k.Fields {
			renameField(k.Name, f.Name, note)
		}
	}
	for _, path := range slices.Sorted(maps.Keys(now.Types)) {
		renameAll("", path, note)
	}
	return n
}

// rename returns the game's name for a field of the recording.
func (n *names) rename(parent, name string) string {
	path := join(parent, name)
	if known, ok := n.renamed[path]; ok {
		return known
	}
	parent = renameAll("", parent, n.rename)
	saved, wasTagged := n.saved[path]
	key := [2]string{parent, fold(cmp.Or(saved, name))}
	if now, ok := n.tagged[key]; ok {
		name = now
	} else if now, ok := n.plain[key]; ok && wasTagged { // as after a rollback
		name = now
	}
	result := join(parent, name)
	if n.taken[result] {
		n.clash = result
	}
	n.renamed[path], n.taken[result] = name, true
	return name
}

func (n *names) describe(was *description) description {
	d := description{IDs: map[string]string{}, Types: map[string]string{}, Messages: map[string]json.RawMessage{}}
	for kind, field := range was.IDs {
		d.IDs[renameAll("", kind, n.rename)] = renameField(kind, field, n.rename)
	}
	for _, kind := range was.Restricted {
		d.Restricted = append(d.Restricted, renameAll("", kind, n.rename))
	}
	for path, typ := range was.Types {
		d.Types[renameAll("", path, n.rename)] = typ
	}
	for name, shape := range was.Messages {
		d.Messages[name] = n.value("messages."+name, shape)
	}
	d.Result = n.value("result", was.Result)
	return d
}
