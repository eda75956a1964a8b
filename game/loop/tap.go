package loop

import (
	"slices"

	"github.com/overtime-server/overtime/game"
)

// A Tap gets what each viewpoint of a match shows, whether or not anybody watches. Its methods are called by the
// match's goroutine and must not block.
type Tap interface {
	// Tick is called for consecutive ticks, each before the replica gets it. The scene is valid during the call.
	Tick(s *Scene)
	// Close is the last call. The ticks after released never happened, unless another node continues from them. ended
	// says that the match is over for good.
	Close(released uint32, ended bool)
}

// A Scene is one tick for a Tap. A match that ends between two state frames gets scenes up to the next one.
type Scene struct {
	Tick     uint32
	Released uint32     // the last tick that players may see
	Deferred bool       // the replica holds this tick back
	Rows     *game.Rows // sorted; nil if the tick has no state frame
	Views    []View     // those of players ascend by number
}

// A View is the part of a Scene that belongs to one viewpoint.
type View struct {
	game.Viewpoint
	Viewer   game.Player // whose number and team select the rows
	Messages []Message   // of this tick; their numbers mean nothing
	Lag      uint32      // by how many 256ths of a tick the player's screen was behind, as in Tick.Saw; 0: unknown
}

// publicViewer is a player number that nobody gets.
const publicViewer = 1<<30 - 1

// broadcast is a message of this tick for more than one player.
type broadcast struct {
	to game.Channel
	Message
}

// noteBroadcast keeps a message for the viewpoints that have no outbox.
func (c *Core) noteBroadcast(to game.Channel, kind uint8, data []byte) {
	if _, own := to.IsOwn(); c.tapped && !own {
		c.broadcasts = append(c.broadcasts, broadcast{to, Message{Kind: kind, Data: slices.Clone(data)}})
	}
}

// tap feeds a Tap. Owned by the match's goroutine.
type tap struct {
	Tap
	scene    Scene
	messages []Message         // memory of the views
	passed   map[uint32]uint32 // by player: the number of the last message in a scene
}

func (m *Match) openTap() {
	if m.cfg.Tap == nil {
		return
	}
	to := m.cfg.Tap(m)
	if to == nil {
		return
	}
	m.tap, m.core.tapped = &tap{Tap: to, passed: map[uint32]uint32{}}, true
	for _, p := range m.core.players {
		m.tap.passed[p.number] = p.out.next
	}
}

// tapTick passes on the tick that was just applied.
func (m *Match) tapTick(deferred bool) {
	t, every := m.tap, uint32(m.cfg.Every)
	if t == nil || m.failure.halted {
		return
	}
	s := &t.scene
	s.Tick, s.Released, s.Deferred, s.Rows = m.core.tick, m.released(), deferred, nil
	t.collect(m.core)
	if s.Tick%every == 0 {
		s.Rows = m.rows
	}
	t.Tick(s)
	for m.core.stopped && s.Tick%every != 0 {
		for i := range s.Views {
			s.Views[i].Messages = nil
		}
		if s.Tick++; s.Tick%every == 0 {
			s.Rows = m.rowsForRemoved()
		}
		t.Tick(s)
	}
}

// collect fills in the views of the scene.
func (t *tap) collect(c *Core) {
	t.scene.Views, t.messages = t.scene.Views[:0], t.messages[:0]
	for _, r := range c.removed {
		delete(t.passed, r.Player)
	}
	for _, p := range c.players {
		if p.who.Spectator {
			continue
		}
		first := len(t.messages)
		if passed := t.passed[p.number]; passed != p.out.next {
			p.out.after(passed, func(_ uint32, kind uint8, data []byte) {
				t.messages = append(t.messages, Message{Kind: kind, Data: data})
			})
			t.passed[p.number] = p.out.next
		}
		t.scene.Views = append(t.scene.Views,
			View{game.Viewpoint{Player: p.number}, p.seat(), t.messages[first:], c.screenLag(p)})
	}
	first := len(t.messages)
	for _, b := range c.broadcasts {
		if b.to == game.All || b.to == game.Team(0) {
			t.messages = append(t.messages, b.Message)
		}
	}
	t.scene.Views = append(t.scene.Views,
		View{Viewer: game.Player{Number: publicViewer, Spectator: true}, Messages: t.messages[first:]})
}

// screenLag returns View.Lag. Unlike seenBy, it leaves no mark in the tick's record.
func (c *Core) screenLag(p *player) uint32 {
	seen := p.last.Seen
	if int(p.repeats)*slowestScreen >= c.head.Hz {
		seen += uint32(p.repeats)
	}
	if !p.hasInput || !p.online || seen >= c.tick || c.tick-seen > 2*uint32(c.head.Hz) {
		return 0
	}
	lag := (c.tick - seen) * 256
	return lag - min(lag, uint32(p.last.Frac)*uint32(c.head.Every))
}

// closeTap is called once the outcome is known.
func (m *Match) closeTap() {
	if m.tap == nil {
		return
	}
	released := m.released()
	stopped := m.core.stopped && released >= m.core.tick
	if stopped {
		released = max(released, m.tap.scene.Tick)
	}
	m.tap.Close(released, stopped && (m.outcome == OverFinished || m.outcome == OverEmpty))
}
