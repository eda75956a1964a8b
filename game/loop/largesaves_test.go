package loop

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/journal"
)

func diaryCore(t testing.TB, large bool) *Core {
	def := game.Def{Name: "diary", Version: 1, Saves: true, LargeSaves: true,
		New: func(game.Setup) (game.Match, error) { return diary{}, nil }}
	c, err := NewCore(def, journal.Header{Game: "diary", Version: 1, Hz: 30, Every: 1, Seats: 255, SeatHold: 99,
		Format: journal.Latest(), Store: true, LargeSaves: large})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func applyEvents(t testing.TB, c *Core, events ...journal.Event) {
	if err := c.Apply(&journal.Record{Tick: c.tick + 1, Events: events}); err != nil {
		t.Fatal(err)
	}
}

func joinWithSave(c *Core, save string) journal.Event {
	n := c.lastNum + 1
	return journal.Event{Kind: game.EventJoin, Player: n,
		Join: journal.Join{ID: fmt.Sprint("p", n), Lease: uint64(n), Save: save}}
}

// Buffers that are used again, as by a match and its standby, must have what a new core writes.
func TestLargeSavesInReusedBuffers(t *testing.T) {
	c, r := diaryCore(t, true), game.NewRand(1)
	var before, standby []byte
	for range 600 {
		before = c.TakeSaved(before)
		var events []journal.Event
		switch n := r.IntN(6); {
		case len(c.players) == 0 || n == 0 && len(c.players) < 6:
			size := []int{0, 9, 9, 5000, game.MaxLargeSave - 1}[r.IntN(5)]
			events = append(events, joinWithSave(c, strings.Repeat(string(rune('a'+r.IntN(3))), size)))
		case n <= 2:
			p := c.players[r.IntN(len(c.players))]
			events = append(events, journal.Event{Kind: game.EventCommand, Player: p.number, Number: p.command + 1,
				Data: []byte{byte(r.IntN(2))}})
		case n == 3 && r.IntN(2) == 0:
			p := c.players[r.IntN(len(c.players))]
			events = append(events, journal.Event{Kind: game.EventLeave, Player: p.number})
		case n == 4:
			events = append(events, journal.Event{Kind: journal.EventStored, Number: c.tick})
		}
		applyEvents(t, c, events...)
		state, other := c.Save(), diaryCore(t, true)
		if err := other.Load(state); err != nil || !bytes.Equal(other.Save(), state) || StateHash(state) != c.Hash() {
			t.Fatalf("tick %d does not load: %v", c.tick, err)
		}
		same := func(a, b *player) bool {
			return c.saves.Of(c.savesTick(), a.number) == other.saves.Of(other.savesTick(), b.number)
		}
		if !slices.EqualFunc(c.players, other.players, same) ||
			!slices.Equal(c.pending.ForStore().Saves, other.pending.ForStore().Saves) {
			t.Fatalf("tick %d loads other saves", c.tick)
		}
		if standby = CopyState(standby, state); !bytes.Equal(standby, state) {
			t.Fatalf("tick %d: the copy differs", c.tick)
		}
	}
}

func TestTicksLeaveLargeSavesAlone(t *testing.T) {
	c := diaryCore(t, true)
	var before []byte
	tick := func(events ...journal.Event) {
		before = c.TakeSaved(before)
		applyEvents(t, c, events...)
		c.Hash()
	}
	for i := range 8 {
		tick(joinWithSave(c, strings.Repeat(fmt.Sprint(i), 60_000)))
	}
	tick()
	hashedBefore, copiedBefore := c.saveTable.Work()
	for range 10 {
		tick()
	}
	covered := len(codec.CutTable(c.Save()))
	if hashed, copied := c.saveTable.Work(); hashed > hashedBefore || copied > copiedBefore || covered > 2000 {
		t.Errorf("%d bytes of saves hashed, %d copied; the state hash covers %d",
			hashed-hashedBefore, copied-copiedBefore, covered)
	}
	tick(journal.Event{Kind: game.EventCommand, Player: 1, Number: 1, Data: []byte("x")})
	if hashed, _ := c.saveTable.Work(); hashed-hashedBefore != 60_001 {
		t.Errorf("one changed save: %d bytes hashed", hashed-hashedBefore)
	}

	damaged := slices.Clone(c.Save())
	damaged[1000]++
	if StateHash(damaged) == c.Hash() || diaryCore(t, true).Load(damaged) == nil {
		t.Error("a damaged save is not noticed")
	}
	if CopyState(damaged, c.Save())[1000] == c.Save()[1000] {
		t.Error("CopyState copies a save that is in its place")
	}
}

func TestRaiseToLargeSaves(t *testing.T) {
	c := diaryCore(t, false)
	applyEvents(t, c, joinWithSave(c, strings.Repeat("a", game.MaxDefaultSave)))
	grow := func(number uint32) int {
		applyEvents(t, c, journal.Event{Kind: game.EventCommand, Player: 1, Number: number, Data: []byte("x")})
		return len(c.saves.Of(c.savesTick(), c.players[0].number))
	}
	if size := grow(1); size != game.MaxDefaultSave {
		t.Errorf("before: a save of %d bytes", size)
	}
	if !c.Raise(journal.Latest()) || c.Raise(journal.Latest()) || grow(2) != game.MaxDefaultSave+1 {
		t.Error("the match is not raised exactly once")
	}
	if _, err := Upgrade(c.def, c.Header(), c.Save()); err != nil || StateHash(c.Save()) != c.Hash() {
		t.Errorf("the raised state: %v", err)
	}
}

// BenchmarkTickWithSaves has 100 players whose saves do not change.
func BenchmarkTickWithSaves(b *testing.B) {
	for _, size := range []int{0, game.MaxSave, game.MaxLargeSave} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			c := diaryCore(b, size > game.MaxSave)
			for i := range 100 {
				applyEvents(b, c, joinWithSave(c, strings.Repeat(fmt.Sprintf("%4d", i), size/4)))
			}
			var before []byte
			for b.Loop() {
				before = c.TakeSaved(before)
				applyEvents(b, c)
				c.Hash()
			}
		})
	}
}
