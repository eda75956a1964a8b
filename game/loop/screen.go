package loop

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/screen"
)

// judgeScreen replaces what a player's newest sample claims to have seen by what the game is to believe. That is at
// most as old as the match can rewind, or game.MaxLateness.
func (p *planner) judgeScreen(s *seatOf) {
	x, now := &s.samples.buf[len(s.samples.buf)-1], p.core.tick
	claim := screen.Sample{Seen: x.Seen, Frac: x.Frac, Buttons: x.Buttons, Tick: x.Tick, Ack: x.Ack}
	seen, frac, corrected := s.screen.Judge(claim, now)
	if corrected {
		s.health.corrected++
		p.tally.corrected++
	}
	oldest := max(p.core.rewind(), uint32(game.MaxLateness*p.core.head.Hz)/1000)
	x.Seen, x.Frac = min(max(seen, now-min(now, oldest)), now), frac
}

// resetScreens lets the claims set every clock if the match has just dropped ticks. The screens have run on meanwhile,
// and now jump back.
func (p *planner) resetScreens() {
	if p.tally.dropped == 0 { // it counts those of the last second at most
		return
	}
	for _, s := range p.seats {
		s.screen.Reset()
	}
}
