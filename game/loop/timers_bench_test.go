package loop

import (
	"fmt"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// BenchmarkTickWithTimers measures a state that is little else than timers which commands have started.
func BenchmarkTickWithTimers(b *testing.B) {
	for format := journal.Format7; format <= journal.Latest(); format++ {
		b.Run(fmt.Sprint("format=", format), func(b *testing.B) {
			c, err := NewCore(vaultRules().Game(), journal.Header{Game: "vault", Version: 1, Hz: 30, Every: 1, Seats: 1,
				Format: format, Store: true, Outbox: true})
			if err != nil {
				b.Fatal(err)
			}
			events := []journal.Event{{Kind: game.EventJoin, Player: 1, Join: journal.Join{ID: "a", Lease: 1}}}
			start := []byte(`do "timer:earn"`)
			for range 1000 {
				events = append(events, journal.Event{Kind: game.EventCommand, Player: 1, Data: start})
			}
			if err := c.Apply(&journal.Record{Tick: 1, Events: events}); err != nil {
				b.Fatal(err)
			}
			c.world.(game.Postponer).Postpone(1 << 30)
			for b.Loop() {
				_ = c.Apply(&journal.Record{Tick: c.tick + 1}) // it follows the last one
				c.Hash()
			}
		})
	}
}
