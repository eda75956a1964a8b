//go:build unix

package sim

import (
	"database/sql"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// meadow is a state of 1 MB that cannot be compressed. Each event of an operator changes 8 bytes of it.
type meadow struct {
	Changes uint32 `show:"all"`
	Soil    []byte
}

var meadowGame = structs.Rules[meadow]{
	Def: game.Def{Name: "meadow", Version: 1, Exact: true, Worlds: true,
		Named: func(string) ([]byte, error) { return nil, nil }},
	Start: func(m *meadow, _ game.Setup) error {
		m.Soil = make([]byte, 1<<20)
		_, err := rand.NewChaCha8([32]byte{}).Read(m.Soil)
		return err
	},
	Step: func(m *meadow, t *structs.Tick) {
		for _, e := range t.Events {
			if e.Kind == game.EventAdmin {
				at := t.Rand.IntN(len(m.Soil) - 8)
				for i := range 8 {
					m.Soil[at+i]++
				}
				m.Changes++
			}
		}
	},
}.Game()

// BenchmarkDatabaseLog reports how much PostgreSQL logs for a world of 1 MB with five small changes a second. With
// sync, each change asks for a checkpoint, as a call does. An iteration is one change.
func BenchmarkDatabaseLog(b *testing.B) {
	for _, sync := range []bool{true, false} {
		b.Run(fmt.Sprint("sync=", sync), func(b *testing.B) {
			address := storetest.Postgres(b)
			db, err := sql.Open("pgx", address)
			if err != nil {
				b.Fatal(err)
			}
			defer db.Close()
			logged := func() (bytes float64) {
				if err := db.QueryRow(`SELECT pg_current_wal_insert_lsn() - '0/0'`).Scan(&bytes); err != nil {
					b.Fatal(err)
				}
				return bytes
			}
			nodes := startPlazas(b, address, meadowGame)
			id := runPlaza(b, nodes, "meadow", "large")
			owner := nodetest.OwnerOf(nodes, id)
			nodetest.Eventually(b, "the first checkpoint is written", func() bool {
				m := nodetest.Inside(owner).Host.Get(id)
				return m.Sync() == nil && m.Synced() > 0
			})
			before, began := logged(), time.Now()
			for pace := time.Tick(time.Second / 5); b.Loop(); <-pace {
				m := nodetest.Inside(nodetest.OwnerOf(nodes, id)).Host.Get(id)
				err := m.Admin([]byte("change"))
				if err == nil && sync {
					err = m.Sync()
				}
				if err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric((logged()-before)/time.Since(began).Seconds(), "logged-B/s")
			b.ReportMetric(0, "ns/op")
		})
	}
}
