package playerapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"reflect"
	"strconv"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/peers"
)

// maxSignInBody leaves room for ID tokens with many claims, and for Steam's tickets.
const maxSignInBody = 32 << 10

// call is one operation with a JSON response.
type call struct {
	id, pattern string
	status      int // of success
	summary     string
	query       []string // parameters, see queryParameters
	problems    string   // types besides those that every call can have
	in, out     reflect.Type
	handler     http.HandlerFunc
}

// none stands for the body of a request or response that has none.
type none struct{}

func (a *API) calls() []call {
	const seat, page = "refused, banned, unknown-game, full, unreachable", "after limit"
	return []call{
		op(a, "getFeatures", "GET /v1/features", 200, "Get the server's games and features", "", a.features),
		op(a, "createGuest", "POST /v1/guest", 200, "Get a guest identity, or renew a bearer token", "", a.guest),
		op(a, "signIn", "POST /v1/signin", 200, "Exchange a provider's token for a bearer token",
			"no-such-provider, sign-in-failed, refused, banned, unreachable", a.signIn),
		op(a, "quickplay", "POST /v1/quickplay", 200, "Get a place in the fullest open match", seat, a.quickplay),
		op(a, "join", "POST /v1/join", 200, "Get a place in a room or match",
			"not-found, match-over, match-full, match-locked, match-closed, player-removed, "+seat, a.joinMatch),
		op(a, "createRoom", "POST /v1/rooms", 201, "Create a room and get a place in it", seat, a.createRoom),
		op(a, "listRooms", "GET /v1/rooms", 200, "List public rooms with a free seat", "", a.listRooms, "game", page),
		op(a, "listMatches", "GET /v1/me/matches", 200, "List the matches in which the caller has a seat", "",
			a.myMatches),
		op(a, "queue", "POST /v1/queue", 200, "Enter a queue, alone or as a party",
			"no-such-queue, account-required, player-busy, not-found, "+seat, a.enqueue),
		op(a, "getTicket", "GET /v1/queue/{ticket}", 200, "Wait for a match; keeps the ticket alive",
			"no-such-ticket, not-found, "+seat, a.ticket, "wait"),
		op(a, "cancelTicket", "DELETE /v1/queue/{ticket}", 204, "Take a ticket out of its queue",
			"no-such-ticket, ticket-assigned, unreachable", a.cancelTicket),
		op(a, "leaveParty", "DELETE /v1/parties/{code}", 204, "Stop gathering with a party", "not-found", a.leaveParty),
		op(a, "getBoard", "GET /v1/boards/{board}", 200, "Read a leaderboard", "no-store, unreachable", a.board, page),
		op(a, "getProfile", "GET /v1/me", 200, "Read the caller's progress", "no-store, unreachable", a.profile),
		op(a, "deleteProfile", "DELETE /v1/me", 204, "Delete the caller's progress", "no-store, unreachable",
			a.deleteProfile),
	}
}

// op makes a call of a function, whose errors are a *problem or wrap one of package admin.
func op[In, Out any](a *API, id, pattern string, status int, summary, problems string,
	f func(*http.Request, In) (Out, error), query ...string) call {
	c := call{id, pattern, status, summary, query, problems, reflect.TypeFor[In](), reflect.TypeFor[Out](), nil}
	limit := int64(MaxBody)
	if c.in == reflect.TypeFor[askSignIn]() {
		limit = maxSignInBody
	}
	c.handler = func(w http.ResponseWriter, r *http.Request) {
		var in In
		if r.Method == http.MethodPost && !admin.Read(w, r, limit, true, &in) {
			return
		}
		out, err := f(r, in)
		switch p, isProblem := errors.AsType[*problem](err); {
		case isProblem:
			p.write(w)
		case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
			a.unavailable(w, peers.Unavailable("the request timed out"))
		case err != nil:
			a.unavailable(w, err)
		case status == http.StatusNoContent:
			w.WriteHeader(status)
		default:
			admin.JSON(w, status, out)
		}
	}
	return c
}

// problem is an error with its own problem document.
type problem struct {
	status int
	kind   string
	detail string
	retry  time.Duration // 0: trying again is no use
}

func (p *problem) Error() string { return p.detail }

type problemDocument struct {
	Type   string `json:"type" doc:"urn:overtime:problem: and a word that never changes"`
	Title  string `json:"title"`
	Status int    `json:"status"`
	Detail string `json:"detail" doc:"may be shown to the player, as text"`
}

func (p *problem) write(w http.ResponseWriter) {
	h := w.Header()
	h.Set("Content-Type", "application/problem+json")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Cache-Control", "no-store")
	if p.status == http.StatusUnauthorized {
		h.Set("WWW-Authenticate", "Bearer")
	}
	if p.retry > 0 {
		h.Set("Retry-After", strconv.Itoa(int(math.Ceil(p.retry.Seconds()))))
	}
	w.WriteHeader(p.status)
	doc := problemDocument{"urn:overtime:problem:" + p.kind, http.StatusText(p.status), p.status, p.detail}
	_ = json.NewEncoder(w).Encode(doc) // an error means that nobody listens any more
}

func invalid(format string, args ...any) error {
	return &problem{http.StatusBadRequest, "invalid", fmt.Sprintf(format, args...), 0}
}

// Sizes of a page of a list.
const (
	defaultPage = 20
	maxPage     = 100
)

func pageSize(r *http.Request) (int, error) {
	text := r.URL.Query().Get("limit")
	if text == "" {
		return defaultPage, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 || n > maxPage {
		return 0, invalid("limit must be 1 to %d", maxPage)
	}
	return n, nil
}
