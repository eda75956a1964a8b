package driving

import (
	"fmt"
	"math"
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game/script/internal/copying"
)

// plain returns the value at p for package json, which by itself refuses an infinity. That becomes a string, which
// Number reads.
func plain(t *copying.Type, p unsafe.Pointer) any {
	switch t.Kind {
	case copying.Optional, copying.Boxed:
		if to := *(*unsafe.Pointer)(p); to != nil {
			return plain(t.Elem, to)
		}
		return nil
	case copying.List, copying.Array:
		first, n := t.Elements(p)
		list := make([]any, n)
		for i := range list {
			list[i] = plain(t.Elem, t.At(first, i))
		}
		return list
	case copying.Map, copying.Collection:
		entries := object{}
		t.Each(p, func(key, elem unsafe.Pointer) { entries[fmt.Sprint(plain(t.Key, key))] = plain(t.Elem, elem) })
		return entries
	case copying.Struct:
		fields := object{}
		for _, f := range t.Fields {
			fields[f.Member()] = plain(f.Type, unsafe.Add(p, f.Offset))
		}
		return fields
	}
	switch v := t.Value(p); {
	case v.CanFloat() && math.IsInf(v.Float(), 1):
		return "Infinity"
	case v.CanFloat() && math.IsInf(v.Float(), -1):
		return "-Infinity"
	case v.CanFloat():
		return v.Float()
	case v.Kind() == reflect.Int64: // also a game.Time
		return v.Int()
	default:
		return v.Interface()
	}
}
