// Package sim checks on whole nodes that nothing stays in memory after its use.
package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	_ "github.com/overtime-server/overtime/cluster/internal/storage/store/storetest" // the drivers
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
)

const (
	freeWithin   = 90 * time.Second // for objects, including the timeouts that end them
	forgetWithin = 15 * time.Minute // for ids, which answer late requests
)

var (
	connectionTypes = []string{"netcode.session", "netcode.Conn"}
	matchTypes      = append([]string{"host.Match", "loop.Match", "loop.Core", "netcode.Match"}, connectionTypes...)
)

// parlor is a game that ends or fails on command.
type parlor struct {
	Broken bool `show:"all"`
}

func parlorGame() game.Def {
	return structs.Rules[parlor]{
		Def: game.Def{Name: "parlor", Version: 1, Hz: 5, Seats: 2, SeatHold: 10, Exact: true, Saves: true,
			Worlds: true, Named: func(string) ([]byte, error) { return nil, nil }},
		Step: func(m *parlor, t *structs.Tick) {
			if m.Broken && len(t.Events) == 0 {
				panic("broken")
			}
		},
		Commands: []structs.Handler[parlor]{
			structs.Command("finish", func(_ *parlor, t *structs.Tick, player uint32, _ struct{}) error {
				t.Save(player, []byte("won"))
				t.Finish(true)
				return nil
			}),
			structs.Command("break", func(m *parlor, _ *structs.Tick, _ uint32, _ struct{}) error {
				m.Broken = true
				return nil
			}),
		},
		Result: true,
	}.Game()
}

const queues = `{"queues": {"duel": {"size": 2, "timeout": "30s"},
	"checked": {"size": 2, "timeout": "30s", "ready_check": "10s"}}}`

// scene is a durable single node or a cluster, with a store, a webhook and recordings.
type scene struct {
	*simtest.RealmWorld

	// set by play
	match            string
	owner            *simtest.Node
	standby, witness *simtest.Node // nil on a single node
	player           *simtest.Player
	session          *client.Session
}

func runScene(t *testing.T, name string, nodes int, f func(s *scene)) {
	t.Run(fmt.Sprint(name, " on ", nodes), func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "queues.json")
		if err := os.WriteFile(file, []byte(queues), 0o600); err != nil {
			t.Fatal(err)
		}
		simtest.Run(t, 1, func(sim *simtest.World) {
			s := &scene{RealmWorld: sim.OpenRealm(nodes == 1, false)}
			adjust := s.Adjust
			s.Adjust = func(c *cluster.Config) {
				adjust(c)
				c.Games, c.Queues, c.Durable, c.Record = []game.Def{parlorGame()}, file, s.Single, t.TempDir()
				c.SeatHold = 10 * time.Second
			}
			s.Grow(nodes)
			time.Sleep(5 * time.Second)
			f(s)
		})
	})
}

func (s *scene) call(method, path, body string) map[string]any {
	status, got := s.Call(s.Alive()[0], method, path, "", body)
	if status >= http.StatusMultipleChoices {
		s.T.Fatalf("%s %s: %d %v", method, path, status, got)
	}
	return got
}

// play creates a match, and lets ann play in it.
func (s *scene) play(spec string) {
	s.match = s.call("POST", "/v1/matches", spec)["match_id"].(string)
	s.owner = s.Hosts(&simtest.Match{ID: s.match})[0]
	s.player, s.session = s.connect("ann")
	p, _ := s.owner.Host.Get(s.match).Protection()
	s.standby, s.witness = s.ByID(p.Standby), s.ByID(p.Witness)
}

func (s *scene) connect(id string) (*simtest.Player, *client.Session) {
	signed := s.call("POST", "/v1/matches/"+s.match+"/tokens", fmt.Sprintf(`{"players":[{"id":%q}]}`, id))
	p := s.Spawn(id, func(context.Context, *simtest.Player) {})
	session, err := client.PlayConfig(s.T.Context(), client.Config{
		URL: s.owner.PlayURL(), Token: signed["tokens"].(map[string]any)[id].(string), Dial: p.Machine.Dial,
	})
	if err != nil {
		s.T.Fatal(err)
	}
	s.T.Cleanup(session.Close)
	time.Sleep(2 * time.Second)
	return p, session
}

func (s *scene) command(name string) {
	if err := s.session.Command([]byte(name)); err != nil {
		s.T.Fatal(err)
	}
}

func (s *scene) drain(n *simtest.Node) { s.call("POST", "/v1/nodes/"+n.ID+"/drain", "") }

// awaitExit waits until the match has left its owner in a certain way, after a cause.
func (s *scene) awaitExit(want host.Exit, cause func(s *scene)) {
	m := s.owner.Host.Get(s.match)
	cause(s)
	if !s.Eventually(5*time.Minute, func() bool { return m.Exit() != host.Running }) || m.Exit() != want {
		s.Fail("the match is %v, want %v", m.Exit(), want)
	}
}

// The exit Parked is missing, because the process ends with it.
func TestSimMatchesAreCollected(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	const world = `{"name":"home"}`
	leave := func(e host.Exit) func(*scene) { return func(s *scene) { s.owner.Host.Get(s.match).Leave(e) } }
	for _, c := range []struct {
		name, spec string
		nodes      []int
		exit       host.Exit
		cause      func(s *scene)
	}{
		{"finished", `{}`, []int{1, 3}, host.Ended, func(s *scene) { s.command("finish") }},
		{"deleted", `{}`, []int{1, 3}, host.Ended, func(s *scene) { s.call("DELETE", "/v1/matches/"+s.match, "") }},
		{"abandoned", `{}`, []int{1, 3}, host.Ended, func(s *scene) { s.session.Close() }},
		{"failed", `{}`, []int{1, 3}, host.Ended, func(s *scene) { s.command("break") }},
		{"asleep", world, []int{1, 3}, host.Asleep, func(s *scene) { s.session.Leave() }},
		{"failed world", world, []int{1, 3}, host.Failed, func(s *scene) { s.command("break") }},
		{"fenced", world, []int{3}, host.Fenced, leave(host.Fenced)},
		{"relocated", world, []int{3}, host.Relocated, leave(host.Relocated)},
		{"migrated", `{}`, []int{4}, host.Migrated, func(s *scene) { s.drain(s.owner) }},
		{"outvoted", `{}`, []int{3}, host.Outvoted, func(s *scene) {
			s.Partition(s.owner.ID)
			s.Endure(3 * time.Second)
			s.Net.Heal()
		}},
		{"given up", `{}`, []int{3}, host.GivenUp, func(s *scene) { s.Partition(s.owner.ID) }},
		{"lost", `{}`, []int{3}, host.Lost, leave(host.Lost)},
	} {
		for _, nodes := range c.nodes {
			runScene(t, c.name, nodes, func(s *scene) {
				s.play(c.spec)
				onOwner := watchObjects(s.World, []*simtest.Node{s.owner}, matchTypes...)
				everywhere := watchObjects(s.World, s.Alive(), "loop.Core")
				s.awaitExit(c.exit, c.cause)
				s.Net.Heal()
				onOwner(freeWithin)
				s.session.Close()
				s.Call(s.owner, "DELETE", "/v1/matches/"+s.match, "", "") // unless it is over already
				everywhere(freeWithin)
				s.wantMatchForgotten()
			})
		}
	}
}

// wantMatchForgotten allows the match's id only in places that have another bound than forgetWithin.
func (s *scene) wantMatchForgotten() {
	wantForgotten(s.World, s.match,
		"results.Store.recent",     // a fixed number of results
		"results.file.diagnosed",   // a pointer into them
		"durable.historian.turns",  // for an hour
		"storage.Sleep.failed",     // until the next failure
		"folder.Store.endedWorlds", // until the history expires
		"inquiry.roster.passed",    // a fixed number of matches
		"guard.Book.tombs",         // this and the following are swept when entries are added
		"scheduler.Scheduler.held",
		"scheduler.arrivals.at",
	)
}

func TestSimStandbysAreCollected(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for name, end := range map[string]func(s *scene){
		"drained": func(s *scene) { s.drain(s.standby) },
		"replaced": func(s *scene) {
			s.Partition(s.standby.ID)
			s.Endure(20 * time.Second)
			s.Net.Heal()
		},
		"promoted": func(s *scene) { s.Kill(s.owner) },
		"without a quorum": func(s *scene) {
			s.Kill(s.owner)
			s.Kill(s.witness)
			s.Endure(3 * time.Minute)
		},
	} {
		runScene(t, name, 5, func(s *scene) {
			s.play(`{}`)
			wantCollected := watchObjects(s.World, []*simtest.Node{s.standby}, "replica.Standby")
			end(s)
			wantCollected(freeWithin)
			s.session.Close()
			s.wantMatchForgotten()
		})
	}
}

// The match goes on with another player. Connections that end with their match are checked with it.
func TestSimConnectionsAreCollected(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for name, end := range map[string]func(s *scene){
		"left":      func(s *scene) { s.session.Leave() },
		"closed":    func(s *scene) { s.session.Close() },
		"reset":     func(s *scene) { s.player.Machine.Kill() },
		"timed out": func(s *scene) { s.player.Machine.Isolate() },
		"replaced":  func(s *scene) { s.connect("ann") },
		"kicked":    func(s *scene) { s.call("POST", "/v1/matches/"+s.match+"/kick", `{"player":"ann"}`) },
		"banned":    func(s *scene) { s.call("POST", "/v1/players/ann/ban", `{"reason":"cheating"}`) },
		"deleted":   func(s *scene) { s.call("DELETE", "/v1/players/ann", "") },
	} {
		runScene(t, name, 1, func(s *scene) {
			s.play(`{}`)
			wantCollected := watchObjects(s.World, s.Alive(), connectionTypes...)
			s.connect("bob")
			end(s)
			wantCollected(freeWithin)
			if s.Awake() != 1 {
				s.Fail("the match has not gone on")
			}
		})
	}
}

func TestSimUnadmittedConnectionsAreCollected(t *testing.T) {
	for name, hello := range map[string]string{"silent": "", "malformed": "\x82\x81\x00\x00\x00\x00?"} {
		runScene(t, name, 1, func(s *scene) {
			conn, err := s.Net.Host("client").Dial(s.T.Context(), "tcp", s.Alive()[0].Machine.Addr(8080))
			if err != nil {
				s.T.Fatal(err)
			}
			defer conn.Close()
			fmt.Fprint(conn, "GET /v1/play HTTP/1.1\r\nHost: node\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"+
				"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n"+
				"Sec-WebSocket-Protocol: overtime.v1\r\n\r\n")
			time.Sleep(time.Second)
			wantCollected := watchObjects(s.World, s.Alive(), connectionTypes...)
			fmt.Fprint(conn, hello)
			wantCollected(freeWithin)
		})
	}
}

func (s *scene) ticket(queue, player string) string {
	body := fmt.Sprintf(`{"queue":%q,"can_accept":true,"players":[{"id":%q}]}`, queue, player)
	id := s.Operate(http.StatusCreated, "POST", "/v1/tickets", json.RawMessage(body))["ticket_id"].(string)
	time.Sleep(2 * time.Second)
	return id
}

func TestSimTicketsAreCollected(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, c := range []struct {
		name, queue string
		end         func(s *scene, ticket string)
	}{
		{"assigned", "duel", func(s *scene, _ string) { s.ticket("duel", "bob") }},
		{"cancelled", "duel", func(s *scene, id string) { s.call("DELETE", "/v1/tickets/"+id, "") }},
		{"expired", "duel", func(*scene, string) {}},
		{"player deleted", "duel", func(s *scene, _ string) { s.call("DELETE", "/v1/players/ann", "") }},
		{"not accepted", "checked", func(s *scene, _ string) { s.ticket("checked", "bob") }},
		{"declined", "checked", func(s *scene, id string) {
			s.ticket("checked", "bob")
			s.call("POST", "/v1/tickets/"+id+"/decline", "")
		}},
	} {
		for _, nodes := range []int{1, 3} {
			runScene(t, c.name, nodes, func(s *scene) {
				id := s.ticket(c.queue, "ann")
				wantCollected := watchObjects(s.World, s.Alive(), "lobby.Ticket", "matchmaker.ticket")
				c.end(s, id)
				wantCollected(forgetWithin)
				wantForgotten(s.World, id)
			})
		}
	}
}
