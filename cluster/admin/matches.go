package admin

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

// matchPath is the parameter that most operations have.
type matchPath struct {
	ID string `path:"id" min:"1" max:"64" doc:"match id"`
}

type createMatchIn struct {
	Key  string          `header:"Idempotency-Key" max:"255" doc:"a retry with the same key returns the same match"`
	Body vocab.MatchSpec `body:"optional"`
}

type createdMatch struct {
	ID  string `json:"match_id"`
	URL string `json:"url" doc:"WebSocket URL for players"`
}

type listMatchesIn struct {
	After string   `query:"after" max:"64" doc:"cursor: next of the previous page"`
	Limit int      `query:"limit" min:"1" max:"1000" default:"100"`
	Game  string   `query:"game" max:"64"`
	State string   `query:"state" enum:"waiting,running,ended"`
	Label []string `query:"label" max:"16" values:"2..513" doc:"name=value; only matches with this label"`
	Brief bool     `query:"brief" doc:"omit scores and results"`
}

type matchList struct {
	Matches []vocab.Match `json:"matches"`
	Next    string        `json:"next,omitempty" doc:"cursor of the next page: pass it as after"`
	Missing []string      `json:"missing,omitempty" doc:"nodes that did not respond; their matches are omitted"`
}

type signTokensIn struct {
	ID   string    `path:"id" min:"1" max:"64" doc:"match id"`
	Body tokenSpec `body:"required"`
}

type tokenSpec struct {
	Players []Player `json:"players" need:"yes" min:"1" max:"2000" doc:"player ids must be unique"`
}

type signedTokens struct {
	URL    string            `json:"url" doc:"WebSocket URL for players"`
	Tokens map[string]string `json:"tokens" doc:"by player id"`
}

func (s *Server) matchRoutes() []Route {
	n := s.cfg.Node
	return []Route{
		Op("createMatch", "POST /v1/matches", http.StatusCreated, "Create a match", s.createMatch).
			Fails(vocab.ErrGame, vocab.ErrRegion, vocab.ErrKeyReused, vocab.ErrLost, vocab.ErrFull, vocab.ErrDraining, vocab.ErrUnreachable),
		Op("listMatches", "GET /v1/matches", http.StatusOK, "List the running matches of all nodes, sorted by id",
			s.listMatches).asList(),
		Op("getMatch", "GET /v1/matches/{id}", http.StatusOK, "Get a running or recently ended match", s.getMatch).
			Fails(vocab.ErrNotFound, vocab.ErrBusy).At(n.Owner),
		Op("deleteMatch", "DELETE /v1/matches/{id}", http.StatusNoContent, "End a match without a result", s.deleteMatch).
			Fails(vocab.ErrNotFound, vocab.ErrBusy).At(n.Owner).Slow(),
		Op("signTokens", "POST /v1/matches/{id}/tokens", http.StatusOK, "Create player tokens for a match",
			s.signTokens).
			Fails(vocab.ErrNotFound, vocab.ErrBusy).At(n.Owner),
		Op("watchMatch", "POST /v1/matches/{id}/watch", http.StatusOK, "Create a token for watching a match", s.watch).
			Fails(vocab.ErrNotFound, vocab.ErrBusy, vocab.ErrUnreachable),
	}
}

func (s *Server) createMatch(c *Call, in createMatchIn) (createdMatch, error) {
	if string(in.Body.Settings) == "null" {
		in.Body.Settings = nil
	}
	made, err := s.cfg.Node.CreateMatch(c, in.Body, in.Key)
	if err != nil {
		return createdMatch{}, err
	}
	if made.URL == "" {
		made.URL = s.cfg.Node.PlayerURL(c.Host)
	}
	c.Concerns(made.ID, "")
	c.Header.Set("Location", "/v1/matches/"+made.ID)
	return createdMatch(made), nil
}

// defPage is how many entries a page has by default.
const defPage = 100

func pageSize(limit int) int {
	if limit == 0 {
		return defPage
	}
	return limit
}

func (s *Server) listMatches(c *Call, in listMatchesIn) (matchList, error) {
	q := vocab.MatchQuery{After: in.After, Limit: pageSize(in.Limit), Game: in.Game, State: in.State, Brief: in.Brief}
	for _, l := range in.Label {
		name, v, ok := strings.Cut(l, "=")
		if !ok || name == "" {
			return matchList{}, vocab.Invalid("a label filter must have the form name=value")
		}
		if q.Labels == nil {
			q.Labels = map[string]string{}
		}
		if was, twice := q.Labels[name]; twice && was != v {
			return matchList{Matches: []vocab.Match{}}, nil // a label has one value
		}
		q.Labels[name] = v
	}
	list, more, silent := s.cfg.Node.Matches(c, q)
	answer := matchList{Matches: list, Missing: silent}
	if list == nil {
		answer.Matches = []vocab.Match{}
	}
	if more && len(list) > 0 {
		answer.Next = list[len(list)-1].ID
	}
	return answer, nil
}

func (s *Server) getMatch(_ *Call, in matchPath) (vocab.Match, error) { return s.cfg.Node.Match(in.ID) }

func (s *Server) deleteMatch(_ *Call, in matchPath) (Nothing, error) {
	return Nothing{}, s.cfg.Node.DeleteMatch(in.ID)
}

func (s *Server) signTokens(c *Call, in signTokensIn) (signedTokens, error) {
	seen := make(map[string]bool, len(in.Body.Players))
	asked := make(map[string]string, len(in.Body.Players)) // the caller's ids, by those in the tokens
	for i, p := range in.Body.Players {
		id, err := markedID(c, p)
		if err != nil {
			return signedTokens{}, err
		}
		if seen[p.ID] {
			return signedTokens{}, vocab.Invalid(fmt.Sprintf("players[%d].id %.64q is a duplicate", i, p.ID))
		}
		seen[p.ID], asked[id] = true, p.ID
		in.Body.Players[i].ID = id
	}
	signed, err := s.cfg.Node.Tokens(in.ID, in.Body.Players)
	tokens := make(map[string]string, len(signed))
	for id, token := range signed {
		tokens[asked[id]] = token
	}
	return signedTokens{s.cfg.Node.PlayerURL(c.Host), tokens}, err
}
