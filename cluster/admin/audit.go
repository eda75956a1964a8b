package admin

import (
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"
	"unicode"
)

// audit writes into the log who changes something with the API, and who is refused: with the address and the name of the key, never with the key,
// a token or a body. It locks itself.
type audit struct {
	log *slog.Logger // static

	mu      sync.Mutex           // guards the following
	refused map[string]uint64    // requests, by the type of their problem
	said    map[string]time.Time // when the log had such a refusal last
}

// refusalEvery is the time between two lines about refusals of one type: whoever tries keys must not fill the disk.
const refusalEvery = time.Minute

func newAudit(log *slog.Logger) *audit {
	return &audit{log: log, refused: map[string]uint64{}, said: map[string]time.Time{}}
}

// keyName is what the log calls the key of somebody with a role.
func (s *Server) keyName(role Role) string {
	if s.keys.Load().operate == "" {
		return "none"
	}
	return [...]string{"none", "read", "admin"}[role]
}

// refuse counts a request that may not do what it asks for, and logs the first of each minute.
func (a *audit) refuse(r *http.Request, role Role, err error) {
	kind, now := problemOf(err).Kind, time.Now()
	a.mu.Lock()
	a.refused[kind]++
	count, say := a.refused[kind], now.Sub(a.said[kind]) >= refusalEvery
	if say {
		a.said[kind] = now
	}
	a.mu.Unlock()
	if say {
		a.log.Warn("admin request refused", "why", kind, "from", r.RemoteAddr, "role", role.String(), "method", r.Method, "path", short(r.URL.Path), "refused", count)
	}
}

// counts returns how many requests were refused, by the type of their problem.
func (a *audit) counts() map[string]uint64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	return maps.Clone(a.refused)
}

// changed logs a request that was to change something, once it is answered.
func (a *audit) changed(r *http.Request, key string, route *Route, status int) {
	attrs := []any{"do", route.id, "path", fmt.Sprintf("%.*s", maxPath, r.URL.Path), "status", status,
		"from", r.RemoteAddr, "key", key}
	if reason := reasonOf(r); reason != "" {
		attrs = append(attrs, "reason", reason)
	}
	a.log.Info("admin request", attrs...)
}

// Characters of a change's line.
const (
	maxPath   = 160 // which has room for a player's id and the name of a save
	maxReason = 500
)

// reasonOf returns why a request is made, as one line. Browsers send only Latin-1, so it may be percent-encoded.
func reasonOf(r *http.Request) string {
	reason := r.Header.Get("Overtime-Reason")
	if decoded, err := url.PathUnescape(reason); err == nil {
		reason = decoded
	}
	words := strings.FieldsFunc(strings.ToValidUTF8(reason, "\uFFFD"), func(r rune) bool {
		return unicode.IsSpace(r) || unicode.IsControl(r)
	})
	return fmt.Sprintf("%.*s", maxReason, strings.Join(words, " "))
}

func short(path string) string { return fmt.Sprintf("%.40s", path) }

// changes reports whether an operation may change something.
func (r *Route) changes() bool { return r.method != http.MethodGet }

// noted remembers the status of an answer.
type noted struct {
	http.ResponseWriter
	status int
}

func (w *noted) WriteHeader(status int) {
	w.status = status
	w.ResponseWriter.WriteHeader(status)
}

// Unwrap is for http.ResponseController.
func (w *noted) Unwrap() http.ResponseWriter { return w.ResponseWriter }
