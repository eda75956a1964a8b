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

// locateFunc returns a player's save within a value, or nil.
type locateFunc = func(value unsafe.Pointer, player uint32) unsafe.Pointer

// locator returns the function that finds a player's save without an engine: it is the struct of its type within the
// element that has the player's number. The state must have exactly one such place.
func locator(state, save *copying.Type) (locateFunc, error) {
	found := placesOf(state, save, false)
	if len(found) != 1 {
		return nil, fmt.Errorf("playerSave(%[1]s): the state has %[2]d places for it, and needs one: a field of type "+
			"%[1]s in the elements of a list with a field that is shown as 'player', or of a map that is",
			dynamic.NameOf(save.Go), len(found))
	}
	return found[0], nil
}

// placesOf returns a function for each place of a save within a type. owned says that a value of it is the player's.
func placesOf(t, save *copying.Type, owned bool) (found []locateFunc) {
	if t == save && owned {
		return []locateFunc{func(p unsafe.Pointer, _ uint32) unsafe.Pointer { return p }}
	}
	switch t.Kind {
	case copying.Struct:
		return placesInStruct(t, save, owned)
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
		return isPlayer(f) && f.Type.Go.Kind() == reflect.Uint32
	})
	for _, f := range t.Fields {
		places := placesOf(f.Type, save, owned || number >= 0)
		if f.Type.Kind == copying.Map && isPlayer(f) && f.Type.Key.Go.Kind() == reflect.Uint32 {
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

func isPlayer(f copying.Field) bool {
	return slices.ContainsFunc(strings.Split(f.Tag.Get("show"), ","), func(word string) bool {
		return strings.TrimSpace(word) == "player"
	})
}
