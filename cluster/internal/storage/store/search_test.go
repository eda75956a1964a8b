package store

import (
	"strings"
	"testing"
)

func TestNamedIgnoresCaseAndNormalization(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		for id, name := range map[string]string{"a": "Zoe\u0308", "b": "Иван", "c": "Zoe", "d": "50%_x",
			"e": "Lazoey"} {
			r := duel(id, id, "other")
			r.Names = map[string]string{id: name}
			check(t, s.Apply(t.Context(), r))
		}
		for name, want := range map[string]string{"ZOË": "a", "иВАН": "b", "zoe": "c e", "Zoe": "c e",
			"50%_X": "d", "%": "d", "ВА": "b", "z_e": ""} {
			ids, err := s.Named(t.Context(), name, 10)
			if check(t, err); strings.Join(ids, " ") != want {
				t.Errorf("%q finds %v, want %q", name, ids, want)
			}
		}
	})
}

func TestStableIDsOfEntries(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		check(t, s.update(t.Context(), func(c *conn) {
			c.lock(map[string]string{"guest": ""})
			c.exec(`UPDATE overtime_players SET moved_to = 'account'`)
		}))
		entries := []Entry{{Player: "account"}, {Player: "other"}}
		check(t, s.Identify(t.Context(), entries, false))
		if entries[0].StableID != "guest" || entries[1].StableID != "other" {
			t.Errorf("%+v", entries)
		}
	})
}
