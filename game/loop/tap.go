package loop

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
)

// A Tap gets what each viewpoint of a match shows, whether or not anybody watches. Its methods are called by the
// match's goroutine and must not block.
type Tap interface {
	// Tick is called for consecutive ticks, each before the replica gets it. The scene is valid during the call.
	Tick(s *Scene)
	// Close is the last call. The ticks after released never happened, unless another node continues from them.
	Close(released uint32)
}

// A Scene is one tick for a Tap. A match that ends between two state frames gets scenes up to the next one.
type Scene struct {
	Tick     uint32
	Released uint32     // the last tick that players may see
	Deferred bool       // the replica holds this tick back
	RoundEnd bool       // with game.Def.OpenRounds: it has the first state frame after a round's end
	Rows     *game.Rows // sorted; nil if the tick has no state frame
	Views    []View     // the players by number, the teams, the sight, the overview and the public view
	Removed  []View     // players whom this tick removes, with the messages to them alone, and without a Lens

	// SecretTeams says that a view may know only the players of its viewer's team and of its lens's; see game.Def.
	SecretTeams bool
	KnownTeams  bool // with SecretTeams: the match's format allows a record of the teams that each view knows
}

// A View is the part of a Scene that belongs to one viewpoint.
type View struct {
	game.Viewpoint
	Viewer   game.Player // the player, or else a spectator whom the match does not have
	Messages []Message   // of this tick; their numbers mean nothing
	Lag      uint32      // by how many 256ths of a tick the player's screen was behind, as in Tick.Saw; 0: unknown
	Lens     *Lens       // nil in the public view; it shows another viewpoint while the player follows one
}

// publicViewer is a player number that nobody gets.
const publicViewer = 1<<30 - 1

// tap feeds a Tap. Owned by the match's goroutine.
type tap struct {
	Tap
	scene    Scene
	messages []Message // memory of the views
	lenses   []Lens    // likewise
}

func (m *Match) openTap() {
	if m.cfg.Tap == nil {
		return
	}
	to := m.cfg.Tap(m)
	if to == nil {
		return
	}
	m.tap, m.core.tapped = &tap{Tap: to}, true
	m.tap.scene.SecretTeams = m.cfg.Game.SecretTeams
	m.tap.scene.KnownTeams = m.cfg.Game.SecretTeams && m.core.has(behavior.TeamsInReplays)
}

// tapTick passes on the tick that was just applied.
func (m *Match) tapTick(deferred bool) {
	t, every := m.tap, uint32(m.cfg.Every)
	if t == nil || m.failure.halted {
		return
	}
	s := &t.scene
	s.Tick, s.Released, s.Deferred, s.Rows = m.core.tick, m.released(), deferred, nil
	if s.Tick%every == 0 {
		s.Rows = m.rows
	}
	s.RoundEnd = s.Rows != nil && m.core.opensRound()
	t.Tick(s)
	for m.core.stopped && s.Tick%every != 0 {
		for i := range s.Views {
			s.Views[i].Messages = nil
		}
		s.Removed = nil
		if s.Tick++; s.Tick%every == 0 {
			s.Rows = m.rowsForRemoved()
		}
		t.Tick(s)
	}
}

// opensRound returns Scene.RoundEnd for a tick with a state frame. The end of the match needs none.
func (c *Core) opensRound() bool {
	first := c.phase == Ended && !c.stopped && c.tick-c.since < uint32(c.head.Every)
	return first && c.def.OpenRounds && c.has(behavior.RoundsInReplays)
}

// collect fills in the views of the scene. It calls the game.
func (t *tap) collect(c *Core) {
	t.scene.Views, t.messages, t.lenses = t.scene.Views[:0], t.messages[:0], t.lenses[:0]
	all, eyes := c.viewpoints(), teamEyes{}
	add := func(at game.Viewpoint, viewer game.Player, lag uint32) {
		l, first := listener{at: at, shows: all.Through(at)}, len(t.messages)
		c.cur.sent.each(l, 0, func(x Message) { t.messages = append(t.messages, x) })
		view := View{Viewpoint: at, Viewer: viewer, Messages: t.messages[first:], Lag: lag}
		if at != (game.Viewpoint{}) {
			t.lenses = append(t.lenses, c.lens(l, eyes))
			view.Lens = &t.lenses[len(t.lenses)-1]
		}
		t.scene.Views = append(t.scene.Views, view)
	}
	var teams []uint32
	for _, p := range c.players {
		if p.who.Spectator {
			continue
		}
		add(game.Viewpoint{Player: p.number}, p.seat(), c.screenLag(p))
		if i, known := slices.BinarySearch(teams, p.who.Team); c.def.TeamViews && !known {
			teams = slices.Insert(teams, i, p.who.Team)
		}
	}
	for _, team := range teams {
		if at := (game.Viewpoint{Team: team}); all.Exists(at) && team != game.AnyTeam {
			add(at, game.Player{Number: publicViewer, Team: team, Spectator: true}, 0)
		}
	}
	nobody := game.Player{Number: publicViewer, Spectator: true}
	if c.def.SightView && c.has(behavior.SightInReplays) {
		add(game.Viewpoint{Team: game.AnyTeam}, nobody, 0)
	}
	if c.def.Overview {
		add(game.Viewpoint{Overview: true}, nobody, 0)
	}
	add(game.Viewpoint{}, nobody, 0)
	t.scene.Removed = c.removedViews()
}

func (c *Core) removedViews() (views []View) {
	for _, p := range c.cur.departed {
		view := View{Viewpoint: game.Viewpoint{Player: p.number}, Viewer: p.seat()}
		for _, x := range c.cur.sent.list {
			if x.to == game.Own(p.number) && !x.reply {
				view.Messages = append(view.Messages, x.Message)
			}
		}
		if len(view.Messages) > 0 && !p.who.Spectator {
			views = append(views, view)
		}
	}
	return views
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

func (m *Match) closeTap() {
	if m.tap == nil {
		return
	}
	released := m.released()
	if !m.hung && m.core.stopped && released >= m.core.tick {
		released = max(released, m.tap.scene.Tick)
	}
	m.tap.Close(released)
}
