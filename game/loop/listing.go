package loop

import (
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
)

// listingRest is the seconds for which game.Def.Listing is not asked after a panic, which may have taken long.
const listingRest = 10

// ReadListing calls game.Def.Listing, and checks the result.
func ReadListing(def *game.Def, m game.Match) ([]byte, error) {
	switch text, name := jsontext.Value(def.Listing(m)), def.Language.Name("Rules.Listing"); {
	case text.Kind() != '{' || !text.IsValid():
		return nil, errors.New(name + " must return an object")
	case len(text) > game.MaxListing:
		return nil, fmt.Errorf("%s returns %d bytes of JSON, the maximum is %d", name, len(text), game.MaxListing)
	default:
		return text, nil
	}
}

// listing returns Info.Listing. Only the first failure is logged.
func (m *Match) listing() []byte {
	c := m.core
	plays := func(p *player) bool { return p.online && !p.who.Spectator }
	if !m.cfg.Listed || c.def.Listing == nil || c.tick < m.listAt || !slices.ContainsFunc(c.players, plays) {
		return nil
	}
	fail := func(why any) {
		if m.listAt == 0 {
			m.cfg.Log.Error("cannot read the listing of a room",
				"match", m.cfg.ID, "game", m.cfg.Game.Name, "tick", c.tick, "err", why)
		}
		m.listAt = max(1, c.tick)
	}
	defer func() {
		if p := recover(); p != nil {
			m.cfg.Stats.Panics.Add(1)
			fail(p)
			m.listAt += uint32(listingRest * m.cfg.Hz)
		}
	}()
	defer c.watch.Enter().Leave()
	text, err := ReadListing(&c.def, c.world)
	if err != nil {
		fail(err)
	}
	return text
}
