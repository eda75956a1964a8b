package progress

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/token"
)

const (
	maxFound = 20          // players in a search by name
	nameTime = time.Second // for which an operation waits for names in matches, since it can do without them
)

type findPlayersIn struct {
	Query string `query:"q" need:"yes" min:"1" max:"256" doc:"a part of a name, or an id"`
}

type playerList struct {
	Players []playerRecord `json:"players" doc:"up to 20: whole names first, then who plays or was seen last"`
}

// findPlayers also looks into the running matches, because the store knows only players with progress.
func (s *Service) findPlayers(c *admin.Call, in findPlayersIn) (playerList, error) {
	out, text := playerList{[]playerRecord{}}, token.CleanName(in.Query)
	var ids []string
	var stored map[string]string
	err := s.DB.Read(c, func(ctx context.Context) (err error) {
		if ids, err = s.DB.Store.Named(ctx, text, maxFound); err == nil {
			stored, err = s.DB.Store.Names(ctx, ids)
		}
		return err
	})
	if err != nil {
		return out, err
	}
	found := s.playing(c, text)
	for _, id := range ids {
		found = append(found, namedPlayer{id, stored[id]})
	}
	found = wholeNamesFirst(found, text)
	if token.ValidID(in.Query) {
		found = slices.Insert(found, 0, namedPlayer{ID: in.Query})
	}
	for i := 0; i < len(found) && len(out.Players) < maxFound && err == nil; i++ {
		var p playerRecord
		p, err = s.playerRecord(c, found[i].ID, false)
		listed := slices.ContainsFunc(out.Players, func(x playerRecord) bool { return x.ID == p.ID })
		if !listed && (!p.Seen.IsZero() || p.Ban != nil || len(p.Matches) > 0) {
			out.Players = append(out.Players, p)
		}
	}
	return out, err
}

type namedPlayer struct {
	ID   string `json:"id"`
	Name string `json:"name"`
}

// wholeNamesFirst returns up to maxFound players, each once. It keeps their order otherwise.
func wholeNamesFirst(found []namedPlayer, text string) (best []namedPlayer) {
	text = store.FoldName(text)
	for _, whole := range []bool{true, false} {
		for _, p := range found {
			if len(best) < maxFound && whole == (store.FoldName(p.Name) == text) &&
				!slices.ContainsFunc(best, func(x namedPlayer) bool { return x.ID == p.ID }) {
				best = append(best, p)
			}
		}
	}
	return best
}

// playing returns players who have a text in their name, from the matches of all nodes that answer.
func (s *Service) playing(ctx context.Context, text string) []namedPlayer {
	if text == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, nameTime)
	defer cancel()
	lists, _ := peers.CallAll(ctx, s.cfg.Peers, searchMethod, searchRequest{text})
	found := slices.Concat(lists...)
	slices.SortFunc(found, func(a, b namedPlayer) int { return cmp.Compare(a.ID, b.ID) })
	return found
}

type searchRequest struct {
	Text string `json:"text"`
}

func (s *Service) handleSearch(_ context.Context, _ string, in searchRequest) ([]namedPlayer, error) {
	var found []namedPlayer
	text := store.FoldName(in.Text)
	for _, m := range s.host.All() {
		for _, p := range m.Info().Roster {
			if !p.Spectator && !loop.IsStandIn(p.ID) && strings.Contains(store.FoldName(p.Name), text) {
				found = append(found, namedPlayer{p.ID, p.Name})
			}
		}
	}
	return wholeNamesFirst(found, text), nil
}

// seatName returns the name that a player has at the first of their places that is awake, or "".
func (s *Service) seatName(ctx context.Context, player string, places []place) string {
	i := slices.IndexFunc(places, func(x place) bool { return !x.Sleeping })
	if i < 0 {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, nameTime)
	defer cancel()
	match := places[i].Match
	name, _ := routing.CallOwner(ctx, s.router, match, nameMethod, nameRequest{match, s.players.IDs(player)})
	return name
}

type nameRequest struct {
	Match string   `json:"match"`
	IDs   []string `json:"ids"` // of one player
}

func (s *Service) handleName(_ context.Context, _ string, in nameRequest) (string, error) {
	m, err := s.host.Find(in.Match)
	if err != nil {
		return "", err
	}
	for _, p := range m.Info().Roster {
		if slices.Contains(in.IDs, p.ID) {
			return p.Name, nil
		}
	}
	return "", nil
}

// playingAs is seatName for a player whose places are not known yet.
func (s *Service) playingAs(ctx context.Context, player string) string {
	ctx, cancel := context.WithTimeout(ctx, nameTime)
	defer cancel()
	return s.seatName(ctx, player, s.places(ctx, player))
}
