package playerapi

import (
	"context"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays"
	playerid "github.com/overtime-server/overtime/cluster/internal/nodes/identity"
	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby/controller"
	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
	"github.com/overtime-server/overtime/cluster/internal/players/reports"
	"github.com/overtime-server/overtime/cluster/internal/players/worlds"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/netcode"
	"github.com/overtime-server/overtime/netcode/token"
)

// Limits of the player listener's calls.
const (
	MaxBody   = 4 << 10          // bytes of a request's body
	TokenLife = 10 * time.Minute // of a player token from quickplay
)

// Config is what an API is made from.
type Config struct {
	Peers    *peers.Peers
	Host     *host.Host
	Router   *routing.Router
	Lobby    *controller.Controller
	Results  *results.Store
	Worlds   *worlds.Service
	Reports  *reports.Service
	Replays  *replays.Service
	Lockouts *lockout.Counter // may be nil
	Keys     *token.Keyring
	Log      *slog.Logger
	Origins  *netcode.Origins // web origins that may ask
	Play     http.Handler     // the WebSocket; it checks the origin itself
	Page     fs.FS            // the game's web client; may be nil
	Handler  http.Handler     // the game's own routes; may be nil
	Rules    http.Handler     // the games' rules for browsers, by {hash}

	Dial     func(ctx context.Context, network, addr string) (net.Conn, error) // to other nodes
	Proxy    bool                                                              // players are not sent to other nodes: their bytes are passed on
	NoGuests bool
	Limits   Limits
	Public   string                    // where the operator says that players connect; "": unknown
	Unready  func() error              // why players may not be sent here; nil: they may
	Types    func(def game.Def) []byte // TypeScript types of a game's rows

	ShownSave func(games []game.Def, stored []byte) []byte // what a player may read of the save that those share

	AwaitFormat func(context.Context) error // until the node knows by which rules players sign in
	Format      func() journal.Format       // in which the cluster begins matches

	Settings func() *Settings                          // the current ones
	OnAuth   func(ctx context.Context, v *Visit) error // may be nil
	Progress *progress.Service                         // nil: the node has no store
	Players  *playerid.Registry                        // knows the ids that one player has
	Queue    func(name string) matchmaker.QueueRules   // the configuration of a queue
	MaxRooms int                                       // per node; 0: players cannot create rooms
	Create   func(ctx context.Context, match string, spec vocab.MatchSpec, regions []string) error

	UnpolledTickets bool // see cluster.Config

}

// API answers what players may ask over HTTP. All methods may be called from any goroutine.
type API struct {
	cfg    Config
	peers  *peers.Peers
	host   *host.Host
	router *routing.Router
	keys   *token.Keyring
	log    *slog.Logger

	// each locks itself
	limits   *limits
	roomList roomList
	wishes   progress.PageCache[wish, choice]
	parties  parties
	polls    polls
	strays   strayRegions
	hints    hints
}

// New makes the API of a node.
func New(cfg Config) *API {
	a := &API{cfg: cfg, peers: cfg.Peers, host: cfg.Host, router: cfg.Router, keys: cfg.Keys, log: cfg.Log}
	a.polls.lenient, a.polls.locator = cfg.UnpolledTickets, cfg.Host.Locator()
	a.polls.locator.Keep(a.polls.has)
	a.limits = newLimits(cfg.Limits, func(id string) (live, awake bool) {
		rec, ok := a.router.Record(id)
		return ok && rec.Live(), rec.Owner != a.peers.ID() || a.host.Get(id) != nil
	})
	return a
}

// Methods are what other nodes may call.
func (a *API) Methods() []peers.Handler {
	return []peers.Handler{
		peers.Handle(admitMethod, a.handleAdmit),
		peers.Handle(mapMethod, a.handleMap),
		peers.Handle(roomPageMethod, a.handleRoomPage),
		peers.Handle(roomsMethod, a.handleRooms),
		peers.Handle(matchStageMethod, a.handleStage),
		peers.Handle(partyMethod, a.handleParty),
		peers.Handle(controller.PolledMethod, a.polls.handle),
	}
}

// Limit sets another rate limit for addresses, before the first request.
func (a *API) Limit(l *admin.Limiter) {
	a.limits.players, a.limits.visitors, a.limits.newcomers = l, l, l
}

// Refused counts the requests that were answered with status 429.
func (a *API) Refused() uint64 { return a.limits.refused.Load() }

// Handler is the player listener.
func (a *API) Handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Access-Control-Allow-Origin", "*") // pages time it in each region
		w.Header().Set("Timing-Allow-Origin", "*")
		plain(w, http.StatusOK, "ok")
	})
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		if err := a.cfg.Unready(); err != nil {
			plain(w, http.StatusServiceUnavailable, "not ready: "+err.Error())
			return
		}
		plain(w, http.StatusOK, "ready")
	})
	api := http.NewServeMux()
	a.serveCalls(api)
	api.HandleFunc("GET /v1/maps/{hash}", a.mapByHash)
	api.HandleFunc("GET /v1/types/{game}", a.types)
	api.Handle("GET /v1/rules/{hash}", a.cfg.Rules)
	api.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) { admin.NotHere(w, r, api) })
	cors := a.cfg.Origins.CORS(api)
	mux.HandleFunc("/v1/", func(w http.ResponseWriter, r *http.Request) {
		if !a.cfg.Origins.Allowed(r) {
			a.hint(lockout.Advice[lockout.Origin], "origin", fmt.Sprintf("%.100s", r.Header.Get("Origin")))
			if r.Method == http.MethodPost {
				a.cfg.Lockouts.Add(lockout.Origin)
			}
		}
		cors.ServeHTTP(w, r)
	})
	mux.Handle("GET /v1/play", a.cfg.Play)
	mux.Handle("GET "+replays.Path+"{link}", a.cfg.Replays)
	mux.Handle("GET "+replays.Path+"{link}/{segment...}", a.cfg.Replays)
	own := a.cfg.Handler
	if own == nil && a.cfg.Page != nil {
		if _, err := fs.Stat(rooted(a.cfg.Page), "index.html"); err != nil {
			a.log.Warn("Config.Page has no index.html, so / is not found; pass the folder that has it (fs.Sub)")
		}
	}
	if own != nil {
		own = a.guarded(own)
	} else if _, err := a.host.Games().Find("arena"); err != nil && a.cfg.Page == nil {
		own = http.HandlerFunc(noPage)
	}
	mux.Handle("/", Page(a.cfg.Page, own))
	return mux
}

func plain(w http.ResponseWriter, status int, text string) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	_, _ = w.Write([]byte(text + "\n")) // an error means that nobody listens any more
}

// limited applies the rate limits.
func (a *API) limited(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if refusal := a.limits.request(a.caller(r), r); refusal != nil {
			refusal.Write(w)
			return
		}
		next(w, r)
	}
}

// caller returns whose limits a request counts towards.
func (a *API) caller(r *http.Request) caller {
	c := caller{addr: address.Client(r)}
	if bearer, given := bearerToken(r); given {
		if g, err := a.keys.VerifyGuest(bearer, time.Now()); err == nil {
			c.player, c.since = g.ID, g.Expiry.Add(time.Second-a.tokenLife(g.ID)) // Expiry is rounded down
		}
	}
	return c
}

// types answers GET /v1/types/{game}.
func (a *API) types(w http.ResponseWriter, r *http.Request) {
	i := slices.IndexFunc(a.host.Games(), func(g game.Def) bool { return g.Name == r.PathValue("game") })
	if i < 0 {
		admin.Problem(w, http.StatusNotFound, "this server has no such game")
		return
	}
	h := w.Header()
	h.Set("Content-Type", "text/plain; charset=utf-8")
	h.Set("X-Content-Type-Options", "nosniff")
	_, _ = w.Write(a.cfg.Types(a.host.Games()[i])) // an error means that nobody listens any more
}
