//go:build !wasip1

package game

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
)

// SaveJSON appends the JSON encoding of m to b and returns the extended slice. With [LoadJSON], it implements saving
// for a [Match] whose whole state is in exported fields:
//
//	func (m *match) Save(b []byte) []byte { return game.SaveJSON(b, m) }
//	func (m *match) Load(b []byte) error  { return game.LoadJSON(b, m) }
//
// Strings are restored exactly, even if they are not valid UTF-8. SaveJSON panics on values that JSON cannot represent,
// such as channels, functions, NaN and infinities.
//
// The state is saved in every tick. For states larger than about 10 kB, use Save and Load of package structs, which are
// many times faster.
func SaveJSON(b []byte, m any) []byte {
	state := marshal(m)
	if mayHaveLostBytes(state) {
		if escaped, ok := escapeStrings(m); ok {
			return append(append(b, escapedMark), marshal(escaped)...)
		}
	}
	return append(b, state...)
}

// mayHaveLostBytes reports whether JSON has what encoding/json writes for a byte that is not UTF-8. That is U+FFFD,
// which it escapes in a program that was built with GOEXPERIMENT=nojsonv2.
func mayHaveLostBytes(state []byte) bool {
	return bytes.Contains(state, []byte("\ufffd")) || bytes.Contains(state, []byte(`\ufffd`))
}

func marshal(m any) []byte {
	state, err := json.Marshal(m)
	if err != nil {
		panic("save: " + err.Error())
	}
	return state
}

// LoadJSON decodes a state that [SaveJSON] saved into m, which must be a pointer. It first sets *m to its zero value,
// including unexported fields.
func LoadJSON(b []byte, m any) error {
	v := reflect.ValueOf(m).Elem()
	v.SetZero()
	err := json.Unmarshal(b, m)
	if len(b) > 0 && b[0] == escapedMark {
		v.Set(mapStrings(v, unescapeBytes))
	}
	return err
}

// OnlySettings returns a [Def.PublicSettings] that keeps the named members of the settings object and drops all
// others. Names match regardless of case, as in encoding/json. Without names, no setting is public.
func OnlySettings(names ...string) func(settings []byte) []byte {
	return func(settings []byte) []byte {
		var all map[string]json.RawMessage
		if json.Unmarshal(settings, &all) != nil {
			return nil
		}
		public := map[string]json.RawMessage{}
		for key, value := range all {
			for _, name := range names {
				if strings.EqualFold(key, name) {
					public[key] = value
				}
			}
		}
		return marshal(public)
	}
}
