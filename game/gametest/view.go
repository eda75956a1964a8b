package gametest

import (
	"cmp"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

// A View is the part of a [Sim] that one player's client receives: the rows in [game.All], in the player's team channel
// and own channel, and the rows with a position within Def.Near.Reach. It implements [game.View], and always reflects
// the Sim's latest tick.
type View struct {
	sim    *Sim
	player uint32
	from   game.Viewpoint // if player is 0
}

var (
	_ game.View  = (*View)(nil)
	_ game.Texts = (*View)(nil)
)

// ViewOf returns the view of a player or spectator, from the viewpoint that the game gives them. For a number that is
// not in the match, the view has only the public rows.
func (s *Sim) ViewOf(player uint32) *View { return &View{sim: s, player: player} }

// ViewFrom returns the view from a viewpoint, as a replay has it. While the match lacks that viewpoint, the view has
// only the public rows.
func (s *Sim) ViewFrom(v game.Viewpoint) *View { return &View{sim: s, from: v} }

func (s *Sim) viewpoints() hosting.Viewpoints {
	return hosting.Viewpoints{Def: &s.Def, Match: s.Match, Find: func(number uint32) (none game.Player) {
		if p := s.Player(number); p != nil {
			return *p
		}
		return none
	}}
}

// Viewpoint returns whose rows the view has now, or zero if it is the player's own or the public one.
func (v *View) Viewpoint() game.Viewpoint {
	if def := &v.sim.Def; def.Viewpoint == nil && !def.TeamViews && v.from == (game.Viewpoint{}) {
		return v.from // without an allocation
	}
	all := v.sim.viewpoints()
	switch p := all.Find(v.player); {
	case p.Spectator:
		return all.Through(all.Of(p, game.Viewpoint{}))
	case p.Number != 0:
		return all.Of(p, game.Viewpoint{})
	case all.Exists(v.from):
		return all.Through(v.from)
	}
	return game.Viewpoint{}
}

// owner returns the player whom the view is of, or whom its spectator follows.
func (v *View) owner() game.Player {
	all := v.sim.viewpoints()
	p := all.Find(cmp.Or(v.player, v.from.Player))
	if p.Spectator {
		return all.Find(all.Of(p, game.Viewpoint{}).Player)
	}
	return p
}

// viewRows returns the last tick's rows with those of game.Def.ViewRows, and what is wrong with the latter.
func (s *Sim) viewRows(v game.Viewpoint) (*game.Rows, error) {
	if s.Def.ViewRows == nil || v.Team == 0 && !v.Overview {
		return s.Rows, nil
	}
	rows := game.NewRows(nil)
	s.Rows.Copy(rows)
	s.Def.ViewRows(s.Match, v, rows)
	err := hosting.CheckViewRows(v, rows.Loose()[s.Rows.Len():])
	rows.Sort()
	return rows, cmp.Or(err, rows.Check())
}

// checkViews asks the game for everybody's viewpoint, and for the rows of all that a replay has.
func (s *Sim) checkViews() error {
	views := []game.Viewpoint{{Overview: s.Def.Overview}}
	if s.Def.SightView {
		views = append(views, game.Viewpoint{Team: game.AnyTeam})
	}
	for _, p := range s.Players {
		if views = append(views, s.ViewOf(p.Number).Viewpoint()); s.Def.TeamViews {
			views = append(views, game.Viewpoint{Team: p.Team})
		}
	}
	for i, v := range views {
		if slices.Index(views, v) < i {
			continue
		}
		if _, err := s.viewRows(v); err != nil {
			return err
		}
	}
	return nil
}

// Tick implements game.View.
func (v *View) Tick() uint32 { return v.sim.Tick }

// Each implements game.View by merging the player's channels. It panics if Def.ViewRows adds invalid rows.
func (v *View) Each(kind uint8, f func(id uint32, row []int32)) {
	at, near := v.Viewpoint(), v.sim.Def.Near
	rows, err := v.sim.viewRows(at)
	if err != nil {
		panic(err)
	}
	lists := [6][]game.Row{rows.Channel(game.All)}
	player, team := cmp.Or(at.Player, v.player), at.Team
	if at.Team == game.AnyTeam {
		team = 0
		if p := v.owner(); p.Number != 0 && !p.Spectator {
			team, lists[5] = p.Team, rows.Channel(game.Own(p.Number))
		}
	}
	if at.Team != 0 || at.Overview {
		lists[1], lists[2] = rows.Channel(game.Team(team)), rows.Channel(at.Channel())
	} else if p := v.sim.Player(player); p != nil {
		team = p.Team
		if p.Team != 0 {
			lists[1] = rows.Channel(game.Team(p.Team))
		}
		lists[2] = rows.Channel(game.Own(p.Number))
	}
	if rows.Placed() {
		lists[3], lists[4] = rows.Channel(game.Near), rows.Channel(game.NearTeam(team))
	}
	for {
		next := -1
		for i, l := range &lists {
			for len(l) > 0 && l[0].Kind != kind {
				l = l[1:]
			}
			if lists[i] = l; len(l) > 0 && (next < 0 || l[0].ID < lists[next][0].ID) {
				next = i
			}
		}
		if next < 0 {
			return
		}
		row := lists[next][0]
		lists[next] = lists[next][1:]
		if next == 2 && len(lists[5]) > 0 && lists[5][0].ID == row.ID { // the player sees it themselves
			lists[5] = lists[5][1:]
		}
		sees := func(p game.Player) bool {
			return !p.Spectator && (p.Team == team || at.Team == game.AnyTeam) &&
				rows.Sees(near, p.Number, team, row)
		}
		switch {
		case !row.Channel.IsNear(), at.Overview, near == game.Interest{},
			at.Team == 0 && rows.Sees(near, player, team, row),
			at.Team != 0 && slices.ContainsFunc(v.sim.Players, sees):
			f(row.ID, rows.Values(row))
		}
	}
}

// Text implements game.Texts.
func (v *View) Text(value int32) string { return v.sim.Rows.TextOf(value) }
