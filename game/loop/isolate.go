package loop

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// faults is what a match remembers of panics of its rules. Owned by the match's goroutine.
type faults struct {
	void    int             // ticks that were run without anything from outside, less those forgiven
	last    uint32          // tick of the last of them
	players map[string]int  // panics by the id of the player who caused them
	logged  map[string]bool // kinds of remarks that are in the log
	limited time.Time       // when the log last said that the state is at a limit
}

const (
	forgive  = 10 * time.Minute // after which a void tick is forgotten
	maxVoid  = 1                // void ticks that are survived within that time
	maxFault = 3                // panics that one player may cause before they are removed
)

// panicError is a panic of the rules.
type panicError struct {
	what  any
	stack []byte
}

func (e *panicError) Error() string { return fmt.Sprintf("panic: %v", e.what) }

// where names the functions and lines of the rules that the panic came from, innermost first.
func (e *panicError) where() string {
	_, rest, _ := bytes.Cut(e.stack, []byte("\npanic("))
	lines := strings.Split(string(rest), "\n")
	var at []string
	for i := 2; i+1 < len(lines) && len(at) < 4; i += 2 {
		if strings.Contains(lines[i], "/game/loop.(*Core).") {
			break
		}
		file, _, _ := strings.Cut(strings.TrimSpace(lines[i+1]), " ")
		if !strings.Contains(lines[i], "runtime.") {
			at = append(at, file)
		}
	}
	return strings.Join(at, " < ")
}

// apply applies a record. Where the rules panic over what one player did, the tick is run again without that; where over something
// else from outside, without anything from outside. It reports false if the match has failed.
func (m *Match) apply(rec *journal.Record) bool {
	m.before, m.hadCalls = m.core.takeSaved(m.before), len(m.core.progress.Calls) > 0
	err := m.try(rec)
	if err == nil {
		return true
	}
	attrs := []any{"match", m.cfg.ID, "game", m.cfg.Game.Name, "tick", rec.Tick, "err", err}
	if p := (*panicError)(nil); errors.As(err, &p) {
		attrs = append(attrs, "at", p.where())
	}
	if !m.outlive(rec, errors.Is(err, errStateLimit), attrs) {
		m.cfg.Stats.Failed.Add(1)
		return false
	}
	m.cfg.Stats.Panics.Add(1)
	return true
}

// outlive finds a way past a tick that failed. tooLarge says that it did not panic, but exceeded a limit.
func (m *Match) outlive(rec *journal.Record, tooLarge bool, attrs []any) bool {
	log, what := m.cfg.Log, "game code panicked"
	if tooLarge {
		log, what = m.limitLog(), "game state grew too large"
	}
	if err := m.restore(); err != nil {
		m.cfg.Log.Error(what+" and the previous state cannot be restored: ending the match",
			append(attrs, "restore", err)...)
		return false
	}
	if m.core.has(journal.Format2) {
		if player := m.exclude(rec); player != 0 {
			if !tooLarge {
				m.blame(player)
			}
			log.Error(what+" on one player's input: tick rerun without it",
				append(attrs, "player", player)...)
			return true
		}
	}
	if m.retryWithout(rec) {
		log.Error(what+" on an answer or an invocation: tick rerun without it", attrs...)
		return true
	}
	if m.faults.void > 0 && rec.Tick-m.faults.last >= ticks(forgive, m.cfg.Hz) {
		m.faults.void = 0
	}
	if !tooLarge {
		if m.faults.void++; m.faults.void > maxVoid {
			log.Error(what+" again: ending the match", attrs...)
			return false
		}
		m.faults.last = rec.Tick
	}
	rec.Void = true
	if err := m.again(rec); err != nil {
		m.cfg.Log.Error(what+" even without commands and input: ending the match",
			append(attrs, "again", err)...)
		return false
	}
	log.Error(what+": tick rerun without commands and input", attrs...)
	return true
}

// exclude runs the tick without what one player did, for the first one with whom that goes well, and returns their number; 0 if there is
// none. Each attempt costs a load and a tick.
func (m *Match) exclude(rec *journal.Record) uint32 {
	events := rec.Events
	for _, player := range suspects(rec, m.core.heldCommands()) {
		rec.Events = slices.Insert(slices.Clone(events), 0, journal.Event{Kind: journal.EventExclude, Player: player})
		if err := m.again(rec); err == nil {
			return player
		}
	}
	rec.Events = events
	return 0
}

// again restores the state before a tick, and applies the record.
func (m *Match) again(rec *journal.Record) error {
	if err := m.restore(); err != nil {
		return err
	}
	return m.try(rec)
}

// suspects lists the players whose doings are in a record: who sent a command or came first, then everybody with an event or a sample.
// held are the events of earlier ticks that may be applied with it.
func suspects(rec *journal.Record, held []game.Event) (list []uint32) {
	add := func(n uint32) {
		if n != 0 && !slices.Contains(list, n) {
			list = append(list, n)
		}
	}
	for _, e := range held {
		if e.Kind == game.EventCommand {
			add(e.Player)
		}
	}
	for i := range rec.Events {
		if e := &rec.Events[i]; e.Kind == game.EventCommand || e.Kind == game.EventJoin {
			add(e.Player)
		}
	}
	for i := range rec.Events {
		add(rec.Events[i].Player)
	}
	for i := range rec.Inputs {
		if len(rec.Inputs[i].Samples) > 0 {
			add(rec.Inputs[i].Player)
		}
	}
	return list
}

// blame counts a panic that a player caused, and has them removed when there are too many.
func (m *Match) blame(number uint32) {
	p := m.core.find(number)
	if p == nil {
		return // a newcomer, who was not let in
	}
	if m.faults.players == nil {
		m.faults.players = map[string]int{}
	}
	if m.faults.players[p.who.ID]++; m.faults.players[p.who.ID] >= maxFault {
		// when there is no room, with the next one
		_ = m.Kick(p.who.ID, "your input caused repeated errors in the game")
	}
}

// report logs what is wrong with the rules, once for each kind.
func (m *Match) report() {
	for _, r := range m.core.remarks {
		if m.faults.logged[r.kind] {
			continue
		}
		if m.faults.logged == nil {
			m.faults.logged = map[string]bool{}
		}
		m.faults.logged[r.kind] = true
		m.cfg.Log.Warn(r.kind, "match", m.cfg.ID, "game", m.cfg.Game.Name, "tick", m.core.tick, "what", r.text)
	}
}
