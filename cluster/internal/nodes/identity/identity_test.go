package identity

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

func open(t *testing.T, cfg Config) *Registry {
	t.Helper()
	if cfg.Games == nil {
		cfg.Games = map[string]bool{"town": true, "duel": false}
	}
	cfg.Log, cfg.Enabled = slog.New(slog.DiscardHandler), func() bool { return true }
	cfg.IsAccount = func(id string) bool { return id[0] == 'u' }
	cfg.Peers = peers.New(peers.Config{ID: "n", Log: cfg.Log})
	if cfg.Deleted == nil {
		cfg.Deleted = func(context.Context, string) (time.Time, error) { return time.Time{}, nil }
	}
	r, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func want(t *testing.T, got []string, ids ...string) {
	t.Helper()
	if !slices.Equal(got, ids) {
		t.Errorf("ids %q, want %q", got, ids)
	}
}

func TestLinks(t *testing.T) {
	ctx, r := t.Context(), open(t, Config{})
	if !r.Link(ctx, "g1", "u1", true) || r.Link(ctx, "g1", "u2", true) || r.Link(ctx, "g2", "u1", false) {
		t.Error("only the first permanent link counts")
	}
	want(t, r.IDs("u1"), "u1", "g2", "g1")
	want(t, r.IDs("g1"), "g1", "u1", "g2")
	want(t, r.IDs("u2"), "u2")
	want(t, r.IDs("g2"), "g2")
	want(t, r.Related("g2"), "g2", "u1", "g1")
	if got := r.Index([]string{"x", "g1", "u1"}, "u1"); got != 2 {
		t.Errorf("index %d", got)
	}
	r.Release(ctx, "g1")
	r.Release(ctx, "g2")
	want(t, r.Related("u1"), "u1", "g1")
}

func TestNodesAgreeInAnyOrder(t *testing.T) {
	links := []Link{
		{"g1", "u1", false, 9, 0, 0, ""}, {"g1", "u2", true, 3, 0, 0, ""}, {"g1", "u3", true, 4, 0, 0, ""},
		{"g4", "u1", true, 1, 0, 0, ""}, {"g4", "", false, 2, 0, 1, ""},
		{"g5", "u1", true, 1, 7, 0, ""}, {"g5", "", false, 2, 0, 1, ""},
		{"g5", "u4", true, 8, 0, 1, ""}, {"g5", "u4", true, 8, 0, 0, ""},
		{"g2", "u1", false, 1, 0, 0, ""}, {"g2", "", false, 2, 0, 0, ""},
		{"g3", "u2", false, 5, 0, 0, ""}, {"g3", "u1", false, 5, 0, 0, ""},
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 100 {
		random.Shuffle(len(links), func(i, j int) { links[i], links[j] = links[j], links[i] })
		r := open(t, Config{})
		r.add(links)
		want(t, r.IDs("u1"), "u1", "g3")
		want(t, r.IDs("u2"), "u2", "g1")
		want(t, r.IDs("g4"), "g4")
		want(t, r.IDs("g5"), "g5", "u4")
	}
}

func TestOldestLinksAreDropped(t *testing.T) {
	r := open(t, Config{})
	for i := range maxLinks + 2 {
		r.table.add(Link{fmt.Sprint("g", i), fmt.Sprint("u", i), true, 1, 0, 0, ""})
	}
	if len(r.table.byGuest) != maxLinks || len(r.table.byAccount) != maxLinks || r.Owner("g1") != "g1" {
		t.Errorf("%d guests and %d accounts", len(r.table.byGuest), len(r.table.byAccount))
	}
	first, _ := r.handleList(t.Context(), "", cursor{Began: 1, Next: 70_000}) // of an earlier process
	second, _ := r.handleList(t.Context(), "", first.Cursor)
	want(t, []string{first.Links[0].Guest, second.Links[0].Guest}, "g2", fmt.Sprint("g", 2+syncBatch))
}

func TestAnAccountHasFewIDs(t *testing.T) {
	r := open(t, Config{})
	for i := range 1000 {
		r.table.add(Link{fmt.Sprint("g", i), "u", true, 1, 0, 0, ""})
	}
	if ids := r.Related("g0"); len(ids) != 2+maxGuests || ids[1] != "u" || ids[2] != "g999" {
		t.Errorf("ids %q", ids)
	}
}

func TestFileSurvivesACrash(t *testing.T) {
	cfg := Config{Data: t.TempDir()}
	for _, guest := range []string{"g1", "g2"} {
		r := open(t, cfg)
		r.Link(t.Context(), guest, "u1", true)
		r.Close()
		f, err := os.OpenFile(filepath.Join(cfg.Data, fileName), os.O_APPEND|os.O_WRONLY, 0)
		if err != nil {
			t.Fatal(err)
		}
		if _, err = f.WriteString(`{"guest":"g9","acc`); errors.Join(err, f.Close()) != nil {
			t.Fatal("cannot append")
		}
	}
	want(t, open(t, cfg).IDs("u1"), "u1", "g2", "g1")
}

func TestLoad(t *testing.T) {
	calls := 0
	r := open(t, Config{Stored: func(context.Context, string) (Record, error) {
		if calls++; calls == 1 {
			return Record{}, errors.New("down")
		}
		return Record{Owner: "u1", Guests: []string{"g1"}}, nil
	}})
	r.TryLoad(t.Context(), "u1")
	want(t, r.IDs("u1"), "u1")
	r.TryLoad(t.Context(), "u1")
	want(t, r.IDs("u1"), "u1", "g1")
}

func TestARequestWaitsOnceForASlowStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := open(t, Config{Stored: func(ctx context.Context, _ string) (Record, error) {
			select {
			case <-ctx.Done():
				return Record{}, ctx.Err()
			case <-time.After(time.Second):
				return Record{Owner: "u", Guests: []string{"g"}}, nil
			}
		}})
		began := time.Now()
		r.TryLoad(t.Context(), "u")
		if id := stableIfKnown(t, r, "u"); id != "" || time.Since(began) != loadTimeout {
			t.Errorf("%q after %v", id, time.Since(began))
		}
		if id, err := stable(t, r, "u"); id != "g" {
			t.Errorf("a caller who needs the id gets %q, %v", id, err)
		}
	})
}

func TestADistantStoreGetsMoreTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := open(t, Config{Allowance: func() time.Duration { return time.Second },
			Stored: func(ctx context.Context, _ string) (Record, error) {
				time.Sleep(time.Second)
				return Record{Owner: "u", Guests: []string{"g"}}, ctx.Err()
			}})
		if id := stableIfKnown(t, r, "u"); id != "g" {
			t.Errorf("stable id %q", id)
		}
	})
}

// A node that returns still has links that the others have dropped. They must not push out newer ones.
func TestOldLinksDoNotPushOutNewOnes(t *testing.T) {
	const missed = 10
	stayed, returned := open(t, Config{}), open(t, Config{})
	for i := range maxLinks + missed {
		l := Link{fmt.Sprint("g", i), fmt.Sprint("u", i), true, int64(i), 0, 0, ""}
		if stayed.table.add(l); i < maxLinks {
			returned.table.add(l)
		}
	}
	cursors := map[*Registry]cursor{}
	fetch := func(to, from *Registry) (count int) {
		for {
			got, _ := from.handleList(t.Context(), "", cursors[to])
			if len(got.Links) == 0 {
				return count
			}
			to.catchUp(got.Links)
			cursors[to], count = got.Cursor, count+len(got.Links)
		}
	}
	count := 0
	for range 3 {
		count = fetch(stayed, returned) + fetch(returned, stayed)
	}
	if count > 0 {
		t.Errorf("the third exchange has %d links", count)
	}
	for _, r := range []*Registry{stayed, returned} {
		if got := r.table.log[0].Guest; got != fmt.Sprint("g", missed) {
			t.Errorf("the oldest link is that of %s", got)
		}
	}
}

func TestTheStoreSaysWhichGuestWasFirst(t *testing.T) {
	var down error
	r := open(t, Config{Stored: func(context.Context, string) (Record, error) {
		return Record{Owner: "u", Guests: []string{"first", "g39"}}, down
	}})
	for i := range 40 { // the link of the first has been dropped
		r.Link(t.Context(), fmt.Sprint("g", i), "u", true)
	}
	down = errors.New("down")
	if id, err := stable(t, r, "u"); err == nil || stableIfKnown(t, r, "u") != "" {
		t.Errorf("a guess: %s", id)
	}
	down = nil
	for _, player := range []string{"u", "g3", "first"} {
		if id, err := stable(t, r, player); id != "first" {
			t.Errorf("the stable id of %s is %q: %v", player, id, err)
		}
	}
	other := open(t, Config{})
	other.add(r.table.log)
	for i := range 40 {
		other.Link(t.Context(), fmt.Sprint("h", i), "u", false)
	}
	if id, _ := stable(t, other, "u"); id != "first" || !slices.Contains(other.IDs("u"), id) {
		t.Errorf("another node has %s, and the ids %q", id, other.IDs("u"))
	}
}

func TestACutEndsAllLinksForGood(t *testing.T) {
	ctx, cfg := t.Context(), Config{Data: t.TempDir()}
	r := open(t, cfg)
	for i := range 2 * maxGuests {
		r.Link(ctx, fmt.Sprint("g", i), "u", i%2 == 0)
	}
	old := slices.Clone(r.table.log)
	r.Cut(ctx, []string{"u"})
	r.Close()
	r = open(t, cfg)
	defer r.Close()
	r.add(old)
	want(t, r.IDs("u"), "u")
	want(t, r.Related("g0"), "g0")
	if !r.Link(ctx, "g0", "another", true) {
		t.Error("the guest cannot sign in again")
	}
}

func TestLoadEndsLinksFromBeforeADeletion(t *testing.T) {
	deleted := time.Now()
	r := open(t, Config{
		Stored:  func(_ context.Context, player string) (Record, error) { return Record{Owner: player}, nil },
		Deleted: func(context.Context, string) (time.Time, error) { return deleted, nil },
	})
	before, after := deleted.Add(-time.Second).UnixNano(), deleted.Add(time.Second).UnixNano()
	r.add([]Link{{"g1", "u", true, before, 0, 0, ""}, {"g2", "u", false, before, 0, 0, ""},
		{"g3", "u", false, after, 0, 0, ""}})
	r.TryLoad(t.Context(), "g1")
	want(t, r.IDs("g1"), "g1")
	r.TryLoad(t.Context(), "u")
	want(t, r.IDs("u"), "u", "g3")
}

func TestAnAnswerFromBeforeADeletionBringsNoLinkBack(t *testing.T) {
	var r *Registry
	r = open(t, Config{Stored: func(ctx context.Context, _ string) (Record, error) {
		r.Cut(ctx, []string{"g", "u"})
		return Record{Owner: "u", Guests: []string{"g"}}, nil
	}})
	r.Link(t.Context(), "g", "u", true)
	r.TryLoad(t.Context(), "u")
	want(t, r.IDs("u"), "u")
}

// stable returns the id of an early account in a game that knows it by its first guest.
func stable(t *testing.T, r *Registry, player string) (string, error) {
	who, err := r.Identify(t.Context(), "town", player)
	return who.InGame, err
}

func stableIfKnown(t *testing.T, r *Registry, player string) string {
	who, _ := r.Identify(t.Context(), "duel", player)
	return who.Stable
}
