package sim

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

// plainRealm is the realm with named matches that do not last, and without saves.
func plainRealm() game.Def {
	rules := simtest.RealmRules(false)
	rules.Def.Worlds, rules.Def.Saves, rules.Def.Seats = false, false, 120
	return rules.Game()
}

// crowd lets a hundred players ask random nodes for a name at once, and returns the one match that they get.
func crowd(w *simtest.World, spellings ...string) (match string) {
	w.T.Helper()
	var all sync.WaitGroup
	var mu sync.Mutex
	got := map[string]int{}
	for i := range 100 {
		n := w.AnyNode(w.Rand)
		all.Go(func() {
			place, err := w.EnterAs(n.Machine, n, fmt.Sprint("g", i), "realm", spellings[i%len(spellings)])
			mu.Lock()
			defer mu.Unlock()
			if match = place.Match; err != nil {
				match = err.Error()
			}
			got[match]++
		})
	}
	if all.Wait(); len(got) != 1 || w.Awake() != 1 {
		w.Fail("%d matches run, and the players got %v", w.Awake(), got)
	}
	return match
}

func TestSimACrowdMeetsUnderOneName(t *testing.T) {
	for _, lasts := range []bool{false, true} {
		simtest.Seeds(t, 1, func(sim *simtest.World) {
			w := sim.OpenRealm(false, false)
			rules := simtest.RealmRules(false)
			if rules.Def.Seats = 120; lasts {
				w.Games = []game.Def{rules.Game()}
			} else {
				w.Games, w.Store = []game.Def{plainRealm()}, "off"
			}
			w.Grow(3)
			first := crowd(w.World, "caf\u00e9", "cafe\u0301", " caf\u00e9\n")
			if !w.Eventually(2*time.Minute, func() bool { return w.Awake() == 0 }) {
				w.Fail("the empty match still runs")
			}
			if second := crowd(w.World, "caf\u00e9"); (second == first) != lasts {
				w.Fail("lasts %v: the name led to %s, and then to %s", lasts, first, second)
			}
		})
	}
}

func wantRefusal(w *simtest.World, player, name, want string) {
	w.T.Helper()
	n := w.Alive()[0]
	if _, err := w.EnterAs(n.Machine, n, player, "realm", name); err == nil || !strings.Contains(err.Error(), want) {
		w.Fail("entering %.20q: %v, want %q", name, err, want)
	}
}

func TestSimNamesAndWorldsAreBounded(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := sim.OpenRealm(false, false)
		adjust := w.Adjust
		w.Adjust = func(c *cluster.Config) { adjust(c); c.MaxWorlds, c.PlayerRate = 12, 10 }
		w.Grow(3)
		wantRefusal(w.World, "ga", "", "400: the name of the match is empty")
		wantRefusal(w.World, "ga", "a\x00b", "400: the name of the match must be one line")
		wantRefusal(w.World, "ga", strings.Repeat("é", 65), "400: the name of the match has 130 bytes")
		wantRefusal(w.World, "ga", "-", "400: no such realm")
		n := w.Alive()[0]
		for i := range 12 {
			if i == 10 {
				wantRefusal(w.World, "g0", "eleventh", "429")
			}
			if _, err := w.EnterAs(n.Machine, n, fmt.Sprint("g", i/10), "realm", fmt.Sprint("w", i)); err != nil {
				w.Fail("world %d: %v", i, err)
			}
			time.Sleep(6 * time.Second)
		}
		wantRefusal(w.World, "gb", "thirteenth", "503: the server has reached its limit of 12 worlds")
		w.Stay("gb", "realm", "w0")
		id, _, _ := w.Inspect("w0")
		if _, err := cluster.Invoke(context.Background(), n.Node, id, simtest.Dispatch,
			game.Destination{Name: "far"}); err != nil {
			w.Fail("dispatch: %v", err)
		}
		time.Sleep(5 * time.Second)
		if _, m, _ := w.Inspect("w0"); m.Refunded != 1 || m.Vault != simtest.RealmGold {
			w.Fail("after a transfer to one world too many: %+v", m)
		}
		if status, got := w.Call(n, "POST", "/v1/worlds/"+id+"/reset", "", ""); status != http.StatusCreated {
			w.Fail("a reset at the limit: %d %v", status, got)
		}
	})
}

// Players wake no more worlds than they could create, and none by what anybody can compute.
func TestSimWakingIsBounded(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := sim.OpenRealm(false, false)
		adjust := w.Adjust
		w.Adjust = func(c *cluster.Config) { adjust(c); c.MaxMatches, c.AddressMatches = 2, 10 }
		w.Grow(3)
		var ids []string
		for i := range 5 {
			ids = append(ids, w.Found(fmt.Sprint("w", i), 1))
		}
		w.UntilAllSleep()
		n := w.Alive()[0]
		route := func(key string, want int) {
			c := http.Client{Transport: &http.Transport{DialContext: n.Machine.Dial, DisableKeepAlives: true}}
			resp, err := c.Get("http://" + n.Machine.Addr(8080) + "/v1/route?match=" + key)
			if err != nil || resp.Body.Close() != nil || resp.StatusCode != want {
				t.Fatalf("route of %s: %+v, %v; want %d", key, resp, err, want)
			}
		}
		route(ids[0][:directory.NamePrefix], http.StatusNotFound)
		for i := range 3 {
			w.Stay(fmt.Sprint("g", i), "realm", fmt.Sprint("w", i))
		}
		wantRefusal(w.World, "ga", "w3", "503: the server has reached its limit")
		route(ids[4], http.StatusServiceUnavailable)
		if status, got := w.Call(n, "POST", "/v1/matches", "", "{}"); status != http.StatusCreated {
			w.Fail("the backend has no room left: %d %v", status, got)
		}
	})
}

func TestSimNamesNeedNoDatabase(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w, chat := sim.OpenRealm(false, false), plainRealm()
		chat.Name = "chat"
		w.Games = append(w.Games, chat)
		w.Grow(3)
		w.SetDatabase(func() { w.Outage = true })
		time.Sleep(5 * time.Second)
		w.Stay("ga", "chat", "lobby")
	})
}

func TestSimOnlyBackendsCreateMisleadingNames(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := sim.OpenRealm(false, false)
		w.Grow(2)
		for i, name := range []string{"\u200b", "a\u2028b", "\u202etown"} {
			player := fmt.Sprint("g", i)
			wantRefusal(w.World, player, name, "the name of the match")
			w.Operate(http.StatusCreated, "POST", "/v1/matches", map[string]string{"name": name})
			w.Stay(player, "realm", name)
		}
	})
}
