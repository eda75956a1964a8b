//go:build !wasip1

package structs

import (
	"cmp"
	"errors"
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// savePlaces says where the state of a game in Go has structs of the type of its save. A place is stable if its struct
// keeps its address, and so can still be read when it has left the state. A slice overwrites its elements, and a map or
// a Collection hands out copies.
type savePlaces struct {
	each     saveWalk // of the state; nil if no place is stable
	unstable error    // says how to change the other places; nil if there are none

	// A struct can also lose its player without leaving the state.
	stable  int  // the number of stable places, between which it can move
	inArray bool // one of them is in an array, which keeps its slots

	// separate says that each place is behind a pointer of its own. Only then are addresses used without
	// behavior.FollowedSaves.
	separate bool
}

// A saveWalk visits the structs in the stable places of a value.
type saveWalk func(value unsafe.Pointer, visit saveVisitor)

// A saveVisitor gets a struct, and the number of its place.
type saveVisitor func(save unsafe.Pointer, place uint64)

// has reports whether a stable place of a state has a save.
func (s *savePlaces) has(state unsafe.Pointer, save any) (found bool) {
	address := addressOf(save)
	s.each(state, func(other unsafe.Pointer, _ uint64) { found = found || other == address })
	return found
}

// keepsVacant reports whether the state has room for structs without players.
func (s *savePlaces) keepsVacant() bool { return s.inArray || s.stable > 1 }

func (p *program) findSavePlaces() {
	s := &p.savePlaces
	s.separate = true
	// walkOf also returns the number of saves in a value's own memory. why says why that memory is unstable, if it is.
	var walkOf func(n *node, path, name string, why error, copied bool) (saveWalk, int)
	walkOf = func(n *node, path, name string, why error, copied bool) (walk saveWalk, inline int) {
		if n.typ == p.playerSave.argument {
			if why == nil {
				place := uint64(s.stable)
				s.stable++
				return func(save unsafe.Pointer, visit saveVisitor) { visit(save, place) }, 1
			}
			if !errors.Is(s.unstable, why) {
				s.unstable = errors.Join(s.unstable, why)
			}
			return nil, 1
		}
		for _, f := range n.fields {
			inField, count := walkOf(f.node, path+"."+f.name, f.name+" ", why, copied)
			walk, inline = walk.then(inField, f.offset), inline+count
		}
		if n.elem != nil {
			switch {
			case copied, n.kind == reflect.Array:
			case n.kind == reflect.Pointer:
				why = nil
			default:
				why = n.unstableElements(path, name)
			}
			inElement, count := walkOf(n.elem, path, "", why, copied || n.collection != nil)
			s.inArray = s.inArray || n.kind == reflect.Array && count > 0
			walk, s.separate = n.walkElements(inElement), s.separate && (count == 0 || n.kind == reflect.Pointer)
		}
		s.separate = s.separate && inline <= 1
		return walk, inline
	}
	each, inline := walkOf(p.layout.state, nameOf(p.layout.state.typ), "", nil, false)
	s.each, s.separate = each, s.separate && inline == 0 && s.unstable == nil
}

// unstableElements returns the mistake of keeping saves in a slice, a map or a Collection. name is its field's.
func (n *node) unstableElements(path, name string) error {
	spell := func(n *node) string { return cmp.Or(nameOf(n.typ), n.typ.String()) }
	problem, container := "a slice of values overwrites the element that it removes", "[]*"
	if n.key != nil {
		problem, container = "its elements are copied on their way in and out", "map["+spell(n.key)+"]*"
	}
	return mistake(path, problem+", so changes to a player's save would be lost; change it to "+name+container+
		spell(n.elem)+", and if the game is released, raise Def.Version and list the old one in Def.Loads")
}

// then adds the walk of a field to that of a struct. Both may be nil.
func (first saveWalk) then(next saveWalk, offset uintptr) saveWalk {
	if next == nil {
		return first
	}
	return func(value unsafe.Pointer, visit saveVisitor) {
		if first != nil {
			first(value, visit)
		}
		next(unsafe.Add(value, offset), visit)
	}
}

// walkElements returns the walk of a pointer, slice, array or map, or nil if its elements have none.
func (n *node) walkElements(inner saveWalk) saveWalk {
	switch {
	case inner == nil:
		return nil
	case n.kind == reflect.Pointer:
		return func(value unsafe.Pointer, visit saveVisitor) {
			if to := *(*unsafe.Pointer)(value); to != nil {
				inner(to, visit)
			}
		}
	case n.kind == reflect.Map:
		return func(value unsafe.Pointer, visit saveVisitor) {
			elem := reflect.New(n.elem.typ)
			for it := n.value(value).MapRange(); it.Next(); {
				elem.Elem().SetIterValue(it)
				inner(elem.UnsafePointer(), visit)
			}
		}
	}
	return func(value unsafe.Pointer, visit saveVisitor) {
		first, length := n.elements(value)
		for i := range length {
			inner(n.index(first, i), visit)
		}
	}
}

// CheckSavePlace implements inspect.Match. If the state has both kinds of places, the struct that Rules.Join makes
// shows which one has the saves.
func (p *program) CheckSavePlace() error {
	s := &p.savePlaces
	if s.unstable == nil || s.each == nil {
		return s.unstable
	}
	for _, create := range [...]func(game.Setup) (game.Match, error){p.newUnstarted, p.newMatch} {
		if m, save := p.firstPlayer(create); save != nil && s.has(m.state, save) {
			break
		} else if save != nil {
			return s.unstable
		}
	}
	return nil
}
