package admin

import (
	"context"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

// Route is one operation of the API: what the router, the check of roles, the reading of requests, the 405s and the
// OpenAPI document are made from. Make one with [Op] or [Raw], then name its errors with Fails.
type Route struct {
	// static after New
	id      string // operationId
	name    string // id, also if the route is Disabled
	method  string
	path    string
	parts   []string // of path; {name} takes any one
	status  int      // of success
	summary string
	role    Role
	fails   []error                                                       // of a Node, besides those that every operation can have
	at      func(ctx context.Context, id string) (node string, err error) // nil: answered here
	run     func(c *Call, bind func(in any) error) (out any, err error)
	list    bool               // the answer may be long
	large   bool               // the body may be as long as an answer
	opaque  bool               // the body is the game's, and names no player or match of the API
	slow    bool               // see Slow
	in, out reflect.Type       // out is nil for Nothing
	op      *httpapi.Operation // made by New
	raw     http.Handler       // instead of run
	kind    string             // content type of raw
}

// Call is one request as its operation sees it. As a context it ends with the request.
type Call struct {
	context.Context
	Host   string      // name under which the caller reached this listener, without the port
	Header http.Header // of the response

	who *caller
}

// Nothing is what an operation answers that has no body.
type Nothing struct{}

// Op makes the route of an operation. pattern is METHOD and path, with {name} for a parameter. status is that of success. [LeastRole] says
// who may call it.
//
// In is a struct that the request is read into. Its fields are tagged path:"name", query:"name" (string, int or []string for one that
// may come again) or header:"Name", and at most one of them body:"required" or body:"optional". Out is what is answered as JSON, or
// [Nothing]. The tags doc, min, max, enum, pattern, need, names and values, here and on the fields of the body's type,
// are shown in the OpenAPI document and hold before f is called; a list in Out must not be nil. f may be called by many
// goroutines at once; an error that wraps one of package vocab gets that one's problem document, every other is logged
// and answered with 500.
func Op[In, Out any](id, pattern string, status int, summary string, f func(c *Call, in In) (Out, error)) Route {
	r := route(id, pattern, status, summary)
	r.in, r.out = reflect.TypeFor[In](), reflect.TypeFor[Out]()
	if r.out == reflect.TypeFor[Nothing]() {
		r.out = nil
	}
	r.run = func(c *Call, bind func(any) error) (any, error) {
		var in In
		if err := bind(&in); err != nil {
			return nil, err
		}
		return f(c, in)
	}
	return r
}

// Raw makes a route of a handler that answers with something else than JSON. A path that ends with a slash takes all below it.
// Without an id it is not in the OpenAPI document.
func Raw(id, pattern, kind, summary string, h http.Handler) Route {
	r := route(id, pattern, http.StatusOK, summary)
	r.raw, r.kind = h, kind
	return r
}

func route(id, pattern string, status int, summary string) Route {
	method, path, _ := strings.Cut(pattern, " ")
	r := Route{id: id, method: method, path: path, status: status, summary: summary, parts: strings.Split(path[1:], "/")}
	r.name = id
	r.role, _ = LeastRole(id)
	return r
}

// Fails returns the route with the errors of package vocab that it may answer with, besides [ErrInvalid] where it takes anything.
func (r Route) Fails(errs ...error) Route {
	r.fails = append(slices.Clone(r.fails), errs...)
	return r
}

// At returns the route as one that another node answers: the one that owner returns for the path's {id}, "" for this one. A request that was
// passed on is answered by the node that it came to.
func (r Route) At(owner func(ctx context.Context, id string) (node string, err error)) Route {
	r.at = owner
	return r.Fails(vocab.ErrUnreachable)
}

// Slow returns the route as one that waits for the end of a match. A node that passes it on waits as long.
func (r Route) Slow() Route {
	r.slow = true
	return r
}

// Large returns the route as one whose body may be as large as any response. It cannot be combined with At.
func (r Route) Large() Route {
	r.large, r.opaque = true, true
	return r
}

// Disabled returns the route as one that this node cannot serve. It is not in the OpenAPI document, and answers every
// request with err, which is an error as for Fails.
func (r Route) Disabled(err error) Route {
	refuse := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { Fail(w, err) })
	disabled := Raw("", r.method+" "+r.path, "", "", refuse)
	disabled.name, disabled.role = r.name, r.role
	return disabled
}

// asOpaque returns the route as one whose body is the game's.
func (r Route) asOpaque() Route {
	r.opaque = true
	return r
}

// asList returns the route as one whose answer may be long.
func (r Route) asList() Route {
	r.list = true
	return r
}

// match reports whether a path's parts are the route's, and what its parameters are.
func (r *Route) match(parts []string) (vars map[string]string, exact int, ok bool) {
	prefix := len(r.parts) > 1 && r.parts[len(r.parts)-1] == ""
	if len(parts) != len(r.parts) && !(prefix && len(parts) > len(r.parts)) {
		return nil, 0, false
	}
	for i, p := range r.parts {
		switch {
		case prefix && i == len(r.parts)-1:
		case strings.HasPrefix(p, "{") && parts[i] != "":
			if vars == nil {
				vars = map[string]string{}
			}
			vars[p[1:len(p)-1]] = parts[i]
		case p != parts[i]:
			return nil, 0, false
		default:
			exact++
		}
	}
	return vars, exact, true
}

// table is all operations.
type table []*Route

// find returns the route of a request; without one, the methods that its path takes.
func (t table) find(method string, parts []string) (best *Route, vars map[string]string, allowed []string) {
	if method == http.MethodHead {
		method = http.MethodGet
	}
	most := -1
	for _, r := range t {
		v, exact, ok := r.match(parts)
		switch {
		case !ok:
		case r.method != method:
			allowed = append(allowed, r.method)
		case exact > most:
			best, vars, most = r, v, exact
		}
	}
	return best, vars, allowed
}

// newTable compiles routes. It panics over a table that makes no sense, which no input can bring about.
func newTable(routes []Route, api *httpapi.API) table {
	t := make(table, 0, len(routes))
	seen := map[string]bool{}
	for _, r := range routes {
		if r.id != "" && (seen[r.id] || r.summary == "") || seen[r.method+" "+r.path] {
			panic(fmt.Sprintf("admin: route %s %s is a duplicate or has no description", r.method, r.path))
		}
		seen[r.id], seen[r.method+" "+r.path] = true, true
		r.declare(api)
		t = append(t, &r)
	}
	return t
}
