package httpapi

import (
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"strconv"
	"time"
)

// TypePrefix begins the type of every problem document.
const TypePrefix = "urn:overtime:problem:"

// Problem is an error that is answered with a problem document. It does not change once it is made.
type Problem struct {
	Status int
	Kind   string // the type without TypePrefix; clients compare it, so it never changes
	Detail string
	Retry  time.Duration // 0: trying again is no use

	members any // see With
}

// NewProblem returns a problem that is not worth a retry.
func NewProblem(status int, kind, detail string) *Problem {
	return &Problem{Status: status, Kind: kind, Detail: detail}
}

// Invalid returns the problem of a malformed request.
func Invalid(format string, args ...any) error {
	return NewProblem(http.StatusBadRequest, "invalid", fmt.Sprintf(format, args...))
}

// RetryAfter returns a copy of p that tells the client to try again after d.
func (p *Problem) RetryAfter(d time.Duration) *Problem {
	return &Problem{p.Status, p.Kind, p.Detail, d, p.members}
}

// With returns a copy of p whose document also has the fields of a struct; see Config.ProblemMembers.
func (p *Problem) With(members any) *Problem {
	return &Problem{p.Status, p.Kind, p.Detail, p.Retry, members}
}

func (p *Problem) Error() string { return p.Detail }

type problemDocument struct {
	Type   string `json:"type" doc:"stable identifier that begins with urn:overtime:problem:"`
	Title  string `json:"title" doc:"HTTP status text"`
	Status int    `json:"status" min:"400" max:"599"`
	Detail string `json:"detail" doc:"human-readable description"`
}

// Write answers a request with the problem.
func (p *Problem) Write(w http.ResponseWriter) {
	if p.Status == http.StatusUnauthorized {
		w.Header().Set("WWW-Authenticate", "Bearer")
	}
	if p.Retry > 0 {
		w.Header().Set("Retry-After", strconv.Itoa(int(math.Ceil(p.Retry.Seconds()))))
	}
	doc := problemDocument{TypePrefix + p.Kind, http.StatusText(p.Status), p.Status, p.Detail}
	b, _ := json.Marshal(doc) // four plain fields
	if more, _ := json.Marshal(p.members); p.members != nil && len(more) > len("{}") {
		b = append(append(b[:len(b)-1], ','), more[1:]...)
	}
	Send(w, p.Status, "application/problem+json", b)
}

// JSON answers a request with a value.
func JSON(w http.ResponseWriter, status int, v any) {
	if cached, ok := v.(interface{ Encoded() []byte }); ok { // a response that many clients poll
		Send(w, status, "application/json", cached.Encoded())
		return
	}
	b, err := json.Marshal(v)
	if err != nil {
		NewProblem(http.StatusInternalServerError, "internal", "cannot encode the response").Write(w)
		return
	}
	Send(w, status, "application/json", b)
}

// Send answers a request with encoded JSON. The response is not cached unless Cache-Control is already set.
func Send(w http.ResponseWriter, status int, contentType string, b []byte) {
	h := w.Header()
	h.Set("Content-Type", contentType)
	h.Set("X-Content-Type-Options", "nosniff")
	if h.Get("Cache-Control") == "" {
		h.Set("Cache-Control", "no-store")
	}
	w.WriteHeader(status)
	_, _ = w.Write(b) // an error means that nobody listens any more
	_, _ = w.Write([]byte{'\n'})
}
