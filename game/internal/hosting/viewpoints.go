package hosting

import (
	"errors"

	"github.com/overtime-server/overtime/game"
)

// Viewpoints decides who sees a match from where.
type Viewpoints struct {
	Def   *game.Def
	Match game.Match
	Find  func(number uint32) game.Player // returns the zero Player for an unknown number

	// Panicked, if not nil, is told of a panic in Def.Viewpoint, which then leaves p with their own view.
	Panicked func(p game.Player, what any)
}

// Of returns the viewpoint of a player or spectator, whose token may name one. Zero is their own view.
func (x Viewpoints) Of(p game.Player, token game.Viewpoint) (v game.Viewpoint) {
	switch team := (game.Viewpoint{Team: p.Team}); {
	case !p.Spectator:
	case x.Exists(token):
		v = token
	case x.Def.TeamViews && x.Exists(team):
		v = team
	}
	if x.Def.Viewpoint == nil {
		return v
	}
	switch chosen := x.choose(p, v); {
	case chosen == game.Viewpoint{}, chosen == game.Viewpoint{Player: p.Number}:
		return game.Viewpoint{}
	case x.Exists(chosen):
		return chosen
	}
	return v
}

// choose does not fall back on granted, which the game may have meant to withhold.
func (x Viewpoints) choose(p game.Player, granted game.Viewpoint) game.Viewpoint {
	if x.Panicked != nil {
		defer func() {
			if what := recover(); what != nil {
				x.Panicked(p, what)
			}
		}()
	}
	return x.Def.Viewpoint(x.Match, p, granted)
}

// Through returns whose rows a spectator at a viewpoint gets: a player whom they follow may follow somebody else.
func (x Viewpoints) Through(v game.Viewpoint) game.Viewpoint {
	if v.Player != 0 {
		if next := x.Of(x.Find(v.Player), game.Viewpoint{}); next != (game.Viewpoint{}) {
			return next
		}
	}
	return v
}

// Exists reports whether v has exactly one field, and the match has that viewpoint now.
func (x Viewpoints) Exists(v game.Viewpoint) bool {
	if v.Player != 0 {
		p := x.Find(v.Player)
		return v == game.Viewpoint{Player: p.Number} && !p.Spectator
	}
	receiver, ok := v.Channel().Viewpoint()
	return ok && receiver == v && (!v.Overview || x.Def.Overview) && (v.Team != game.AnyTeam || x.Def.SightView)
}

// CheckViewRows returns an error if others would receive some of the rows that game.Def.ViewRows has added.
func CheckViewRows(v game.Viewpoint, added []game.Row) error {
	for _, row := range added {
		if row.Channel != v.Channel() {
			return errors.New("Def.ViewRows has put a row into channel " + row.Channel.String() + " instead of " +
				v.Channel().String() + "; use v.Channel()")
		}
	}
	return nil
}
