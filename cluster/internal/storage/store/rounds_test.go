package store

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
)

// This file also compiles in v0.3.0, where .ci/storebench runs it for comparison.

// ratedRound returns what a round of a queue writes by default, for some of 1,000 players.
func ratedRound(number, players int) *Result {
	r := &Result{Match: fmt.Sprint("m", number), Round: 1, Names: map[string]string{}, Queue: "ranked"}
	for i := range players {
		id := fmt.Sprint("p", (number*players+i)%1000)
		r.Names[id] = "Player " + id
		r.Scores = append(r.Scores, Score{Board: "arena", Player: id, Points: int64(number * i % 97), Best: true})
		r.Teams = append(r.Teams, Team{Players: []string{id}, Rank: i})
	}
	return r
}

func BenchmarkRounds(b *testing.B) {
	for _, db := range []struct {
		name    string
		address func(testing.TB) string
	}{{"sqlite", storetest.SQLite}, {"postgres", storetest.Postgres}} {
		for _, load := range []struct{ players, writers int }{{2, 1}, {2, 4}, {8, 4}} {
			b.Run(fmt.Sprintf("%s/players=%d/writers=%d", db.name, load.players, load.writers), func(b *testing.B) {
				s := open(b, db.address(b))
				check(b, s.Ping(b.Context()))
				var next atomic.Int64
				var writers sync.WaitGroup
				b.ResetTimer()
				for range load.writers {
					writers.Go(func() {
						for n := int(next.Add(1)); n <= b.N; n = int(next.Add(1)) {
							if err := s.Apply(b.Context(), ratedRound(n, load.players)); err != nil {
								b.Error(err)
							}
						}
					})
				}
				writers.Wait()
				b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "rounds/s")
			})
		}
	}
}
