package admin

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"reflect"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

// pathParts splits a path at its slashes, and decodes the parts.
func pathParts(r *http.Request) ([]string, error) {
	parts := strings.Split(strings.TrimPrefix(r.URL.EscapedPath(), "/"), "/")
	for i := range parts {
		var err error
		if parts[i], err = url.PathUnescape(parts[i]); err != nil {
			return nil, err
		}
	}
	return parts, nil
}

// operate answers a request with an operation, here or on the node that has to answer. An error has not been answered yet.
func (s *Server) operate(w http.ResponseWriter, r *http.Request, route *Route, vars map[string]string,
	who *caller) error {
	body, release, err := s.read(w, r, route)
	if err != nil && who.isRevoked() {
		return errRevoked
	} else if err != nil {
		return err
	}
	defer release()
	bind := func(in any) error { return route.op.Bind(in, r, func(name string) string { return vars[name] }, body) }
	if who.change != nil {
		s.addBody(who, route, body, bind)
		s.audit.starts(who.change)
		s.record(who.change)
		// A body that is invalid anyway is answered as without the key: a long one could try many keys at once.
		if s.hasKey(who.key, route, body) && bind(reflect.New(route.in).Interface()) == nil {
			return errPastedKey
		}
	}
	if who.isRevoked() {
		return errRevoked
	}
	hops, _ := r.Context().Value(passedOn{}).(int)
	look := hops == 0
	for end := time.Now().Add(followTime); ; look = true {
		if look && route.at != nil {
			node, err := route.at(r.Context(), vars["id"])
			if err != nil {
				return err
			}
			if node != "" {
				return s.forward(w, r, route, node, hops, body, who.role)
			}
		}
		err := s.answer(w, r, route, bind, who)
		if !errors.Is(err, vocab.ErrMoved) || hops >= maxHops || time.Now().After(end) {
			return err
		}
		select { // the node to which it goes may not have begun
		case <-r.Context().Done():
			return err
		case <-time.After(followEvery):
		}
	}
}

// A request about a match that is migrating follows it for so long.
const (
	followTime  = time.Second
	followEvery = 20 * time.Millisecond
)

// answer answers a request here.
func (s *Server) answer(w http.ResponseWriter, r *http.Request, route *Route, bind func(in any) error,
	who *caller) error {
	if route.list && s.answersOf(who.role).used.Load() > maxAnswers-longAnswer {
		return vocab.ErrBusy
	}
	call := &Call{Context: r.Context(), Host: hostname(r.Host), Header: w.Header(), who: who}
	b, err := s.run(call, route, bind)
	if err != nil {
		return err
	}
	if route.out == nil {
		w.Header().Set("Cache-Control", "no-store")
		w.WriteHeader(route.status)
		return nil
	}
	return s.hold(who.role, b, func() { httpapi.Send(w, route.status, "application/json", b) })
}

// answersOf returns the room for a role's answers. Lower roles cannot keep admins from their lists.
func (s *Server) answersOf(role Role) *room {
	if role == RoleAdmin {
		return &s.answers[0]
	}
	return &s.answers[1]
}

// hold calls send, which takes as long as the caller needs to read b, within the bound for all such answers.
func (s *Server) hold(role Role, b []byte, send func()) error {
	if size := int64(len(b)); size > freeAnswer {
		if !s.answersOf(role).take(size, maxAnswers) {
			return vocab.ErrBusy
		}
		defer s.answersOf(role).give(size)
	}
	send()
	return nil
}

// run calls an operation, and returns its answer as JSON.
func (s *Server) run(c *Call, route *Route, bind func(in any) error) ([]byte, error) {
	if route.list {
		select {
		case s.lists <- struct{}{}:
			defer func() { <-s.lists }()
		case <-c.Done():
			return nil, c.Err()
		}
	}
	out, err := route.run(c, bind)
	if err != nil || route.out == nil {
		return nil, err
	}
	return json.Marshal(out)
}

// read reads a body within the bounds of one and of all. release gives its room back.
func (s *Server) read(w http.ResponseWriter, r *http.Request, route *Route) (body []byte, release func(), err error) {
	if !route.op.HasBody() || r.Body == nil || r.Body == http.NoBody {
		return nil, func() {}, nil
	}
	size, bodies, one, all, patience := r.ContentLength, &s.bodies, int64(maxBody), int64(maxBodies), readBody
	if route.large {
		bodies, one, all, patience = &s.large, maxLarge, maxLarge, readLarge
	}
	if size > one {
		return nil, nil, vocab.ErrTooLarge
	}
	if size < 0 {
		size = one
	}
	if !bodies.take(size, all) {
		return nil, nil, vocab.ErrBusy
	}
	bodyTime(w, patience)
	if body, err = httpapi.ReadBody(w, r, one); err == nil {
		bodyTime(w, 0)
		if body, err = httpapi.UTF8(r, body); err == nil {
			return body, func() { bodies.give(size) }, nil
		}
	}
	bodies.give(size)
	return nil, nil, err
}

// forward has another node answer. hops says how many nodes have passed the request on before.
func (s *Server) forward(w http.ResponseWriter, r *http.Request, route *Route, node string, hops int, body []byte,
	role Role) error {
	q := Request{Method: r.Method, URI: r.URL.RequestURI(), Kind: r.Header.Get("Content-Type"), Body: body, Hops: hops}
	q.Slow, q.Issuer = route.slow, Issuer(r.Context())
	a, err := s.cfg.Node.Forward(r.Context(), node, q)
	if err != nil {
		return err
	}
	return s.hold(role, a.Body, func() {
		for name, values := range a.Header {
			w.Header()[name] = values
		}
		w.WriteHeader(a.Status)
		_, _ = w.Write(a.Body) // an error means that nobody listens any more
	})
}
