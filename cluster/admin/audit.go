package admin

import (
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"strings"
	"sync"
	"time"
)

// audit writes into the log who changes something with the API, and who is refused: with the address and the name of
// the key or person, never with a key or a token. It locks itself.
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
	if s.isKeyless() {
		return "none"
	}
	return role.String()
}

// refuse counts a request that may not do what it asks for, and logs the first of each minute.
func (s *Server) refuse(r *http.Request, who *caller, err error) {
	a := s.audit
	kind, now := problemOf(err).Kind, time.Now()
	a.mu.Lock()
	a.refused[kind]++
	count, say := a.refused[kind], now.Sub(a.said[kind]) >= refusalEvery
	if say {
		a.said[kind] = now
	}
	a.mu.Unlock()
	if say {
		attrs := []any{"why", kind, "from", r.RemoteAddr, "role", who.role.String()}
		if p := who.person; p != nil {
			attrs = append(attrs, "who", p.Name)
		}
		attrs = append(attrs, "method", r.Method, "path", short(s.censor(bearer(r), r.URL.Path)), "refused", count)
		a.log.Warn("admin request refused", attrs...)
	}
}

// counts returns how many requests were refused, by the type of their problem.
func (a *audit) counts() map[string]uint64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	return maps.Clone(a.refused)
}

// maxLogged is how many players a change's line names.
const maxLogged = 16

// starts logs a person's change before it is made, so that a crash leaves none without a line.
func (a *audit) starts(c *Change) {
	if c.Who != "" {
		a.log.Info("admin change starts", c.attrs("")...)
	}
}

// changed logs a change, once it is answered. key is the name of the shared key, if it has used one.
func (a *audit) changed(c *Change, key string) { a.log.Info("admin request", c.attrs(key)...) }

func (c *Change) attrs(key string) []any {
	attrs := []any{"do", c.Operation, "path", c.Path}
	if c.Status != 0 {
		attrs = append(attrs, "status", c.Status)
	}
	attrs = append(attrs, "from", c.From)
	add := func(name, value string) {
		if value != "" {
			attrs = append(attrs, name, value)
		}
	}
	if c.Who == "" {
		add("key", key)
	} else {
		add("who", c.Who)
		add("role", c.Role)
	}
	add("reason", c.Reason)
	add("match", c.Match)
	add("player", strings.Join(c.Players[:min(len(c.Players), maxLogged)], " "))
	if c.Who != "" { // a backend's bodies are many, and may be private
		add("body", c.Body)
	}
	return attrs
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
