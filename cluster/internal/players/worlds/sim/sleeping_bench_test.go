//go:build unix

package sim

import (
	"bytes"
	"database/sql"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
)

// BenchmarkSleepingWorlds compares nodes with 10,000 and 100,000 sleeping worlds. It measures each while it is idle,
// and then wakes random worlds of both in turns.
func BenchmarkSleepingWorlds(b *testing.B) {
	def := plazaGame("world", true, false, 1000)
	b.Run("cluster", func(b *testing.B) {
		benchSleeping(b, func(count int) starter {
			store := storetest.Postgres(b)
			start := func(sleepAfter time.Duration) []*cluster.Node {
				return nodetest.StartCluster(b, 3, func(_ int, c *cluster.Config) {
					c.Games, c.Store, c.Data, nodetest.Env(c).SleepAfter = []game.Def{def}, store, b.TempDir(),
						sleepAfter
				})
			}
			copyRows(b, store, firstSleeper(b, def, start(time.Second)), count)
			return start
		})
	})
	b.Run("single", func(b *testing.B) {
		benchSleeping(b, func(count int) starter {
			data := b.TempDir()
			start := func(sleepAfter time.Duration) []*cluster.Node {
				return []*cluster.Node{nodetest.Start(b, func(c *cluster.Config) {
					c.Games, c.Store, c.Data, nodetest.Env(c).SleepAfter = []game.Def{def}, "off", data, sleepAfter
				})}
			}
			copyFiles(b, data, firstSleeper(b, def, start(time.Second)), count)
			return start
		})
	})
}

// starter starts nodes on stored worlds.
type starter func(sleepAfter time.Duration) []*cluster.Node

func benchSleeping(b *testing.B, store func(count int) starter) {
	const few, many = 10_000, 100_000
	metrics := map[string]float64{} // b.Loop deletes those that are reported before it
	small := store(few)
	for _, n := range measureIdle(small, "-10k", metrics) {
		nodetest.Stop(b, n)
	}
	large := measureIdle(store(many), "-100k", metrics)
	sides := []struct {
		nodes []*cluster.Node
		order []int
		wakes []time.Duration
	}{{nodes: small(time.Hour), order: rand.Perm(few)}, {nodes: large, order: rand.Perm(many)}}
	time.Sleep(settleIdle)
	for i := 0; b.Loop(); i++ {
		for k := range sides {
			x := &sides[(i+k)%2]
			x.wakes = append(x.wakes, timeWake(b, x.nodes, sleeperName(x.order[i])))
		}
	}
	reportQuantile(b, "wake-ms-10k", 0.5, sides[0].wakes)
	reportQuantile(b, "wake-ms-100k", 0.5, sides[1].wakes)
	for unit, value := range metrics {
		b.ReportMetric(value, unit)
	}
	b.ReportMetric(0, "ns/op")
}

// settleIdle is how long nodes get to finish their start.
const settleIdle = 3 * time.Second

// measureIdle starts nodes, and adds to metrics what each of them uses.
func measureIdle(start starter, suffix string, metrics map[string]float64) []*cluster.Node {
	const idle = 20 * time.Second
	heap := func() float64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.GC()
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc) / 1e6
	}
	before, used := heap(), processTime()
	nodes := start(time.Hour)
	count := float64(len(nodes))
	metrics["start-cpu-s"+suffix] = (processTime() - used).Seconds() / count
	time.Sleep(settleIdle)
	metrics["heap-MB"+suffix], used = (heap()-before)/count, processTime()
	time.Sleep(idle)
	metrics["idle-cpu-ms/s"+suffix] = (processTime() - used).Seconds() * 1000 / idle.Seconds() / count
	return nodes
}

// timeWake returns how long a random node takes to answer /v1/enter for a sleeping world.
func timeWake(b *testing.B, nodes []*cluster.Node, name string) time.Duration {
	time.Sleep(rand.N(plazaTick))
	server, began := client.Server{URL: nodes[rand.IntN(len(nodes))].URL()}, time.Now()
	place, err := server.Enter(b.Context(), "world", name)
	for ; err != nil && time.Since(began) < nodetest.Patience; place, err = server.Enter(b.Context(), "world", name) {
		b.Log(err) // nodes that are short of CPU take no match; the wait counts
		time.Sleep(time.Second)
	}
	took := time.Since(began)
	if err != nil {
		b.Fatal(err)
	}
	owner := nodetest.OwnerOf(nodes, place.Match)
	if nodetest.Inside(owner).Host.Get(place.Match).First == 0 {
		b.Fatal("a new world was created")
	}
	_ = nodetest.Inside(owner).Host.DeleteMatch(place.Match) // it would only add load
	time.Sleep(2 * plazaTick)
	return took
}

func sleeperName(i int) string { return fmt.Sprintf("sleeper-%06d", i) }

// sleeper is a world to make copies of, which is much faster than letting each one run and fall asleep.
type sleeper struct {
	def game.Def
	id  string
}

// firstSleeper lets world 0 fall asleep, and stops the nodes.
func firstSleeper(b *testing.B, def game.Def, nodes []*cluster.Node) sleeper {
	z := sleeper{def: def}
	nodetest.Eventually(b, "the world runs", func() bool {
		z.id, _ = nodes[0].Create(b.Context(), cluster.Match{Name: sleeperName(0)})
		return nodetest.OwnerOf(nodes, z.id) != nil
	})
	nodetest.Eventually(b, "the world sleeps", func() bool {
		x, err := nodetest.Inside(nodes[0]).Durable.ReadWorld(b.Context(), z.id)
		return err == nil && x.Match.Sleeping
	})
	for _, n := range nodes {
		nodetest.Stop(b, n)
	}
	return z
}

// copy returns the id and the match file of world i, given the file of world 0. Package durable has the format.
func (z sleeper) copy(file []byte, i int) (id string, _ []byte) {
	const magic, head = 8, 13
	id = names.NewID(names.Prefix(z.def, sleeperName(i)))
	file = bytes.ReplaceAll(file, []byte(z.id), []byte(id))
	file = bytes.ReplaceAll(file, []byte(sleeperName(0)), []byte(sleeperName(i)))
	le, table := binary.LittleEndian, crc32.MakeTable(crc32.Castagnoli)
	for block := file[magic:]; len(block) > 0; block = block[head+le.Uint32(block):] {
		le.PutUint32(block[5:], crc32.Checksum(block[head:head+le.Uint32(block)], table))
		le.PutUint32(block[9:], crc32.Checksum(block[:9], table))
	}
	return id, file
}

func copyFiles(b *testing.B, data string, z sleeper, count int) {
	path := func(id string) string { return filepath.Join(data, "matches", id+".match") }
	first, err := os.ReadFile(path(z.id))
	for i := 1; i < count && err == nil; i++ {
		id, file := z.copy(first, i)
		err = os.WriteFile(path(id), file, 0o600)
	}
	if err != nil {
		b.Fatal(err)
	}
}

func copyRows(b *testing.B, store string, z sleeper, count int) {
	db, err := sql.Open("pgx", store)
	if err != nil {
		b.Fatal(err)
	}
	defer db.Close()
	var first []byte
	if err := db.QueryRow(`SELECT state FROM overtime_matches`).Scan(&first); err != nil {
		b.Fatal(err)
	}
	for batch := range slices.Chunk(rand.Perm(count-1), 1000) {
		var ids, prefixes, worlds []string
		var files [][]byte
		for _, i := range batch {
			id, file := z.copy(first, i+1)
			ids, prefixes = append(ids, id), append(prefixes, names.PrefixOf(id))
			worlds, files = append(worlds, sleeperName(i+1)), append(files, file)
		}
		if _, err := db.Exec(`INSERT INTO overtime_matches
			(id, prefix, name, state, summary, game, region, version, generation, term, tick, status, due)
			SELECT c.*, replace(replace(summary, m.id, c.id), m.name, c.name), game, region, version, generation, term,
				tick, status, due
			FROM overtime_matches m, unnest($2::text[], $3::text[], $4::text[], $5::bytea[]) c(id, prefix, name, state)
			WHERE m.id = $1`, z.id, ids, prefixes, worlds, files); err != nil {
			b.Fatal(err)
		}
	}
	storetest.Exec(b, store, `VACUUM ANALYZE overtime_matches`) // autovacuum would do it during the measurement
}
