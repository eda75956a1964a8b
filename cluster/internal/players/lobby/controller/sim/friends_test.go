package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// A crowd of hosts waits, and their friends come only after the seats of a new room are no longer kept.
func TestSimLateFriendsCompleteTheirGroups(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 1, func(w *simtest.World) {
		c := newCrowd(w, 100, func(c *cluster.Config) {
			c.MaxPlayers, c.Games[0].Seats = 16, 4
			c.AddressRate = 10_000
		})
		w.Grow(1)
		time.Sleep(5 * time.Second)
		var fans []*fan
		for i := range 20 {
			fans = append(fans, c.send(fmt.Sprint("gh", i), byRoom, time.Hour))
		}
		seated := map[*fan]bool{}
		opened, inside := map[string]time.Time{}, map[string]int{}
		for played, end := 0, time.Now().Add(8*time.Minute); played < 20; time.Sleep(time.Second) {
			if time.Now().After(end) {
				w.T.Fatalf("%d groups have played; the rooms have %v", played, inside)
			}
			for _, f := range fans {
				match := c.see(f).match
				if match == "" || seated[f] {
					continue
				}
				seated[f] = true
				w.TakeSeat(w.Nodes[0], match, f.ID)
				switch inside[match]++; inside[match] {
				case 1:
					opened[match] = time.Now()
				case 4:
					c.end(match)
					played++
				}
			}
			for match, at := range opened {
				if time.Since(at) > 35*time.Second {
					delete(opened, match)
					for range 3 {
						fans = append(fans, c.send(fmt.Sprint("gf", len(fans)), byID(match), time.Hour))
					}
				}
			}
		}
	})
}

// A game's maximum is not the size of a group: only a host who names a number has more than 16 seats kept.
func TestSimARoomKeepsWhatItsHostHasNamed(t *testing.T) {
	for seats, want := range map[int]int{0: 12, 50: 4} {
		simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
			c := newCrowd(w, 100, func(c *cluster.Config) {
				c.MaxPlayers, c.Games[0].Seats = 200, 50
				c.AddressRate = 10_000
			})
			w.Grow(1)
			time.Sleep(5 * time.Second)
			var rooms []string
			for i := range 20 {
				if got := c.once(fmt.Sprint("gh", i), way{byRoom.path, object{"seats": seats}}, ""); got.Match != "" {
					rooms = append(rooms, got.Match)
				}
				time.Sleep(200 * time.Millisecond)
			}
			if len(rooms) != want {
				w.T.Fatalf("with seats=%d, %d hosts have a room, want %d", seats, len(rooms), want)
			}
			c.send("waiter", byRoom, time.Hour)
			time.Sleep(3 * time.Second)
			group := 1
			for c.once(fmt.Sprint("gf", group), byID(rooms[0]), "?line=new&wait=0s").Match != "" {
				group++
			}
			if group != max(16, seats) {
				w.Fail("with seats=%d, a group of %d has passed the line", seats, group)
			}
		})
	}
}
