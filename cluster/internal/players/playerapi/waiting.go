package playerapi

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/netcode/token"
)

const (
	// maxWait bounds a long poll for a place or a ticket. Gateways commonly end a request after 15 s.
	maxWait = 10 * time.Second
	// tokenStep is how long a player's line token stays the same. It is part of the URL, and a browser on another
	// origin makes a preflight request for each new URL.
	tokenStep = 10 * time.Minute
)

// waitable is a request for a place that may wait for capacity. inLine and checkClient read its parameters.
type waitable[T any] struct {
	Line string `query:"line" doc:"new, to wait in line if the servers are full; then line.token of the last response"`
	Wait string `query:"wait" doc:"with line: how long to wait for room, such as 3s; at most 10s"`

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

// placeInLine has a position. Its name is released, as that of a schema.
type placeInLine struct {
	Token  string  `json:"token" doc:"pass it as line"`
	Waited float64 `json:"waited_s"`
	lineStatus
}

type lineStatus struct {
	Position int     `json:"position,omitempty" doc:"in players, from 1; left out if unknown"`
	Estimate float64 `json:"estimate_s,omitempty" doc:"estimated further wait; left out if unknown"`
	Rest     float64 `json:"rest_s,omitempty" doc:"pause for so long before the next request"`
	Region   string  `json:"region,omitempty" doc:"whose line it is"`
	Text     string  `json:"text" doc:"for the player"`
	Guest    string  `json:"guest_token,omitempty" doc:"the bearer token from now on, if the request had none"`
}

// pendingResponse has status 202. It replaces a 503 that only says to wait, because proxies take any 5xx for a failure.
type pendingResponse struct {
	Line pendingLine `json:"line"`
}

type pendingLine struct {
	Token  string   `json:"token,omitempty" doc:"pass it as line; if it is left out, repeat the request unchanged"`
	Waited *float64 `json:"waited_s,omitempty" doc:"left out with the token"`
	lineStatus
}

// mayPend has the calls that take the parameter pending.
var mayPend = map[string]bool{
	"createGuest": true, "quickplay": true, "join": true, "enter": true, "createRoom": true, "queue": true,
	"getTicket": true,
}

// waitingError is the result of a request whose player keeps their position in line.
type waitingError struct {
	*httpapi.Problem
	line *placeInLine
}

func (e waitingError) Unwrap() error { return e.Problem }

func lineText(s *lobby.Spot) string {
	why := lobby.FullText(s.Region)
	if s.World {
		why = "this world has no room right now"
	}
	if s.Position == 0 {
		return why + ": you are in line"
	}
	return fmt.Sprintf("%s: you are number %d in line", why, s.Position)
}

// stillWaiting returns the error that tells a player their position.
func (a *API) stillWaiting(r *http.Request, g token.Guest, player string, s *lobby.Spot) (err error) {
	line := &placeInLine{Waited: seconds(s.Waited), lineStatus: lineStatus{
		Position: s.Position, Estimate: s.Estimate.Seconds(), Rest: seconds(s.Rest), Region: s.Region, Text: lineText(s),
	}}
	line.Token, err = a.keys.SignLine(player, s.Since, lineExpiry(time.Unix(0, s.Since), time.Now()))
	if _, known := bearerToken(r); !known && err == nil {
		line.Guest, err = a.signGuest(g)
	}
	if err != nil {
		return err
	}
	p := httpapi.NewProblem(http.StatusServiceUnavailable, "full", lobby.FullText(s.Region)).RetryAfter(time.Second)
	return lockout.Mark("", waitingError{p.With(problemMembers{line}), line})
}

// lineExpiry returns when a line token expires. Its steps count from the player's arrival, so that all nodes sign the
// same token, and a crowd does not change its tokens all at once.
func lineExpiry(since, now time.Time) time.Time {
	// The second makes up for the rounding of a token's expiry.
	return since.Add(max(0, now.Sub(since)).Truncate(tokenStep) + tokenStep + lobby.PositionLife + time.Second)
}

func seconds(d time.Duration) float64 { return d.Round(time.Millisecond).Seconds() }

// pend answers a call with 202 if its error only says to wait, and the client has asked for that.
func pend(w http.ResponseWriter, r *http.Request, call string, err error) bool {
	if err == nil || !mayPend[call] || !takesPending(r) {
		return false
	}
	var line pendingLine
	if e, ok := errors.AsType[waitingError](err); ok {
		line = pendingLine{e.line.Token, &e.line.Waited, e.line.lineStatus}
	} else if isCrowded(err) {
		// Such a client asks about as often as if its poll had been held, and not in step with the others.
		wait, _ := parseWait(r.URL.Query().Get("wait"))
		wait = max(wait, lobby.ReportEvery)
		line.Text, line.Rest = crowdedText, seconds(wait/2+rand.N(wait))
	} else {
		return false
	}
	httpapi.JSON(w, http.StatusAccepted, pendingResponse{line})
	return true
}

const crowdedText = "the servers are busy: waiting for room"

func takesPending(r *http.Request) bool { return r.URL.Query().Get("pending") == "true" }

func checkPending(r *http.Request) error {
	if text := r.URL.Query().Get("pending"); text != "" && text != "true" && text != "false" {
		return httpapi.Invalid("pending must be true or false")
	}
	return nil
}

// isCrowded reports whether an error is a 503 that ends when fewer players ask.
func isCrowded(err error) bool {
	if lockout.Of(err) == lockout.WorldLimit || errors.Is(err, peers.ErrNeverFits) {
		return false
	}
	if p, ok := errors.AsType[*httpapi.Problem](err); ok {
		return p.Kind == "full" || p.Kind == "busy"
	}
	return errors.Is(err, vocab.ErrFull) || errors.Is(err, vocab.ErrBusy)
}

// isFarBack reports whether a request is a poll from the back of the line, under the id that has the position. The
// store is asked for such a player's other ids only at their turn, or each poll would cost a query. A join needs them
// sooner.
func (a *API) isFarBack(r *http.Request, player string) bool {
	polled := r.Pattern == "POST /v1/quickplay" || r.Pattern == "POST /v1/rooms" || r.Pattern == "POST /v1/enter"
	if !polled || len(a.cfg.Settings().Providers) == 0 { // then nobody has other ids
		return false
	}
	query := r.URL.Query()
	wait, _ := parseWait(query.Get("wait"))
	holder, _, err := a.keys.VerifyLine(query.Get("line"), time.Now())
	return wait == maxWait && err == nil && holder == player
}

// parseWait reads the duration of a long poll.
func parseWait(text string) (time.Duration, error) {
	wait, err := time.ParseDuration(cmp.Or(text, "0s"))
	if err != nil || wait < 0 {
		return 0, httpapi.Invalid("wait must be a duration such as 5s")
	}
	return min(wait, maxWait), nil
}
