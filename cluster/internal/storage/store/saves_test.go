package store

import (
	"errors"
	"testing"
)

// saver writes the save of one player and game.
type saver struct {
	*testing.T
	s       *Store
	version int64
}

func entrant(player, name, game, match string) Entrant {
	return Entrant{Player: player, Name: name, Game: game, Match: match, Grants: true}
}

func (x *saver) offer(match string) int64 {
	_, lease, err := x.s.Enter(x.Context(), entrant("p", "P", "g", match))
	check(x, err)
	return lease
}

func (x *saver) seat(lease int64) int64 {
	check(x, x.s.Seat(x.Context(), "p", "g", lease))
	return lease
}

func (x *saver) save(lease int64, data string, reclaim, want bool) {
	x.Helper()
	x.version++
	r, err := x.s.Save(x.Context(), &Save{Player: "p", Game: "g", Lease: lease, Version: x.version, Match: "m",
		Data: []byte(data)}, reclaim)
	if stored := string(profile(x.T, x.s, "p").Saves["g"]); err != nil || r.Leased != want || (stored == data) != want {
		x.Fatalf("saving %q: %+v, %v; stored %q", data, r, err, stored)
	}
}

func TestOnlyASeatTakesTheLease(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		x := &saver{T: t, s: s}
		a := x.seat(x.offer("a"))
		refused := x.offer("full")
		x.save(a, "1", false, true)
		b := x.offer("b")
		if held, err := s.Holders(t.Context(), "p", "g"); len(held.Leases) != 3 {
			t.Errorf("holders %+v, %v", held, err)
		}
		x.save(b, "2", false, true) // its node died before Seat
		x.save(a, "stale", true, false)
		x.seat(refused) // too late
		x.save(b, "3", false, true)
	})
}

func TestEntryIsOvertaken(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		x := &saver{T: t, s: s}
		a := x.seat(x.offer("a"))
		enter := func(meanwhile func()) (int64, error) {
			seen, err := s.Holders(t.Context(), "p", "g")
			check(t, err)
			meanwhile()
			who := entrant("p", "P", "g", "b")
			who.Seen = &seen
			_, lease, err := s.Enter(t.Context(), who)
			return lease, err
		}
		resume := func(want bool) {
			t.Helper()
			if got, err := s.Resume(t.Context(), "p", "g", Lease{"a", a}); got != want || err != nil {
				t.Errorf("kept: %v, want %v: %v", got, want, err)
			}
		}
		for k, meanwhile := range []func(){
			func() { resume(true) }, func() { x.offer("c") }, func() { x.seat(x.offer("d")) },
		} {
			if _, err := enter(meanwhile); !errors.Is(err, ErrOvertaken) {
				t.Errorf("case %d: %v", k, err)
			}
		}
		resume(false)
		first, err := enter(func() {})
		check(t, err)
		a = x.seat(first)
		if second, err := enter(func() {}); second == first || err != nil {
			t.Errorf("a second seat has the lease of the first: %v", err)
		}
		_, _, err = s.Hold(t.Context(), entrant("p", "P", "g", "town"))
		check(t, err)
		resume(false)
	})
}

func TestReclaimAnUnchangedSave(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		x := &saver{T: t, s: s}
		a := x.seat(x.offer("a"))
		x.save(a, "1", false, true)
		x.seat(x.offer("b"))
		c := x.seat(x.offer("c"))
		x.save(a, "2", false, false)
		x.save(a, "2", true, true)
		x.save(c, "stale", true, false)
	})
}

func TestDeferredSave(t *testing.T) {
	for name, c := range map[string]struct {
		meanwhile func(x *saver, a, b int64)
		want      string
	}{
		"unchanged":   {func(*saver, int64, int64) {}, "2"},
		"saved again": {func(x *saver, a, _ int64) { x.save(a, "3", false, false) }, "3"},
		"changed":     {func(x *saver, _, b int64) { x.save(b, "3", false, true) }, "3"},
		"a third match": {func(x *saver, _, b int64) {
			x.seat(x.offer("c"))
			x.save(b, "3", false, false)
		}, "3"},
		"deleted": {func(x *saver, a, _ int64) {
			check(x, x.s.Delete(x.Context(), "p"))
			x.seat(x.offer("c"))
			x.save(a, "3", false, false)
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			both(t, func(t *testing.T, s *Store) {
				ctx, x := t.Context(), &saver{T: t, s: s}
				a := x.seat(x.offer("a"))
				x.save(a, "1", false, true)
				b := x.seat(x.offer("b"))
				x.save(a, "2", false, false)
				if list, err := s.Deferred(ctx, 0); len(list) != 1 || list[0] != (Deferred{"p", "g", "b"}) {
					t.Errorf("deferred: %+v, %v", list, err)
				}
				c.meanwhile(x, a, b)
				check(t, s.WriteDeferred(ctx, "p", "g"))
				h, err := s.Holders(ctx, "p", "g")
				if got := string(profile(t, s, "p").Saves["g"]); got != c.want || h.Deferred != "" || err != nil {
					t.Errorf("stored %q, want %q; still deferred: %v, %v", got, c.want, h.Deferred, err)
				}
			})
		})
	}
}

func TestMoveKeepsTheLeasesOfOtherGames(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		x := &saver{T: t, s: s}
		lease := x.seat(x.offer("a"))
		if moved, err := s.Move(t.Context(), "guest", "p", "P"); !moved {
			t.Fatal(err)
		}
		x.save(lease, "1", false, true)
	})
}
