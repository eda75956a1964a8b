package cluster_test

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/tag"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/token"
	"github.com/overtime-server/overtime/schema"
)

func TestMatchesAreProtected(t *testing.T) {
	t.Parallel()
	nodes := nodetest.StartCluster(t, 3, nil)
	var ids []string
	for i := range 6 {
		a := nodetest.Insist(t, "POST", nodes[i%3].AdminURL()+"/v1/matches", `{"game":"tag"}`)
		ids = append(ids, a.Field(t, "match_id"))
	}
	for _, id := range ids {
		nodetest.Eventually(t, "match is protected", func() bool {
			m := show(t, nodes[0], id)
			return m.Protected
		})
	}
}

func TestStartRefusesToLeavePlayersBehind(t *testing.T) {
	cfg := cluster.Config{Games: nodetest.Games(), Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Data: t.TempDir(),
		Log: slog.New(slog.DiscardHandler)}
	run := func() error {
		n, err := cluster.Start(cfg)
		if err != nil {
			return err
		}
		if cfg.Store == "" {
			nodetest.Inside(n).Progress.SetName(t.Context(), "ada", "Ada")
		}
		return n.Stop(t.Context())
	}
	if err := run(); err != nil {
		t.Fatal(err)
	}
	cfg.Store = filepath.Join(t.TempDir(), "other.db")
	for range 2 {
		err := run()
		if err == nil || !strings.Contains(err.Error(), "copy-store") || !strings.Contains(err.Error(), "--new-store") {
			t.Fatalf("a start on an empty store: %v", err)
		}
	}
	for _, cfg.NewStore = range []bool{true, false} {
		if err := run(); err != nil {
			t.Errorf("with NewStore %v: %v", cfg.NewStore, err)
		}
	}
}

func TestStopIsGraceful(t *testing.T) {
	dir := t.TempDir()
	n := nodetest.Start(t, func(c *cluster.Config) { c.Data, c.Record = filepath.Join(dir, "data"), filepath.Join(dir, "record") })
	if a := nodetest.Do(t, "GET", n.URL()+"/readyz", ""); a.Status != 200 {
		t.Fatalf("readyz: %d", a.Status)
	}
	a := nodetest.Do(t, "POST", n.URL()+"/v1/quickplay", "")
	p := nodetest.Join(t, a.Field(t, "url"), a.Field(t, "token"))
	match := p.Welcomed().Match

	n.SetServing(false)
	if a := nodetest.Do(t, "GET", n.URL()+"/readyz", ""); a.Status != http.StatusServiceUnavailable {
		t.Errorf("readyz while stopping: %d", a.Status)
	}
	if a := nodetest.Do(t, "GET", n.URL()+"/healthz", ""); a.Status != 200 {
		t.Errorf("healthz while stopping: %d", a.Status)
	}
	nodetest.Stop(t, n)
	nodetest.Eventually(t, "the player tries to come back, as 4013 says", func() bool { return p.Client.Stats().FailedAttempts > 0 })
	if got := p.Client.Stats().Closes; got[schema.CloseUnavailable] != 1 || len(p.End) > 0 {
		t.Errorf("the player saw close codes %v, want one %d; ended: %v", got, schema.CloseUnavailable, len(p.End) > 0)
	}
	if _, err := nodetest.Inside(n).Players.Seat(t.Context(), nodetest.Inside(n).Config.Games[0], "late"); !errors.Is(err, vocab.ErrDraining) {
		t.Errorf("a place on a stopped node: %v", err)
	}

	f, err := os.Open(filepath.Join(dir, "record", match+".otj"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	r, err := cluster.Replay(context.Background(), f, nodetest.Inside(n).Config.Games)
	if err != nil || !r.OK || r.End != "shutdown" || r.Ticks == 0 {
		t.Errorf("recording: %+v, %v", r, err)
	}

	// A new process with the same data knows the result and takes the old tokens.
	again := nodetest.Start(t, func(c *cluster.Config) { c.Data = filepath.Join(dir, "data") })
	m, err := nodetest.Inside(again).Operator.Match(match)
	if err != nil || m.Outcome != "shutdown" || m.State != "ended" || m.Game != "tag" {
		t.Errorf("after a restart the match is %+v, %v", m, err)
	}
	if _, err := nodetest.Inside(again).Keys.VerifyPlayer(a.Field(t, "token"), time.Now()); err != nil {
		t.Errorf("after a restart a token: %v", err)
	}
}

// stuck are rules that stand still in a step until they are let go.
type stuck struct {
	game.Match
	here, on chan struct{}
}

func (m stuck) Step(t *game.Tick) {
	select {
	case m.here <- struct{}{}:
		<-m.on
	default:
	}
	m.Match.Step(t)
}

// A stop that has no time left returns, though a match stands still in its rules.
func TestStopHasAnEnd(t *testing.T) {
	here, on := make(chan struct{}), make(chan struct{})
	n := nodetest.Start(t, func(c *cluster.Config) {
		def := tag.Game()
		c.Games[0].New = func(s game.Setup) (game.Match, error) {
			m, err := def.New(s)
			return stuck{m, here, on}, err
		}
	})
	a := nodetest.Do(t, "POST", n.URL()+"/v1/quickplay", "")
	nodetest.Join(t, a.Field(t, "url"), a.Field(t, "token")).Welcomed()
	<-here
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	if err := n.Stop(ctx); !errors.Is(err, context.Canceled) { // and it returns
		t.Errorf("a stop without time: %v", err)
	}
	close(on)
	nodetest.Inside(n).Host.Wait()
}

func TestRunEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	if err := cluster.Run(ctx, cluster.Config{Games: nodetest.Games(), Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Log: slog.New(slog.DiscardHandler)}); err != nil {
		t.Error(err)
	}
}

func TestWhatCannotStart(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "file")
	if err := os.WriteFile(file, []byte("no key"), 0o600); err != nil {
		t.Fatal(err)
	}
	busy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer busy.Close()
	for want, change := range map[string]func(*cluster.Config){
		"no games":                func(c *cluster.Config) { c.Games = nil },
		"listed twice":            func(c *cluster.Config) { c.Games = append(c.Games, c.Games[0]) },
		"listen: ":                func(c *cluster.Config) { c.Listen = "here" },
		"admin: ":                 func(c *cluster.Config) { c.Admin = "here" },
		"--public-url: ":          func(c *cluster.Config) { c.Public = "gopher://x" },
		"requires --tls-key":      func(c *cluster.Config) { c.TLSCert = file },
		"tls: ":                   func(c *cluster.Config) { c.TLSCert, c.TLSKey = file, file },
		"secret file: open":       func(c *cluster.Config) { c.SecretFile = filepath.Join(dir, "none") },
		"invalid secret file":     func(c *cluster.Config) { c.SecretFile = file },
		"data: ":                  func(c *cluster.Config) { c.Data = file },
		"record: ":                func(c *cluster.Config) { c.Record = filepath.Join(file, "x") },
		"is not an origin":        func(c *cluster.Config) { c.Origins = []string{"play.example.com"} },
		"OVERTIME_ADMIN_KEY":      func(c *cluster.Config) { c.Admin = "0.0.0.0:0" },
		"address already in use":  func(c *cluster.Config) { c.Listen = busy.Addr().String() },
		"admin listener: listen ": func(c *cluster.Config) { c.Admin = busy.Addr().String() },
		"must not be negative":    func(c *cluster.Config) { c.MaxMatches = -1 },
		"--seat-hold":             func(c *cluster.Config) { c.SeatHold = -1 },
	} {
		cfg := cluster.Config{Games: nodetest.Games(), Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Log: slog.New(slog.DiscardHandler)}
		change(&cfg)
		n, err := cluster.Start(cfg)
		if err == nil {
			nodetest.Stop(t, n)
		}
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("error %v, want one line with %q", err, want)
		}
	}
}

func TestSecretFileSigns(t *testing.T) {
	path := filepath.Join(t.TempDir(), "keys")
	if err := os.WriteFile(path, []byte(token.GenerateKey().Line()), 0o600); err != nil {
		t.Fatal(err)
	}
	one := nodetest.Start(t, func(c *cluster.Config) { c.SecretFile = path })
	two := nodetest.Start(t, func(c *cluster.Config) { c.SecretFile = path })
	g := nodetest.Do(t, "POST", one.URL()+"/v1/guest", "")
	a := nodetest.Do(t, "POST", two.URL()+"/v1/quickplay", "", "Authorization", "Bearer "+g.Field(t, "token"))
	if a.Field(t, "player_id") != g.Field(t, "player_id") {
		t.Errorf("a node with the same secret file says %s", a.Body)
	}
}

// Matches end by themselves, by the API, or because they are full of nobody; the outcome is told afterwards.
func TestOperatorSeesMatches(t *testing.T) {
	n := nodetest.Start(t, func(c *cluster.Config) { c.MaxMatches = 3 })
	o := nodetest.Inside(n).Operator
	seed := uint64(7)
	var ids []string
	for range 3 {
		made, err := o.CreateMatch(t.Context(), vocab.MatchSpec{Game: "tag", Seats: 5, TickHz: 60, Seed: &seed, Labels: map[string]string{"a": "b"}}, "")
		if err != nil {
			t.Fatal(err)
		}
		ids = append(ids, made.ID)
	}
	for _, c := range []struct {
		spec vocab.MatchSpec
		want error
	}{
		{vocab.MatchSpec{Game: "chess"}, vocab.ErrGame},
		{vocab.MatchSpec{Game: "tag"}, vocab.ErrFull},
	} {
		if _, err := o.CreateMatch(t.Context(), c.spec, ""); !errors.Is(err, c.want) {
			t.Errorf("%+v: %v, want %v", c.spec, err, c.want)
		}
	}
	if err := o.DeleteMatch(ids[0]); err != nil {
		t.Fatal(err)
	}
	for _, bad := range []vocab.MatchSpec{{Seats: 256}, {TickHz: 129}, {Game: "arena", Settings: []byte(`{"minutes":-1}`)}} {
		if _, err := o.CreateMatch(t.Context(), bad, ""); !errors.Is(err, vocab.ErrInvalid) {
			t.Errorf("%+v: %v, want %v", bad, err, vocab.ErrInvalid)
		}
	}
	m, err := o.Match(ids[0])
	if err != nil || m.Outcome != "finished" || m.State != "ended" {
		t.Errorf("a deleted match is %+v, %v", m, err)
	}
	if err := o.DeleteMatch(ids[0]); !errors.Is(err, vocab.ErrNotFound) {
		t.Errorf("deleted again: %v", err)
	}
	m, err = o.Match(ids[1])
	if err != nil || m.Seats != 5 || m.TickHz != 60 || m.Labels["a"] != "b" || m.Owner != nodetest.Inside(n).ID || m.State != "waiting" || m.Scores == nil {
		t.Errorf("a running match is %+v, %v", m, err)
	}
	first, more, _ := o.Matches(t.Context(), vocab.MatchQuery{Limit: 1})
	rest, none, _ := o.Matches(t.Context(), vocab.MatchQuery{After: first[0].ID, Limit: 10})
	if len(first) != 1 || !more || len(rest) != 1 || none || rest[0].ID <= first[0].ID {
		t.Errorf("pages of two matches: %v, more %v; %v, more %v", first, more, rest, none)
	}
	if match, err := nodetest.Inside(n).Players.Seat(t.Context(), nodetest.Inside(n).Config.Games[0], "p"); err != nil || match == ids[1] || match == ids[2] {
		t.Errorf("quickplay went to a match that is not open, or %v", err)
	}
}

func TestQuickplayUsesOpenMatches(t *testing.T) {
	n := nodetest.Start(t, nil)
	made, err := nodetest.Inside(n).Operator.CreateMatch(t.Context(), vocab.MatchSpec{Labels: map[string]string{host.OpenLabel: "true"}}, "")
	if err != nil {
		t.Fatal(err)
	}
	if got := nodetest.Do(t, "POST", n.URL()+"/v1/quickplay", "").Field(t, "match_id"); got != made.ID {
		t.Errorf("quickplay chose %s, not the open match %s", got, made.ID)
	}
}

func TestTokensJoin(t *testing.T) {
	n := nodetest.Start(t, nil)
	o := nodetest.Inside(n).Operator
	made, err := o.CreateMatch(t.Context(), vocab.MatchSpec{}, "")
	if err != nil {
		t.Fatal(err)
	}
	id := made.ID
	tokens, err := o.Tokens(id, []admin.Player{{ID: "ann-1", Name: "Ann", Team: 2}, {ID: "eve", Spectator: true}})
	if err != nil || len(tokens) != 2 {
		t.Fatal(tokens, err)
	}
	w := nodetest.Join(t, o.PlayerURL("localhost"), tokens["ann-1"]).Welcomed()
	if w.Match != id || w.PlayerID != "ann-1" || w.Name != "Ann" || w.Team != 2 {
		t.Errorf("welcome %+v", w)
	}
	if w := nodetest.Join(t, o.PlayerURL("localhost"), tokens["eve"]).Welcomed(); !w.Spectator {
		t.Errorf("welcome of a spectator: %+v", w)
	}
	if _, err := o.Tokens("none", nil); !errors.Is(err, vocab.ErrNotFound) {
		t.Errorf("tokens for no match: %v", err)
	}
	if _, err := o.Tokens(id, []admin.Player{{ID: "with space"}}); !errors.Is(err, vocab.ErrInvalid) {
		t.Errorf("token for a bad id: %v", err)
	}
	var refused *client.CloseError
	p := nodetest.Join(t, o.PlayerURL(""), "o1p.forged.token")
	if err := <-p.End; !errors.As(err, &refused) || refused.Code != schema.CloseToken {
		t.Errorf("a forged token: %v, want close code %d", err, schema.CloseToken)
	}
}

// The counters of a node that plays reach /metrics.
func TestMetricsOfALiveNode(t *testing.T) {
	n := nodetest.Start(t, nil)
	a := nodetest.Do(t, "POST", n.URL()+"/v1/quickplay", "")
	p := nodetest.Join(t, a.Field(t, "url"), a.Field(t, "token"))
	p.Welcomed()
	stopped := nodetest.Inside(n).Edge.Match(a.Field(t, "match_id"))
	p.Client.Leave()
	<-p.End
	stopped.Stop(loop.OverFinished)
	<-stopped.Done()
	metrics := string(nodetest.Do(t, "GET", n.AdminURL()+"/metrics", "").Body)
	value := func(name string) (v float64) {
		for line := range strings.Lines(metrics) {
			if rest, ok := strings.CutPrefix(line, name+" "); ok {
				v, err := strconv.ParseFloat(strings.TrimSpace(rest), 64)
				if err != nil {
					t.Error(err)
				}
				return v
			}
		}
		t.Errorf("no %s", name)
		return 0
	}
	ticks := value(`overtime_ticks_total{game="tag"}`)
	if ticks < 1 {
		t.Error("no ticks")
	}
	for name, want := range map[string]float64{
		`overtime_tick_duration_seconds_count{game="tag"}`:            ticks,
		`overtime_tick_duration_seconds_bucket{game="tag",le="+Inf"}`: ticks,
		`overtime_tick_lateness_seconds_count{game="tag"}`:            ticks,
		`overtime_joins_total`:                                        1,
		`overtime_connections_accepted_total`:                         float64(1 + p.Client.Stats().FailedAttempts),
	} {
		if got := value(name); got != want {
			t.Errorf("%s %v, want %v", name, got, want)
		}
	}
	for _, name := range []string{`overtime_bytes_total{direction="in"}`, `overtime_bytes_total{direction="out"}`, `overtime_messages_total{direction="out"}`} {
		if value(name) <= 0 {
			t.Errorf("%s is 0", name)
		}
	}
}
