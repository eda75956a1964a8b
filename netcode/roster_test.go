package netcode

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/token"
	"github.com/overtime-server/overtime/schema"
	"github.com/overtime-server/overtime/schema/wire"
)

// Members are told what has changed and so know who is there at any time. Clients who know only whole lists get those: each time in a small
// match, and now and then in one of more than 255 seats.
func TestRosterByChanges(t *testing.T) {
	for _, seats := range []int{100, 300} {
		virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
			m := e.match("m", (&lab{}).in(func(c *loop.Config) { c.Game.MostSeats, c.Seats, c.SeatHold = seats, seats, time.Second }))
			old, err := e.raw(nil)
			if err != nil {
				t.Fatal(err)
			}
			var lists int
			var last []schema.RosterEntry
			var seatsSaid [2]int
			tape := old.record(true, func(m *wire.ServerMessage) {
				if w, ok := schema.ReadWelcome(m); ok {
					seatsSaid = [2]int{int(w.Seats), int(w.SeatsWide)}
				}
				if m.RosterChangesLength()+m.RosterGoneLength() > 0 {
					t.Error("an old client is told changes")
				}
				if m.RosterLength() > 0 {
					lists++
					last = schema.AppendRoster(nil, m)
				}
			})
			old.message(old.w.Hello(&schema.Hello{Version: schema.Version, Token: e.token("m", "old")}))
			var all []*player
			for i := range 45 {
				all = append(all, e.playAs(ctx, e.sign(token.Player{Match: "m", ID: fmt.Sprint("p", i), Team: uint32(i % 3)}), &walker{}, nil))
			}
			after(time.Second)
			before := lists
			for i := range 40 {
				switch i % 4 {
				case 0:
					all[i].Leave()
				case 1:
					all[i].Cut()
				case 2:
					all = append(all, e.play(ctx, "m", fmt.Sprint("late", i)))
				}
				after(300 * time.Millisecond)
			}
			if n := lists - before; seats == 300 && n > 3 || seats == 100 && n < 20 {
				t.Errorf("%d seats: an old client was sent %d lists", seats, n)
			}
			after(11 * time.Second)
			tape.expect(t, 0)
			if want := map[int][2]int{100: {100, 0}, 300: {255, 300}}[seats]; seatsSaid != want {
				t.Errorf("the welcome says %v seats, want %v", seatsSaid, want)
			}
			here := 0
			for i, p := range all {
				if i < 40 && i%4 == 0 {
					continue // they have left
				}
				here++
				if got := get(p.walker, func() []schema.RosterEntry { return slices.Clone(p.roster) }); !slices.Equal(got, last) {
					t.Fatalf("%d seats: player %d knows %d in the match, an old client %d", seats, i, len(got), len(last))
				}
			}
			if len(last) != here+1 || !slices.IsSortedFunc(last, func(a, b schema.RosterEntry) int { return int(a.Number) - int(b.Number) }) {
				t.Errorf("%d in the match, %d are there", len(last), here+1)
			}
			_ = m
		})
	}
}

// In a match of more than 255 seats a connection that breaks for a moment is not worth telling hundreds of others; one that stays away is.
func TestShortBreaksAreNotTold(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		e.match("m", (&lab{}).in(func(c *loop.Config) { c.Game.MostSeats, c.Seats, c.SeatHold = 300, 300, time.Minute }))
		enter := func(id string, f func(m *wire.ServerMessage)) *rawClient {
			c, err := e.raw(nil)
			if err != nil {
				t.Fatal(err)
			}
			c.record(true, f)
			c.message(c.w.Hello(&schema.Hello{Version: schema.Version, Token: e.token("m", id), RosterChanges: true}))
			return c
		}
		var changes []bool // what the witness was told
		enter("witness", func(m *wire.ServerMessage) {
			if m.RosterChangesLength() == 0 {
				return
			}
			news, _ := schema.UpdateRoster(nil, m)
			for _, x := range news {
				if x.Name == "shaky" {
					changes = append(changes, x.Online)
				}
			}
		})
		after(time.Second)
		shaky := enter("shaky", nil)
		after(2 * time.Second)
		for range 5 {
			shaky.Close()
			after(600 * time.Millisecond)
			shaky = enter("shaky", nil)
			after(600 * time.Millisecond)
		}
		if want := []bool{true}; !slices.Equal(changes, want) {
			t.Errorf("told %v, want %v", changes, want)
		}
		shaky.Close()
		after(2 * time.Second)
		enter("shaky", nil)
		after(time.Second)
		if want := []bool{true, false, true}; !slices.Equal(changes, want) {
			t.Errorf("told %v, want %v", changes, want)
		}
	})
}

// Ten times as many reconnects as one player once made: ten players whose connections break 28 times a second cost a bystander hardly more than their seats.
func TestReconnectsCostOthersLittle(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		e.match("m", (&lab{}).in(func(c *loop.Config) { c.Seats = 100 }))
		for i := range 60 {
			e.play(ctx, "m", fmt.Sprint("p", i))
		}
		calm, err := e.raw(nil)
		if err != nil {
			t.Fatal(err)
		}
		var told atomic.Int64 // bytes about who is there
		calm.record(true, func(m *wire.ServerMessage) {
			if m.RosterLength()+m.RosterChangesLength()+m.RosterGoneLength() > 0 {
				told.Add(int64(len(m.Table().Bytes)))
			}
		})
		calm.message(calm.w.Hello(&schema.Hello{Version: schema.Version, Token: e.token("m", "calm"), RosterChanges: true}))
		after(2 * time.Second)
		before := told.Load()
		const seconds = 10
		joined := e.srv.stats.Joined.Load()
		for range 28 * seconds {
			var all []*rawClient
			for i := range 10 {
				c, err := e.raw(nil)
				if err != nil {
					t.Fatal(err)
				}
				c.message(c.w.Hello(&schema.Hello{Version: schema.Version, Token: e.token("m", fmt.Sprint("wild", i))}))
				all = append(all, c)
			}
			after(time.Second / 28)
			for _, c := range all {
				c.Close()
			}
		}
		if n := e.srv.stats.Joined.Load() - joined; n < 200 {
			t.Errorf("they came in %d times only", n)
		}
		if perSecond := (told.Load() - before) / seconds; perSecond > 2500 {
			t.Errorf("%d bytes a second", perSecond)
		} else {
			t.Logf("%d bytes a second", perSecond)
		}
	})
}

// Who comes in between two messages about changes knows what became of what they saw: of those whose connection was broken just then, and of those who have
// left since.
func TestNewcomersLearnWhatChanges(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		e.match("m", (&lab{}).in(func(c *loop.Config) { c.Seats = 100 }))
		enter := func(id string) *rawClient {
			c, err := e.raw(nil)
			if err != nil {
				t.Fatal(err)
			}
			c.record(true, nil)
			c.message(c.w.Hello(&schema.Hello{Version: schema.Version, Token: e.token("m", id), RosterChanges: true}))
			return c
		}
		enter("witness")
		shaky := enter("shaky")
		after(2 * time.Second)
		e.play(ctx, "m", "first") // from now on changes wait for a quarter of a second
		after(50 * time.Millisecond)
		shaky.Close()
		guest := enter("guest")
		after(50 * time.Millisecond)
		late := e.play(ctx, "m", "late")
		after(50 * time.Millisecond)
		enter("shaky")
		guest.message(guest.w.Leave())
		after(2 * time.Second)
		names := map[string]bool{}
		for _, p := range get(late.walker, func() []schema.RosterEntry { return slices.Clone(late.roster) }) {
			names[p.Name] = p.Online
		}
		if want := map[string]bool{"witness": true, "shaky": true, "first": true, "late": true}; !maps.Equal(names, want) {
			t.Errorf("%v, want %v", names, want)
		}
	})
}

// When many come at once, as after a failover, each is told of each other once: in the list, or as a change.
func TestNewcomersAreToldNothingTwice(t *testing.T) {
	virtual(t, nil, func(t *testing.T, _ context.Context, e *edge) {
		e.match("m", (&lab{}).in(func(c *loop.Config) { c.Seats = 100 }))
		var lines [20]atomic.Int64
		for i := range lines {
			c, err := e.raw(nil)
			if err != nil {
				t.Fatal(err)
			}
			c.record(true, func(m *wire.ServerMessage) { lines[i].Add(int64(m.RosterLength() + m.RosterChangesLength())) })
			c.message(c.w.Hello(&schema.Hello{Version: schema.Version, Token: e.token("m", fmt.Sprint("p", i)), RosterChanges: true}))
			after(25 * time.Millisecond)
		}
		after(time.Second)
		for i := range lines {
			if n := lines[i].Load(); n != int64(len(lines)) {
				t.Errorf("player %d was sent %d lines about %d players", i, n, len(lines))
			}
		}
	})
}
