package cluster

import (
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game/journal"
)

// Stops, crashes and migrations leave matches in the format of the previous release, until the operator confirms the
// upgrade. They then keep the new one.
func TestFormatRisesOnlyWhenConfirmed(t *testing.T) {
	for _, size := range []int{1, 3} {
		simulate(t, 1, func(sim *simWorld) {
			w := &diskWorld{simWorld: sim, single: size == 1}
			for range size {
				w.boot("")
			}
			if size > 1 {
				w.grow(0)
			}
			w.create(w.alive()[0], 1)
			for _, step := range []struct {
				confirmed int
				want      journal.Format
			}{{0, journal.Default()}, {int(journal.Latest()), journal.Latest()}, {0, journal.Latest()}} {
				w.adjust = func(c *Config) { c.ConfirmFormat = step.confirmed }
				for range min(size, 2) { // in a cluster, a match may have moved only to nodes without the flag
					for _, n := range w.alive() {
						time.Sleep(2 * time.Second)
						w.boot(w.shutDown(0, n)[0])
					}
				}
				time.Sleep(2 * time.Second)
				w.checkAllPlay()
				n := w.hosts(w.matches[0])[0].Node
				got, shown := n.host.Get(w.matches[0].id).Header().Format, operator{n, n.host}.Counters().MatchFormat
				if got != step.want || shown != int(got) {
					w.fail("%d nodes, %d confirmed: format %d, shown as %d", size, step.confirmed, got, shown)
				}
			}
			w.checkHistories()
		})
	}
}

func TestUnknownFormatCannotBeConfirmed(t *testing.T) {
	_, err := Start(Config{Games: testGames(), ConfirmFormat: int(journal.Latest()) + 1})
	if err == nil || !strings.Contains(err.Error(), "--confirm-format") {
		t.Fatal(err)
	}
}
