package gametest

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/structs"
)

// Bounds of lapseSeats.
const (
	minLapse   = 3   // seconds for which a game runs on, whether or not it has timers that gametest can see
	maxLapse   = 120 // seconds of ticks that wait for its timers
	maxWakings = 1000
)

// lapseSeats ends a run as most visits end: the players disconnect, their seats lapse, and the timers that they have
// started fire without them. One player stays until then, and keeps an ordinary match alive.
func (s *Sim) lapseSeats() {
	step := func(n uint32) {
		for ; n > 0 && !s.Ended; n-- {
			s.Step()
		}
	}
	lapse := func(players []game.Player) {
		for _, p := range players {
			if p.Spectator {
				s.remove(p.Number)
			}
			s.Drop(p.Number)
		}
		step(2)
		for _, p := range players {
			s.remove(p.Number)
			step(1)
		}
	}
	hz, last := uint32(s.Setup.Hz), uint32(0)
	if m, ok := structs.Inspect(s.Match); ok {
		last = m.LastTimerDue()
	}
	stays := slices.IndexFunc(s.Players, func(p game.Player) bool { return !p.Spectator })
	lapse(slices.Delete(slices.Clone(s.Players), max(stays, 0), stays+1))
	step(min(max(last-min(last, s.Tick), minLapse*hz), maxLapse*hz))
	lapse(slices.Clone(s.Players))
	step(hz)
	if sleeper, ok := hosting.Find[game.Sleeper](s.Match); ok && s.Def.Worlds { // a world sleeps until its later timers
		for n := 0; n < maxWakings && s.Tick < last && !s.Ended && sleeper.NextDeadline() != 0; n++ {
			s.Tick = max(s.Tick, sleeper.NextDeadline()-1)
			s.Step()
		}
	}
	for n := 0; n < maxWakings && !s.Ended && s.nextDate() != 0; n++ {
		s.SetTime(max(s.Now(), s.nextDate()))
		s.Step()
	}
}
