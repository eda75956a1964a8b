package store

import (
	"maps"
	"os"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/game/journal"
)

func TestLaterVersions(t *testing.T) {
	own := Versions{"town": 2, "crypt": 5}
	for text, want := range map[string]bool{
		``: false, `{"town":2,"crypt":5}`: false, `{"town":1,"crypt":5}`: false, `{"town":2}`: false,
		`{"town":3,"crypt":5}`: true, `{"town":2,"crypt":6}`: true, `{"town":3}`: true, `{"cave":9}`: false,
		`{"town":2,"crypt":5,"cave":1}`: true, `{"town":1,"crypt":5,"cave":1}`: false,
	} {
		if got := parseVersions(text).After(own); got != want {
			t.Errorf("%s is later: %v", text, got)
		}
	}
}

func TestWhichSavesGetDefaults(t *testing.T) {
	for _, c := range []struct {
		versions       string
		defaults, want bool
	}{
		{`{"town":1}`, true, true}, {`{"town":2}`, true, false}, {`{"town":3}`, true, false},
		{``, false, false}, {`{"town":1}`, false, false}, // as up to v0.5.0
	} {
		x := Stored{Data: []byte("{}"), Versions: parseVersions(c.versions), Defaults: c.defaults}
		save := x.Marked(Versions{"town": 2}, "town")
		if data, _ := journal.SplitSave(save); data != "{}" || journal.IsEarlier(save) != c.want {
			t.Errorf("%+v: the match gets %q", c, save)
		}
	}
}

func TestANoteIsNoPartOfADigest(t *testing.T) {
	plain := Grant{Data: []byte(`{"Jewels":1}`)}
	if noted := (Grant{Data: journal.AddNote(plain.Data, "Jewels,Gems")}); noted.digest() != plain.digest() {
		t.Error("a repeat of a grant that v0.5.0 has taken would be refused")
	}
}

func TestVersionsFollowTheData(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		x, ctx := &saver{T: t, s: s}, t.Context()
		write := func(lease int64, data string, v Versions) {
			x.version++
			_, err := s.Save(ctx, &Save{Player: "p", Game: "g", Lease: lease, Version: x.version, Data: []byte(data),
				Versions: v}, false)
			check(t, err)
		}
		want := func(version uint32) {
			t.Helper()
			if sample, err := s.SampleSaves(ctx, "g", 9); !maps.Equal(sample["p"].Versions, Versions{"g": version}) {
				t.Errorf("%v, %v; want version %d", sample, err, version)
			}
		}
		a := x.seat(x.offer("a"))
		write(a, "1", Versions{"g": 1})
		write(a, "1", Versions{"g": 2}) // which has only passed it on
		want(1)
		write(a, "2", nil)
		want(1)
		x.seat(x.offer("b"))
		write(a, "deferred", Versions{"g": 3})
		check(t, s.WriteDeferred(ctx, "p", "g"))
		want(3)
	})
}

func TestSampleOfAnEarlierSchema(t *testing.T) {
	file, err := os.ReadFile(fourthRelease + "data/players.db")
	check(t, err)
	address := storetest.SQLite(t)
	check(t, os.WriteFile(address, file, 0o600))
	s, err := OpenAsIs(address)
	check(t, err)
	defer s.Close()
	sample, err := s.SampleSaves(t.Context(), "tally", 9)
	if ada := sample["ada"]; err != nil || string(ada.Data) != "+3+5+1+0" || ada.Versions != nil {
		t.Errorf("%v, %v", sample, err)
	}
	check(t, s.view(t.Context(), func(c *conn) {
		if version := c.schema; version != 3 {
			t.Errorf("the schema has become %d", version)
		}
	}))
}
