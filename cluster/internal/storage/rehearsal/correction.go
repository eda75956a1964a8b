package rehearsal

import (
	"fmt"

	"github.com/overtime-server/overtime/cluster/internal/base/sandbox"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// typesOf returns a match to ask about the types of a game, or nil.
func typesOf(def game.Def) game.Match {
	if def.Unstarted == nil {
		return nil
	}
	def = def.WithDefaults()
	m, _ := def.Unstarted(game.Setup{Seats: def.Seats, Hz: def.Hz})
	return m
}

// SaveLosses describes what a game would drop of a save that an operator has written. The error says that it does not
// fit. A game that has not shown the type of its saves yet is visited first. For a game that is not on package structs,
// it returns nothing. Any goroutine may call it.
func SaveLosses(def game.Def, save []byte) (losses []string, err error) {
	var m game.Match
	defer func() {
		if p := recover(); p != nil && m != nil {
			err = fmt.Errorf("loading it panics: %v", p)
		}
	}()
	def = sandbox.Unwrapped(def.WithDefaults()) // overtime dev must not report or keep these visits
	m = typesOf(def)
	r, ok := structs.Inspect(m)
	if !ok {
		return nil, nil
	}
	losses, checked, err := r.SaveLosses(save)
	unstarted := def
	unstarted.New = def.Unstarted
	for _, d := range []game.Def{def, unstarted} {
		if checked {
			break
		}
		v := venue{games: host.Games{d}, def: d}
		if s, failed := v.open(); failed == nil {
			v.probe(s, save)
			losses, checked, err = r.SaveLosses(save)
		}
	}
	return losses, err
}
