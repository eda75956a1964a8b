package cluster

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/directory"
	"github.com/overtime-server/overtime/cluster/member"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// plainRealm is the realm with named matches that do not last, and without saves.
func plainRealm() game.Def {
	rules := realmRules(false)
	rules.Def.Worlds, rules.Def.Saves, rules.Def.Seats = false, false, 120
	return rules.Game()
}

// crowd lets a hundred players ask random nodes for a name at once, and returns the one match that they get.
func (w *simWorld) crowd(spellings ...string) (match string) {
	w.t.Helper()
	var all sync.WaitGroup
	var mu sync.Mutex
	got := map[string]int{}
	for i := range 100 {
		n := w.anyNode(w.rng)
		all.Go(func() {
			place, err := w.enterAs(n.host, n, fmt.Sprint("g", i), "realm", spellings[i%len(spellings)])
			mu.Lock()
			defer mu.Unlock()
			if match = place.Match; err != nil {
				match = err.Error()
			}
			got[match]++
		})
	}
	if all.Wait(); len(got) != 1 || w.awake() != 1 {
		w.fail("%d matches run, and the players got %v", w.awake(), got)
	}
	return match
}

func TestSimACrowdMeetsUnderOneName(t *testing.T) {
	for _, lasts := range []bool{false, true} {
		seeds(t, 1, func(sim *simWorld) {
			w := sim.openRealm(false, false)
			rules := realmRules(false)
			if rules.Def.Seats = 120; lasts {
				w.games = []game.Def{rules.Game()}
			} else {
				w.games, w.store = []game.Def{plainRealm()}, "off"
			}
			w.grow(3)
			first := w.crowd("caf\u00e9", "cafe\u0301", " caf\u00e9\n")
			if !w.eventually(2*time.Minute, func() bool { return w.awake() == 0 }) {
				w.fail("the empty match still runs")
			}
			if second := w.crowd("caf\u00e9"); (second == first) != lasts {
				w.fail("lasts %v: the name led to %s, and then to %s", lasts, first, second)
			}
		})
	}
}

func (w *simWorld) wantRefusal(player, name, want string) {
	w.t.Helper()
	n := w.alive()[0]
	if _, err := w.enterAs(n.host, n, player, "realm", name); err == nil || !strings.Contains(err.Error(), want) {
		w.fail("entering %.20q: %v, want %q", name, err, want)
	}
}

func TestSimNamesAndWorldsAreBounded(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := sim.openRealm(false, false)
		adjust := w.adjust
		w.adjust = func(c *Config) { adjust(c); c.MaxWorlds, c.PlayerRate = 12, 10 }
		w.grow(3)
		w.wantRefusal("ga", "", "400: the name of the match is empty")
		w.wantRefusal("ga", "a\x00b", "400: the name of the match must be one line")
		w.wantRefusal("ga", strings.Repeat("é", 65), "400: the name of the match has 130 bytes")
		w.wantRefusal("ga", "-", "400: no such realm")
		n := w.alive()[0]
		for i := range 12 {
			if i == 10 {
				w.wantRefusal("g0", "eleventh", "429")
			}
			if _, err := w.enterAs(n.host, n, fmt.Sprint("g", i/10), "realm", fmt.Sprint("w", i)); err != nil {
				w.fail("world %d: %v", i, err)
			}
			time.Sleep(6 * time.Second)
		}
		w.wantRefusal("gb", "thirteenth", "503: the server has reached its limit of 12 worlds")
		w.stay("gb", "realm", "w0")
		id, _, _ := w.inspect("w0")
		if _, err := Invoke(context.Background(), n.Node, id, dispatch, game.Destination{Name: "far"}); err != nil {
			w.fail("dispatch: %v", err)
		}
		time.Sleep(5 * time.Second)
		if _, m, _ := w.inspect("w0"); m.Refunded != 1 || m.Vault != realmGold {
			w.fail("after a transfer to one world too many: %+v", m)
		}
		if status, got := w.call(n, "POST", "/v1/worlds/"+id+"/reset", "", ""); status != http.StatusCreated {
			w.fail("a reset at the limit: %d %v", status, got)
		}
	})
}

// Players wake no more worlds than they could create, and none by what anybody can compute.
func TestSimWakingIsBounded(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := sim.openRealm(false, false)
		adjust := w.adjust
		w.adjust = func(c *Config) { adjust(c); c.MaxMatches, c.AddressMatches = 2, 10 }
		w.grow(3)
		var ids []string
		for i := range 5 {
			ids = append(ids, w.found(fmt.Sprint("w", i), 1))
		}
		w.untilAllSleep()
		n := w.alive()[0]
		route := func(key string, want int) {
			c := http.Client{Transport: &http.Transport{DialContext: n.host.Dial, DisableKeepAlives: true}}
			resp, err := c.Get("http://" + n.host.Addr(8080) + "/v1/route?match=" + key)
			if err != nil || resp.Body.Close() != nil || resp.StatusCode != want {
				t.Fatalf("route of %s: %+v, %v; want %d", key, resp, err, want)
			}
		}
		route(ids[0][:directory.NamePrefix], http.StatusNotFound)
		for i := range 3 {
			w.stay(fmt.Sprint("g", i), "realm", fmt.Sprint("w", i))
		}
		w.wantRefusal("ga", "w3", "503: the server has reached its limit")
		route(ids[4], http.StatusServiceUnavailable)
		if status, got := w.call(n, "POST", "/v1/matches", "", "{}"); status != http.StatusCreated {
			w.fail("the backend has no room left: %d %v", status, got)
		}
	})
}

func TestSimNamesNeedNoDatabase(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w, chat := sim.openRealm(false, false), plainRealm()
		chat.Name = "chat"
		w.games = append(w.games, chat)
		w.grow(3)
		w.setDatabase(func() { w.outage = true })
		time.Sleep(5 * time.Second)
		w.stay("ga", "chat", "lobby")
	})
}

func TestSimNoWorldsBesideOldNodes(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := sim.openRealm(false, false)
		w.grow(2)
		adjust := w.adjust
		w.adjust = func(c *Config) {
			adjust(c)
			gossip := c.net.gossip
			c.net.gossip = func(m *member.Config) { gossip(m); m.Meta.Format = uint8(journal.Format4) }
		}
		w.grow(1)
		w.wantRefusal("ga", "north", "503: named matches and worlds cannot be created while the cluster has nodes of")
		status, got := w.call(w.alive()[0], "POST", "/v1/matches", "", `{"name":"north"}`)
		if status != http.StatusServiceUnavailable || got["type"] != "urn:overtime:problem:old-nodes" {
			w.fail("the admin API: %d %v", status, got)
		}
		w.shutDown(0, w.alive()[2])
		time.Sleep(2 * time.Minute) // until the others have forgotten it
		w.stay("ga", "realm", "north")
	})
}
