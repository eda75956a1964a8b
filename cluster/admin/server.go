package admin

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/pprof"
	"slices"
	"strings"
	"sync/atomic"
	"time"
	"unicode"
)

// Config is what the API is made from.
type Config struct {
	Node    Node         // required
	Addr    string       // HOST:PORT of the listener, for the check of the Host header
	Key     string       // the admin key, sent as the bearer token; "": none, on loopback only
	ReadKey string       // the read-only admin key; "": none. It requires Key
	Version string       // of the program, for the OpenAPI document
	Rate    int          // requests per second per address, with a burst of four times that; default 50
	Routes  []Route      // operations besides those of this package
	Log     *slog.Logger // default: slog.Default

	Development bool // the node runs under overtime dev, so the console expects no standbys

	// Identify returns the person who has sent a request without a shared key, or nil. key is its bearer token, if any.
	// An error is answered like that of an operation. With Identify, no key is required, and nobody gets in without
	// being known. It is called by many goroutines at once.
	Identify func(r *http.Request, key string) (*Person, error)

	// Record, if not nil, gets each change on the node that has received it: without a Status before the operation,
	// unless that is refused, and with one afterwards. The request waits for it. It is called by many goroutines at once.
	Record func(Change)
}

// errKey is what Validate says about a listener that everybody can reach.
var errKey = errors.New("--admin on a non-loopback address requires a key: set OVERTIME_ADMIN_KEY or --admin-key-file")

// Validate reports the first thing wrong with a configuration, or nil.
func (c Config) Validate() error {
	switch keyless := c.Key == "" && c.Identify == nil; {
	case keyless && !IsLoopback(hostname(c.Addr)):
		return errKey
	case keyless && c.ReadKey != "":
		return errors.New("OVERTIME_ADMIN_READ_KEY requires OVERTIME_ADMIN_KEY")
	case c.Key == c.ReadKey && c.Key != "":
		return errors.New("the admin key and the read-only admin key must differ")
	case strings.ContainsFunc(c.Key+c.ReadKey, unicode.IsControl):
		return errors.New("an admin key must be a single line, because it is sent in an HTTP header")
	case c.Rate < 0:
		return errors.New("--admin-rate must not be negative")
	}
	return nil
}

// Server answers requests of operators. Safe for concurrent use.
type Server struct {
	// static after New
	cfg     Config
	table   table
	limiter *Limiter // locks itself
	audit   *audit   // locks itself
	keys    atomic.Pointer[keys]

	bodies  room          // of requests that are being answered
	large   room          // of those to a Route.Large
	answers [2]room       // that are being sent; see answersOf
	lists   chan struct{} // has an entry for each list that is being made
}

// New returns the API of a node. It panics over routes that contradict each other.
func New(cfg Config) (*Server, error) {
	if cfg.Log == nil {
		cfg.Log = slog.Default()
	}
	rate := cmp.Or(cfg.Rate, defRate)
	s := &Server{cfg: cfg, limiter: NewLimiter(rate, burstShare*rate, addresses), audit: newAudit(cfg.Log), lists: make(chan struct{}, maxLists)}
	if err := s.SetKeys(cfg.Key, cfg.ReadKey); err != nil {
		return nil, err
	}
	api := newAPI(cfg.Version)
	s.table = newTable(slices.Concat(s.matchRoutes(), s.operateRoutes(), s.nodeRoutes(),
		s.otherRoutes(api.OpenAPI()), s.consoleRoutes(), cfg.Routes), api)
	return s, nil
}

// keys are what callers bring, see Config.
type keys struct{ operate, read string }

// SetKeys replaces the keys. After an error the old ones hold. Any goroutine.
func (s *Server) SetKeys(operate, read string) error {
	cfg := s.cfg
	cfg.Key, cfg.ReadKey = operate, read
	if err := cfg.Validate(); err != nil {
		return err
	}
	s.keys.Store(&keys{operate, read})
	return nil
}

// otherRoutes are those that do not answer with JSON of their own.
func (s *Server) otherRoutes(openAPI http.Handler) []Route {
	list := []Route{
		Raw("openapi", "GET /v1/openapi.json", "application/json", "Get this OpenAPI document", openAPI),
		Raw("metrics", "GET /metrics", "text/plain", "Get metrics in the Prometheus text format", metrics(s)),
	}
	for path, h := range map[string]http.HandlerFunc{
		"": pprof.Index, "cmdline": pprof.Cmdline, "profile": pprof.Profile, "symbol": pprof.Symbol, "trace": pprof.Trace,
	} {
		list = append(list, Raw("", "GET /debug/pprof/"+path, "", "", h)) // for admins: memory holds secrets
	}
	return list
}

// ServeHTTP implements http.Handler.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.ContentLength != 0 {
		bodyTime(w, readBody) // also where nobody reads it: net/http waits for the rest of it
	}
	who, err := s.admit(r)
	if err != nil {
		s.refuse(r, who, err)
		s.fail(w, r, err)
		return
	}
	if who.person != nil {
		var release func()
		w, r, release = untilRevoked(who.person.Valid, w, r)
		defer release()
		r = r.WithContext(context.WithValue(r.Context(), issuerKey{}, who.person.Mark))
	}
	answer := &noted{ResponseWriter: w, status: http.StatusOK}
	s.serve(answer, r.WithContext(context.WithValue(r.Context(), callerKey{}, who)), who)
	if c := who.change; c != nil {
		c.Status = answer.status
		s.audit.changed(c, s.keyName(who.role))
		s.record(c)
	}
}

// callerKey is the context key of a request's *caller.
type callerKey struct{}

// open says whether a request may come from anybody who reaches the listener.
func (s *Server) open(r *http.Request) bool {
	parts, err := pathParts(r)
	if err != nil {
		return false
	}
	route, _, _ := s.table.find(r.Method, parts)
	return route != nil && route.role == RoleNone
}

// serve answers a request of somebody who has been admitted.
func (s *Server) serve(w http.ResponseWriter, r *http.Request, who *caller) {
	parts, err := pathParts(r)
	if err != nil {
		s.fail(w, r, errNoPath)
		return
	}
	route, vars, allowed := s.table.find(r.Method, parts)
	if route != nil && route.changes() && who.recorded && (who.person != nil || who.may(route)) {
		who.change = s.newChange(r, route, vars["id"], who)
	}
	switch {
	case route == nil && len(allowed) == 0:
		s.fail(w, r, errNoPath)
	case route == nil:
		w.Header()["Allow"] = allowed
		s.fail(w, r, errMethod)
	case !who.may(route):
		s.refuse(r, who, errRole)
		s.fail(w, r, who.forbidden())
	case route.raw != nil:
		route.raw.ServeHTTP(w, r)
	default:
		if err := s.operate(w, r, route, vars, who); err != nil {
			s.fail(w, r, err)
		}
	}
}

// NotHere answers a request that no route of mux takes: 405 where other methods are served, else 404. The player listener uses it.
func NotHere(w http.ResponseWriter, r *http.Request, mux *http.ServeMux) {
	var allowed []string
	for _, method := range []string{http.MethodGet, http.MethodPost, http.MethodDelete} {
		probe := &http.Request{Method: method, URL: r.URL, Host: r.Host}
		if _, pattern := mux.Handler(probe); pattern != "/" && pattern != "" && method != r.Method {
			allowed = append(allowed, method)
		}
	}
	if len(allowed) == 0 {
		Fail(w, errNoPath)
		return
	}
	w.Header()["Allow"] = allowed
	Fail(w, errMethod)
}

// bodyTime gives a request's body some time to come, and 0 all time: the server's own limit is long, for profiles.
func bodyTime(w http.ResponseWriter, d time.Duration) {
	var at time.Time
	if d > 0 {
		at = time.Now().Add(d)
	}
	_ = http.NewResponseController(w).SetReadDeadline(at) // the writer of an answer for another node has none
}
