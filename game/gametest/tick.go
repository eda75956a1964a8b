package gametest

import (
	"fmt"
	"maps"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/internal/rope"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// This file hands what a test has queued or changed to a loop.Harness, and shows the outcome in the fields of a Sim.

// Step runs one tick and updates Rows. It does not recover from a panic in the game. As on a server, an event of a
// game on package structs does not happen if its save cannot be written; Logged says why.
func (s *Sim) Step() {
	if !s.final {
		s.harness.Overrun()
	}
	s.step()
}

// step is Step, except that a match which has ended with open transfers or grants gets only their outcomes.
func (s *Sim) step() {
	s.Sent, s.inputs = s.Sent[:0], s.inputs[:0]
	for _, number := range s.Kicked { // by the test
		s.remove(number)
	}
	for i := range s.Players {
		seat := s.seats[s.Players[i].Number]
		if seat == nil {
			continue
		}
		if !s.sameTick || len(seat.inputs) > 0 {
			seat.spent, seat.inputs = seat.inputs, seat.spent[:0]
		}
		s.inputs = append(s.inputs, journal.Inputs{Player: s.Players[i].Number, Samples: seat.spent})
	}
	if !s.sameTick {
		s.answerCalls()
	}
	s.sameTick = false
	s.runTick()
}

// edited returns the harness, once that knows of the changes that a test may have made to Tick, Clock, Def and Players.
func (s *Sim) edited() *loop.Harness {
	s.harness.SetTime(s.Tick, s.Clock)
	for _, p := range s.Players {
		s.harness.SetPlayer(p)
	}
	return s.harness
}

func (s *Sim) runTick() {
	h := s.edited()
	h.EachSave(func(player uint32, save *string) {
		if *save != string(s.Saves[player]) || s.LaterSaves[player] || s.EarlierSaves[player] {
			*save = s.markedSave(player)
			s.store(player)
		}
	})
	s.undo = noted{s.Messages, len(s.Sent), len(s.Logged), s.Finished, s.CalledOff,
		maps.Clone(s.FinalScores), maps.Clone(s.Absent)}
	s.Kicked, s.late = s.Kicked[:0], s.final && !h.Closing()
	s.unsaved, s.invoked = nil, nil
	s.tooLong = nil
	s.writes = s.writes[:0]
	s.answered, s.stepping = false, true
	s.Tick++

	h.Step(s.inputs)

	s.stepping, s.intermission = false, false
	s.Kicked = s.Kicked[:0]
	s.showPlayers()
	s.keepWrites()
	s.show()
	s.showPublished()
	s.noteSenderless()
	s.checkTexts()
}

// markedSave returns a player's save as the store would give it to a match.
func (s *Sim) markedSave(player uint32) string {
	switch save := string(s.Saves[player]); {
	case s.LaterSaves[player]:
		return journal.MarkSave(save, s.Def.Version+1)
	case s.EarlierSaves[player]:
		return journal.MarkEarlier(save)
	default:
		return save
	}
}

// A write is a save that the game has changed in the running tick.
type write struct {
	player uint32
	data   []byte
	later  bool // it is still marked as a later version's
}

func (s *Sim) keepWrites() {
	for _, w := range s.writes {
		s.keep(w)
	}
}

func (s *Sim) keep(w write) {
	s.setSave(w.player, w.data)
	delete(s.EarlierSaves, w.player)
	if !w.later {
		delete(s.LaterSaves, w.player)
	}
	s.store(w.player)
}

func (s *Sim) setSave(player uint32, data []byte) {
	if s.Saves == nil {
		s.Saves = map[uint32][]byte{}
	}
	s.Saves[player] = data
}

// show updates the fields that a method of game.Host can change, except while the game is running.
func (s *Sim) show() {
	h := s.harness
	if s.stepping {
		return
	}
	if h.Ended() && !s.Ended {
		s.Result = append([]byte{}, h.Result()...)
	}
	s.Ended, s.Locked = h.Ended(), h.Locked()
	s.final = s.final || h.Closing()
	for _, e := range h.TakeEmitted() {
		s.Emitted = append(s.Emitted, Emitted{e.Tick, e.Name, e.Data})
	}
	s.showCalls()
	s.showLog()
}

func (s *Sim) showPlayers() {
	s.Players = s.harness.AppendPlayers(s.Players[:0])
	if len(s.seats) > len(s.Players) {
		maps.DeleteFunc(s.seats, func(number uint32, _ *seat) bool { return s.Player(number) == nil })
	}
}

// showCalls also confirms the writes to leaderboards.
func (s *Sim) showCalls() {
	s.Calls, s.calls = nil, s.calls[:0]
	s.Transfers, s.transfers = nil, s.transfers[:0]
	for _, c := range s.harness.Calls() {
		w, writes := c.BoardWrite()
		switch {
		case writes:
			s.BoardWrites = append(s.BoardWrites, w)
			s.harness.Resolve(c.Number, nil, nil)
		case c.Service == loop.TransferService:
			s.Transfers, s.transfers = append(s.Transfers, transferOf(c)), append(s.transfers, c)
		default:
			s.Calls, s.calls = append(s.Calls, Call{c.Call, c.Tick}), append(s.calls, c)
		}
	}
}

func transferOf(c loop.Call) game.Transfer {
	x, _ := loop.ParseTransfer(c.Request) // the match has written it
	t := game.Transfer{Kind: x.Kind, To: x.To, Data: append([]byte(nil), x.Data...)}
	t.To.Settings = append([]byte(nil), x.To.Settings...)
	for _, p := range x.Players {
		t.Players = append(t.Players, p.Number)
	}
	return t
}

func (s *Sim) showLog() {
	notices, remarks := s.harness.TakeLog()
	for _, n := range notices {
		if n.Kind != cause.Late && n.Kind != cause.NearLimit { // any timer is late when a test skips ticks
			s.Log(n.Kind.String(), "event", n.What, "err", n.Why)
		}
		if n.Reason == cause.SaveTooLarge {
			s.unsaved = fmt.Errorf("%s of player %d: %s", n.What, n.Player, n.Why)
		}
	}
	for _, r := range remarks {
		s.Log(r[0], "err", r[1])
	}
}

// noted is what the methods of game.Host note in a Sim while the game runs.
type noted struct {
	messages, sent, logged int
	finished, calledOff    bool
	finalScores            map[uint32]int32
	absent                 map[uint32]bool
}

// logic is the game as the harness sees it: whatever Sim.Match is now, with the Sim as its host.
type logic struct{ sim *Sim }

// Sandboxed implements hosting.Wrapper.
func (l logic) Sandboxed() game.Match { return l.sim.Match }

// Step implements game.Match.
func (l logic) Step(t *game.Tick) {
	s := l.sim
	if s.late {
		t.Answers = nil
	}
	runs := s.Def.Intermission || s.harness.Draining() || s.harness.AwaitsSaves() ||
		len(t.Transferred)+len(t.Arrivals) > 0
	t.Intermission = t.Intermission && runs // else only a test steps the game now, and lets it play on
	t.Host, s.intermission = s, t.Intermission
	s.Match.Step(t)
	if n := len(t.Invocations); n > 0 {
		s.invoked = t.Invocations[n-1].Err
	}
	for _, n := range s.harness.Notices() {
		if n.Reason == cause.SaveYielded {
			s.yieldedFault = new(n)
		}
	}
}

// Migrate implements game.Migrator. The Sim notes what a migration does, as it does for a tick.
func (l logic) Migrate(t *game.Tick, change game.Migration) {
	s := l.sim
	m, ok := hosting.Find[game.Migrator](s.Match)
	if !ok {
		return
	}
	t.Host, s.stepping = s, true
	m.Migrate(t, change)
	s.stepping = false
	s.keepWrites()
}

// Rows implements game.Match.
func (l logic) Rows(r *game.Rows) { l.sim.Match.Rows(r) }

// Collect implements loop.HarnessGame. It notes the strings that are too long, since their event may be undone.
func (l logic) Collect() *game.Rows {
	s := l.sim
	s.Collect()
	if fields := s.Rows.TruncatedFields(); len(fields) > 0 {
		s.tooLong, s.unsaved = fields, s.Rows.Check()
	}
	if !l.undoes() {
		return nil
	}
	return s.Rows
}

// undoes is false for a game on rows without saves, whose ticks are never undone.
func (l logic) undoes() bool { return l.sim.Def.TypeInfo != "" || l.sim.Def.Saves }

// Save implements game.Match. It leaves out the state where nothing can load it: at the start, and before a tick that
// is never undone.
func (l logic) Save(b []byte) []byte {
	if s := l.sim; s.harness == nil || s.stepping && !l.undoes() {
		return b
	}
	return l.sim.Match.Save(b)
}

// Load undoes the running tick. The match keeps its address, which the test may hold.
func (l logic) Load(b []byte) error {
	s, u := l.sim, &l.sim.undo
	s.Messages, s.Kicked = u.messages, s.Kicked[:0]
	s.writes = s.writes[:0]
	s.Sent, s.Logged = s.Sent[:u.sent], s.Logged[:u.logged]
	s.Finished, s.CalledOff = u.finished, u.calledOff
	s.FinalScores, s.Absent = maps.Clone(u.finalScores), maps.Clone(u.absent)
	return s.Match.Load(b)
}

// SaveRope implements rope.Saver, so that a tick does not encode the collections.
func (l logic) SaveRope(r *rope.Rope) {
	if m, ok := l.sim.Match.(rope.Saver); ok {
		m.SaveRope(r)
	} else {
		r.Bytes = l.Save(r.Bytes)
	}
}

// Restore implements rope.Saver. It declines, so that Load is called.
func (logic) Restore(func(game.Setup) (game.Match, error), game.Setup, []byte, []rope.Piece) game.Match {
	return nil
}

// CanSleep is for game.AsSleeper.
func (l logic) CanSleep() bool { return loop.Sleeps(l.sim.Match, l.sim.Def.SeatHold) }

// NextDeadline implements game.Sleeper.
func (l logic) NextDeadline() uint32 { return l.sim.nextDeadline() }
