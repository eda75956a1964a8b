package sim

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
)

const seatHold = 2 * time.Minute

type court struct {
	Ticks int32 `show:"all"`
}

// brain presses one button, but panics in its first frame.
type brain struct{ started bool }

func (b *brain) Think(game.View, uint32) game.Input {
	if !b.started {
		b.started = true
		panic("not yet")
	}
	return game.Input{Buttons: 5}
}

// doubles is a match of Ada and three bots, whose nodes, door and lock let nobody else in.
type doubles struct {
	*simtest.World
	match string
	ada   *client.Client
	quit  func() // closes her connection

	pressed sync.Map // the seats from which the brain's input has arrived
}

func (d *doubles) configure(c *cluster.Config) {
	def := structs.Rules[court]{
		Def: game.Def{Name: "court", Version: 1, Seats: 4},
		Step: func(m *court, t *structs.Tick) {
			m.Ticks++
			if m.Ticks == 1 {
				t.Lock(true)
			}
			for _, p := range t.Players {
				if in, _ := t.Tick.Input(p.Number); p.Bot && in.Buttons == 5 {
					d.pressed.Store(fmt.Sprint(p.ID, " ", p.Number, " ", p.Team), true)
				}
			}
		},
		Door: func(_ *court, v game.Visitor) error {
			if v.ID != "ada" {
				return errors.New("members only")
			}
			return nil
		},
	}.Game()
	def.Brain = func(game.BrainSetup) game.Brain { return new(brain) }
	c.Games, c.NoGuests, c.SeatHold, c.EmptyAfter = []game.Def{def}, true, seatHold, 5*time.Second
	c.OnAuth = func(context.Context, *cluster.Visit) error { return errors.New("members only") }
	c.Queues = filepath.Join(d.T.TempDir(), "queues.json")
	rules := `{"queues": {"doubles": {"size": 4, "teams": 2, "bots_after": "1s"}}}`
	if err := os.WriteFile(c.Queues, []byte(rules), 0o600); err != nil {
		d.T.Fatal(err)
	}
}

// start queues Ada, and returns the seats of the bots once they play.
func (d *doubles) start() []string {
	ticket := d.Operate(http.StatusCreated, "POST", "/v1/tickets",
		map[string]any{"queue": "doubles", "players": []any{map[string]any{"id": "ada"}}})
	ticket = d.Operate(http.StatusOK, "GET", fmt.Sprint("/v1/tickets/", ticket["ticket_id"], "?wait=30s"), nil)
	place, ok := ticket["assignment"].(map[string]any)
	if !ok {
		d.T.Fatalf("no match: %v", ticket)
	}
	d.match = place["match_id"].(string)
	time.Sleep(3 * time.Second)
	if d.hosted().Info().Taken > 0 {
		d.Fail("the bots have begun without Ada")
	}
	ready := make(chan error)
	d.quit = d.Spawn("ada", func(ctx context.Context, p *simtest.Player) {
		var err error
		p.Match = &simtest.Match{ID: d.match}
		d.ada, err = client.New(client.Config{
			URL: place["url"].(string), Token: place["tokens"].(map[string]any)["ada"].(string), Handler: client.Nop{},
			Dial: p.Machine.Dial, Locate: p.Locate, TLS: &tls.Config{InsecureSkipVerify: true},
		})
		ready <- err
		if err == nil {
			_ = d.ada.Run(ctx)
		}
	}).Cancel
	if err := <-ready; err != nil {
		d.T.Fatal(err)
	}
	seats := d.playing(3)
	lineup := d.hosted().Info().Lineup
	for _, e := range lineup {
		if first := lineup.Find("ada").Came; e.Bot && e.Came <= first {
			d.Fail("%s came in tick %d, and Ada in %d", e.Name, e.Came, first)
		}
	}
	return seats
}

func (d *doubles) owner() *simtest.Node { return ownerOf(d.World, d.match) }

func ownerOf(w *simtest.World, match string) *simtest.Node {
	for _, n := range w.Alive() {
		if n.Host.Get(match) != nil {
			return n
		}
	}
	return nil
}

func (d *doubles) hosted() *host.Match { return d.owner().Host.Get(d.match) }

// playing lets things settle, and returns the seats that bots then play.
func (d *doubles) playing(want int) (seats []string) {
	d.T.Helper()
	time.Sleep(12 * time.Second)
	d.pressed.Clear()
	time.Sleep(2 * time.Second)
	for seat := range d.pressed.Range {
		seats = append(seats, seat.(string))
	}
	if len(seats) != want {
		d.T.Fatalf("bots play %q, want %d", seats, want)
	}
	slices.Sort(seats)
	return seats
}

func (d *doubles) wantSeats(after string, want []string) {
	d.T.Helper()
	if got := d.playing(len(want)); !slices.Equal(got, want) {
		d.Fail("after %s, bots play %q, want %q", after, got, want)
	}
}

func (d *doubles) wantEnd(within time.Duration) {
	d.T.Helper()
	if !d.Eventually(within, func() bool { return d.owner() == nil }) {
		d.Fail("the match still runs %v after Ada has gone", within)
	}
}

func TestSimBotsFollowTheirMatch(t *testing.T) {
	simtest.Seeds(t, 2, func(w *simtest.World) {
		d := &doubles{World: w}
		w.Change = d.configure
		w.Grow(4)
		seats := d.start()
		w.Stop(d.owner(), simtest.Grace)
		d.wantSeats("a migration", seats)
		w.Kill(d.owner())
		d.wantSeats("a failover", seats)
		d.ada.Leave()
		d.wantEnd(15 * time.Second)
	})
}

func TestSimBotsContinueAfterRestart(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.SingleNode(t, 2, func(w *simtest.DiskWorld) {
		d := &doubles{World: w.World}
		w.Adjust = d.configure
		w.Boot("")
		seats := d.start()
		w.Boot(w.ShutDown(0, d.owner())[0])
		d.wantSeats("a restart", seats)
		w.Boot(w.Crash(d.owner())[0])
		d.wantSeats("a crash", seats)
		d.quit()
		d.wantSeats("a lost connection", seats)
		d.wantEnd(seatHold)
	})
}

func TestSimBotsPlayOverTLSUntilKicked(t *testing.T) {
	cert, key, _ := nodetest.WriteCertificate(t)
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		d := &doubles{World: w.World}
		w.Adjust = func(c *cluster.Config) {
			d.configure(c)
			c.TLSCert, c.TLSKey = cert, key
		}
		w.Boot("")
		seats := d.start()
		teams := map[uint32]int{}
		for _, p := range d.hosted().Info().Roster {
			teams[p.Team]++
		}
		if teams[1] != 2 || teams[2] != 2 {
			w.Fail("the teams have %v players", teams)
		}
		id, _, _ := strings.Cut(seats[0], " ")
		if err := d.hosted().Kick(id, "out"); err != nil {
			w.T.Fatal(err)
		}
		d.wantSeats("a kick", seats[1:])
	})
}
