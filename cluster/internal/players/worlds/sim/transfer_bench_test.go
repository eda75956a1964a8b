//go:build unix

package sim

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// These benchmarks run nodes on loopback, with the PostgreSQL of .ci/postgres, whose CPU time is not counted:
//
//	.ci/postgres go test PACKAGE -run '^$' -bench '^Benchmark(Checkpoint|Transfer)$' -benchtime 32x
//	.ci/postgres go test PACKAGE -run '^$' -bench SleepingWorlds -benchtime 50x
//	.ci/postgres go test PACKAGE -run '^$' -bench DatabaseLog -benchtime 300x

const plazaTick = time.Second / game.DefaultHz

// plaza is a game in which players see a change in every tick, and can ask to be transferred.
type plaza struct {
	Tick    uint32 `show:"all"`
	Ballast []byte
}

type plazaTarget struct{ Game, Name string }

var stroll = structs.Transfer[int32]{Name: "stroll"}

// plazaGame returns a game whose state has some bytes that cannot be compressed.
func plazaGame(name string, worlds, saves bool, bytes int) game.Def {
	def := game.Def{Name: name, Version: 1, Exact: true, Worlds: worlds,
		Named: func(string) ([]byte, error) { return nil, nil }}
	if saves {
		def.Saves, def.SaveName = true, "plaza"
	}
	return structs.Rules[plaza]{
		Def: def,
		Start: func(m *plaza, _ game.Setup) error {
			m.Ballast = make([]byte, bytes)
			_, err := rand.NewChaCha8([32]byte{}).Read(m.Ballast)
			return err
		},
		Step: func(m *plaza, t *structs.Tick) { m.Tick = t.N },
		Commands: []structs.Handler[plaza]{
			structs.Command("go", func(_ *plaza, t *structs.Tick, player uint32, to plazaTarget) error {
				stroll.Send(t, game.Destination{Game: to.Game, Name: to.Name}, 1, player)
				if saves {
					return structs.SetSaved(t, player, simtest.Purse{Gold: 1})
				}
				return nil
			}),
		},
		Handlers: []structs.Handler[plaza]{
			structs.Arrival(stroll, func(*plaza, *structs.Tick, int32, game.Arrival) {}),
			structs.Outcome(stroll, func(*plaza, *structs.Tick, int32, game.TransferResult) {}),
		},
	}.Game()
}

// startPlazas starts three nodes that share a store.
func startPlazas(b *testing.B, store string, games ...game.Def) []*cluster.Node {
	return nodetest.StartCluster(b, 3, func(_ int, c *cluster.Config) {
		c.Games, c.Store, c.Data, nodetest.Env(c).SleepAfter = games, store, b.TempDir(), time.Hour
	})
}

// runPlaza creates a named match, and returns its id once it is protected.
func runPlaza(b *testing.B, nodes []*cluster.Node, game, name string) (id string) {
	nodetest.Eventually(b, "the match is protected", func() bool {
		id, _ = nodes[0].Create(b.Context(), cluster.Match{Game: game, Name: name})
		owner := nodetest.OwnerOf(nodes, id)
		return owner != nil && nodetest.Inside(owner).Host.Summary(nodetest.Inside(owner).Host.Get(id)).Protected
	})
	return id
}

// walker is a new guest. frame is called for each state frame, with its number since the last welcome.
type walker struct {
	client.Nop
	frame  func(c *client.Client, number int, tick uint32)
	frames int
}

func (w *walker) Welcome(*client.Client, *schema.Welcome, bool) { w.frames = 0 }

func (w *walker) Frame(c *client.Client, tick uint32) {
	w.frames++
	w.frame(c, w.frames, tick)
}

// walk enters a named match on a random node, and plays until frame leaves. It returns the id of the last match.
func walk(b *testing.B, nodes []*cluster.Node, to plazaTarget, frame func(*client.Client, int, uint32)) string {
	ctx, cancel := context.WithTimeout(b.Context(), 10*nodetest.Patience)
	defer cancel()
	server := client.Server{URL: nodes[rand.IntN(len(nodes))].URL()}
	place, err := server.Enter(ctx, to.Game, to.Name)
	if err != nil {
		b.Fatal(err)
	}
	c, err := client.New(place.Config(&walker{frame: frame}))
	if err == nil {
		err = c.Run(ctx)
	}
	if err != nil {
		b.Fatal(err)
	}
	return c.Place().Match
}

// timeJoin returns the time from the request of /v1/enter to the first state, and the id of the match.
func timeJoin(b *testing.B, nodes []*cluster.Node, to plazaTarget) (took time.Duration, match string) {
	time.Sleep(rand.N(plazaTick))
	began := time.Now()
	match = walk(b, nodes, to, func(c *client.Client, number int, _ uint32) {
		if number == 1 {
			took = time.Since(began)
			c.Leave()
		}
	})
	return took, match
}

// timeTransfer returns the time from a command to the first state of the destination, and the id of that match.
func timeTransfer(b *testing.B, nodes []*cluster.Node, from, to plazaTarget) (took time.Duration, match string) {
	var began time.Time
	var source string
	match = walk(b, nodes, from, func(c *client.Client, number int, _ uint32) {
		switch {
		case began.IsZero() && number == 3:
			time.Sleep(rand.N(plazaTick))
			began, source = time.Now(), c.Place().Match
			if err := c.Command(fmt.Appendf(nil, `go {"game":%q,"name":%q}`, to.Game, to.Name)); err != nil {
				b.Error(err)
			}
		case !began.IsZero() && took == 0 && c.Place().Match != source:
			took = time.Since(began)
			c.Leave()
		case number > int(nodetest.Patience/plazaTick):
			b.Error("the player was not transferred")
			c.Leave()
		}
	})
	return took, match
}

// reportQuantile reports a quantile of some times in ms, and returns it.
func reportQuantile(b *testing.B, unit string, q float64, times []time.Duration) float64 {
	slices.Sort(times)
	ms := times[int(q*float64(len(times)-1)+0.5)].Seconds() * 1000
	b.ReportMetric(ms, unit)
	return ms
}

// BenchmarkTransfer compares transfers with first joins of the same destinations, in turns.
func BenchmarkTransfer(b *testing.B) {
	for _, saves := range []bool{false, true} {
		for _, x := range []struct{ from, to string }{{"world", "new"}, {"world", "world"}, {"ordinary", "ordinary"}} {
			b.Run(fmt.Sprintf("%s-to-%s/saves=%v", x.from, x.to, saves), func(b *testing.B) {
				nodes := startPlazas(b, storetest.Postgres(b), plazaGame("world", true, saves, 0),
					plazaGame("ordinary", false, saves, 0), plazaGame("new", false, saves, 0))
				benchTransfer(b, nodes, x.from, x.to)
			})
		}
	}
}

func benchTransfer(b *testing.B, nodes []*cluster.Node, from, to string) {
	const places = 4 // of each kind, because it matters how the ticks of two matches lie to each other
	for i := range places {
		if runPlaza(b, nodes, from, fmt.Sprint("from", i)); to != "new" {
			runPlaza(b, nodes, to, fmt.Sprint("to", i))
		}
	}
	var joins, transfers []time.Duration
	note := func(times *[]time.Duration, took time.Duration, match string) {
		if *times = append(*times, took); to == "new" {
			_ = nodetest.Inside(nodetest.OwnerOf(nodes, match)).Host.DeleteMatch(match) // it would only add load
		}
	}
	for i := 0; b.Loop(); i++ {
		joined := plazaTarget{to, fmt.Sprint("to", i/places%places)}
		sent := joined
		if to == "new" {
			joined.Name, sent.Name = fmt.Sprint("new", i), ""
		}
		took, match := timeJoin(b, nodes, joined)
		note(&joins, took, match)
		took, match = timeTransfer(b, nodes, plazaTarget{from, fmt.Sprint("from", i%places)}, sent)
		note(&transfers, took, match)
	}
	b.ReportMetric(reportQuantile(b, "transfer-ms", 0.5, transfers)/reportQuantile(b, "join-ms", 0.5, joins), "ratio")
	b.ReportMetric(0, "ns/op")
}

// processTime returns the CPU time that this process has used.
func processTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // it fails only for other arguments
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// BenchmarkCheckpoint plays in a world of 1 MB. Windows of some ticks that begin with a checkpoint alternate with ones
// that have none. A frame's delay is how much later it arrives, for its tick, than the most punctual one.
func BenchmarkCheckpoint(b *testing.B) {
	const window = 11 // ticks; no divisor of the interval at which the standby gets the state
	nodes := startPlazas(b, storetest.Postgres(b), plazaGame("world", true, false, 1<<20))
	id := runPlaza(b, nodes, "world", "large")
	m := nodetest.Inside(nodetest.OwnerOf(nodes, id)).Host.Get(id)
	var latest, cpu [2][]time.Duration // of each window, with and without a checkpoint
	var late, used time.Duration
	began, earliest, asked := time.Now(), time.Duration(1<<62), uint32(0)
	walk(b, nodes, plazaTarget{"world", "large"}, func(c *client.Client, number int, tick uint32) {
		offset := time.Since(began) - time.Duration(tick)*time.Second/game.DefaultHz
		if number -= 2 * game.DefaultHz; number < 0 || len(latest[1]) == b.N { // warming up, or leaving
			return
		}
		if earliest, late = min(earliest, offset), max(late, offset); number%window != 0 {
			return
		}
		next, now := number/window%2, processTime()
		if number > 0 {
			latest[1-next], cpu[1-next] = append(latest[1-next], late), append(cpu[1-next], now-used)
		}
		switch late, used = -1<<62, now; {
		case next == 0 && m.Synced() <= asked && number > 0:
			b.Errorf("no checkpoint after tick %d", asked)
			c.Leave()
		case len(latest[1]) == b.N:
			c.Leave()
		case next == 0:
			asked, _ = tick, m.Sync() // an error shows as a missing checkpoint
		}
	})
	if b.Failed() {
		return
	}
	for i, name := range []string{"with", "without"} {
		for k := range latest[i] {
			latest[i][k] -= earliest
		}
		reportQuantile(b, name+"-delay-ms", 0.5, latest[i])
		reportQuantile(b, name+"-max-delay-ms", 1, latest[i])
		reportQuantile(b, name+"-cpu-ms", 0.5, cpu[i])
	}
	b.ReportMetric(0, "ns/op")
}
