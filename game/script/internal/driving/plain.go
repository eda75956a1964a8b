package driving

import (
	"fmt"
	"math"
	"reflect"
)

// plain returns a value of a declared type for package json, which by itself refuses an infinity. That becomes a
// string, which Number reads.
func plain(v reflect.Value) any {
	switch v.Kind() {
	case reflect.Float32, reflect.Float64:
		if math.IsInf(v.Float(), 1) {
			return "Infinity"
		} else if math.IsInf(v.Float(), -1) {
			return "-Infinity"
		}
		return v.Float()
	case reflect.Pointer:
		if v.IsNil() {
			return nil
		}
		return plain(v.Elem())
	case reflect.Slice, reflect.Array:
		list := make([]any, v.Len())
		for i := range list {
			list[i] = plain(v.Index(i))
		}
		return list
	case reflect.Map:
		entries := object{}
		for key, elem := range v.Seq2() {
			entries[fmt.Sprint(plain(key))] = plain(elem)
		}
		return entries
	case reflect.Struct:
		fields := object{}
		for i := 1; i < v.NumField(); i++ { // after dynamic.NameField
			fields[v.Type().Field(i).Tag.Get("json")] = plain(v.Field(i))
		}
		return fields
	case reflect.Int64: // also a game.Time
		return v.Int()
	}
	return v.Interface()
}
