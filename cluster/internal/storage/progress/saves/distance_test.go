package saves_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/token"
)

const roundTrip = 230 * time.Millisecond // to a database on another continent

type inn struct {
	Tick uint32 `show:"all"`
}

type purse struct{ Gold int }

// innGame returns a game that gives every player a save.
func innGame(name string, worlds bool) game.Def {
	return structs.Rules[inn]{
		Def: game.Def{Name: name, Version: 1, Exact: true, Worlds: worlds, Saves: true, SaveName: "inn",
			Named: func(string) ([]byte, error) { return nil, nil }},
		Step: func(m *inn, t *structs.Tick) {
			m.Tick = t.N
			for _, p := range t.Players {
				if x, _ := structs.Saved[purse](t, p.Number); x.Gold == 0 {
					_ = structs.SetSaved(t, p.Number, purse{1}) // the test waits for it
				}
			}
		},
	}.Game()
}

// visitor leaves at its first state.
type visitor struct {
	client.Nop
	seated time.Time
}

func (v *visitor) Frame(c *client.Client, _ uint32) {
	if v.seated.IsZero() {
		v.seated = time.Now()
		c.Leave()
	}
}

// visit returns the time from the request for a place to the first state.
func visit(t testing.TB, guest *client.Server, game, name string) time.Duration {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), nodetest.Patience)
	defer cancel()
	began, v := time.Now(), &visitor{}
	place, err := guest.Enter(ctx, game, name)
	if err != nil {
		t.Fatal(err)
	}
	c, err := client.New(place.Config(v))
	if err == nil {
		err = c.Run(ctx)
	}
	if err != nil {
		t.Fatal(err)
	}
	return v.seated.Sub(began)
}

// BenchmarkEntry measures an entry with a save that no other seat has. Most of it is the wait for a tick.
func BenchmarkEntry(b *testing.B) {
	n := nodetest.Start(b, func(c *cluster.Config) {
		c.Games, c.Data = []game.Def{innGame("ordinary", false)}, b.TempDir()
	})
	guests := make([]client.Server, 16) // so that none exceeds the rate of entries
	for i := range guests {
		guests[i].URL = n.URL()
		visit(b, &guests[i], "ordinary", "porch")
	}
	var took time.Duration
	for i := 0; b.Loop(); i++ {
		took += visit(b, &guests[i%len(guests)], "ordinary", []string{"hall", "porch"}[i/len(guests)%2])
	}
	b.ReportMetric(float64(took)/float64(b.N), "ns/entry")
}

// The game has everything that makes an entry ask the database: worlds, sign-in and OnDelete. Each guest has played
// before, is new to the nodes, and asks the node that does not have the match.
func TestRoundTripsOfAnEntry(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for the network")
	}
	const attempts = 6 // of which the fastest counts: a busy machine only adds time
	cases := []struct {
		last, game string
		limit      int // round trips in sequence
	}{
		{"ordinary", "ordinary", 5}, // Guests on each node, Holders, and two for Enter
		{"world", "world", 5},
		{"ordinary", "world", 6}, // and SeatedAsleep
	}
	address, secret := storetest.Postgres(t), filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte(token.GenerateKey().Line()), 0o600); err != nil {
		t.Fatal(err)
	}
	start := func(t *testing.T, count int, store string) []*cluster.Node {
		return nodetest.StartCluster(t, count, func(_ int, c *cluster.Config) {
			c.Games = []game.Def{innGame("ordinary", false), innGame("world", true)}
			c.Store, c.SecretFile, nodetest.Env(c).SleepAfter = store, secret, time.Hour
			c.OnDelete = func(context.Context, *cluster.Node, []string) error { return nil }
			c.SignIn = map[string]cluster.SignIn{"own": func(context.Context, string) (cluster.Account, error) {
				return cluster.Account{}, errors.New("unused")
			}}
		})
	}
	guests := make([]client.Server, len(cases)*attempts)
	t.Run("earlier visits", func(t *testing.T) {
		url := start(t, 1, address)[0].URL()
		for i := range guests {
			guests[i].URL = url
			visit(t, &guests[i], cases[i/attempts].last, "porch")
			nodetest.Eventually(t, "the save is stored", func() bool {
				p, err := guests[i].Profile(t.Context())
				return err == nil && len(p.Saves) > 0
			})
		}
	})

	network := storetest.NewProxy(t, address)
	network.SetRoundTrip(roundTrip)
	nodes := start(t, 2, network.URL)
	for k, x := range cases {
		var owner *cluster.Node
		nodetest.Eventually(t, "the match runs", func() bool {
			id, _ := nodes[0].Create(t.Context(), cluster.Match{Game: x.game, Name: "after-" + x.last})
			owner = nodetest.OwnerOf(nodes, id)
			return owner != nil
		})
		other := nodes[0]
		if other == owner {
			other = nodes[1]
		}
		trips := 1 << 30
		for i := 0; i < attempts && trips > x.limit; i++ {
			time.Sleep(2 * time.Second) // connections open, and become idle
			guest := &guests[k*attempts+i]
			guest.URL = other.URL()
			took := visit(t, guest, x.game, "after-"+x.last)
			t.Logf("%+v: %v", x, took)
			trips = min(trips, int(took/roundTrip))
		}
		if trips > x.limit {
			t.Errorf("%+v: an entry takes %d round trips", x, trips)
		}
	}
}
