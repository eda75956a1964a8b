package driving

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

// A cluster is a gametest.Cluster that a test has created.
type cluster struct {
	*gametest.Cluster
	server  *server
	matches []*match // parallel to Matches
	broken  error
}

// grant is a game.Grant whose data is JSON within JSON.
type grant struct {
	Kind  string          `json:"kind"`
	To    string          `json:"to"`
	Value json.RawMessage `json:"value"`
}

func (s *server) createCluster(q *request) (any, error) {
	var defs []game.Def
	for _, name := range q.Games {
		i, err := s.find(name)
		if err != nil {
			return nil, err
		}
		defs = append(defs, s.defs[i])
	}
	s.clusters = append(s.clusters, &cluster{Cluster: gametest.NewCluster(defs...), server: s})
	return len(s.clusters), nil
}

// do answers with the news of all matches, since most operations can create one or run its tick.
func (c *cluster) do(q *request) (any, error) {
	c.Refuse, q.To.Settings = nil, q.Settings
	if q.Refused {
		c.Refuse = func(*gametest.Sim, game.Transfer) error { return errors.New(q.Failure) }
	}
	value, err := c.perform(q)
	if err != nil {
		return nil, err // the news wait for the next response
	}
	for _, sim := range c.Matches[len(c.matches):] {
		c.matches = append(c.matches, c.server.adopt(sim, &c.broken))
	}
	news := []object{}
	for _, m := range c.matches {
		news = append(news, m.news())
	}
	return object{"value": value, "news": news}, nil
}

func (c *cluster) perform(q *request) (any, error) {
	switch q.Op {
	case "match":
		sim, err := c.Match(q.To)
		if err != nil {
			return nil, refusal{err}
		}
		return c.seat(sim, 0), nil
	case "enter", "quickplay":
		p := game.Player{ID: q.ID, Name: cmp.Or(q.Name, q.ID), Team: q.Team, Spectator: q.Spectator, Claims: q.Claims}
		sim, number, err := c.enter(q, p)
		if err != nil {
			return nil, refusal{err}
		}
		return c.seat(sim, number), nil
	case "where":
		return c.seat(c.Where(q.ID)), nil
	case "step":
		c.Step()
	case "publish":
		if err := c.Publish(q.Key, q.Value); err != nil {
			return nil, refusal{err}
		}
		return nil, nil
	case "now":
		return int64(c.Now()), nil
	case "setTime":
		c.SetTime(q.Time)
	case "sleep":
		c.Sleep(q.Time)
	case "saved", "setSaved":
		return c.save(q)
	case "grants":
		list := []grant{}
		for _, g := range c.Grants {
			list = append(list, grant{g.Kind, g.To, g.Data})
		}
		return list, nil
	case "setGrants":
		c.Grants = nil
		for _, g := range q.Grants {
			c.Grants = append(c.Grants, game.Grant{Kind: g.Kind, To: g.To, Data: g.Value})
		}
	default:
		return nil, fmt.Errorf("there is no operation %q", q.Op)
	}
	return nil, nil
}

func (c *cluster) enter(q *request, p game.Player) (*gametest.Sim, uint32, error) {
	if q.Op == "quickplay" {
		return c.Quickplay(q.To.Game, string(q.Settings), p, string(q.Options))
	}
	return c.EnterWith(q.To, p, string(q.Options))
}

// seat returns nil for no match.
func (c *cluster) seat(sim *gametest.Sim, player uint32) object {
	if sim == nil {
		return nil
	}
	return object{"index": slices.Index(c.Matches, sim), "player": player}
}

// save returns a player's save in a game, which "setSaved" replaces first.
func (c *cluster) save(q *request) (any, error) {
	i := slices.IndexFunc(c.Games, func(def game.Def) bool { return def.Name == q.To.Game && def.Saves })
	if i < 0 {
		return nil, fmt.Errorf("the cluster has no game %s with def.saves", q.To.Game)
	}
	key := gametest.SaveKey{Name: cmp.Or(c.Games[i].SaveName, q.To.Game), Player: q.ID}
	if q.Op == "setSaved" {
		if sim, _ := c.Where(q.ID); sim != nil && sim.Def.Saves && cmp.Or(sim.Def.SaveName, sim.Def.Name) == key.Name {
			return nil, fmt.Errorf("%s has a seat, which has their save: edit the state of that match", q.ID)
		}
		c.Saves[key] = q.Value
	}
	return string(c.Saves[key]), nil
}
