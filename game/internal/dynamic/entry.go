package dynamic

import "reflect"

// An ordered map is a slice of entries, which are structs that are made at run time. The first field of an entry is its
// key. If the values are structs or unions, their fields follow, so an entry has the roles of its value. Any other
// value is the second field.
const (
	// EntryTag is the key of a tag that marks those two fields, as EntryKey and EntryValue.
	EntryTag   = "entry"
	EntryKey   = "key"
	EntryValue = "value"

	// KeyMember is the name of the key in JSON and in clients.
	KeyMember = "mapKey"
)

// IsEntry reports whether a type is an entry of an ordered map.
func IsEntry(t reflect.Type) bool { return entryTag(t, 1) == EntryKey }

// WrapsValue reports whether a type is an entry that has its value in one field.
func WrapsValue(t reflect.Type) bool { return entryTag(t, 2) == EntryValue }

func entryTag(t reflect.Type, field int) string {
	if NameOf(t) == t.Name() || field >= t.NumField() {
		return ""
	}
	return t.Field(field).Tag.Get(EntryTag)
}
