package pending

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/contest"
	"github.com/overtime-server/overtime/game/journal"
)

// Save is the latest game.Tick.Save of a player.
type Save struct {
	ID    string
	Lease uint64 // see journal.Join
	Tick  uint32
	Data  string // see journal.MarkSave

	Receipts string // see journal.Join
}

// Bounds of what waits for the store. The oldest entries give way.
const (
	MaxRounds = 256
	maxSaves  = 2 * game.MostSeats
	// maxSaveBytes is that of their data, so that they fit into journal.MaxState.
	maxSaveBytes = journal.MaxState / 2
)

// SaveLimit returns how many saves can wait in a match.
func SaveLimit(head *journal.Header) int {
	if head.LargeSaves {
		return 2 * game.MaxSeats // so that they fit into journal.MaxState
	}
	return maxSaves
}

// QueueSave replaces the save that waits for a player's lease. It reports whether another one had to give way.
func (s *State) QueueSave(f Facts, who *journal.Join) (lost bool) {
	save := Save{ID: who.ID, Lease: who.Lease, Tick: f.Tick, Data: who.Save, Receipts: who.Receipts}
	if i := indexOfLease(s.saves, who.Lease); i >= 0 {
		s.saves[i] = save
		return false
	}
	s.saves = append(s.saves, save)
	if len(s.saves) <= SaveLimit(f.Head) && !s.savesExceedBytes(f.Head) {
		return false
	}
	s.saves = slices.Delete(s.saves, 0, 1)
	return true
}

func (s *State) savesExceedBytes(head *journal.Header) bool {
	if len(s.saves)*game.MaxLargeSave <= maxSaveBytes || !behavior.LongValues.In(head.Format) {
		return false
	}
	size := 0
	for i := range s.saves {
		size += len(s.saves[i].Data)
	}
	return size > maxSaveBytes
}

func indexOfLease(saves []Save, lease uint64) int {
	return slices.IndexFunc(saves, func(x Save) bool { return x.Lease == lease })
}

// SaveOf returns the save that waits for a lease.
func (s *State) SaveOf(lease uint64) (save Save, ok bool) {
	if i := indexOfLease(s.saves, lease); i >= 0 {
		return s.saves[i], true
	}
	return save, false
}

// QueuedSaveIn reports whether a save of a tick waits.
func (s *State) QueuedSaveIn(tick uint32) bool {
	return slices.ContainsFunc(s.saves, func(x Save) bool { return x.Tick == tick })
}

// HasReceipts reports whether any save has the receipt of a grant.
func (s *State) HasReceipts() bool {
	return slices.ContainsFunc(s.saves, func(x Save) bool { return x.Receipts != "" })
}

// A VersionChange takes saves from one version of a game to another.
type VersionChange struct {
	From, To uint32
	Typed    bool // the game is on package structs, which reads the mark of journal.MarkEarlier
}

// Remark returns a save with the marks that it has after the change.
func (v VersionChange) Remark(save string) string {
	_, later := journal.SplitSave(save)
	save = journal.RemarkSave(save, v.From, v.To)
	if v.Typed && max(v.From, later) < v.To {
		return journal.MarkEarlier(save)
	}
	return save
}

// RemarkSaves applies a change to all saves.
func (s *State) RemarkSaves(v VersionChange) {
	for i := range s.saves {
		s.saves[i].Data = v.Remark(s.saves[i].Data)
	}
}

// QueueRound adds the standings of a round, and keeps their lists. It reports whether another one had to give way.
func (s *State) QueueRound(round contest.Standings) (lost bool) {
	lost = len(s.rounds) == MaxRounds
	if lost {
		s.rounds = slices.Delete(s.rounds, 0, 1)
	}
	s.rounds = append(s.rounds, round)
	return lost
}

// LatestRound returns the newest standings that wait, or the zero value.
func (s *State) LatestRound() (round contest.Standings) {
	if n := len(s.rounds); n > 0 {
		round = s.rounds[n-1]
	}
	return round
}

// Stored applies a journal.EventStored: the store has the rounds and saves up to a tick.
func (s *State) Stored(tick uint32) {
	s.rounds = slices.DeleteFunc(s.rounds, func(x contest.Standings) bool { return x.Tick <= tick })
	s.saves = slices.DeleteFunc(s.saves, func(x Save) bool { return x.Tick <= tick })
}

// AwaitsStore reports whether any round or save waits.
func (s *State) AwaitsStore() bool { return len(s.rounds)+len(s.saves) > 0 }

// ForStore returns the rounds and saves.
func (s *State) ForStore() Pending {
	return Pending{Rounds: slices.Clone(s.rounds), Saves: slices.Clone(s.saves)}
}

// UpTo is ForStore as it was after a tick. A save that has been replaced since is taken from an earlier Pending.
func (s *State) UpTo(tick uint32, earlier Pending) (p Pending) {
	p.Rounds = slices.DeleteFunc(slices.Clone(s.rounds), func(x contest.Standings) bool { return x.Tick > tick })
	for _, x := range s.saves {
		if x.Tick <= tick {
			p.Saves = append(p.Saves, x)
		} else if i := indexOfLease(earlier.Saves, x.Lease); i >= 0 {
			p.Saves = append(p.Saves, earlier.Saves[i])
		}
	}
	return p
}
