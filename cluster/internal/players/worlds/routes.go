package worlds

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

// resetTime is how long a reset waits for the name of the world that it has ended.
const resetTime = 10 * time.Second

// Routes are the operations of the admin API about worlds. There are none unless a game has worlds.
func (s *Service) Routes() []admin.Route {
	has := false
	for _, def := range s.cfg.Host.Games() {
		has = has || def.Worlds
	}
	if !has {
		return nil
	}
	const ok = http.StatusOK
	missing, owner := []error{vocab.ErrNotFound, vocab.ErrUnreachable}, s.owner
	return append([]admin.Route{
		admin.Op("listWorlds", "GET /v1/worlds", ok, "List the worlds, sorted by id, without waking them", s.list).
			Fails(vocab.ErrGame, vocab.ErrUnreachable),
		admin.Op("getWorld", "GET /v1/worlds/{id}", ok, "Get a world as it was last stored, without waking it", s.get).
			Fails(missing...),
		admin.Op("exportWorld", "GET /v1/worlds/{id}/export", ok, "Get the last stored state of a world", s.export).
			Fails(missing...),
		admin.Op("resetWorld", "POST /v1/worlds/{id}/reset", http.StatusCreated,
			"End a world, and create a new one with its name", s.reset).Fails(vocab.ErrNotFound,
			vocab.ErrBusy).At(owner).Slow(),
		admin.Op("deleteWorld", "DELETE /v1/worlds/{id}", http.StatusNoContent,
			"End a world unless it has ended, and delete its state and history", s.delete).
			Fails(vocab.ErrNotFound, vocab.ErrBusy, vocab.ErrUnreachable).At(owner).Slow(),
		s.releaseRoute(), s.retryRoute(), s.moveRoute(),
	}, s.historyRoutes()...)
}

// owner is Router.Owner without waking the world: any node can delete one that does not run.
func (s *Service) owner(ctx context.Context, id string) (string, error) {
	if !names.IsWorld(id) {
		return "", vocab.ErrNotFound
	}
	if rec, live := s.cfg.Router.Live(ctx, id); live && rec.Owner != s.cfg.Peers.ID() {
		return rec.Owner, nil
	}
	return "", nil
}

type worldPath struct {
	ID string `path:"id" min:"1" max:"64" doc:"match id of the world"`
}

type listWorldsIn struct {
	Game  string `query:"game" max:"64" pattern:"^[!-~]*$"`
	Name  string `query:"name" max:"512" doc:"only the world with this name; the default game is the node's first"`
	Ended string `query:"ended" enum:"true,false" doc:"true: the worlds that have ended, and still have a history"`
	After string `query:"after" max:"64" pattern:"^[!-~]*$" doc:"cursor: next of the previous page"`
	Limit int    `query:"limit" min:"1" max:"1000" default:"100"`
}

type worldList struct {
	Worlds []vocab.Match `json:"worlds"`
	Next   string        `json:"next,omitempty" doc:"cursor of the next page: pass it as after"`
}

func (s *Service) list(c *admin.Call, in listWorldsIn) (worldList, error) {
	out, limit := worldList{Worlds: []vocab.Match{}}, cmp.Or(in.Limit, 100)
	var name, prefix string
	if in.Name != "" {
		def, err := s.cfg.Host.Games().Find(in.Game)
		if err != nil {
			return out, err
		}
		if name, err = names.Normalize(in.Name); err != nil {
			return out, invalid{err}
		}
		in.Game, prefix = def.Name, names.Prefix(def, name)
	}
	var list []vocab.Match
	var err error
	switch {
	case in.Ended == "true":
		list, err = s.cfg.Durable.EndedWorlds(c, in.Game, prefix, in.After, limit+1)
	case name != "":
		list, err = s.cfg.Durable.Worlds(c, in.Game, prefix, 1)
	default:
		list, err = s.cfg.Durable.Worlds(c, in.Game, in.After, limit+1)
	}
	s.cfg.Host.ShowStopped(c, list)
	for _, m := range list[:min(len(list), limit)] {
		if m.Scores, m.Result = []loop.PlayerScore{}, nil; name == "" || m.Name == name {
			out.Worlds = append(out.Worlds, m)
		}
	}
	if len(list) > limit {
		out.Next = list[limit-1].ID
	}
	return out, err
}

// World is what the admin API shows of a stored world.
type World struct {
	Match   vocab.Match `json:"match"`
	Stored  time.Time   `json:"stored" doc:"when this state was stored"`
	Bytes   int         `json:"bytes" doc:"size of the state"`
	Problem string      `json:"problem,omitempty" doc:"why this version of the game cannot load the state"`
}

// worldExport is the state of a world.
type worldExport struct {
	World World           `json:"world"`
	State json.RawMessage `json:"state,omitempty" doc:"all saved fields by their Go names, hidden ones included"`
	Saved string          `json:"saved,omitempty" doc:"base64; replaces state if the game has its own save format"`
	File  string          `json:"file,omitempty" doc:"base64 of a match file, which an import takes"`
}

func (s *Service) get(c *admin.Call, in worldPath) (World, error) {
	x, err := s.export(c, in)
	return x.World, err
}

func (s *Service) export(c *admin.Call, in worldPath) (worldExport, error) {
	x, err := s.cfg.Durable.ReadWorld(c, in.ID)
	x.Match = s.shown(c, x.Match)
	return exportOf(c, x), err
}

func exportOf(c *admin.Call, x durable.Snapshot) worldExport {
	if x.Match.Scores == nil {
		x.Match.Scores = []loop.PlayerScore{}
	}
	out := worldExport{World: World{Match: x.Match, Stored: x.Time.UTC().Round(time.Millisecond), Bytes: len(x.File)}}
	if out.File = base64.StdEncoding.EncodeToString(x.File); x.Problem != nil {
		out.World.Problem = x.Problem.Error()
	}
	if state, other := structs.JSON(x.Saved); other == nil && x.Saved != nil {
		out.State = state
	} else {
		out.Saved = base64.StdEncoding.EncodeToString(x.Saved)
	}
	c.Header.Set("Cache-Control", "no-store")
	return out
}

func (s *Service) delete(c *admin.Call, in worldPath) (admin.Nothing, error) {
	missing := s.cfg.Host.DeleteMatch(in.ID)
	if missing != nil && !errors.Is(missing, vocab.ErrNotFound) {
		return admin.Nothing{}, missing
	}
	ctx, cancel := context.WithTimeout(c, peers.CallTime)
	defer cancel()
	err := retry(ctx, notGone, func() error { // its state is removed just after its end, or when the database is back
		_, err := s.cfg.Durable.ReadWorld(ctx, in.ID)
		return cmp.Or(err, vocab.ErrBusy)
	})
	if !errors.Is(err, vocab.ErrNotFound) {
		return admin.Nothing{}, peers.Unavailable("the world has ended, but its state has not been deleted yet")
	}
	erased, err := s.cfg.Durable.EraseHistory(c, in.ID)
	if err != nil || erased {
		return admin.Nothing{}, err
	}
	return admin.Nothing{}, missing
}

type resetWorld struct {
	ID string `json:"match_id" doc:"of the new world"`
}

func (s *Service) reset(c *admin.Call, in worldPath) (out resetWorld, err error) {
	old, err := s.cfg.Durable.ReadWorld(c, in.ID)
	if err != nil {
		return out, err
	}
	spec, region := old.Spec, cmp.Or(old.Match.Region, old.Spec.Region) // it may have been moved
	var def game.Def
	if def, err = s.cfg.Host.Games().Find(old.Match.Game); err == nil {
		var named vocab.MatchSpec
		named, err = Spec(def, old.Match.Name)
		spec.Game, spec.Name, spec.Settings = named.Game, named.Name, named.Settings
	}
	if err == nil {
		err = s.cfg.Host.DeleteMatch(in.ID)
	}
	if err != nil {
		return out, err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(c), resetTime) // the end may have outlasted the request
	defer cancel()
	err = retry(ctx, transient, func() error {
		// It takes the place of the old one, so the limit does not apply.
		rec, err := s.enter(ctx, def, spec, unlimited, math.MaxInt, s.cfg.Durable.AddWorld, region)
		if out.ID = rec.Match; err == nil && out.ID == in.ID {
			return vocab.ErrBusy
		}
		return err
	})
	if errors.Is(err, vocab.ErrMoved) { // which would make the API repeat the request
		err = vocab.ErrUnreachable
	}
	if err != nil {
		return out, fmt.Errorf("the world has ended, but its successor was not created: %w", err)
	}
	return out, nil
}
