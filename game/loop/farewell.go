package loop

import (
	"slices"

	"github.com/overtime-server/overtime/game"
)

// Ender is a Sink that tells players how the match ended for them, including those who are offline at that moment.
// Its methods are called by the match's goroutine and must not block.
type Ender interface {
	// Removed reports a kicked, evicted, transferred or dismissed player and their unacknowledged messages, which the
	// sink may keep. It is called before Gone, and also if the player has no link.
	Removed(s Seat, why string, messages []Message)
	// Ending passes the final state, before Over, unless the match failed, moved or stops with its node. f.Tick may lie
	// between two state frames. The sink may keep f.Rows; f.State is false if the game logic failed to provide them.
	Ending(f *Frame)
}

// Message is a reliable message for one player.
type Message struct {
	Number uint32
	Kind   uint8
	Data   []byte
}

// Seats calls fn for everybody in the match, ascending by number. It is for the frame of Ender.Ending.
func (f *Frame) Seats(fn func(Seat)) {
	for _, p := range f.core.players {
		fn(p.lastSeat(f.Tick))
	}
}

// Result returns the result of the last round as players were sent it, or nil if a round was still running. It is for
// the frame of Ender.Ending, and must not be changed.
func (f *Frame) Result() []byte {
	if f.core.phase != Ended || len(f.core.result) > maxResult {
		return nil
	}
	return f.core.result
}

// lastSeat describes the seat of a player who can no longer play.
func (p *player) lastSeat(tick uint32) Seat {
	return Seat{
		Player: p.seat(), ID: p.who.ID, Generation: p.generation,
		Sample: p.ack, Command: p.command, Message: p.out.acked(), Tick: tick,
	}
}

// unacknowledged returns copies of a player's messages.
func (p *player) unacknowledged() (messages []Message) {
	p.out.after(0, func(number uint32, kind uint8, data []byte) {
		messages = append(messages, Message{number, kind, slices.Clone(data)})
	})
	return messages
}

// removed tells the sink of a player whom the last tick removed. rows returns the state of that tick.
func (p *planner) removed(r removal, rows func() *game.Rows) {
	_, ok := p.out.sink.(Ender)
	i := slices.IndexFunc(p.core.cur.departed, func(x *player) bool { return x.number == r.Player })
	evicted := slices.Contains(p.evicted, r.Player)
	if !ok || !r.Kicked && !evicted && r.To.Match == "" || i < 0 {
		return
	}
	gone := p.core.cur.departed[i]
	messages := gone.unacknowledged()
	seat := gone.lastSeat(p.core.tick)
	seat.To, seat.Evicted = r.To, evicted
	if len(messages) > 0 {
		seat.Rows = rows()
	}
	p.out.add(output{kind: outRemoved, seat: seat, text: r.Why, messages: messages})
}

// rowsForRemoved returns the rows of the last tick in memory of their own, or nil if the game logic panics.
func (m *Match) rowsForRemoved() *game.Rows {
	if m.failure.halted {
		return nil
	}
	rows := game.NewRows(nil)
	m.rows.Copy(rows) // so that texts keep their numbers
	if m.core.tick%uint32(m.cfg.Every) != 0 && !m.finalRows(rows) {
		return nil
	}
	return rows
}

// sendFinal passes the final state to a sink that wants it.
func (m *Match) sendFinal() {
	e, ok := m.sink.(Ender)
	if !ok || m.outcome == OverFailed || m.outcome == OverShutdown {
		return
	}
	rows := game.NewRows(nil) // without blocks, since the sink may keep them
	m.rows.Copy(rows)
	state := m.finalRows(rows)
	e.Ending(&Frame{Tick: m.core.tick, State: state, Rows: rows, Roster: true, core: m.core, lenses: m.lenses})
}

// finalRows collects the rows, because the last tick may have no state frame or have run on another node.
// It reports false if the game logic panics.
func (m *Match) finalRows(rows *game.Rows) (ok bool) {
	defer func() {
		if p := recover(); p != nil {
			m.cfg.Stats.Panics.Add(1)
			m.cfg.Log.Error("cannot build the final rows of a match",
				"match", m.cfg.ID, "game", m.cfg.Game.Name, "tick", m.core.tick, "err", p)
		}
	}()
	defer m.core.watch.Enter().Leave()
	m.core.Rows(rows)
	m.addViews(rows)
	return true
}
