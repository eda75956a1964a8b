package loop

import (
	"cmp"
	"fmt"
	"runtime/debug"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

// A viewpoint is derived from the state after each tick: from the spectator's token, the seats, and
// game.Def.Viewpoint. So it needs no care when a round begins, a player leaves or the match changes nodes.

// A Lens says which rows somebody gets in one state frame instead of their own. It must not be changed.
type Lens struct {
	Shows game.Viewpoint // not zero
	Team  uint32         // whose channel they get
	Eyes  []uint32       // at a team's viewpoint: the numbers of its players
	Owner uint32         // at that of game.AnyTeam: the player whose own rows they keep, or 0

	viewer uint32
}

// lenses are those of one state frame, ascending by viewer. Nil has none. They must not be changed.
type lenses []Lens

func (l *lenses) of(viewer uint32) *Lens {
	if l == nil {
		return nil
	}
	i, ok := slices.BinarySearchFunc(*l, viewer, func(x Lens, n uint32) int { return cmp.Compare(x.viewer, n) })
	if ok {
		return &(*l)[i]
	}
	return nil
}

// Lens returns the lens of a player or spectator in a state frame, or nil if they have their own view.
func (f *Frame) Lens(number uint32) *Lens { return f.lenses.of(number) }

// HasLenses reports whether anybody has one.
func (f *Frame) HasLenses() bool { return f.lenses != nil }

func (c *Core) viewpoints() hosting.Viewpoints {
	return hosting.Viewpoints{Def: &c.def, Match: c.world, Find: func(number uint32) (none game.Player) {
		if p := c.find(number); p != nil {
			return p.seat()
		}
		return none
	}, Panicked: func(p game.Player, what any) {
		if c.viewpointPanic == "" {
			c.viewpointPanic = fmt.Sprintf("player %d: %v\n%s", p.Number, what, debug.Stack())
		}
	}}
}

// reportViewpointPanic logs and counts the first one, even if it was on the standby.
func (m *Match) reportViewpointPanic() {
	const fault = "game logic panicked in Viewpoint"
	if text := m.core.viewpointPanic; text != "" && !m.faults.logged[fault] {
		m.cfg.Stats.Panics.Add(1)
		m.core.remark(fault, "%s", text)
	}
}

// hasViewpoints reports whether anybody may have another view than their own.
func (c *Core) hasViewpoints() bool {
	return c.def.Viewpoint != nil || slices.ContainsFunc(c.players, func(p *player) bool {
		w := &p.who.Watch
		return p.who.Spectator && (c.def.TeamViews || w.Player != "" || w.Team != 0 || w.Overview)
	})
}

// listener returns where somebody in the match is. It calls the game.
func (c *Core) listener(all hosting.Viewpoints, p *player) listener {
	w := &p.who.Watch
	token := game.Viewpoint{Team: w.Team, Overview: w.Overview}
	if w.Player != "" {
		if i := slices.IndexFunc(c.players, func(x *player) bool { return x.who.ID == w.Player }); i >= 0 {
			token.Player = c.players[i].number
		}
	}
	l := listener{number: p.number, spectator: p.who.Spectator, at: all.Of(p.seat(), token)}
	if l.shows = l.at; l.spectator {
		l.shows = all.Through(l.at)
	}
	return l
}

// teamEyes has Lens.Eyes by team, for the lenses of one tick. It is filled when the first one needs it.
type teamEyes map[uint32][]uint32

func (c *Core) lens(l listener, eyes teamEyes) Lens {
	lens := Lens{Shows: l.shows, Team: l.shows.Team, viewer: l.number}
	if l.shows.Player != 0 {
		lens.Team = c.find(l.shows.Player).who.Team
	}
	if l.shows.Team == 0 {
		return lens
	}
	if len(eyes) == 0 {
		for _, p := range c.players {
			if !p.who.Spectator {
				eyes[p.who.Team] = append(eyes[p.who.Team], p.number)
			}
			if !p.who.Spectator && c.def.SightView {
				eyes[game.AnyTeam] = append(eyes[game.AnyTeam], p.number)
			}
		}
	}
	lens.Eyes = eyes[lens.Team]
	if lens.Team == game.AnyTeam {
		lens.Team = 0
		if p := c.find(cmp.Or(l.at.Player, l.number)); p != nil && !p.who.Spectator {
			lens.Owner, lens.Team = p.number, p.who.Team
		}
	}
	return lens
}

// addViews finds the lenses of the last tick, and adds to its rows what they and the tap need. That comes after the
// history and the limits, so that watching changes nothing for the game.
func (m *Match) addViews(rows *game.Rows) {
	c := m.core
	var wanted []game.Viewpoint
	want := func(v game.Viewpoint) {
		if (v.Team != 0 || v.Overview) && !slices.Contains(wanted, v) {
			wanted = append(wanted, v)
		}
	}
	if m.lenses = nil; c.hasViewpoints() {
		var list lenses
		all, eyes := c.viewpoints(), teamEyes{}
		for _, p := range c.players {
			if l := c.listener(all, p); l.shows != (game.Viewpoint{}) {
				list = append(list, c.lens(l, eyes))
				want(l.shows)
			}
		}
		if len(list) > 0 {
			m.lenses = new(list)
		}
	}
	if m.tap != nil {
		for i := range m.tap.scene.Views {
			want(m.tap.scene.Views[i].Viewpoint)
		}
	}
	if len(wanted) > 0 && c.def.ViewRows != nil {
		for _, v := range wanted {
			m.addViewRows(v, rows)
		}
		rows.Sort()
	}
}

// addViewRows contains the faults of game.Def.ViewRows: they cost that viewpoint its rows, and the match nothing.
func (m *Match) addViewRows(v game.Viewpoint, rows *game.Rows) {
	const fault = "rows of a viewpoint not sent"
	c, mark, first := m.core, rows.Mark(), len(rows.Loose())
	defer func() {
		if p := recover(); p != nil {
			rows.Rewind(mark)
			if m.cfg.Stats.Panics.Add(1); !m.faults.logged[fault] {
				c.remark(fault, "%s: panic: %v\n%s", v.Channel(), p, debug.Stack())
			}
		}
	}()
	c.def.ViewRows(c.world, v, rows)
	if err := hosting.CheckViewRows(v, rows.Loose()[first:]); err != nil {
		rows.Rewind(mark)
		c.remark(fault, "%v", err)
	}
}
