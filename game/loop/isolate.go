package loop

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/journal"
)

// This file is what a match does about a tick that fails: search.go finds the events that caused it, the record skips
// them (skip.go), and the log and the counters say so. If no event did, the tick does without its Step
// (steps.go), or the match fails (failure.go).

// faults is what a match remembers of panics of its game. Owned by the match's goroutine.
type faults struct {
	windowFaults

	unlogged   int             // dropped events that the log has not mentioned
	joinFailed bool            // the last join was skipped
	logged     map[string]bool // kinds of remarks that are in the log
	limited    time.Time       // when the log last said that the state is at a limit
	doorLogged time.Time       // and that the door has panicked
	notices    noticeLog
	steps      failedSteps
	truncated  uint32            // the tick in which truncated strings were last counted
	toldUntil  map[uint32]uint32 // by player, the tick before which they are not told again that an event waits

	unpreventable  uint32 // a tick that fails checkSaves whatever it is spared, which is not worth the match
	lengthensUntil uint32 // before this tick, strings may grow too long; see applyTooLong
}

// once reports whether a kind of line has yet to be logged, and notes that it is.
func (f *faults) once(kind string) bool {
	if f.logged[kind] {
		return false
	}
	if f.logged == nil {
		f.logged = map[string]bool{}
	}
	f.logged[kind] = true
	return true
}

// windowFaults is what has happened in the present faultWindow.
type windowFaults struct {
	since   uint32            // its first tick
	runs    int               // that searches have spent
	players map[uint32]int    // the share of those that a player's input and commands have caused, by number
	recent  map[cause.ID]bool // sourceOf the input and commands that were dropped
	printed int               // log lines
	muted   bool              // the log has said that it leaves out the rest
}

// sourceOf returns what the events of one kind from one player have in common.
func sourceOf(id cause.ID) cause.ID { return cause.ID{Kind: id.Kind, Player: id.Player} }

const (
	faultWindow = 10 * time.Second
	// maxFault is how many runs of a faultWindow one player may cause. Each costs a restore and a tick, and a command
	// that panics takes one or two. Nobody reaches it by clicking.
	maxFault = 100
	// runawayRuns is what a handler counts for that was stopped, which takes about a second.
	runawayRuns = maxFault / 2
	// maxFaultLines bounds the log lines of a faultWindow, apart from those about something that is lost for good.
	maxFaultLines = 10
	// maxLostText bounds the data of a dropped event in the log, in bytes.
	maxLostText = 2 * game.MaxTransferData
)

// panicError is a panic of the rules.
type panicError struct {
	what  any
	stack []byte
}

func (e *panicError) Error() string {
	if f, scripted := e.what.(*dynamic.Failure); scripted {
		return f.Text
	}
	return fmt.Sprintf("panic: %v", e.what)
}

// isRunaway reports whether a tick has failed in a way that is too expensive to repeat.
func isRunaway(err error) bool {
	p, panicked := errors.AsType[*panicError](err)
	if !panicked {
		return false
	}
	f, scripted := p.what.(*dynamic.Failure)
	return scripted && f.Runaway
}

// where names the functions and lines of the rules that the panic came from, innermost first.
func (e *panicError) where() string {
	if f, scripted := e.what.(*dynamic.Failure); scripted {
		return f.At
	}
	_, rest, _ := bytes.Cut(e.stack, []byte("\npanic("))
	lines := strings.Split(string(rest), "\n")
	var at []string
	for i := 2; i+1 < len(lines) && len(at) < 4; i += 2 {
		if strings.Contains(lines[i], "/game/loop.(*Core).") {
			break
		}
		file, _, _ := strings.Cut(strings.TrimSpace(lines[i+1]), " ")
		if !strings.Contains(lines[i], "runtime.") && !strings.Contains(lines[i], "/game/internal/cause.") {
			at = append(at, file)
		}
	}
	return strings.Join(at, " < ")
}

// apply applies a record, to which it adds the events that the game must be spared. It reports false if the match
// cannot continue.
func (m *Match) apply(rec *journal.Record) bool {
	m.core.TakeState(&m.before)
	m.beforeWorld, m.lineup = m.core.worldAt, m.core.contest.Lineup()
	if m.failure.halted {
		return m.applyHalted(rec)
	}
	planned := rec.Events
	err := m.try(rec)
	if err == nil {
		m.noteSuccess(rec)
		return true
	}
	if f := &m.faults; f.since == 0 || rec.Tick-f.since >= ticks(faultWindow, m.cfg.Hz) {
		f.windowFaults = windowFaults{since: rec.Tick, players: map[uint32]int{}, recent: map[cause.ID]bool{}}
	}
	rec.Events = planned
	s := m.newSearch(rec)
	defer func() { m.core.causes.Watched = nil }()
	if !m.canSkip() {
		return m.applyVoid(s, err)
	}
	skips, unexplained := s.orSilently(s.isolate(err))
	if errors.Is(err, errYielded) {
		err = errUnsaved
	}
	if errors.Is(unexplained, errUnpaid) || errors.Is(unexplained, errUnsaved) || errors.Is(unexplained, errYielded) {
		m.faults.unpreventable, err = rec.Tick, errUnsaved
		skips, unexplained = s.attempt(nil)
	}
	stepless := unexplained != nil && !errors.Is(unexplained, errTooLong)
	if stepless {
		skips, unexplained = s.isolateStep(unexplained)
	}
	m.faults.runs += s.spent
	if errors.Is(unexplained, errTooLong) {
		return m.applyTooLong(s, planned)
	}
	if unexplained != nil {
		return m.fail(s, unexplained)
	}
	m.noteSuccess(rec)
	if m.reportSkips(s, m.reportUnsaved(s, skips)) == 0 && !stepless && !errors.Is(err, errUnsaved) {
		m.cfg.Stats.Panics.Add(1)
		m.faultLog(err, false).Error(errorEvent(err)+", but not when the tick was run again",
			m.errorAttrs(rec.Tick, err)...)
	}
	return true
}

func (m *Match) canSkip() bool { return m.core.head.Format.Allows(journal.EventSkip) }

// applyVoid runs a failed tick again without any input or command, which every format can record.
func (m *Match) applyVoid(s *search, first error) bool {
	s.rec.Void = true
	if _, err := s.run(nil, false); err != nil {
		return m.fail(s, err)
	}
	m.cfg.Stats.Panics.Add(1)
	m.faultLog(first, false).Error(errorEvent(first)+": the tick ran again without its input and commands",
		m.errorAttrs(s.rec.Tick, first)...)
	return true
}

// noteSuccess remembers whether the game's Step has run, and whether the game has taken the last player who came. The
// second one in a row that it cannot take locks the match.
func (m *Match) noteSuccess(rec *journal.Record) {
	if m.core.causes.Stepped {
		m.faults.steps.inARow = 0
	}
	for i := range rec.Events {
		if e := &rec.Events[i]; e.Kind == game.EventJoin && !e.Join.Spectator {
			// A player can choose options on which their join fails, and must not lock others out.
			failed := m.core.causes.Skips(cause.ID{Kind: cause.Join, Player: e.Player})
			m.faults.joinFailed = failed && e.Join.Options == ""
		}
	}
}

// errorAttrs describes the failure of the tick in progress for the log.
func (m *Match) errorAttrs(tick uint32, err error) []any {
	attrs := []any{"match", m.cfg.ID, "game", m.cfg.Game.Name, "tick", tick, "err", err}
	if p, ok := errors.AsType[*panicError](err); ok {
		attrs = append(attrs, "at", p.where())
	}
	return attrs
}

// errorEvent begins the log line about a tick that has failed.
func errorEvent(err error) string {
	if errors.Is(err, errStateLimit) {
		return "game state grew too large"
	}
	return "game logic panicked"
}

// reportSkips logs and counts the events that the last tick has skipped, and blames their players. It returns their
// number.
func (m *Match) reportSkips(s *search, skips []cause.ID) (count int) {
	c, caused := m.core, map[uint32]int{} // events, by player
	runaways := map[uint32]int{}          // those of them that were stopped
	for _, id := range skips {
		detail, skipped := c.causes.Skipped[id]
		if !skipped { // another one that is skipped had led to it
			continue
		}
		count++
		m.logSkip(id, detail, s.why[id])
		if id.Kind == cause.Join {
			m.cfg.Stats.Unjoined.Add(1)
		}
		if id.Kind < cause.Command {
			continue
		}
		m.faults.recent[sourceOf(id)] = true
		if !s.untested[id] && !errors.Is(s.why[id], errStateLimit) {
			caused[id.Player]++
		}
		if isRunaway(s.why[id]) {
			runaways[id.Player]++
		}
	}
	for _, number := range slices.Sorted(maps.Keys(caused)) {
		m.blame(number, max(1, s.spent*caused[number]/count, runawayRuns*runaways[number]))
	}
	m.cfg.Stats.Panics.Add(uint64(count))
	return count
}

func (m *Match) logSkip(id cause.ID, d cause.Detail, why error) {
	log := m.faultLog(why, d.Lost != "" && !d.Many || id.Kind == cause.Leave || id.Kind == cause.Join)
	if !log.Enabled(context.Background(), slog.LevelError) {
		m.faults.unlogged++
		return
	}
	attrs := append(m.errorAttrs(m.core.tick, why), "event", id.Kind.String())
	if d.Name != "" {
		attrs = append(attrs, "name", d.Name)
	}
	if p, ok := m.core.presentOrLeaving(id.Player); ok {
		attrs = append(attrs, "player", p.Number, "player_id", p.ID)
	} else if id.Player != 0 {
		attrs = append(attrs, "player", id.Player)
	}
	fate, key := ": event dropped", "lost"
	if d.Waits && m.core.causes.Declined(id) != 0 {
		fate, key = ": event waits", "data"
	}
	if d.Lost != "" {
		attrs = append(attrs, key, loggedData(d.Lost))
	}
	if n := m.faults.unlogged; n > 0 {
		attrs, m.faults.unlogged = append(attrs, "earlier_unlogged", n), 0
	}
	log.Error(errorEvent(why)+fate, attrs...)
}

// faultLog returns the log for a line about an error, or one that discards it if there have been too many.
func (m *Match) faultLog(err error, always bool) *slog.Logger {
	switch {
	case always:
	case errors.Is(err, errStateLimit):
		return m.limitLog()
	case m.faults.printed >= maxFaultLines:
		if !m.faults.muted {
			m.faults.muted = true
			m.cfg.Log.Warn("too many errors in the game logic: further ones are not logged for a while",
				"match", m.cfg.ID, "game", m.cfg.Game.Name, "until_tick", m.faults.since+ticks(faultWindow, m.cfg.Hz))
		}
		return slog.New(slog.DiscardHandler)
	default:
		m.faults.printed++
	}
	return m.cfg.Log
}

// blame counts the runs that a player has caused, and has them removed when there are too many.
func (m *Match) blame(number uint32, runs int) {
	p := m.core.find(number)
	if p == nil {
		return
	}
	before := m.faults.players[number]
	m.faults.players[number] += runs
	if before+runs < maxFault {
		return
	}
	if before < maxFault {
		m.cfg.Log.Warn("player removed: their input or commands have caused repeated errors in the game logic",
			"match", m.cfg.ID, "game", m.cfg.Game.Name, "tick", m.core.tick, "player", number, "player_id", p.who.ID)
	}
	m.expel(p.who.ID, "your input caused repeated errors in the game")
}

// report logs what the tick may have lost, and what is wrong with the rules, once for each kind.
func (m *Match) report() {
	m.reportNotices(m.core.Notices())
	for _, kind := range m.core.Senderless() {
		m.cfg.Stats.Senderless.Add(1)
		m.core.remark("grant "+kind+" names no sender", "use SendFrom to say who pays, and gets a refund")
	}
	for _, d := range m.core.cur.stranded {
		m.cfg.Log.Warn("transfer ended after one of its players had left", "match", m.cfg.ID, "game", m.cfg.Game.Name,
			"tick", m.core.tick, "name", d.Name, "lost", loggedData(d.Lost))
	}
	m.reportViewpointPanic()
	m.reportRemarks()
}

func (m *Match) reportRemarks() {
	for _, r := range m.core.cur.remarks {
		if !m.faults.once(r.kind) {
			continue
		}
		m.cfg.Log.Warn(r.kind, "match", m.cfg.ID, "game", m.cfg.Game.Name, "tick", m.core.tick, "what", r.text)
	}
}
