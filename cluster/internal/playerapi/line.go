package playerapi

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/lobby"
	"github.com/overtime-server/overtime/cluster/internal/lobby/controller"
	"github.com/overtime-server/overtime/cluster/internal/lockout"
	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/netcode/token"
)

// waitable is a request for a place that may wait for room. inLine and checkClient read its parameters.
type waitable[T any] struct {
	Line string `query:"line" doc:"new, to wait in line if the servers are full; then line.token of the last response"`
	Wait string `query:"wait" doc:"with line: how long to wait for room, such as 3s; at most 30s"`

	ClientVersion int `query:"client_version" min:"0" max:"4294967295" doc:"game version of the client"`
	Body          T   `body:"optional"`
}

// postWaitable is post for such a request.
func postWaitable[In any](f func(*http.Request, In) (Place, error)) func(*http.Request, waitable[In]) (Place, error) {
	return func(r *http.Request, in waitable[In]) (Place, error) { return f(r, in.Body) }
}

// problemMembers are those that the player API adds to a problem document.
type problemMembers struct {
	Line *placeInLine `json:"line,omitempty" doc:"with the type full: repeat the request at once to wait on"`
}

type placeInLine struct {
	Token    string  `json:"token" doc:"pass it as line"`
	Position int     `json:"position,omitempty" doc:"in players, from 1; left out if unknown"`
	Estimate float64 `json:"estimate_s,omitempty" doc:"estimated further wait; left out if unknown"`
	Waited   float64 `json:"waited_s"`
	Region   string  `json:"region,omitempty" doc:"whose line it is"`
	Text     string  `json:"text" doc:"for the player"`
	Guest    string  `json:"guest_token,omitempty" doc:"the bearer token from now on, if the request had none"`
}

func lineText(s *lobby.Spot) string {
	if s.Position == 0 {
		return lobby.FullText(s.Region) + ": you are in line"
	}
	return fmt.Sprintf("%s: you are number %d in line", lobby.FullText(s.Region), s.Position)
}

// errShare marks the refusal of a room or a named match because those have their whole share of the nodes.
var errShare = errors.New("the limit of --rooms is reached")

// nodeFull is the refusal of a seat in one running match. It says nothing about the other nodes.
type nodeFull struct{ error }

func (e nodeFull) Unwrap() error { return e.error }

func outcomeOf(err error) lobby.Outcome {
	if _, ok := errors.AsType[nodeFull](err); ok || errors.Is(err, errShare) {
		return lobby.Limited
	}
	return controller.OutcomeOf(err)
}

// regionsOf returns where a match may be created, in the form of regionsFor.
func regionsOf(access lobby.Access) []string {
	if slices.Equal(access.Create, []string{""}) {
		return nil
	}
	return access.Create
}

// inLine returns the place that try finds, without passing those who wait for room. If the request asks for that, it
// waits among them. The arguments of try are those of controller.Attempt.
func (a *API) inLine(r *http.Request, g token.Guest, need lobby.Need,
	try func(lobby.Access, bool) (Place, error)) (place Place, err error) {
	proof := r.URL.Query().Get("line")
	if proof == "" {
		return try(a.cfg.Lobby.Access(need), false)
	}
	limit, err := parseWait(r.URL.Query().Get("wait"))
	if err = cmp.Or(err, a.checkBan(g.ID)); err != nil {
		return place, err
	}
	in := lobby.Waiter{Need: need, Player: g.ID}
	// After a sign-in, the place stays under the id that has it, so that it cannot be used twice.
	player, since, invalid := a.keys.VerifyLine(proof, time.Now())
	if invalid == nil && slices.Contains(a.cfg.Players.IDs(g.ID), player) {
		in.Player, in.Since = player, since
	} else {
		in.Aliases = a.cfg.Players.IDs(g.ID)[1:]
	}
	spot := a.cfg.Lobby.Wait(r.Context(), in, limit, func(access lobby.Access, called bool) lobby.Outcome {
		place, err = try(access, called)
		return outcomeOf(err)
	})
	if reason := lockout.Of(err); reason == lockout.WorldLimit || errors.Is(err, peers.ErrNeverFits) {
		// This client would repeat a 503 for ever.
		err = lockout.Mark(reason, httpapi.NewProblem(http.StatusConflict, "limit-reached", err.Error()))
	}
	if spot == nil {
		return place, cmp.Or(r.Context().Err(), err)
	}
	return Place{}, a.stillWaiting(r, g, in.Player, spot)
}

// stillWaiting returns the problem that tells a player their place.
func (a *API) stillWaiting(r *http.Request, g token.Guest, player string, s *lobby.Spot) (err error) {
	line := &placeInLine{
		Position: s.Position, Estimate: s.Estimate.Seconds(), Waited: s.Waited.Round(time.Millisecond).Seconds(),
		Region: s.Region, Text: lineText(s),
	}
	line.Token, err = a.keys.SignLine(player, s.Since, time.Now().Add(lobby.PlaceLife))
	if _, known := bearerToken(r); !known && err == nil {
		line.Guest, err = a.signGuest(g)
	}
	if err != nil {
		return err
	}
	p := httpapi.NewProblem(http.StatusServiceUnavailable, "full", lobby.FullText(s.Region)).RetryAfter(time.Second)
	return lockout.Mark("", p.With(problemMembers{line}))
}

// parseWait reads the duration of a long poll.
func parseWait(text string) (time.Duration, error) {
	wait, err := time.ParseDuration(cmp.Or(text, "0s"))
	if err != nil || wait < 0 {
		return 0, httpapi.Invalid("wait must be a duration such as 5s")
	}
	return min(wait, maxWait), nil
}
