package saves

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/journal"
)

// AdoptFormat forgets the seats of parting players, which the last format may not have stored.
func (s *State) AdoptFormat(journal.Format) {
	for i := range s.parting {
		if p := &s.parting[i]; p.leave.since == 0 {
			p.left = nil
		}
	}
}

// ConvertTicks does nothing: only a world changes its rate, and none of its saves is awaited.
func (s *State) ConvertTicks(tick uint32, oldHz, newHz int) {}

// Forget does nothing: the save of a deleted player goes with their seat.
func (s *State) Forget(id string) {}

// RemarkSaves takes all saves of the match from one version of the game to another.
func (s *State) RemarkSaves(t *Tick, from, to uint32) {
	change := pending.VersionChange{From: from, To: to, Typed: t.Def.TypeInfo != ""}
	for p := range s.all {
		p.save = change.Remark(p.save)
	}
	t.Pending.RemarkSaves(change)
}

// Vacate makes all players parting. seats are theirs, ascending by number.
func (s *State) Vacate(seats []game.Player) {
	for i := range s.seated {
		s.seated[i].left = &seats[i]
	}
	s.parting, s.seated = append(s.parting, s.seated...), nil
}

// QueueAll makes every save with a lease pending. It is for the present state of a world that is put back.
func (s *State) QueueAll(t *Tick) {
	for p := range s.all {
		if p.lease != 0 {
			t.queueSave(p)
		}
	}
}

// Restore follows Vacate in the earlier state of such a world, whose saves must never reach the store.
func (s *State) Restore(present *State, head *journal.Header, tick uint32) {
	for i := range s.parting {
		s.parting[i].lease = 0
	}
}
