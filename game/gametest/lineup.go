package gametest

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

// Expect adds players to the lineup, as a queue does. Of each it reads ID, which must be unique, Name, Team, Party,
// Role and Bot. After the first tick they are replacements. Let them come with [Sim.Join], with the same ID and Team.
func (s *Sim) Expect(players ...game.Entry) {
	for _, e := range players {
		if e.Replacement = s.Tick > 0; e.Replacement {
			s.lineup.Expect(e, s.Tick+1)
		} else {
			s.lineup.Expect(e, 0)
		}
	}
}

// Lineup implements game.Host. It is nil before the first call of [Sim.Expect].
func (s *Sim) Lineup() game.Lineup {
	hosting.NeedLineup(&s.Def)
	return s.lineup.Entries()
}

// CallOff implements game.Host.
func (s *Sim) CallOff(result []byte, match bool) {
	hosting.NeedLineup(&s.Def)
	if s.finale.on {
		return
	}
	if s.CalledOff = s.CalledOff || !s.Ended || match; match {
		s.Finish(result)
	} else {
		s.End(result)
	}
}

// SetAbsent implements game.Host.
func (s *Sim) SetAbsent(player uint32, absent bool) {
	if !absent {
		delete(s.Absent, player)
	} else if s.reaches(player) && !s.Leaver(player).Spectator {
		if s.Absent == nil {
			s.Absent = map[uint32]bool{}
		}
		s.Absent[player] = true
	}
}

// noteDisconnect tells the lineup that a player has gone in a tick.
func (s *Sim) noteDisconnect(p game.Player, status game.Status, tick uint32) {
	s.lineup.Disconnect(p, status, hosting.Moment{Tick: tick, Began: s.began, Hz: s.Setup.Hz, Round: s.Setup.Round,
		Rounds: uint32(s.Def.Rounds), Ended: s.Ended, HasLeader: func() bool { return hosting.HasLeader(s.Match) }})
}

// noteEvent tells the lineup of an event of a tick.
func (s *Sim) noteEvent(kind game.EventKind, p game.Player, tick uint32) {
	switch {
	case !s.lineup.Exists():
	case kind == game.EventJoin || kind == game.EventReturn:
		s.lineup.Connect(p, tick)
	case kind == game.EventRename:
		s.lineup.Rename(p)
	case kind == game.EventDrop:
		s.noteDisconnect(p, game.StatusAway, tick)
	case kind == game.EventLeave && s.lineup.Find(p.ID).Seated():
		s.noteDisconnect(p, game.StatusGone, tick)
	}
}
