package structs

import (
	"reflect"

	"github.com/overtime-server/overtime/game"
)

// An audience decides which of the fields that are tagged own or team a message or a result has. The zero value takes
// all, as does a single player, whom the game has chosen.
type audience struct {
	several bool       // it is not one player, and gets no own fields
	team    uint32     // if it is a team, it gets that team's fields
	players *game.Tick // for their teams

	// Of the value that is being written.
	owner   ownership // by the nearest enclosing struct or key that names an owner
	byParts bool      // it is tagged team and has no owner, so each of its parts goes to that part's own team
}

type ownership uint8

const (
	unowned ownership = iota
	ownedByTeam
	ownedByOthers
)

// audienceOf returns that of a channel.
func (t *Tick) audienceOf(to game.Channel) audience {
	if _, single := to.IsOwn(); single || !t.match.guardsMessages() {
		return audience{}
	}
	a := audience{several: true, players: t.Tick}
	if team, ok := to.IsTeam(); ok {
		a.team = team
	} else if to > game.TeamView(0) && to < game.Near {
		a.team = uint32(to - game.TeamView(0))
	}
	return a
}

// ownedBy returns the audience for what belongs to a player or, with wordTeamID, to a team.
func (a audience) ownedBy(number reflect.Value, as words) audience {
	var n uint32
	switch {
	case a.team == 0:
		return a
	case number.CanUint():
		n = uint32(number.Uint())
	case number.CanInt():
		n = uint32(number.Int())
	}
	if as != wordTeamID {
		n = a.players.Player(n).Team
	}
	a.owner = ownedByOthers
	if n == a.team {
		a.owner = ownedByTeam
	}
	return a
}

// inside returns the audience for the fields of a value, which may be a struct that names its owner.
func (w wireWriter) inside(v reflect.Value) audience {
	a := w.to
	if a.team == 0 {
		return a
	}
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	if v.Kind() != reflect.Struct {
		return a
	}
	fields, declared := w.types[v.Type()]
	if !declared {
		fields, _ = wireFields(v.Type(), "") // append reports a mistake
	}
	for _, f := range fields {
		switch x := v.FieldByIndex(f.index); {
		case f.show.has(wordTeamID):
			return a.ownedBy(x, wordTeamID)
		case f.show.has(wordPlayer|wordOwner) && x.Kind() != reflect.Map && x.Kind() != reflect.Pointer:
			a = a.ownedBy(x, wordPlayer)
		}
	}
	return a
}

// forField returns the audience for the value of a field, and whether it gets that field.
func (a audience) forField(f *wireField) (_ audience, gets bool) {
	switch {
	case !a.several:
		return a, true
	case f.show.has(wordOwn):
		return a, false
	case f.show.has(wordTeam):
		a.byParts = a.owner == unowned
		return a, a.team != 0 && a.owner != ownedByOthers
	}
	a.byParts = a.byParts && a.owner == unowned
	return a, true
}

// hides reports whether a field or an element is another team's part of a value that is tagged team.
func (w wireWriter) hides(part reflect.Value) bool {
	return w.to.byParts && (w.to.owner == ownedByOthers || w.inside(part).owner == ownedByOthers)
}
