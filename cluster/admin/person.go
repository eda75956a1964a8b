package admin

import (
	"context"
	"net/http"
	"time"
)

// A Person is an operator whom Config.Identify has recognized. It must not change afterwards.
type Person struct {
	Name string // for the audit trail and the console
	Role Role

	// Mark stands for the person with this role and key on every node, without naming them; see Issuer. It is a valid
	// id of at most 16 characters.
	Mark string

	// HasKey says that the bearer token has identified them, so it must not be recorded.
	HasKey bool

	// Valid is done when the person is revoked. That ends their open requests.
	Valid context.Context
}

// caller is who has sent a request.
type caller struct {
	role   Role
	person *Person // nil for a shared key
	key    string  // the person's own, if it has admitted them: any other bearer token is the caller's to choose

	recorded bool    // their changes are logged here; false if another node, or this one, has passed the request on
	change   *Change // once it is known that the request is one to log
}

// may reports whether a caller may use a route.
func (c *caller) may(r *Route) bool { return r.role <= c.role }

func (c *caller) isRevoked() bool { return c.person != nil && c.person.Valid.Err() != nil }

// Role returns the caller's role. It is RoleAdmin if another node has passed the request on.
func (c *Call) Role() Role {
	if c.who == nil {
		return RoleNone
	}
	return c.who.role
}

// forbidden returns the error for a caller who may not use a route.
func (c *caller) forbidden() error {
	if c.person != nil {
		return &roleError{c.role.String()}
	}
	return errRole
}

// roleError is errRole for a person.
type roleError struct{ role string }

func (e *roleError) Error() string { return "the role " + e.role + " does not allow this operation" }
func (e *roleError) Unwrap() error { return errRole }

// names returns the name and the role of a caller. A shared key has no name.
func (c *caller) names() (who, role string) {
	if c.person != nil {
		return c.person.Name, c.role.String()
	}
	return "", c.role.String()
}

// refusalTime is how long a revoked person's connection has for taking the refusal.
const refusalTime = time.Second

// untilRevoked returns a request that ends when valid is done, and a writer that then sends nothing more of the
// answer. The handler must defer release, which aborts it if the answer was cut off.
func untilRevoked(valid context.Context, w http.ResponseWriter, r *http.Request) (
	_ http.ResponseWriter, _ *http.Request, release func()) {
	ctx, cancel := context.WithCancel(r.Context())
	ended := make(chan struct{})
	stop := context.AfterFunc(valid, func() {
		defer close(ended)
		cancel()
		connection := http.NewResponseController(w)
		_ = connection.SetReadDeadline(time.Now()) // these fail only if there is no connection to wait for
		_ = connection.SetWriteDeadline(time.Now().Add(refusalTime))
	})
	answer := &revocable{ResponseWriter: w, valid: valid}
	return answer, r.WithContext(ctx), func() {
		defer cancel()
		if stop() {
			return
		}
		<-ended
		if !answer.refused {
			panic(http.ErrAbortHandler) // the deadline has spoilt the connection, which a proxy would use again
		}
	}
}

// revocable replaces an answer with a refusal if its person is revoked before it begins, and cuts it off if later.
type revocable struct {
	http.ResponseWriter
	valid context.Context

	begun, refused bool
}

func (w *revocable) WriteHeader(status int) {
	if w.begun {
		return
	}
	w.begun = true
	if w.valid.Err() == nil {
		w.ResponseWriter.WriteHeader(status)
		return
	}
	w.refused = true
	clear(w.Header())
	w.Header().Set("Connection", "close")
	Fail(w.ResponseWriter, errRevoked)
}

func (w *revocable) Write(b []byte) (int, error) {
	w.WriteHeader(http.StatusOK)
	if w.valid.Err() != nil {
		return 0, errRevoked
	}
	return w.ResponseWriter.Write(b)
}

// Unwrap is for http.ResponseController.
func (w *revocable) Unwrap() http.ResponseWriter { return w.ResponseWriter }
