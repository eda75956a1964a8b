package admin

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

// problem is a sort of problem document that callers can tell by its type.
type problem struct {
	err    error
	status int
	kind   string
	again  bool // the same request may do better in a moment
}

// problems are the errors of a Node and of requests. Their types are part of the API: clients compare them.
var problems = []problem{
	{vocab.ErrNotFound, http.StatusNotFound, "not-found", false},
	{vocab.ErrNoNode, http.StatusNotFound, "no-such-node", false},
	{vocab.ErrNoPlayer, http.StatusNotFound, "no-such-player", false},
	{vocab.ErrOver, http.StatusConflict, "match-over", false},
	{vocab.ErrClosed, http.StatusForbidden, "match-closed", false},
	{vocab.ErrLocked, http.StatusConflict, "match-locked", false},
	{vocab.ErrRemoved, http.StatusForbidden, "player-removed", false},
	{vocab.ErrMatchFull, http.StatusConflict, "match-full", true},
	{vocab.ErrTicket, http.StatusNotFound, "no-such-ticket", false},
	{vocab.ErrPlayerBusy, http.StatusConflict, "player-busy", false},
	{vocab.ErrAssigned, http.StatusConflict, "ticket-assigned", false},
	{vocab.ErrGame, http.StatusBadRequest, "unknown-game", false},
	{vocab.ErrRegion, http.StatusUnprocessableEntity, "no-such-region", false},
	{vocab.ErrKeyReused, http.StatusUnprocessableEntity, "key-reused", false},
	{vocab.ErrLost, http.StatusGone, "lost", false},
	{vocab.ErrFull, http.StatusServiceUnavailable, "full", true},
	{vocab.ErrDraining, http.StatusServiceUnavailable, "draining", true},
	{vocab.ErrUnreachable, http.StatusServiceUnavailable, "unreachable", true},
	{vocab.ErrBusy, http.StatusServiceUnavailable, "busy", true},
	{vocab.ErrTooLarge, http.StatusRequestEntityTooLarge, "too-large", false},
	{errRate, http.StatusTooManyRequests, "rate-limited", true},
	{errKeyMissing, http.StatusUnauthorized, "unauthorized", false},
	{errRevoked, http.StatusUnauthorized, "unauthorized", false},
	{errRole, http.StatusForbidden, "forbidden", false},
	{errOrigin, http.StatusForbidden, "foreign-origin", false},
	{errHost, http.StatusMisdirectedRequest, "misdirected", false},
	{errNoPath, http.StatusNotFound, "no-such-path", false},
	{errMethod, http.StatusMethodNotAllowed, "method-not-allowed", false},
	{vocab.ErrInvalid, http.StatusBadRequest, "invalid", false}, // last: others may wrap it too
	{errInternal, http.StatusInternalServerError, "internal", false},
}

// Errors of requests.
var (
	errRate       = errors.New("too many requests from this address")
	errKeyMissing = errors.New("missing or wrong admin key: send the header Authorization: Bearer KEY")
	errRevoked    = errors.New("your rights have been revoked or changed during this request")
	errRole       = errors.New("this admin key is read-only")
	errOrigin     = errors.New("cross-origin requests are not allowed")
	errHost       = errors.New("the Host header does not match the admin listener's address")
	errNoPath     = errors.New("no such path: see /v1/openapi.json")
	errMethod     = errors.New("method not allowed for this path")
	errInternal   = errors.New("internal error: see the server's log")
)

// Fail answers a request with the problem document of an error that wraps one of package vocab. It reports false,
// and answers nothing, for other errors.
func Fail(w http.ResponseWriter, err error) bool {
	p := problemOf(err)
	if p != nil {
		p.Write(w)
	}
	return p != nil
}

// problemOf returns the problem that an error is answered with, or nil.
func problemOf(err error) *httpapi.Problem {
	if p, ok := errors.AsType[*httpapi.Problem](err); ok {
		return p
	}
	for _, x := range problems {
		if errors.Is(err, x.err) {
			p := httpapi.NewProblem(x.status, x.kind, err.Error())
			if x.again {
				return p.RetryAfter(time.Second)
			}
			return p
		}
	}
	return nil
}

// fail answers with what an operation's error means.
func (s *Server) fail(w http.ResponseWriter, r *http.Request, err error) {
	switch {
	case Fail(w, err):
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		Fail(w, vocab.ErrUnreachable) // the caller left, or a node took too long
	default:
		path := s.censor(bearer(r), r.URL.Path)
		s.cfg.Log.Error("admin request failed", "method", r.Method, "path", path, "err", err)
		Fail(w, errInternal)
	}
}

// plainKinds are the types of problems that say no more than their status.
var plainKinds = map[int]string{
	http.StatusBadRequest: "invalid", http.StatusUnauthorized: "unauthorized", http.StatusForbidden: "forbidden", http.StatusNotFound: "not-found",
	http.StatusMethodNotAllowed: "method-not-allowed", http.StatusRequestEntityTooLarge: "too-large", http.StatusTooManyRequests: "rate-limited",
	http.StatusUnsupportedMediaType: "media-type", http.StatusMisdirectedRequest: "misdirected", http.StatusInternalServerError: "internal",
	http.StatusServiceUnavailable: "busy", http.StatusConflict: "conflict",
}

// Problem answers a request with a problem document (RFC 9457) of the type that goes with its status. The player listener uses it
// too.
func Problem(w http.ResponseWriter, status int, detail string) {
	httpapi.NewProblem(status, cmp.Or(plainKinds[status], "other"), detail).Write(w)
}

// JSON answers a request with a value.
func JSON(w http.ResponseWriter, status int, v any) { httpapi.JSON(w, status, v) }
