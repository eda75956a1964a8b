// Package roster knows the named operators of a node: their file, their roles, and who has sent a request. See
// docs/players/moderation.md.
package roster

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/text"
	"github.com/overtime-server/overtime/cluster/internal/nodes/files"
	"github.com/overtime-server/overtime/cluster/internal/players/signin"
)

// watchEvery is the time between two looks at the file.
const watchEvery = 5 * time.Second

// Roster is the list of operators that holds. Its methods may be called from any goroutine.
type Roster struct {
	path string
	log  *slog.Logger
	keys signin.KeyCache // locks itself

	mu       sync.Mutex // guards the following
	reads    int        // counts the readings of the file
	used     int        // the reading that list is from
	content  []byte
	list     *list
	sessions map[session]*person // of those who have sent a request
	problem  string
}

// session is an entry with the settings of the proxy that has vouched for it, if any.
type session struct {
	entry
	proxy string
}

type person struct {
	admin.Person
	revoke context.CancelFunc
}

// Open reads a file of operators. Its error names what is wrong with the file.
func Open(path string, log *slog.Logger) (*Roster, error) {
	r := &Roster{path: path, log: log, sessions: map[session]*person{}}
	use, err := r.Reload()
	if err != nil {
		return nil, err
	}
	return r, use()
}

// Reload is a files.Source: it reads the file, and returns what puts it into use. After an error, the old list holds.
func (r *Roster) Reload() (use func() error, err error) {
	r.mu.Lock()
	r.reads++
	reading := r.reads
	r.mu.Unlock()
	content, l, err := r.read()
	if err != nil {
		return nil, fmt.Errorf("operators: %w", err)
	}
	return func() error { r.use(reading, content, l); return nil }, nil
}

func (r *Roster) read() (content []byte, l *list, err error) {
	if err := files.Protected(r.path); err != nil {
		return nil, nil, err
	}
	if content, err = text.Read(r.path); err != nil {
		return nil, nil, err
	}
	if l, err = parse(content, &r.keys); err != nil {
		return nil, nil, fmt.Errorf("%s: %w", r.path, err)
	}
	return content, l, nil
}

// use replaces the list, and revokes those whose entry is gone or has changed.
func (r *Roster) use(reading int, content []byte, l *list) {
	var revoked []*person
	r.mu.Lock()
	changed := reading > r.used && (r.list == nil || !bytes.Equal(content, r.content))
	r.used, r.problem = max(r.used, reading), ""
	if changed {
		r.content, r.list = content, l
		for s, p := range r.sessions {
			if !l.has(s) {
				revoked = append(revoked, p)
				delete(r.sessions, s)
			}
		}
	}
	r.mu.Unlock()
	for _, p := range revoked {
		p.revoke()
	}
	if changed {
		r.log.Info("operators read", "file", r.path, "people", len(l.byName))
	}
}

func (l *list) has(s session) bool {
	return l.byName[fold(s.name)] == s.entry && (s.proxy == "" || s.proxy == l.proxy)
}

// Watch follows the file's changes until ctx is done.
func (r *Roster) Watch(ctx context.Context) {
	t := time.NewTicker(watchEvery)
	defer t.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-t.C:
		}
		r.Refresh()
	}
}

// Refresh reads the file now. If that fails, the old list holds, and Problem says why.
func (r *Roster) Refresh() {
	use, err := r.Reload()
	if err == nil {
		err = use()
	}
	if err != nil && err.Error() != r.Problem() {
		r.mu.Lock()
		r.problem = err.Error()
		r.mu.Unlock()
		r.log.Warn("cannot reload the operators: the previous list still holds", "err", err)
	}
}

// People returns the name and role of everybody in the list, by their admin.Person.Mark. It is never nil.
func (r *Roster) People() map[string]string {
	r.mu.Lock()
	l := r.list
	r.mu.Unlock()
	people := map[string]string{}
	for _, e := range l.byName {
		people[l.mark(e)] = fmt.Sprintf("%s (%s)", e.name, e.role)
	}
	return people
}

// mark is admin.Person.Mark. The proxy's settings take the place of a missing key.
func (l *list) mark(e entry) string {
	proxy := ""
	if e.key == (digest{}) {
		proxy = l.proxy
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %s %x %s", e.name, e.role, e.key, proxy))
	return fmt.Sprintf("%x", sum[:8])
}

// Problem says why the file could not be used at the last look, or is "". r may be nil.
func (r *Roster) Problem() string {
	if r == nil {
		return ""
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.problem
}

// Identify is admin.Config.Identify. A person's own key goes before the proxy's token.
func (r *Roster) Identify(req *http.Request, key string) (*admin.Person, error) {
	r.mu.Lock()
	l := r.list
	r.mu.Unlock()
	if e, known := l.byKey[sha256.Sum256([]byte(key))]; known { // the time that this takes depends only on the digest
		return r.admit(session{entry: e}), nil
	}
	token := strings.TrimPrefix(req.Header.Get(l.header), "Bearer ")
	if l.verify == nil || token == "" {
		return nil, nil
	}
	account, err := l.verify(req.Context(), token, "")
	switch e, known := l.byName[fold(account.Email)]; {
	case errors.Is(err, signin.ErrUnavailable):
		return nil, httpapi.NewProblem(http.StatusServiceUnavailable, "unreachable",
			fmt.Sprintf("the keys of the sign-in proxy cannot be fetched: %.300v", err))
	case err != nil:
		return nil, unauthorized("the token of the sign-in proxy is invalid: %.300v", err)
	case !strings.Contains(account.Email, "@"):
		return nil, unauthorized("the token of the sign-in proxy has no verified email address")
	case !known:
		return nil, unauthorized("the address %.254s is not among the operators", account.Email)
	default:
		return r.admit(session{e, l.proxy}), nil
	}
}

func unauthorized(format string, args ...any) error {
	return httpapi.NewProblem(http.StatusUnauthorized, "unauthorized", fmt.Sprintf(format, args...))
}

// admit returns the person of a session, or nil if they have been revoked meanwhile.
func (r *Roster) admit(s session) *admin.Person {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.list.has(s) {
		return nil
	}
	p := r.sessions[s]
	if p == nil {
		p = &person{Person: admin.Person{Name: s.name, Role: s.role, HasKey: s.proxy == ""}}
		p.Mark = r.list.mark(s.entry)
		p.Valid, p.revoke = context.WithCancel(context.Background())
		r.sessions[s] = p
	}
	return &p.Person
}
