package playerapi_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/token"
)

// onLevel shows the first byte of its static data as the score of team 9.
type onLevel struct {
	busyMatch
	level byte
}

func (m onLevel) Scores(s []game.Score) []game.Score {
	return append(s, game.Score{Team: 9, Points: int32(m.level)})
}

// release returns a version of a game that has its own level, of more bytes than fit a message between nodes.
func release(version uint32) []game.Def {
	def, level := visitsGame(), make([]byte, 5<<20)
	_, _ = rand.NewChaCha8([32]byte{}).Read(level)
	level[0] = byte(100 + version)
	def.Version, def.MinClient, def.Loads = version, version, []uint32{3 - version}
	def.Saves, def.Exact, def.Pinned, def.Hz = false, true, true, 10
	def.Static = func(game.Setup) []byte { return level }
	def.New = func(s game.Setup) (game.Match, error) {
		return onLevel{&unsaved{visits{map[uint32]int32{}}}, s.Static[0]}, nil
	}
	return []game.Def{def}
}

type unsaved struct{ visits }

func (*unsaved) Step(*game.Tick) {}

func (n node) playerOf(version uint32, name string) *client.Server {
	return &client.Server{URL: n.url, Name: name, ClientVersion: version}
}

// wantOldMatchBesideNewOnes checks a node of version 2, to which Ada's match of version 1 has come.
func wantOldMatchBesideNewOnes(t *testing.T, n node, ada *client.Server, match string) {
	t.Helper()
	ada.URL = n.url
	connect(t)(ada.Join(t.Context(), match))
	time.Sleep(2 * time.Second)
	next := connect(t)(n.playerOf(2, "Bob").Quickplay(t.Context(), "")).Match
	if next == match {
		t.Error("quickplay has sent a new client to the old level")
	}
	for id, level := range map[string]int{match: 101, next: 102} {
		got := n.operate(t, "GET", "/v1/matches/"+id, "")
		if !strings.Contains(got, fmt.Sprint(`"points":`, level)) || !strings.Contains(got, `"game_version":2`) {
			t.Errorf("want level %d under version 2: %s", level, got)
		}
	}
	_, err := n.playerOf(1, "Cy").Quickplay(t.Context(), "")
	wantProblem(t, err, "outdated", "")
	_, err = ada.Join(t.Context(), next)
	wantProblem(t, err, "outdated", "")
}

func TestPinnedMatchOutlastsARestartWithARelease(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		cfg := cluster.Config{Games: release(1), Data: t.TempDir(), Durable: true}
		n := start(t, cfg)
		ada := n.playerOf(1, "Ada")
		s := connect(t)(ada.Quickplay(t.Context(), ""))
		n.stop()
		s.disconnect() // or it would follow her next join to the new address, and take the seat back
		cfg.Games = release(2)
		start(t, cfg).stop()
		wantOldMatchBesideNewOnes(t, start(t, cfg), ada, s.Match)
	})
}

// fleet is a cluster whose nodes come and go.
type fleet struct {
	cfg   cluster.Config
	nodes []node
}

func (f *fleet) add(t *testing.T, count int, games []game.Def) {
	if f.cfg.SecretFile == "" {
		f.cfg.SecretFile, f.cfg.Gossip, f.cfg.Link = file(t, token.GenerateKey().Line()), "127.0.0.1:0", "127.0.0.1:0"
	}
	f.cfg.Games = games
	for range count {
		n := start(t, f.cfg)
		f.nodes, f.cfg.Join = append(f.nodes, n), []string{n.gossip}
		time.Sleep(10 * time.Second)
	}
}

func TestMatchesFinishOnDrainedNodesOfTheirVersion(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		var f fleet
		f.add(t, 3, release(1))
		n := f.nodes[0]
		var old struct{ Nodes []struct{ ID string } }
		check(t, json.Unmarshal([]byte(n.operate(t, "GET", "/v1/nodes", "")), &old))
		match := connect(t)(n.playerOf(1, "Ada").Quickplay(t.Context(), "")).Match
		next := release(2)
		next[0].Loads = nil
		f.add(t, 2, next)
		var drains sync.WaitGroup
		for _, x := range old.Nodes {
			drains.Go(func() { n.operate(t, "POST", "/v1/nodes/"+x.ID+"/drain", "") })
		}
		drains.Wait()
		time.Sleep(90 * time.Second)
		later := connect(t)(f.nodes[3].playerOf(2, "Bob").Quickplay(t.Context(), "")).Match
		for id, wanted := range map[string][]string{
			match: {`"game_version":1`, `"online":true`, `"protected":true`}, later: {`"game_version":2`},
		} {
			got := n.operate(t, "GET", "/v1/matches/"+id, "")
			if slices.ContainsFunc(wanted, func(s string) bool { return !strings.Contains(got, s) }) {
				t.Errorf("want %s in %s", wanted, got)
			}
		}
		n.operate(t, "DELETE", "/v1/matches/"+match, "")
	})
}

func TestPinnedMatchOutlastsARollingRelease(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		var f fleet
		f.add(t, 3, release(1))
		ada, next := f.nodes[0].playerOf(1, "Ada"), release(2)
		s := connect(t)(ada.Quickplay(t.Context(), ""))
		for i := range 6 { // also between nodes of which none has the old level
			f.nodes[i].stop()
			f.add(t, 1, next)
		}
		got := f.nodes[6].operate(t, "GET", "/v1/matches/"+s.Match, "")
		if !strings.Contains(got, `"online":true`) || !strings.Contains(got, `"protected":true`) {
			t.Errorf("want Ada in a protected match: %s", got)
		}
		wantOldMatchBesideNewOnes(t, f.nodes[6], ada, s.Match)
	})
}

func TestNobodyLosesRatingToARelease(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	for name, c := range map[string]struct {
		pinned     bool
		version    uint32 // of the server that raises the minimum from 1 to 2
		client     uint32 // with which Ada returns
		after      time.Duration
		wantReason string
	}{
		"she finishes with her client":  {true, 3, 1, 0, ""},
		"she has the new client":        {false, 3, 2, 0, ""},
		"she is locked out":             {false, 3, 1, 0, "update"},
		"she updates, and returns":      {false, 3, 2, 20 * time.Second, "update"},
		"only the minimum was released": {false, 2, 1, 0, "update"},
	} {
		t.Run(name, func(t *testing.T) {
			simtest.Loopback(t, func(t *testing.T) {
				def := visitsGame()
				def.Version, def.Loads, def.MinClient, def.Pinned = 2, []uint32{1}, 1, c.pinned
				cfg := cluster.Config{Games: []game.Def{def}, Data: t.TempDir(), Durable: true,
					Players: file(t, `{"queues": {"duel": {}}}`)}
				n := start(t, cfg)
				ada, bob := n.playerOf(1, "Ada"), n.playerOf(2, "Bobby")
				_, adaPlace := queue(t.Context(), ada, "duel", "")
				_, bobPlace := queue(t.Context(), bob, "duel", "")
				connect(t)(adaPlace())
				match := connect(t)(bobPlace()).Match
				time.Sleep(time.Minute)
				n.stop()

				def.Version, def.Loads, def.MinClient = c.version, []uint32{c.version - 1}, 2
				cfg.Games = []game.Def{def}
				n = start(t, cfg)
				ada.URL, bob.URL, ada.ClientVersion = n.url, n.url, c.client
				connect(t)(bob.Join(t.Context(), match))
				time.Sleep(c.after)
				if place, err := ada.Join(t.Context(), match); c.pinned || c.client == 2 {
					connect(t)(place, err)
				} else {
					wantProblem(t, err, "outdated", "")
				}
				time.Sleep(2 * time.Minute)
				n.event(t, match, "finish")
				for _, p := range []*client.Server{ada, bob} {
					x, err := p.Rating(t.Context(), match)
					if err != nil || x.Reason != c.wantReason || (x.State == "rated") != (c.wantReason == "") {
						t.Errorf("%s: %+v, %v", p.Name, x, err)
					}
				}
			})
		})
	}
}

func TestTicketFromBeforeAReleaseCostsNoRating(t *testing.T) {
	for minimum, want := range map[uint32]string{1: "no_show", 2: "update"} {
		simtest.Loopback(t, func(t *testing.T) {
			def := visitsGame()
			def.Version, def.MinClient = 2, 1
			cfg := cluster.Config{Games: []game.Def{def}, Data: t.TempDir(), Durable: true,
				Players: file(t, `{"queues": {"duel": {}}}`)}
			n := start(t, cfg)
			n.operate(t, "POST", "/v1/tickets", `{"queue": "duel", "players": [{"id": "ada", "skill": 1000}]}`)
			n.stop()
			def.MinClient = minimum
			cfg.Games = []game.Def{def}
			n = start(t, cfg)
			bob := n.playerOf(2, "Bob")
			match := connect(t)(bob.Queue(t.Context(), "duel", client.QueueOptions{})).Match
			time.Sleep(time.Minute)
			n.event(t, match, "finish")
			if x, err := bob.Rating(t.Context(), match); err != nil || x.Reason != want {
				t.Errorf("minimum %d: %+v, %v", minimum, x, err)
			}
		})
	}
}

func TestTicketFromBeforeAReleaseReplacesNoLeaver(t *testing.T) {
	for minimum, want := range map[uint32]bool{1: true, 2: false} {
		simtest.Loopback(t, func(t *testing.T) {
			def := visitsGame()
			def.Version, def.MinClient = 2, 1
			cfg := cluster.Config{Games: []game.Def{def}, Data: t.TempDir(), Durable: true,
				Players: file(t, `{"queues": {"duel": {}}}`),
				Queues:  file(t, `{"queues": {"duel": {"size": 2, "timeout": "1h"}}}`)}
			n := start(t, cfg)
			ada, bob := n.playerOf(2, "Ada"), n.playerOf(2, "Bobby")
			_, adaPlace := queue(t.Context(), ada, "duel", "")
			_, bobPlace := queue(t.Context(), bob, "duel", "")
			connect(t)(adaPlace())
			match := connect(t)(bobPlace()).Match
			n.operate(t, "POST", "/v1/tickets", `{"queue": "duel", "players": [{"id": "cy", "skill": 1000}]}`)
			n.stop()
			def.MinClient = minimum
			cfg.Games = []game.Def{def}
			n = start(t, cfg)
			bob.URL = n.url
			connect(t)(bob.Join(t.Context(), match))
			time.Sleep(3 * time.Minute) // Ada's seat expires
			if waiting := n.operate(t, "GET", "/v1/tickets?queue=duel", ""); strings.Contains(waiting, `"cy"`) == want {
				t.Errorf("minimum %d: want a replacement: %t; waiting: %s", minimum, want, waiting)
			}
		})
	}
}

func TestOldClientLearnsTheResultOfAPinnedMatch(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		def := visitsGame()
		def.Pinned = true
		cfg := cluster.Config{Games: []game.Def{def}, Data: t.TempDir(), SeatHold: time.Hour}
		n := start(t, cfg)
		ada, _, place := missedEnd(t, n)
		n.stop()
		def.MinClient = 1
		cfg.Games = []game.Def{def}
		ada.URL = start(t, cfg).url
		again, err := ada.Join(t.Context(), place.Match)
		check(t, err)
		wantResult(t, again)
	})
}
