//go:build !wasip1

package structs

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
)

// Format makes package fmt print the Collection as it prints a map. A prediction module does not have it.
func (c Collection[K, V]) Format(f fmt.State, verb rune) {
	fmt.Fprintf(f, fmt.FormatString(f, verb), maps.Collect(c.All()))
}

// MarshalJSON encodes the Collection as package json encodes a map. A prediction module does not have it.
func (c Collection[K, V]) MarshalJSON() ([]byte, error) { return json.Marshal(maps.Collect(c.All())) }

// UnmarshalJSON replaces the elements by those of an object or an array, with the rules for keys by which [Load] reads
// a map or a slice. A prediction module does not have it.
func (c *Collection[K, V]) UnmarshalJSON(data []byte) error {
	var list []*V
	var byKey map[K]*V
	var into any = &byKey
	if bytes.HasPrefix(bytes.TrimSpace(data), []byte("[")) {
		into = &list
	}
	if err := json.Unmarshal(data, into); err != nil {
		return err
	}
	keys := slices.Sorted(maps.Keys(byKey))
	for _, key := range keys {
		list = append(list, byKey[key])
	}
	f, p, err := formatOf(c)
	if err != nil {
		return err
	}
	n, fits := f.root, true
	err = n.build(p, len(list), func(i int, e entry) bool {
		if list[i] == nil {
			return false
		}
		if *(*V)(e.value) = *list[i]; byKey != nil {
			*(*K)(e.key) = keys[i]
		} else {
			fits = fits && n.setKey(e, f.schema.listKey, i)
		}
		return true
	})
	if !fits {
		return errors.New(misfitKey)
	}
	return err
}
