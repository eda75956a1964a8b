package admission

import (
	"testing"
	"time"
)

func TestARoomKeepsAllSeatsUnlessItIsTooLarge(t *testing.T) {
	for _, c := range []struct {
		seats, maxPlayers int
		cores             float64
		want              Kept
	}{
		{4, 8, 0, Kept{4, 4}},
		{16, 16, 0, Kept{8, 16}}, // or it would wait for an empty node
		{100, 200, 0, Kept{100, 100}},
		{100, 199, 0, Kept{16, 100}},
		{255, 200, 0, Kept{16, 100}},
		{16, 8, 0, Kept{4, 8}},
		{16, 1, 0, Kept{1, 1}},
		{255, 20_000, 1, Kept{255, 255}},
		{2000, 20_000, 1, Kept{16, 500}},
	} {
		m := newMachine(c.cores, 0)
		m.MaxPlayers = c.maxPlayers
		if got := m.Keep(&m.Node, ClassOf("party", c.seats, 30), c.seats); got != c.want {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}

// Rooms are admitted until the node is full. Then all their friends still fit.
func TestKeptSeatsCanBeTaken(t *testing.T) {
	const seats = 40
	for limit, maxPlayers := range map[Shortage]int{Players: 100, CPU: 100_000} {
		m := newMachine(1, 0)
		m.MaxPlayers = maxPlayers
		room := Claim{Class: ClassOf("party", seats, 30), Seats: seats, Players: 1}
		m.Estimate(room.Class, Estimate{Cores: 0.01})
		room.Kept = m.Keep(&m.Node, room.Class, seats)
		var ids []string
		for ; m.Check(&m.Node, room, Optional) == ""; m.Matches++ {
			ids = append(ids, string(rune('a'+m.Matches)))
			x := Match{ID: ids[m.Matches], Class: room.Class, Seats: seats, Young: true, Kept: room.Kept}
			m.Promise(x, 1, m.now.Add(time.Second))
		}
		got := m.Check(&m.Node, room, Optional)
		if got != limit || m.Friends(&m.Node) != seats*len(ids) || len(ids) < 2 || len(ids) > 13 {
			t.Errorf("%q after %d rooms, which expect %d players", got, len(ids), m.Friends(&m.Node))
		}
		m.Overloaded = true
		m.Saved, m.Connections = 1, maxPlayers
		for _, id := range ids {
			if got := m.CheckPlayers(&m.Node, id, seats); got != "" {
				t.Errorf("at the limit %q, the last friend lacks %q", limit, got)
			}
		}
	}
}
