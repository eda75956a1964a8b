package store

import (
	"maps"
	"testing"
)

func TestAGrantRemembersItsRelease(t *testing.T) {
	from := func(version uint32, player, kind, data string) *Sending {
		g := sending(9, player)
		g.Kind, g.Data, g.Release = kind, []byte(data), map[uint32]uint32{1<<31 - 1: version, 7: 1<<32 - 1}
		return g
	}
	withGrants(t, func(x *saver, lease int64) {
		first := from(1, "p", "gold", `{"Gold":5}`)
		x.send(first, true, "")
		x.send(from(1, "p", "gold", `{"Gems":0,"Gold":5}`), false, "")
		x.send(from(1, "p", "gold", `{"Gold":6}`), false, KeyReused)
		x.send(from(2, "p", "gold", `{"Coins":5,"Source":"shop"}`), false, "")
		x.send(from(2, "p", "sword", `{}`), false, KeyReused)
		x.send(from(2, "q", "gold", `{"Gold":5}`), false, KeyReused)

		check(x, x.s.update(x.Context(), func(c *conn) {
			c.exec(`UPDATE overtime_applied SET applied = 1`)
			c.exec(`UPDATE overtime_grants SET sent = id`)
		}))
		check(x, x.s.Prune(x.Context()))
		list, err := x.s.Grants(x.Context(), 0, []int64{2, 9})
		if err != nil || len(list) != 2 || list[0].Release != nil || !maps.Equal(list[1].Release, first.Release) {
			x.Fatalf("after years: %+v, %v", list, err)
		}
		x.accept(lease, "5", SaveWritten, 9)
		x.send(from(2, "p", "gold", `{"Coins":5}`), false, "")
	})
}

// v0.5.0 has stored no versions with its grants.
func TestAKeyOfTheFifthReleaseTakesNoOtherData(t *testing.T) {
	s := open(t, copySQLite(t, fifthRelease+"worlds/players.db"))
	x := &saver{T: t, s: convert(t, s)}
	for range 2 {
		var waiting []Grant
		check(t, s.view(t.Context(), func(c *conn) { waiting = c.grants(`settled = 0`) }))
		if len(waiting) == 0 {
			t.Fatal("the sample has no grant")
		}
		for _, g := range waiting {
			g.Release = map[uint32]uint32{7: 1}
			x.send(&Sending{Grant: g}, false, "")
			g.Data = []byte(`{"Gold":999}`)
			x.send(&Sending{Grant: g}, false, KeyReused)
		}
		check(t, confirm(t, s))
	}
}
