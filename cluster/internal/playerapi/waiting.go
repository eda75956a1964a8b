package playerapi

import (
	"cmp"
	"fmt"
	"net/http"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/lobby"
	"github.com/overtime-server/overtime/cluster/internal/lockout"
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
