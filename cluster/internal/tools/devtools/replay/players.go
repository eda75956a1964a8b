package replay

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// players counts who played in a journal.
type players struct {
	ids     map[string]bool // of those who joined in it
	numbers map[uint32]bool // in the match, of everybody seen
	before  int             // who had joined before it began, and played on
}

func (p *players) see(rec *journal.Record) {
	for i := range rec.Events {
		if e := &rec.Events[i]; e.Kind == game.EventJoin {
			p.numbers[e.Player] = true
			if !e.Join.Spectator {
				p.ids[e.Join.ID] = true
			}
		}
	}
	for i := range rec.Inputs {
		if in := &rec.Inputs[i]; len(in.Samples) > 0 && !p.numbers[in.Player] {
			p.numbers[in.Player] = true
			p.before++
		}
	}
}

func (p *players) count() int { return len(p.ids) + p.before }
