package scripted

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game/script"
)

// hookTimeout limits onAuth and a sign-in, for which the node sets no deadline.
const hookTimeout = 30 * time.Second

// hooks has the functions of a cluster.Config that call those of server.ts. The library overtime/server declares the
// objects that they pass.
type hooks struct{ server caller }

// A caller is a script.Server.
type caller interface {
	Call(ctx context.Context, function string, argument, result any) error
}

type object = map[string]any

func (h hooks) call(ctx context.Context, function string, argument, result any) error {
	ctx, cancel := context.WithTimeout(ctx, hookTimeout)
	defer cancel()
	return h.server.Call(ctx, function, argument, result)
}

func (h hooks) onAuth(ctx context.Context, v *cluster.Visit) error {
	headers := map[string]string{"host": v.Request.Host}
	for name, values := range v.Request.Header {
		headers[strings.ToLower(name)] = strings.Join(values, ", ")
	}
	p := v.Player
	var changed struct {
		Player cluster.Player
		Skill  float64
	}
	err := h.call(ctx, "onAuth", object{
		"request": object{"method": v.Request.Method, "url": v.Request.URL.RequestURI(), "headers": headers},
		"player": object{
			"id": p.ID, "name": p.Name, "team": p.Team, "bot": p.Bot, "spectator": p.Spectator, "claims": p.Claims,
		},
		"action": v.Action, "account": v.Account, "game": v.Game, "match": v.Match, "queue": v.Queue,
		"skill": v.Skill, "stableID": v.StableID,
		"matchName": v.MatchName, "creates": v.Creates, "options": json.RawMessage(cmp.Or(v.Options, "{}")),
	}, &changed)
	if reason, refused := errors.AsType[script.Refusal](err); refused {
		return cluster.Refuse(string(reason))
	}
	if err == nil {
		v.Player, v.Skill = changed.Player, changed.Skill
	}
	return err
}

func (h hooks) signIn(provider string) cluster.SignIn {
	return func(ctx context.Context, token string) (a cluster.Account, err error) {
		err = h.call(ctx, "signIn "+provider, token, &a)
		if err == nil {
			return a, nil
		}
		if reason, refused := errors.AsType[script.Refusal](err); refused {
			return cluster.Account{}, cluster.Refuse(string(reason))
		}
		text := err.Error()
		if token != "" { // the error is logged, and an exception may quote a URL
			text = strings.ReplaceAll(text, token, "[token]")
		}
		return cluster.Account{}, fmt.Errorf("%w: %s", cluster.ErrProviderUnavailable, text)
	}
}

// onResult panics if the function fails, after the writes that it has made. The node then tries again.
// While the process is down, it waits.
func (h hooks) onResult(r cluster.Result, w *cluster.Writes) {
	players := []object{}
	for _, p := range r.Players {
		players = append(players, object{
			"id": p.ID, "name": p.Name, "team": p.Team, "points": p.Points, "bot": p.Bot, "left": p.Left,
			"unscored": p.Unscored,
		})
	}
	if r.Labels == nil {
		r.Labels = map[string]string{}
	}
	if !json.Valid(r.Result) { // the game has given none
		r.Result = nil
	}
	var outcome struct {
		Writes []struct {
			Method, Name, Player string
			Points               int64
		}
		Thrown string
	}
	err := h.server.Call(context.Background(), "onResult", object{
		"match": r.Match, "game": r.Game, "round": r.Round, "ended": r.Ended.UnixMilli(), "queue": r.Queue,
		"room": r.Room, "labels": r.Labels, "result": json.RawMessage(r.Result), "players": players,
		"abandoned": r.Abandoned, "calledOff": r.CalledOff,
	}, &outcome)
	if err != nil {
		panic(err)
	}
	for _, x := range outcome.Writes {
		switch x.Method {
		case "add":
			w.Add(x.Name, x.Player, x.Points)
		case "best":
			w.Best(x.Name, x.Player, x.Points)
		case "rate":
			w.Rate(x.Name)
		case "default":
			w.Default()
		}
	}
	if outcome.Thrown != "" {
		panic(outcome.Thrown)
	}
}

func (h hooks) onDelete(ctx context.Context, _ *cluster.Node, ids []string) error {
	return h.server.Call(ctx, "onDelete", ids, new(any))
}
