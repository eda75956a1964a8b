package playerapi

import (
	"context"
	"errors"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// maxSignInBody leaves room for ID tokens with many claims, and for Steam's tickets.
const maxSignInBody = 32 << 10

// call is one operation with a JSON response.
type call struct {
	httpapi.Spec
	problems string // types besides those that every call can have
	handler  func(*httpapi.Operation) http.HandlerFunc
}

// none stands for a request without parameters, or a response without a body.
type none struct{}

func (a *API) calls() []call {
	const seat = "refused banned outdated unknown-game full unreachable"
	const placed = "regions-unmeasured start-failed limit-reached " + seat
	return []call{
		op(a, "getRoute", "GET /v1/route", 200, "Find the node that runs a match", "not-found unreachable", a.route),
		op(a, "getFeatures", "GET /v1/features", 200, "Get the server's games and features", "", a.features),
		op(a, "listRegions", "GET /v1/regions", 200, "List the regions to measure", "", a.listRegions),
		op(a, "createGuest", "POST /v1/guest", 200, "Get a guest identity, or renew a bearer token", "", post(a.guest)),
		op(a, "signIn", "POST /v1/signin", 200, "Exchange a provider's token for a bearer token",
			"no-such-provider sign-in-failed refused banned unreachable", post(a.signIn)),
		op(a, "quickplay", "POST /v1/quickplay", 200, "Get a place in the fullest open match", placed,
			postWaitable(a.quickplay)),
		op(a, "join", "POST /v1/join", 200, "Get a place in a room or match",
			"not-found match-over match-full match-locked match-closed player-removed account-required "+seat,
			a.joinMatch),
		op(a, "watch", "POST /v1/watch", 200, "Get a spectator's place in a room or match",
			"not-found match-over match-full player-busy player-removed account-required "+seat,
			postVersioned(a.watch)),
		op(a, "enter", "POST /v1/enter", 200, "Get a place in the match that has a name, and create it if necessary",
			"not-found match-full match-locked player-removed account-required "+placed,
			postWaitable(a.enter)),
		op(a, "createRoom", "POST /v1/rooms", 201, "Create a room and get a place in it", placed,
			postWaitable(a.createRoom)),
		op(a, "listRooms", "GET /v1/rooms", 200, "List public rooms with a free seat", "", a.listRooms),
		op(a, "listMatches", "GET /v1/me/matches", 200, "List the matches in which the caller has a seat", "",
			a.myMatches),
		op(a, "listResults", "GET /v1/me/results", 200, "List the results of the caller's matches, for the seat hold",
			"", a.myResults),
		op(a, "queue", "POST /v1/queue", 200, "Enter a queue, alone or as a party",
			"no-such-queue account-required player-busy not-found regions-unmeasured "+seat, postVersioned(a.enqueue)),
		op(a, "getTicket", "GET /v1/queue/{ticket}", 200, "Wait for a match; keeps the ticket alive",
			"no-such-ticket not-found "+seat, a.ticket),
		op(a, "acceptTicket", "POST /v1/queue/{ticket}/accept", 200, "Accept the match of a ready check",
			"no-such-ticket not-found "+seat, a.acceptTicket),
		op(a, "cancelTicket", "DELETE /v1/queue/{ticket}", 204, "Take a ticket out of its queue, or decline its match",
			"no-such-ticket ticket-assigned unreachable", a.cancelTicket),
		op(a, "leaveParty", "DELETE /v1/parties/{code}", 204, "Stop gathering with a party", "not-found", a.leaveParty),
		op(a, "getBoard", "GET /v1/boards/{board}", 200, "Read a leaderboard", "no-store unreachable", a.board),
		op(a, "getRating", "GET /v1/me/ratings/{match}", 200, "Learn what a match has done to the caller's rating",
			"no-store not-found unreachable", a.rating),
		op(a, "report", "POST /v1/reports", 204, "Report another player of the caller's match",
			"not-found no-such-player banned unreachable", post(a.report)),
		op(a, "createReplayLink", "POST /v1/replays", 200, "Get a link to the replay of the caller's match",
			"no-replay banned unreachable", post(a.replay)),
		op(a, "getProfile", "GET /v1/me", 200, "Read the caller's progress", "no-store unreachable", a.profile),
		op(a, "deleteProfile", "DELETE /v1/me", 204, "Delete the caller's progress",
			"no-store account-required unreachable", a.deleteProfile),
	}
}

// entries are the calls on a player's way into a match. Their failures count as lockouts.
var entries = map[string]bool{
	"createGuest": true, "signIn": true, "quickplay": true, "join": true, "enter": true, "createRoom": true,
	"queue": true, "getTicket": true,
}

// serveCalls adds the calls and their OpenAPI document to mux.
func (a *API) serveCalls(mux *http.ServeMux) {
	api := httpapi.New(httpapi.Config{
		Lenient: true, ProblemSchema: "ProblemDocument", ProblemMembers: reflect.TypeFor[problemMembers](),
		Title: "Overtime player API", Version: "1", Servers: []httpapi.Object{{"url": "/"}},
		Description: "Any node answers every call. Errors are problem documents (RFC 9457); compare their type.",
		Bearer:      "player", BearerDescription: "the token of /v1/guest or /v1/signin",
	})
	for _, c := range a.calls() {
		declared := api.Add(c.Spec)
		if shedAfter[c.ID] > 0 && !slices.Contains(strings.Fields(c.problems), "full") {
			c.problems += " full"
		}
		if mayPend[c.ID] {
			declared.Defers("pending", "true: answer 202 instead of 503 while the player has to wait",
				reflect.TypeFor[pendingResponse]())
		}
		declared.Fails("default", strings.Fields("invalid unauthorized forbidden rate-limited "+c.problems)...)
		if c.ID == "getRoute" { // it applies the rate limit itself
			mux.HandleFunc(c.Pattern, c.handler(declared))
		} else {
			mux.HandleFunc(c.Pattern, a.yielding(c.ID, a.limited(c.handler(declared))))
		}
	}
	mux.HandleFunc("GET /v1/openapi.json", a.limited(api.OpenAPI()))
}

// op makes a call of a function. In is described at httpapi.Spec. Errors are an *httpapi.Problem, or wrap one of
// package admin.
func op[In, Out any](a *API, id, pattern string, status int, summary, problems string,
	f func(*http.Request, In) (Out, error)) call {
	spec := httpapi.Spec{ID: id, Pattern: pattern, Status: status, Summary: summary, In: reflect.TypeFor[In]()}
	if status != http.StatusNoContent {
		spec.Out = reflect.TypeFor[Out]()
	}
	return call{spec, problems, func(declared *httpapi.Operation) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			var in In
			var out Out
			err := bind(w, r, declared, &in)
			if err == nil && mayPend[id] {
				err = checkPending(r)
			}
			if err == nil {
				out, err = f(r, in)
			}
			if entries[id] { // a place in line is no lockout
				a.cfg.Lockouts.Add(lockout.Of(err))
			}
			if pend(w, r, id, err) {
				return
			}
			switch {
			case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
				a.fail(w, peers.Unavailable("the request timed out"))
			case err != nil:
				a.fail(w, err)
			case spec.Out == nil:
				w.Header().Set("Cache-Control", "no-store")
				w.WriteHeader(status)
			default:
				httpapi.JSON(w, status, out)
			}
		}
	}}
}

func bind(w http.ResponseWriter, r *http.Request, declared *httpapi.Operation, in any) (err error) {
	var body []byte
	if declared.HasBody() {
		if body, err = readBody(w, r, in); err != nil {
			return err
		}
	}
	return declared.Bind(in, r, r.PathValue, body)
}

// readBody applies the limit for the type of a request.
func readBody(w http.ResponseWriter, r *http.Request, in any) ([]byte, error) {
	switch in.(type) {
	case *posted[signInRequest]:
		return httpapi.ReadBody(w, r, maxSignInBody)
	case *waitable[roomRequest]:
		body, err := httpapi.ReadBody(w, r, MaxRoomSettings+MaxBody)
		if p, ok := errors.AsType[*httpapi.Problem](err); ok && p.Kind == errRoomSettings.Kind {
			err = errRoomSettings // nothing else in the request is large
		}
		return body, err
	}
	return httpapi.ReadBody(w, r, MaxBody)
}

// posted is a request that has only a body.
type posted[T any] struct {
	Body T `body:"optional"`
}

// post adapts a function that takes a request's body.
func post[In, Out any](f func(*http.Request, In) (Out, error)) func(*http.Request, posted[In]) (Out, error) {
	return func(r *http.Request, in posted[In]) (Out, error) { return f(r, in.Body) }
}
