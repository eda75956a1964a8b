package gametest

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
)

// This file combines states that are decoded from JSON. Nothing in it changes its arguments.

// views are the same part of a state: as the server has it, and as See makes it of different rows.
type views struct {
	server     any
	client     any // of what the player is sent
	withoutOwn any // of that without the rows that count as the player's own
	others     any // of all other rows, whoever is sent them
	empty      any // of no rows of entities
}

func (v views) at(key any) views {
	return views{child(v.server, key), child(v.client, key), child(v.withoutOwn, key), child(v.others, key),
		child(v.empty, key)}
}

// withOthers returns the client's state with the server's version of every entity that is not the player's own.
// An entity is an element of a list or map that comes from rows, or the target of such a pointer.
func (v views) withOthers() any {
	server, isList := v.server.([]any)
	_, isObject := v.server.(map[string]any)
	isCollection := isList || isObject && len(keys(v.empty)) == 0
	switch {
	case !isList && !isObject || reflect.DeepEqual(v.others, v.empty): // there are none
		return v.client
	case isCollection && reflect.DeepEqual(v.client, v.withoutOwn):
		if isList && len(server) > 0 && len(keys(server[0])) == 0 { // scalars are no entities
			return v.client
		}
		return v.server
	case isList:
		return v.mixedList(server)
	}
	merged := map[string]any{}
	for _, key := range keys(v.server) {
		if x := v.at(key); isCollection && reflect.DeepEqual(x.client, x.withoutOwn) {
			merged[key.(string)] = x.server
		} else if isCollection {
			merged[key.(string)] = x.client
		} else {
			merged[key.(string)] = x.withOthers()
		}
	}
	return merged
}

// mixedList is withOthers for a list that also has the player's own entities.
func (v views) mixedList(server []any) any {
	client, _ := v.client.([]any)
	foreign, _ := v.withoutOwn.([]any)
	merged, taken := slices.Clone(server), make([]bool, len(server))
	for _, own := range client {
		if slices.ContainsFunc(foreign, func(x any) bool { return reflect.DeepEqual(x, own) }) {
			continue
		}
		i := 0
		for i < len(server) && (taken[i] || !covers(server[i], own)) {
			i++
		}
		if i == len(server) {
			return v.client
		}
		merged[i], taken[i] = own, true
	}
	return merged
}

// covers reports whether whole has all values of part that are not zero.
func covers(whole, part any) bool {
	switch part.(type) {
	case map[string]any, []any:
		return !slices.ContainsFunc(keys(part), func(key any) bool {
			return !covers(child(whole, key), child(part, key))
		})
	}
	return part == whole || slices.Contains([]string{"0", "false", "", "<nil>"}, fmt.Sprint(part))
}

// maxTries bounds the parts of one list or object that needed tests.
const maxTries = 64

// statePath leads to a part of a state: names of members, and indices.
type statePath []any

func (p statePath) String() (text string) {
	for _, key := range p {
		if i, ok := key.(int); ok {
			text += fmt.Sprintf("[%d]", i)
		} else {
			text += fmt.Sprint(".", key)
		}
	}
	return text
}

// in returns the part of a state, or nil.
func (p statePath) in(state any) any {
	for _, key := range p {
		state = child(state, key)
	}
	return state
}

// set returns a copy of a state with another value for the part, which must exist.
func (p statePath) set(state, value any) any {
	if len(p) == 0 {
		return value
	}
	return with(state, p[0], p[1:].set(child(state, p[0]), value))
}

// needed returns the path of the smallest part that a state cannot take from lacking without failing; nil if there is
// none.
func needed(state, lacking any, fails func(state any) bool) statePath {
	tries := 0
	for _, key := range keys(state) {
		good, bad := child(state, key), child(lacking, key)
		if reflect.DeepEqual(good, bad) {
			continue
		}
		if tries++; tries > maxTries {
			break
		}
		failsWith := func(part any) bool { return fails(with(state, key, part)) }
		if !failsWith(bad) {
			continue
		}
		if len(keys(good)) != len(keys(bad)) {
			return statePath{key}
		}
		return append(statePath{key}, needed(good, bad, failsWith)...)
	}
	return nil
}

// keys returns the names of an object or the indices of a list, in order.
func keys(v any) (list []any) {
	switch v := v.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			list = append(list, name)
		}
	case []any:
		for i := range v {
			list = append(list, i)
		}
	}
	return list
}

// child returns a member of an object or an element of a list, or nil.
func child(v, key any) any {
	switch v := v.(type) {
	case map[string]any:
		if name, ok := key.(string); ok {
			return v[name]
		}
	case []any:
		if i, ok := key.(int); ok && i < len(v) {
			return v[i]
		}
	}
	return nil
}

// with returns a copy of an object or list in which one of its keys has another value.
func with(v, key, value any) any {
	if list, ok := v.([]any); ok {
		list = slices.Clone(list)
		list[key.(int)] = value
		return list
	}
	object := maps.Clone(v.(map[string]any))
	object[key.(string)] = value
	return object
}
