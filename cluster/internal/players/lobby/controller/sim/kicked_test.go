package sim

import (
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// The player joins and is kicked in one tick, so the node never sees them in the match.
func TestSimWhoIsKickedAtOnceGetsANewTicket(t *testing.T) {
	rules := structs.Rules[emptyGame]{
		Def: game.Def{Name: "strict", Version: 1, Seats: 2, Hz: 10},
		Join: func(_ *emptyGame, t *structs.Tick, p game.Player) {
			if p.ID == "cheat" {
				t.Kick(p.Number, "cheating")
			}
		},
	}
	playOnOneAndThree(t, rules.Game(), `"size":2`, func(v *venue) {
		cheat, honest := v.person("cheat").queue(plain), v.person("honest").queue(plain)
		honest.who.play(honest.place())
		cheat.who.play(cheat.place())
		cheat.who.queue(plain).waitsFor("players")
		if next := v.person("next").queue(plain).place(); next.Match != honest.place().Match {
			v.T.Errorf("the seat of the kicked player is not offered: %+v", next)
		}
	})
}
