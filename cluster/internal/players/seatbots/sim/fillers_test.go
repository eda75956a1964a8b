package sim

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
)

// pitch is a game of two against two, which puts newcomers into the smaller team.
type pitch struct {
	Ticks int32 `show:"all"`
	Teams map[uint32]uint32
	Order order
}

// order is a command that any player may send.
type order struct {
	Bots          int
	Team          uint32 // of the sender, unless it is 0
	Locks, Panics bool
}

// casual is a server of that game with --bots 3.
type casual struct {
	*simtest.World
	thoughts atomic.Int64 // frames of all bots
}

func (c *casual) configure(cfg *cluster.Config) {
	cfg.Bots, cfg.SeatHold, cfg.EmptyAfter = 3, seatHold, 5*time.Second
	cfg.Games = []game.Def{structs.Rules[pitch]{
		Def:   game.Def{Name: "pitch", Version: 1, Seats: 4, Watchable: true},
		Start: func(m *pitch, _ game.Setup) error { m.Teams = map[uint32]uint32{}; return nil },
		Join: func(m *pitch, t *structs.Tick, p game.Player) {
			var sizes [3]int
			for _, team := range m.Teams {
				sizes[team]++
			}
			if m.Teams[p.Number] = 1; sizes[2] < sizes[1] {
				m.Teams[p.Number] = 2
			}
			t.SetTeam(p.Number, m.Teams[p.Number])
			if len(m.Teams) > 4 {
				c.T.Errorf("the game has %d players", len(m.Teams))
			}
		},
		Leave: func(m *pitch, _ *structs.Tick, number uint32) { delete(m.Teams, number) },
		Commands: []structs.Handler[pitch]{
			structs.Command("order", func(m *pitch, t *structs.Tick, from uint32, o order) error {
				m.Order = o
				if o.Team != 0 {
					m.Teams[from] = o.Team
					t.SetTeam(from, o.Team)
				}
				t.Lock(o.Locks)
				return nil
			}),
		},
		Step: func(m *pitch, _ *structs.Tick) { m.Ticks++ },
		Bot:  func(*pitch, *structs.Bot) { c.thoughts.Add(1) },
		Bots: func(m *pitch) int {
			if m.Order.Panics {
				panic("on order")
			}
			return m.Order.Bots
		},
	}.Game()}
}

type object = map[string]any

type person struct {
	*client.Client
	Match            string `json:"match_id"`
	URL, Token, Code string
	quit             func() // closes the connection
	sender           sender
}

// sender sends the test's commands, which only a client's Handler may do.
type sender struct {
	client.Nop
	commands chan string
	errors   chan error
}

func (s sender) Frame(c *client.Client, _ uint32) {
	select {
	case text := <-s.commands:
		s.errors <- c.Command([]byte(text))
	default:
	}
}

// enter asks the player API for a place, and connects there.
func (c *casual) enter(name, route string, request object) *person {
	c.T.Helper()
	who, ready := new(person), make(chan error)
	who.sender = sender{commands: make(chan string), errors: make(chan error)}
	connect := func(p *simtest.Player) error {
		body, _ := json.Marshal(request)
		web := http.Client{Transport: &http.Transport{DialContext: p.Machine.Dial, DisableKeepAlives: true}}
		answer, err := web.Post(c.Alive()[0].URL()+"/v1/"+route, "application/json", bytes.NewReader(body))
		if err != nil {
			return err
		}
		defer answer.Body.Close()
		if err := json.NewDecoder(answer.Body).Decode(who); err != nil || who.Token == "" {
			return fmt.Errorf("%s: %s, %v", route, answer.Status, err)
		}
		p.Match = &simtest.Match{ID: who.Match}
		who.Client, err = client.New(client.Config{
			URL: who.URL, Token: who.Token, Handler: who.sender, Dial: p.Machine.Dial, Locate: p.Locate,
		})
		return err
	}
	quit := c.Spawn(name, func(ctx context.Context, p *simtest.Player) {
		err := connect(p)
		if ready <- err; err == nil {
			_ = who.Run(ctx)
		}
	}).Cancel
	if err := <-ready; err != nil {
		c.T.Fatal(name, ": ", err)
	}
	who.quit = quit
	return who
}

func (c *casual) order(p *person, text string) {
	c.T.Helper()
	select {
	case p.sender.commands <- "order " + text:
	case <-time.After(10 * time.Second):
		c.T.Fatal("the client gets no frames")
	}
	if err := <-p.sender.errors; err != nil {
		c.T.Fatal(err)
	}
}

func (c *casual) owner(p *person) *simtest.Node { return ownerOf(c.World, p.Match) }

func (c *casual) hosted(p *person) *host.Match { return c.owner(p).Host.Get(p.Match) }

// want lets things settle, and checks the teams of a person's match. P is a person, b a bot, and - a held seat.
func (c *casual) want(p *person, want string) {
	c.T.Helper()
	time.Sleep(12 * time.Second)
	var teams [3]string
	for _, x := range c.hosted(p).Info().Roster {
		switch {
		case !x.Online:
			teams[x.Team] += "-"
		case x.Bot:
			teams[x.Team] += "b"
		default:
			teams[x.Team] = "P" + teams[x.Team]
		}
	}
	if got := teams[1] + " " + teams[2]; got != want {
		c.T.Fatalf("the teams are %q, want %q", got, want)
	}
}

func (c *casual) wantThinking(want bool) {
	c.T.Helper()
	before := c.thoughts.Load()
	time.Sleep(3 * time.Second)
	if frames := c.thoughts.Load() - before; frames > 0 != want {
		c.T.Fatalf("bots have played %d frames in 3 s", frames)
	}
}

func TestSimBotsGiveWayInQuickplay(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 2, func(w *simtest.World) {
		c := &casual{World: w}
		w.Change = c.configure
		w.Grow(4)
		c.wantThinking(false)
		ada := c.enter("ada", "quickplay", object{})
		c.want(ada, "Pb bb")
		c.enter("bob", "quickplay", object{})
		c.want(ada, "Pb Pb")
		entered := c.hosted(ada).Info().Entered
		w.Stop(c.owner(ada), simtest.Grace)
		c.want(ada, "Pb Pb")
		w.Kill(c.owner(ada))
		c.want(ada, "Pb Pb")
		c.wantThinking(true)
		if c.hosted(ada).Info().Entered != entered {
			w.Fail("the bots have not kept their seats")
		}
		cy, dan := c.enter("cy", "quickplay", object{}), c.enter("dan", "join", object{"match_id": ada.Match})
		eve := c.enter("eve", "quickplay", object{})
		c.want(ada, "PP PP")
		c.want(eve, "Pb bb")
		cy.Leave()
		dan.Leave()
		eve.Leave()
		c.want(ada, "Pb Pb")
		if c.owner(eve) != nil {
			w.Fail("bots keep a match running")
		}
	})
}

func TestSimBotsPlayOnlyForPeople(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		c := &casual{World: w.World}
		w.Adjust = c.configure
		w.Boot("")
		other := c.enter("other", "quickplay", object{"bot": true})
		c.want(other, "b ")
		ada := c.enter("ada", "quickplay", object{})
		c.want(ada, "bb Pb")
		other.Leave()
		c.enter("watcher", "watch", object{"match_id": ada.Match})
		c.want(ada, "bb Pb")
		ada.quit()
		c.want(ada, "-- --")
		c.wantThinking(false)
		c.enter("bob", "join", object{"match_id": ada.Match})
		c.want(ada, "Pb -b")
		c.wantThinking(true)
	})
}

func TestSimTheBotThatLeavesTellsNoSecretTeam(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		c := &casual{World: w.World}
		w.Adjust = func(cfg *cluster.Config) {
			c.configure(cfg)
			cfg.Games[0].SecretTeams = true
		}
		w.Boot("")
		ada := c.enter("ada", "rooms", object{})
		c.want(ada, "P ")
		bob := c.enter("bob", "join", object{"code": ada.Code})
		c.order(bob, `{"bots": 2}`)
		c.want(ada, "Pb Pb")
		c.order(bob, `{"bots": 1, "team": 1}`)
		c.want(ada, "PPb ") // the latest has left, not the one of the largest team
		c.order(bob, `{"bots": 2}`)
		c.want(ada, "PPb b")
		c.enter("cy", "join", object{"code": ada.Code})
		c.want(ada, "PPb P")
	})
}

func TestSimRoomHasTheBotsThatItsGameWants(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		c := &casual{World: w.World}
		w.Adjust = c.configure
		w.Boot("")
		ada := c.enter("ada", "rooms", object{})
		c.want(ada, "P ")
		c.order(ada, `{"bots": 1000}`)
		c.want(ada, "Pb bb")
		bob := c.enter("bob", "join", object{"code": ada.Code})
		c.want(ada, "Pb Pb")
		c.order(ada, `{"bots": 3, "locks": true}`)
		c.want(ada, "Pb Pb")
		bob.Leave()
		c.want(ada, "Pb b")
		w.Boot(w.Crash(c.owner(ada))[0])
		c.want(ada, "Pb b")
		c.wantThinking(true)
		c.order(ada, `{"bots": 1}`)
		c.want(ada, "P b")
		kicked := c.hosted(ada).Info().Roster[1].ID
		if err := c.hosted(ada).Kick(kicked, "out"); err != nil {
			w.T.Fatal(err)
		}
		if c.want(ada, "P b"); c.hosted(ada).Info().Seated(kicked) {
			w.Fail("the kicked bot is back")
		}
		c.order(ada, `{"bots": -1}`)
		c.want(ada, "P ")
		c.order(ada, `{"bots": 1, "panics": true}`)
		c.want(ada, "P ")
	})
}

func TestSimBotsGiveTheirRoomToPlayersInLine(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		c := &casual{World: w.World}
		w.Adjust = func(cfg *cluster.Config) {
			c.configure(cfg)
			cfg.MaxPlayers = 4
		}
		w.Boot("")
		ada := c.enter("ada", "quickplay", object{})
		c.want(ada, "Pb bb")
		bob := c.enter("bob", "rooms?line=new&wait=30s", object{"seats": 1})
		c.want(bob, "P ")
		bob.Leave()
		c.want(ada, "Pb bb")
		c.enter("cy", "quickplay?line=new&wait=30s", object{})
		c.want(ada, "Pb Pb")
	})
}

func TestSimEveryMatchGetsItsBots(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		c := &casual{World: w.World}
		w.Adjust = c.configure
		w.Boot("")
		ada := c.enter("ada", "quickplay", object{})
		c.want(ada, "Pb bb")
		c.order(ada, `{"locks": true}`)
		c.want(ada, "Pb bb")
		c.want(c.enter("bob", "quickplay", object{}), "Pb bb")
	})
}
