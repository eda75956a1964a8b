package rehearsal

import (
	"math"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	playSeconds = 3
	// maxDeadlines is how often a match without players skips ahead to its next timer.
	maxDeadlines = 20
)

// stage takes the place of the node around a match. It confirms saves and events, and answers no call. A panic of the
// game passes through its methods.
type stage struct {
	core *loop.Core
	def  game.Def
}

// tick runs one tick, unless the match is over.
func (s stage) tick(events ...journal.Event) error {
	if s.core.Over() {
		return nil
	}
	last, head := s.core.Tick(), s.core.Header()
	events = append(events, journal.Event{Kind: journal.EventPause}) // which lets a paused match go on
	if now := game.Time(time.Now().UnixMilli()); s.def.Clock && s.core.Now() < now-game.Second {
		events = slices.Insert(events, 0, loop.ClockEvent(now))
	}
	if head.HasStore() {
		events = append(events, journal.Event{Kind: journal.EventStored, Number: last})
	}
	if head.Outbox {
		events = append(events, journal.Event{Kind: journal.EventSpooled, Number: last})
	}
	return s.core.Apply(&journal.Record{Tick: last + 1, Events: events})
}

// play runs ticks without input, and then shows and saves the state.
func (s stage) play(seconds int) error {
	for range max(1, seconds*s.core.Header().Hz) {
		if err := s.tick(); err != nil {
			return err
		}
	}
	s.core.Look(func(_ uint32, m game.Match) { m.Rows(game.NewRows(s.def.Kinds)) })
	s.core.Save()
	return nil
}

// leave removes all players.
func (s stage) leave() error {
	var events []journal.Event
	for _, p := range s.core.Players() {
		events = append(events, journal.Event{Kind: game.EventLeave, Player: p.Number})
	}
	return s.tick(events...)
}

// visit lets a player with a save join a match that has no players, send some commands, and leave again.
func (s stage) visit(save []byte, commands ...string) error {
	who := journal.Join{ID: "rehearsal", Name: "Rehearsal"}
	if head := s.core.Header(); s.def.Saves && head.HasStore() {
		who.Save, who.Lease = string(save), uint64(s.core.NextPlayer())
	}
	player := s.core.NextPlayer()
	events := []journal.Event{{Kind: game.EventJoin, Player: player, Join: who}}
	for i, c := range commands {
		events = append(events,
			journal.Event{Kind: game.EventCommand, Player: player, Number: uint32(i + 1), Data: []byte(c)})
	}
	if err := s.tick(events...); err != nil {
		return err
	}
	if err := s.play(0); err != nil {
		return err
	}
	return s.leave()
}

// aftermath tries what happens to a match sooner or later: its players leave, another one visits, and its timers fire.
func (s stage) aftermath() error {
	err := s.leave()
	if err == nil && s.core.Header().World {
		err = s.visit(nil)
	}
	for i := 0; i < maxDeadlines && err == nil; i++ {
		if s.core.IdleUntil() != math.MaxUint32 {
			s.core.Sleep(math.MaxUint32)
			err = s.tick(s.skipToDate()...)
		}
	}
	return err
}

// skipToDate returns the events that move the clock to the game's next date, if it has one.
func (s stage) skipToDate() (events []journal.Event) {
	s.core.Look(func(_ uint32, m game.Match) {
		if w, ok := m.(game.DateSleeper); ok && s.def.Clock && w.NextDate() > s.core.Now() {
			events = append(events, loop.ClockEvent(w.NextDate()))
		}
	})
	return events
}
