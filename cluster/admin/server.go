package admin

import (
	"cmp"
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
}

// errKey is what Validate says about a listener that everybody can reach.
var errKey = errors.New("--admin on a non-loopback address requires a key: set OVERTIME_ADMIN_KEY or --admin-key-file")

// Validate reports the first thing wrong with a configuration, or nil.
func (c Config) Validate() error {
	switch {
	case c.Key == "" && !IsLoopback(hostname(c.Addr)):
		return errKey
	case c.Key == "" && c.ReadKey != "":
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

	bodies  room                  // of requests that are being answered
	large   room                  // of those to a Route.Large
	answers [RoleOperate + 1]room // that are being sent, by role: whoever may only read does not keep operators from their lists
	lists   chan struct{}         // has an entry for each list that is being made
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
		list = append(list, Raw("", "GET /debug/pprof/"+path, "", "", h).Only(RoleOperate)) // memory holds secrets
	}
	return list
}

// ServeHTTP implements http.Handler.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.ContentLength != 0 {
		bodyTime(w, readBody) // also where nobody reads it: net/http waits for the rest of it
	}
	role, err := s.admit(r)
	if err != nil && !(errors.Is(err, errKeyMissing) && s.open(r)) {
		s.audit.refuse(r, role, err)
		s.fail(w, r, err)
		return
	}
	answer := &noted{ResponseWriter: w, status: http.StatusOK}
	if route := s.serve(answer, r, role); route != nil && route.changes() {
		s.audit.changed(r, s.keyName(role), route, answer.status)
	}
}

// open says whether a request may come from anybody who reaches the listener.
func (s *Server) open(r *http.Request) bool {
	parts, err := pathParts(r)
	if err != nil {
		return false
	}
	route, _, _ := s.table.find(r.Method, parts)
	return route != nil && route.role == RoleNone
}

// serve answers a request of somebody with a role. It returns the operation, if that was called.
func (s *Server) serve(w http.ResponseWriter, r *http.Request, role Role) (called *Route) {
	parts, err := pathParts(r)
	if err != nil {
		s.fail(w, r, errNoPath)
		return nil
	}
	route, vars, allowed := s.table.find(r.Method, parts)
	switch {
	case route == nil && len(allowed) == 0:
		s.fail(w, r, errNoPath)
	case route == nil:
		w.Header()["Allow"] = allowed
		s.fail(w, r, errMethod)
	case route.role > role:
		s.audit.refuse(r, role, errRole)
		s.fail(w, r, errRole)
	case route.raw != nil:
		route.raw.ServeHTTP(w, r)
		return route
	default:
		if err := s.operate(w, r, route, vars, role); err != nil {
			s.fail(w, r, err)
		}
		return route
	}
	return nil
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
