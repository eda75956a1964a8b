package sim

import (
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

type stall struct {
	Gold  int32 `show:"all"`
	Stock string
}

// stallGame pays a price for each sale. Its state has stock bytes, all of which change with a sale if it spoils.
func stallGame(version uint32, price int32, stock int, spoils bool) []game.Def {
	def := game.Def{Name: "stall", Version: version, Hz: 10, Seats: 1, Exact: true}
	if version > 1 {
		def.Loads = []uint32{1}
	}
	return []game.Def{structs.Rules[stall]{
		Def: def,
		Start: func(m *stall, _ game.Setup) error {
			m.Stock = strings.Repeat("-", stock)
			return nil
		},
		Step: func(*stall, *structs.Tick) {},
		Commands: []structs.Handler[stall]{
			structs.Command("sell", func(m *stall, _ *structs.Tick, _ uint32, _ struct{}) error {
				m.Gold += price
				if spoils {
					m.Stock = strings.Repeat(string('a'+m.Gold/price), stock)
				}
				return nil
			}),
		},
	}.Game()}
}

// A player sells twice at a price of 100. The node crashes, and starts with a version in which the price is 1.
func TestSimACommandKeepsItsEffectUnderTheNextVersion(t *testing.T) {
	for name, c := range map[string]struct {
		stock  int
		spoils bool
		pause  time.Duration // before the crash
		want   int32
	}{
		"small state":          {want: 200},
		"large state":          {stock: 250 << 10, want: 200},
		"too large a state":    {stock: 257 << 10, want: 2},
		"too many bytes":       {stock: 120_000, spoils: true, want: 101},
		"once there are bytes": {stock: 120_000, spoils: true, pause: time.Second, want: 200},
	} {
		t.Run(name, func(t *testing.T) {
			simtest.Run(t, 1, func(sim *simtest.World) {
				games := stallGame(1, 100, c.stock, c.spoils)
				w := &simtest.DiskWorld{World: sim, Single: true, Adjust: func(c *cluster.Config) { c.Games = games }}
				n := w.Boot("")
				match := w.Create(n, 0).ID
				ann := watchDice(w, n, match)
				for _, gold := range []int32{100, 200} {
					ann.Command.Store(new([]byte("sell")))
					if !w.Eventually(time.Second, func() bool { return ann.roll.Load() == gold }) {
						w.Fail("the player has %d gold, want %d", ann.roll.Load(), gold)
					}
				}
				time.Sleep(c.pause)
				data := w.Crash(n)[0]
				games = stallGame(2, 1, c.stock, c.spoils)
				n = w.Boot(data)
				got := watchDice(w, n, match).roll.Load()
				logged, listed := w.Log.Has("has changed the match"), hasProblem(w, n, "another version of game stall")
				if changed := c.want != 200; got != c.want || logged != changed || listed != changed {
					w.Fail("%d gold, want %d; logged: %t, listed: %t", got, c.want, logged, listed)
				}
			})
		})
	}
}
