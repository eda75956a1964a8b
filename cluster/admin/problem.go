package admin

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"reflect"
	"strings"
	"unicode/utf8"

	"github.com/overtime-server/overtime/cluster/internal/text"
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
	{ErrNotFound, http.StatusNotFound, "not-found", false},
	{ErrNoNode, http.StatusNotFound, "no-such-node", false},
	{ErrNoPlayer, http.StatusNotFound, "no-such-player", false},
	{ErrOver, http.StatusConflict, "match-over", false},
	{ErrClosed, http.StatusForbidden, "match-closed", false},
	{ErrLocked, http.StatusConflict, "match-locked", false},
	{ErrRemoved, http.StatusForbidden, "player-removed", false},
	{ErrMatchFull, http.StatusConflict, "match-full", true},
	{ErrTicket, http.StatusNotFound, "no-such-ticket", false},
	{ErrPlayerBusy, http.StatusConflict, "player-busy", false},
	{ErrAssigned, http.StatusConflict, "ticket-assigned", false},
	{ErrGame, http.StatusBadRequest, "unknown-game", false},
	{ErrRegion, http.StatusUnprocessableEntity, "no-such-region", false},
	{ErrKeyReused, http.StatusUnprocessableEntity, "key-reused", false},
	{ErrLost, http.StatusGone, "lost", false},
	{ErrFull, http.StatusServiceUnavailable, "full", true},
	{ErrDraining, http.StatusServiceUnavailable, "draining", true},
	{ErrUnreachable, http.StatusServiceUnavailable, "unreachable", true},
	{ErrBusy, http.StatusServiceUnavailable, "busy", true},
	{ErrTooLarge, http.StatusRequestEntityTooLarge, "too-large", false},
	{errMediaType, http.StatusUnsupportedMediaType, "media-type", false},
	{errRate, http.StatusTooManyRequests, "rate-limited", true},
	{errKeyMissing, http.StatusUnauthorized, "unauthorized", false},
	{errRole, http.StatusForbidden, "forbidden", false},
	{errOrigin, http.StatusForbidden, "foreign-origin", false},
	{errHost, http.StatusMisdirectedRequest, "misdirected", false},
	{errNoPath, http.StatusNotFound, "no-such-path", false},
	{errMethod, http.StatusMethodNotAllowed, "method-not-allowed", false},
	{ErrInvalid, http.StatusBadRequest, "invalid", false}, // last: others may wrap it too
	{errInternal, http.StatusInternalServerError, "internal", false},
}

// Errors of requests.
var (
	errRate       = errors.New("too many requests from this address")
	errKeyMissing = errors.New("missing or wrong admin key: send the header Authorization: Bearer KEY")
	errRole       = errors.New("this admin key is read-only")
	errOrigin     = errors.New("cross-origin requests are not allowed")
	errHost       = errors.New("the Host header does not match the admin listener's address")
	errNoPath     = errors.New("no such path: see /v1/openapi.json")
	errMethod     = errors.New("method not allowed for this path")
	errInternal   = errors.New("internal error: see the server's log")
)

// typePrefix begins the types of our problem documents.
const typePrefix = "urn:overtime:problem:"

// Fail answers a request with the problem document of an error that wraps one of this package. It reports false, and answers
// nothing, for other errors.
func Fail(w http.ResponseWriter, err error) bool {
	p := problemOf(err)
	if p == nil {
		return false
	}
	if p.again {
		w.Header().Set("Retry-After", "1")
	}
	write(w, p.status, p.kind, err.Error())
	return true
}

func problemOf(err error) *problem {
	for i := range problems {
		if errors.Is(err, problems[i].err) {
			return &problems[i]
		}
	}
	return nil
}

// fail answers with what an operation's error means.
func (s *Server) fail(w http.ResponseWriter, r *http.Request, err error) {
	switch {
	case Fail(w, err):
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		Fail(w, ErrUnreachable) // the caller left, or a node took too long
	default:
		s.cfg.Log.Error("admin request failed", "method", r.Method, "path", r.URL.Path, "err", err)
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
	kind := plainKinds[status]
	if kind == "" {
		kind = "other"
	}
	write(w, status, kind, detail)
}

// problemDoc is a problem document.
type problemDoc struct {
	Type   string `json:"type" doc:"stable identifier that begins with urn:overtime:problem:"`
	Title  string `json:"title" doc:"HTTP status text"`
	Status int    `json:"status" min:"400" max:"599"`
	Detail string `json:"detail" doc:"human-readable description"`
}

func write(w http.ResponseWriter, status int, kind, detail string) {
	writeJSON(w, status, "application/problem+json", problemDoc{typePrefix + kind, http.StatusText(status), status, detail})
}

// JSON answers a request with a value.
func JSON(w http.ResponseWriter, status int, v any) { writeJSON(w, status, "application/json", v) }

func writeJSON(w http.ResponseWriter, status int, kind string, v any) {
	b, err := json.Marshal(v)
	if err != nil {
		v, status, kind = problemDoc{typePrefix + "internal", "Internal Server Error",
			500, "cannot encode the response"}, 500, "application/problem+json"
		b, _ = json.Marshal(v) // four plain fields
	}
	send(w, status, kind, b)
}

// send answers with a JSON value.
func send(w http.ResponseWriter, status int, kind string, b []byte) {
	h := w.Header()
	h.Set("Content-Type", kind)
	h.Set("X-Content-Type-Options", "nosniff")
	if h.Get("Cache-Control") == "" {
		h.Set("Cache-Control", "no-store")
	}
	w.WriteHeader(status)
	_, _ = w.Write(b) // an error means that nobody listens any more
	_, _ = w.Write([]byte{'\n'})
}

// Read decodes a request's JSON body of at most limit bytes into v, which keeps its values where the body says nothing. An
// empty body is fine if optional. It answers the request and reports false if the body cannot be used.
func Read(w http.ResponseWriter, r *http.Request, limit int64, optional bool, v any) bool {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, limit))
	var tooLarge *http.MaxBytesError
	switch {
	case errors.As(err, &tooLarge):
		Problem(w, http.StatusRequestEntityTooLarge, "the request body is too large")
		return false
	case err != nil:
		Problem(w, http.StatusBadRequest, "cannot read the request body")
		return false
	case len(body) == 0 && optional:
		return true
	case !isJSON(r):
		Problem(w, http.StatusUnsupportedMediaType, "Content-Type must be application/json")
		return false
	}
	if body, err = plain(r, body); err == nil {
		err = decode(wholeNumbers(body, reflect.TypeOf(v)), v)
	}
	if err != nil {
		Problem(w, http.StatusBadRequest, err.Error())
		return false
	}
	return true
}

// plain returns a body as text in UTF-8. What is none would be misread: encoding/json puts other characters in place of what it does not know.
func plain(r *http.Request, body []byte) ([]byte, error) {
	if body = text.Plain(body); !utf8.Valid(body) {
		if how := r.Header.Get("Content-Encoding"); how != "" && !strings.EqualFold(how, "identity") {
			return nil, invalid(fmt.Sprintf("Content-Encoding %.20q is not supported: send the body uncompressed", how))
		}
		return nil, invalid("invalid request body: not valid UTF-8")
	}
	return body, nil
}

// isJSON reports whether a body is said to be JSON.
func isJSON(r *http.Request) bool {
	kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	return err == nil && kind == "application/json"
}

// decode is strict: one value, no fields that v does not have.
func decode(body []byte, v any) error {
	d := json.NewDecoder(strings.NewReader(string(body)))
	d.DisallowUnknownFields()
	err := d.Decode(v)
	if wrong := (*json.UnmarshalTypeError)(nil); errors.As(err, &wrong) {
		return fmt.Errorf("invalid request body: %s must not be of type %s", cmp.Or(wrong.Field, "it"), wrong.Value)
	}
	if err != nil {
		return errors.New("invalid request body: " + strings.TrimPrefix(err.Error(), "json: "))
	}
	if _, err := d.Token(); err != io.EOF {
		return errors.New("invalid request body: more than one JSON value")
	}
	return nil
}
