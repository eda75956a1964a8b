package rehearsal

import (
	"fmt"

	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/game"
)

// typesOnly is the name for which package structs makes a match without its settings and its Start, which may need a
// real name.
const typesOnly = "\x00types"

// typesOf returns such a match, or nil.
func typesOf(def game.Def) game.Match {
	def = def.WithDefaults()
	m, _ := def.New(game.Setup{Seats: def.Seats, Hz: def.Hz, Name: typesOnly})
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
	def = def.WithDefaults()
	m = typesOf(def)
	r, ok := m.(reviewer)
	if !ok {
		return nil, nil
	}
	unstarted := def
	unstarted.New = func(s game.Setup) (game.Match, error) {
		s.Name = typesOnly
		return def.New(s)
	}
	losses, checked, err := r.SaveLosses(save)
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
