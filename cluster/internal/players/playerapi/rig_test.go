package playerapi_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/token"
	"github.com/overtime-server/overtime/schema"
)

// patience bounds what would never happen.
const patience = time.Minute

// visits is a game that counts in each player's save how often they have joined. A player scores the length of their
// name. Operators' events end the round or the match, lock it, or become the first player's save. The event
// "final" makes all scores final.
type visits struct{ Points map[uint32]int32 }

func visitsGame() game.Def {
	return game.Def{
		Name: "visits", Version: 1, Seats: 4, Saves: true, Pause: -1,
		Kinds:          []game.Kind{{Name: "unused", Fields: []game.Field{{Name: "x", Bits: 8}}}},
		New:            func(game.Setup) (game.Match, error) { return &visits{map[uint32]int32{}}, nil },
		PublicSettings: game.OnlySettings("map"),
		Room: func(request []byte) ([]byte, error) {
			if strings.Contains(string(request), "lava") {
				return nil, errors.New("there is no such map")
			}
			return request, nil
		},
	}
}

func (v *visits) Step(t *game.Tick) {
	for _, e := range t.Events {
		switch {
		case e.Kind == game.EventJoin:
			v.Points[e.Player] = int32(len(t.Player(e.Player).Name))
			n, _ := strconv.Atoi(string(t.Saved(e.Player)))
			t.Save(e.Player, []byte(strconv.Itoa(n+1)))
		case strings.Contains(string(e.Data), "save"):
			t.Save(t.Players[0].Number, bytes.Trim(e.Data, `"`))
		case strings.Contains(string(e.Data), "final"):
			for player := range uint32(len(v.Points)) {
				t.FinalScore(player+1, v.Points[player+1])
			}
		case strings.Contains(string(e.Data), "lock"):
			t.Lock(true)
		case strings.Contains(string(e.Data), "finish"):
			t.Finish(nil)
		case strings.Contains(string(e.Data), "round"):
			t.End(nil)
		}
	}
}

func (v *visits) NextDeadline() uint32 { return 0 }
func (v *visits) Rows(*game.Rows)      {}
func (v *visits) Load(b []byte) error  { return json.Unmarshal(b, v) }

func (v *visits) Save(b []byte) []byte {
	state, _ := json.Marshal(v)
	return append(b, state...)
}

func (v *visits) Scores(s []game.Score) []game.Score {
	for player, points := range v.Points {
		s = append(s, game.Score{Player: player, Points: points})
	}
	return s
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func file(t testing.TB, content string) string {
	path := filepath.Join(t.TempDir(), "file")
	check(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

func complete(cfg cluster.Config) cluster.Config {
	if cfg.Games == nil {
		cfg.Games = []game.Def{visitsGame()}
	}
	if cfg.Store == "" && (cfg.Data == "" || cfg.Gossip != "") {
		cfg.Store = "off"
	}
	cfg.Listen, cfg.Admin, cfg.EmptyAfter = "127.0.0.1:0", "127.0.0.1:0", time.Hour
	return cfg
}

// node is a running node; stop may be called twice.
type node struct {
	url, admin, gossip string
	stop               func()
}

func start(t testing.TB, cfg cluster.Config) node {
	t.Helper()
	cfg = complete(cfg)
	cfg.Log = logtest.New(t).Logger()
	n, err := nodetest.Net.Start(cfg)
	check(t, err)
	stopped := false
	stop := func() {
		if !stopped {
			stopped = true
			ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
			defer cancel()
			_ = n.Stop(ctx)
		}
	}
	t.Cleanup(stop)
	return node{n.URL(), n.AdminURL(), gossipAddress(n), stop}
}

// gossipAddress returns "" for a single node.
func gossipAddress(n *cluster.Node) string {
	if members := nodetest.Inside(n).Peers.Members(); members != nil {
		return members.Addr()
	}
	return ""
}

// onBothStores runs a test with SQLite in virtual time, and with PostgreSQL in real time.
func onBothStores(t *testing.T, test func(t *testing.T, address string)) {
	t.Run("sqlite", func(t *testing.T) { simtest.Loopback(t, func(t *testing.T) { test(t, storetest.SQLite(t)) }) })
	t.Run("postgres", func(t *testing.T) { test(t, storetest.Postgres(t)) })
}

func startCluster(t *testing.T, cfg cluster.Config, start func(testing.TB, cluster.Config) node) (nodes []node) {
	cfg.SecretFile, cfg.Gossip, cfg.Link = file(t, token.GenerateKey().Line()), "127.0.0.1:0", "127.0.0.1:0"
	for range 3 {
		n := start(t, cfg)
		nodes, cfg.Join = append(nodes, n), append(cfg.Join, n.gossip)
	}
	for _, n := range nodes {
		eventually(t, "the cluster forms", func() bool {
			ready, _ := do(t, "GET", n.url+"/readyz", "")
			_, list := do(t, "GET", n.admin+"/v1/nodes", "")
			return ready == 200 && strings.Count(list, `"state":"ready"`) == 3
		})
	}
	return nodes
}

func eventually(t testing.TB, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(patience); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("%s: not within %v", what, patience)
		}
	}
}

// do makes a request; headers are pairs of names and values.
func do(t testing.TB, method, url, body string, headers ...string) (status int, answer string) {
	t.Helper()
	r, err := http.NewRequest(method, url, strings.NewReader(body))
	check(t, err)
	r.Header.Set("Content-Type", "application/json")
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	resp, err := http.DefaultClient.Do(r)
	check(t, err)
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	check(t, err)
	return resp.StatusCode, string(b)
}

// operate makes a call of the admin API that must succeed.
func (n node) operate(t *testing.T, method, path, body string) string {
	t.Helper()
	status, answer := do(t, method, n.admin+path, body)
	if status >= 300 {
		t.Fatalf("%s %s: %d %s", method, path, status, answer)
	}
	return answer
}

func (n node) event(t *testing.T, match, what string) {
	t.Helper()
	n.operate(t, "POST", "/v1/matches/"+match+"/admin", `"`+what+`"`)
}

func (n node) player(name string) *client.Server { return &client.Server{URL: n.url, Name: name} }

func wantProblem(t *testing.T, err error, kind, detail string) {
	t.Helper()
	if e, ok := errors.AsType[*client.ServerError](err); !ok || e.Type != kind || !strings.Contains(e.Detail, detail) {
		t.Errorf("got %#v, want %s with %q", err, kind, detail)
	}
}

// session is a connected player.
type session struct {
	client.Nop
	client.Place
	welcomed   chan struct{}
	ended      chan error
	disconnect func() // keeps the seat
	leave      func() // gives it up
}

func (s *session) Welcome(*client.Client, *schema.Welcome, bool) {
	select {
	case s.welcomed <- struct{}{}:
	default:
	}
}

func dial(t testing.TB, p client.Place) *session {
	ctx, cancel := context.WithCancel(t.Context())
	s := &session{disconnect: cancel, Place: p, welcomed: make(chan struct{}, 1), ended: make(chan error, 1)}
	cfg := p.Config(s)
	cfg.Log, cfg.Dial = slog.New(slog.DiscardHandler), nodetest.Net.Dial
	c, err := client.New(cfg)
	check(t, err)
	s.leave = c.Leave
	go func() { s.ended <- c.Run(ctx) }()
	return s
}

func (s *session) await(t testing.TB) *session {
	t.Helper()
	select {
	case <-s.welcomed:
	case err := <-s.ended:
		t.Fatalf("not admitted: %v", err)
	case <-time.After(patience):
		t.Fatal("no welcome")
	}
	return s
}

// connect returns a function that takes the results of a call for a place, and plays there.
func connect(t *testing.T) func(client.Place, error) *session {
	return func(p client.Place, err error) *session {
		t.Helper()
		check(t, err)
		return dial(t, p).await(t)
	}
}
