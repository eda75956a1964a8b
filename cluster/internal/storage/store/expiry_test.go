package store

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/game"
)

const month = 30 * 24 * time.Hour

func guestID(name string) string { return "g" + name + strings.Repeat("2", 16-len(name)) }

func ageAll(t *testing.T, s *Store) {
	check(t, s.autocommit(t.Context(), func(c *conn) {
		c.exec(`UPDATE overtime_players SET seen = $1`, now()-2*month.Milliseconds())
	}))
}

func TestWhichGuestsExpire(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		s := open(t, address)
		ctx, account := t.Context(), "u"+strings.Repeat("a", 20)
		ids := []string{"backend", account}
		for name := range strings.FieldsSeq("unused banned unbanned served buyer moved held back visitor") {
			ids = append(ids, guestID(name))
		}
		for _, id := range ids {
			check(t, s.SetName(ctx, id, "Name"))
		}
		ids = append(ids, "gregorywashington", "geraldinethompson")
		check(t, s.update(ctx, func(c *conn) { c.lock(map[string]string{"geraldinethompson": ""}) })) // as in an edit
		_, _, named := s.Enter(ctx, Entrant{Player: "gregorywashington", Game: "g", Match: "m", Private: true})
		_, _, bought := s.AddGrant(ctx, sending(1, guestID("buyer")))
		_, moved := s.Move(ctx, guestID("moved"), account, "")
		world := names.NewID(names.Prefix(game.Def{Name: "g", Worlds: true}, "farm"))
		_, _, held := s.Hold(ctx, entrant(guestID("held"), "", "g", world))
		check(t, errors.Join(named, bought, moved, held,
			s.SetBan(ctx, []string{guestID("banned"), guestID("unbanned")}, &Ban{}),
			s.SetBan(ctx, []string{guestID("served")}, &Ban{Expires: time.Now().Add(-time.Second)})))
		ageAll(t, s)
		check(t, errors.Join(s.EndBans(ctx), s.SetBan(ctx, []string{guestID("unbanned")}, nil)))

		found, _, done, err := s.UnusedGuests(ctx, month, "")
		want := []string{guestID("back"), guestID("held"), guestID("unused"), guestID("visitor")}
		if !slices.Equal(found, want) || !done {
			t.Errorf("found %v, done %t, %v", found, done, err)
		}
		_, _, err = s.Enter(ctx, entrant(guestID("back"), "", "g", "m")) // between the scan and the deletion
		check(t, errors.Join(err, s.Return(ctx, Visit{Player: guestID("visitor"), Match: "m", Time: time.Now()})))
		for _, id := range ids {
			x, err := s.ExpireGuest(ctx, id, month, false)
			want := id == guestID("unused")
			if err != nil || (x != nil) != want || profile(t, s, id).Seen.IsZero() != want {
				t.Errorf("%s: %+v, %v", id, x, err)
			}
		}
	})
}

func TestExpiryWaitsForFollowUps(t *testing.T) {
	ctx, s := t.Context(), open(t, storetest.SQLite(t))
	players := map[string]string{}
	for i := range expiryScan + 5 {
		players[fmt.Sprint("backend", i)] = ""
	}
	for i := range rune(expiryBatch + 1) {
		players[guestID(string('a'+i))] = "Guest"
	}
	check(t, s.update(ctx, func(c *conn) { c.lock(players) }))
	ageAll(t, s)
	var after string
	var last *Deletion
	step := func(want int) {
		t.Helper()
		ids, next, done, err := s.UnusedGuests(ctx, month, after)
		if len(ids) != want || done || err != nil {
			t.Fatalf("after %q: %v, done %t, %v", after, ids, done, err)
		}
		after = next
		for _, id := range ids {
			last, err = s.ExpireGuest(ctx, id, month, true)
			check(t, err)
		}
	}
	step(0)
	step(expiryBatch)
	step(0)
	check(t, s.FinishDeletion(ctx, last.ID))
	step(1)
}

func TestExpiryCountsFromTheConversion(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		ctx := t.Context()
		s := openSchema(t, address, 5)
		id := guestID("daily")
		want := func(s *Store, expired bool, when string) {
			t.Helper()
			if x, err := s.ExpireGuest(ctx, id, month, false); (x != nil) != expired || err != nil {
				t.Fatalf("%s: %+v, %v", when, x, err)
			}
		}
		runAsIs(t, s, func(c *conn) { c.exec(`INSERT INTO overtime_players (id, name, seen) VALUES ($1, 'N', 1)`, id) })
		convert(t, s)
		want(s, false, "just converted")
		copied := open(t, storetest.SQLite(t))
		_, err := Copy(ctx, s, copied)
		check(t, err)
		want(copied, false, "in a copy")
		check(t, s.autocommit(ctx, func(c *conn) {
			c.exec(`UPDATE overtime_expiry SET counts_from = counts_from - $1`, 2*month.Milliseconds())
		}))
		want(s, true, "two months later")
	})
}
