package worlds

import (
	"bytes"
	"context"
	"encoding/json/jsontext"
	"maps"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/token"
)

// repeatDeletions follows a restore or an import, which may have brought back what a world had removed of deleted
// players. The store has only hashes of their ids, so the ids come from the texts of the state.
func (s *Service) repeatDeletions(ctx context.Context, id string) error {
	if s.cfg.RepeatDeletions == nil {
		return nil
	}
	x, err := s.cfg.Durable.ReadWorld(ctx, id)
	if err == nil {
		err = s.cfg.RepeatDeletions(ctx, possibleIDs(x.Saved))
	}
	if err != nil {
		return peers.Unavailable("world %s has the state, but may show deleted players again, so restore or replace it "+
			"once more: %v", id, err)
	}
	return nil
}

// possibleIDs returns the keys and strings of a saved state that are short enough for a player's id. A game's own
// binary format has none.
func possibleIDs(saved []byte) []string {
	state, _ := structs.JSON(saved)
	d := jsontext.NewDecoder(bytes.NewBuffer(state), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	ids := map[string]bool{}
	for {
		t, err := d.ReadToken()
		if err != nil {
			return slices.Sorted(maps.Keys(ids))
		}
		if t.Kind() != jsontext.KindString {
			continue
		}
		if text := t.String(); text != "" && len(text) <= token.MaxID {
			ids[text] = true
		}
	}
}
