package declaration

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
)

// ParseAll reads the declarations of all games of a program, of which there is at least one. An error is like that of
// Parse.
func ParseAll(text []byte) (games []*Game, err error) {
	var d struct {
		Protocol int
		Games    []json.RawMessage
	}
	if err := json.Unmarshal(text, &d); err != nil {
		return nil, fmt.Errorf("the declaration of the game is malformed: %w", err)
	}
	if err := checkProtocol(d.Protocol); err != nil {
		return nil, err
	}
	for i, text := range d.Games {
		g, err := Parse(text)
		if err == nil {
			err = g.checkWorld()
		}
		if err != nil && len(d.Games) > 1 {
			err = fmt.Errorf("game %d of the list: %w", i+1, err)
		}
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(games, func(other *Game) bool { return other.Def.Name == g.Def.Name }) {
			return nil, fmt.Errorf("two games are called %s: give each its own def.name", g.Def.Name)
		}
		g.Index, games = i, append(games, g)
	}
	// Earlier releases had this default, and their accounts keep their ids.
	if slices.ContainsFunc(games, func(g *Game) bool { return g.Def.Worlds }) {
		for _, g := range games {
			g.Def.StableIDs = g.Def.StableIDs || !g.choosesIDs
		}
	}
	return games, nil
}

func checkProtocol(protocol int) error {
	if protocol != Protocol {
		return fmt.Errorf("another release of Overtime has built the game (protocol %d, not %d): build it again",
			protocol, Protocol)
	}
	return nil
}

func (g *Game) checkWorld() error {
	switch {
	case !g.Def.Worlds:
	case !slices.ContainsFunc(g.Handlers, func(h Handler) bool { return h.Role == Named }):
		return errors.New("def.worlds needs named in the rules, which says which names exist")
	}
	return nil
}
