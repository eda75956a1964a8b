package declaration

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/script/internal/copying"
)

type locateFunc = dynamic.Locator

// locator makes the functions that find a player's save without an engine: it is the struct of its type within the
// player's own element. The state must have exactly one such place.
func locator(state, save *copying.Type) (func() locateFunc, error) {
	found := placesOf(state, save, false)
	if len(found) != 1 {
		return nil, fmt.Errorf("playerSave(%[1]s): the state has %[2]d places for it, and needs one: a field of type "+
			"%[1]s in the elements of a list with a field that is shown as 'player', of a map that is, or "+
			"in a class that anyOf has with .player()",
			dynamic.NameOf(save.Go), len(found))
	}
	return func() locateFunc { return placesOf(state, save, false)[0] }, nil
}

// placesOf returns a function for each place of a save within a type. owned says that a value of it is the player's.
func placesOf(t, save *copying.Type, owned bool) (found []locateFunc) {
	if t == save && owned {
		return []locateFunc{func(p unsafe.Pointer, _ uint32) unsafe.Pointer { return p }}
	}
	switch t.Kind {
	case copying.Struct:
		if players := playerVariants(t); players != nil {
			return placesInUnion(t, players, save)
		}
		return placesInStruct(t, save, owned)
	case copying.Map:
		return placesInEntities(t, save)
	case copying.Optional, copying.Boxed:
		for _, inner := range placesOf(t.Elem, save, owned) {
			found = append(found, func(p unsafe.Pointer, player uint32) unsafe.Pointer {
				if to := *(*unsafe.Pointer)(p); to != nil {
					return inner(to, player)
				}
				return nil
			})
		}
	case copying.List, copying.Array:
		for _, inner := range placesOf(t.Elem, save, false) {
			found = append(found, func(p unsafe.Pointer, player uint32) (at unsafe.Pointer) {
				first, n := t.Elements(p)
				for i := 0; i < n && at == nil; i++ {
					at = inner(t.At(first, i), player)
				}
				return at
			})
		}
	}
	return found
}

func placesInStruct(t, save *copying.Type, owned bool) (found []locateFunc) {
	number := slices.IndexFunc(t.Fields, func(f copying.Field) bool {
		return shows(f, "player") && f.Type.Go.Kind() == reflect.Uint32
	})
	for _, f := range t.Fields {
		places := placesOf(f.Type, save, owned || number >= 0)
		if f.Type.Kind == copying.Map && shows(f, "player") && f.Type.Key.Go.Kind() == reflect.Uint32 {
			places = placesInMap(f.Type, save)
		}
		for _, inner := range places {
			found = append(found, func(p unsafe.Pointer, player uint32) unsafe.Pointer {
				if number >= 0 && *(*uint32)(unsafe.Add(p, t.Fields[number].Offset)) != player {
					return nil
				}
				return inner(unsafe.Add(p, f.Offset), player)
			})
		}
	}
	return found
}

// placesInMap is placesOf for a map by player. An element that has a save is boxed, so a copy of it leads there too.
func placesInMap(t, save *copying.Type) (found []locateFunc) {
	for _, inner := range placesOf(t.Elem, save, true) {
		found = append(found, func(p unsafe.Pointer, player uint32) unsafe.Pointer {
			entry := t.Value(p).MapIndex(reflect.ValueOf(player))
			if !entry.IsValid() {
				return nil
			}
			elem := t.Elem.New()
			t.Elem.Value(elem).Set(entry)
			return inner(elem, player)
		})
	}
	return found
}

// playerVariants returns the pointers of a union that make it its owner's own element.
func playerVariants(t *copying.Type) (players []copying.Field) {
	for _, f := range t.Fields {
		if dynamic.HasClasses(t.Go) && dynamic.IsVariantField(f.Name) && shows(f, "player") {
			players = append(players, f)
		}
	}
	return players
}

// playerOf returns a function for the player whose own element a union is, or 0. anyOf has checked the owner's type.
func playerOf(t *copying.Type, players []copying.Field) func(unsafe.Pointer) uint32 {
	owner := t.Fields[slices.IndexFunc(t.Fields, func(f copying.Field) bool { return shows(f, "owner") })].Offset
	return func(p unsafe.Pointer) uint32 {
		for i := range players {
			if *(*unsafe.Pointer)(unsafe.Add(p, players[i].Offset)) != nil {
				return *(*uint32)(unsafe.Add(p, owner))
			}
		}
		return 0
	}
}

// placesInUnion is placesOf for a union with variants for players. Those exclude each other, so they share a place.
func placesInUnion(t *copying.Type, players []copying.Field, save *copying.Type) (found []locateFunc) {
	var places, shared [][]locateFunc // each with its alternatives
	for _, f := range t.Fields {
		isVariant := dynamic.IsVariantField(f.Name)
		if isVariant && !shows(f, "player") {
			continue
		}
		for i, inner := range placesOf(f.Type, save, true) {
			inField := func(p unsafe.Pointer, player uint32) unsafe.Pointer {
				return inner(unsafe.Add(p, f.Offset), player)
			}
			switch {
			case !isVariant:
				places = append(places, []locateFunc{inField})
			case i == len(shared):
				shared = append(shared, []locateFunc{inField})
			default:
				shared[i] = append(shared[i], inField)
			}
		}
	}
	ownerOf := playerOf(t, players)
	for _, alternatives := range append(places, shared...) {
		found = append(found, func(p unsafe.Pointer, player uint32) (at unsafe.Pointer) {
			for i := 0; i < len(alternatives) && at == nil && ownerOf(p) == player; i++ {
				at = alternatives[i](p, player)
			}
			return at
		})
	}
	return found
}

// placesInEntities is placesOf for a map of such unions, in which a player's lowest key counts. It is searched once
// for all players. No map changes its entries in place: each copy from an engine, and each load, makes a new one.
func placesInEntities(t, save *copying.Type) (found []locateFunc) {
	if t.Elem.Kind != copying.Boxed && t.Elem.Kind != copying.Optional {
		return nil
	}
	union := t.Elem.Elem
	players := playerVariants(union)
	if players == nil {
		return nil
	}
	ownerOf := playerOf(union, players)
	for _, inner := range placesInUnion(union, players, save) {
		var searched unsafe.Pointer // the map, whose address cannot be reused while it is here
		saves := map[uint32]unsafe.Pointer{}
		note := func(_, elem copying.Pointer) {
			if elem = *(*unsafe.Pointer)(elem); elem == nil {
				return
			}
			if player := ownerOf(elem); player != 0 && saves[player] == nil {
				saves[player] = inner(elem, player)
			}
		}
		found = append(found, func(p unsafe.Pointer, player uint32) unsafe.Pointer {
			if now := *(*unsafe.Pointer)(p); now != searched {
				searched = now
				clear(saves)
				t.Each(p, note)
			}
			return saves[player]
		})
	}
	return found
}

func shows(f copying.Field, want string) bool {
	return slices.ContainsFunc(strings.Split(f.Tag.Get("show"), ","), func(word string) bool {
		return strings.TrimSpace(word) == want
	})
}
