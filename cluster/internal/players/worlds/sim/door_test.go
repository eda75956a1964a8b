package sim

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/netcode/token"
)

func TestSimTheDoorRefusesByEveryWayIn(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := openFarms(sim, false)
		w.addTents()
		w.start()
		home, closed, bob := w.farm("bob"), w.farm("ada"), w.guest("bob")
		player := w.play(w.enterFarm(bob, "bob"))
		early := w.want(w.enterFarm(bob, "ada"), "200")
		onFarm(w, closed, farmFence, "the gate is shut")

		w.want(w.enterFarm(w.guest("cy"), "ada"), "403 refused the gate is shut")
		w.want(w.request(w.guest("cy"), "POST /v1/join", `{"match_id": "`+closed+`"}`), "403 refused the gate is shut")
		w.want(w.request(w.guest("crow"), "POST /v1/rooms", `{"game": "tent"}`), "403 refused no crows")
		for _, place := range []cluster.Place{
			early.Place, w.backendPlace(token.Player{Match: closed, ID: "bob"}),
			w.backendPlace(token.Player{Match: closed, ID: "bob", Spectator: true}),
		} {
			if reason := w.wantTurnedAway(place); reason != "the gate is shut" {
				w.Fail("the reason is %q", reason)
			}
		}
		for _, n := range w.Alive() {
			if m := n.Host.Get(closed); m != nil {
				if pending, _ := m.Reservations(m.Info()); len(pending) > 0 {
					w.Fail("seats are reserved: %v", pending)
				}
			}
		}
		for _, name := range []string{"ada", "adda"} {
			onFarm(w, home, farmSend, game.Destination{Name: name, Existing: true})
			time.Sleep(2 * time.Second)
		}
		onFarm(w, closed, farmSend, game.Destination{Name: "nobody", Existing: true}) // a message
		w.want(w.request(bob, "POST /v1/enter", `{"match_name": "adda", "existing": true}`),
			"404 not-found there is no match with that name")
		time.Sleep(11 * time.Second) // for a new count
		said := slices.Concat(w.look(home).Said, w.look(closed).Said)
		const missing = "there is no match with that name"
		if count, _ := w.Nodes[0].Worlds.Count(); count != 2 ||
			!slices.Equal(said, []string{"the gate is shut", missing, missing}) {
			w.Fail("%d worlds, and the reasons %q", count, said)
		}
		if len(player.ended) > 0 || w.Log.Has("transfer refused") {
			w.Fail("the player has lost their seat, or a refusal was logged")
		}
		w.wantNoLockouts()

		onFarm(w, closed, farmFence, strings.Repeat("é", 400)+"\xff")
		if reason := w.wantTurnedAway(early.Place); len(reason) < 122 || strings.Trim(reason, "é") != "" {
			w.Fail("a long reason is %q", reason)
		}
		w.untilSleeps(closed)
		w.play(w.request(w.guest("ada"), "POST /v1/enter", `{"match_name": "ada", "existing": true}`))
		w.wantJoined(closed, "ada")
	})
}

func (w *farmWorld) untilSleeps(match string) {
	if !w.Eventually(time.Minute, func() bool { return w.Alive()[0].Router.Sleeps(context.Background(), match) }) {
		w.Fail("%s does not fall asleep", match)
	}
}

func TestSimReservationsLeaveTheOwnersSeat(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := openFarms(sim, true)
		w.start()
		first, second := w.enterFarm(w.guest("x"), "ada"), w.enterFarm(w.guest("y"), "ada")
		w.want(w.enterFarm(w.guest("z"), "ada"), "403 refused the last seat")
		owner := w.enterFarm(w.guest("ada"), "ada")
		for _, a := range []farmAnswer{second, first, owner} {
			w.play(a)
		}
	})
}

func TestSimQuickplayTriesAnotherDoor(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := openFarms(sim, false)
		w.addTents()
		w.start()
		quickplay := func(id string) farmAnswer {
			return w.request(w.guest(id), "POST /v1/quickplay", `{"game": "tent"}`)
		}
		first := quickplay("a")
		w.play(first)
		onFarm(w, first.Match, farmFence, "private")
		second := quickplay("b")
		w.play(second)
		for range 3 {
			w.want(quickplay("crow"), "403 refused no crows")
		}
		if second.Match == first.Match || w.Awake() != 3 {
			w.Fail("%s and %s, of %d matches", first.Match, second.Match, w.Awake())
		}
		onFarm(w, first.Match, farmFence, "")
		onFarm(w, second.Match, farmFence, "private")
		if third := w.want(quickplay("c"), "200"); third.Match != first.Match {
			w.Fail("a match that has refused somebody gets no players")
		}
		w.wantNoLockouts()
	})
}

// openQueue lets players queue for farms, in pairs.
func (w *farmWorld) openQueue() {
	dir := w.T.TempDir()
	players, queues := filepath.Join(dir, "players.json"), filepath.Join(dir, "queues.json")
	for file, text := range map[string]string{
		players: `{"queues": {"duel": {}}}`, queues: `{"queues": {"duel": {"teams": 2, "size": 2}}}`,
	} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			w.T.Fatal(err)
		}
	}
	w.more = func(c *cluster.Config) { c.Players, c.Queues, c.UnpolledTickets = players, queues, true }
}

// queue returns the answers to the last polls of some players who queue together.
func (w *farmWorld) queue(bearers ...string) (answers []farmAnswer) {
	for _, bearer := range bearers {
		answers = append(answers, w.want(w.request(bearer, "POST /v1/queue", `{"queue": "duel"}`), "200"))
	}
	for i, bearer := range bearers {
		answers[i] = w.request(bearer, "GET /v1/queue/"+answers[i].Ticket+"?wait=20s", "")
		if answers[i].Assigned != nil {
			answers[i].Place = *answers[i].Assigned
		}
	}
	return answers
}

func TestSimAQueueAsksTheDoor(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := openFarms(sim, true)
		w.openQueue()
		w.start()
		answers := w.queue(w.signIn("g1", "ada").Token, w.guest("crow"))
		w.want(answers[1], "403 refused no crows")
		w.play(answers[0])
		w.wantJoined(answers[0].Match, "g1")
		m := w.Nodes[0].Host.Get(answers[0].Match)
		if pending, _ := m.Reservations(m.Info()); len(pending) > 0 {
			w.Fail("seats are reserved: %v", pending)
		}
	})
}

func TestSimOnAuthKnowsWhoCreates(t *testing.T) {
	for _, single := range []bool{true, false} {
		simtest.Seeds(t, 1, func(sim *simtest.World) {
			w := openFarms(sim, single)
			w.more = func(c *cluster.Config) {
				c.OnAuth = func(_ context.Context, v *cluster.Visit) error {
					if v.Creates && v.MatchName != v.StableID {
						return cluster.Refuse("there is no such farm")
					}
					return nil
				}
			}
			w.start()
			w.want(w.enterFarm(w.guest("bob"), "g1"), "403 refused there is no such farm")
			id := w.want(w.enterFarm(w.signIn("g1", "ada").Token, "g1"), "200").Match
			w.want(w.enterFarm(w.guest("bob"), "g1"), "200")
			w.UntilAllSleep()
			w.want(w.enterFarm(w.guest("bob"), "g1"), "200")
			w.Call(w.Alive()[0], "DELETE", "/v1/worlds/"+id, "", "")
			time.Sleep(time.Second)
			w.want(w.enterFarm(w.guest("bob"), "g1"), "403 refused there is no such farm")
		})
	}
}

func TestSimAnEntryWaitsForAPurchase(t *testing.T) {
	for _, from := range []string{`POST /v1/enter {"match_name": "a"}`, `POST /v1/quickplay {"game": "tent"}`} {
		simtest.Seeds(t, 1, func(sim *simtest.World) {
			w := openFarms(sim, false)
			w.shop = 8 * time.Second
			w.addTents()
			w.start()
			ada, words := w.guest("ada"), strings.SplitN(from, " ", 3)
			buyer := w.play(w.request(ada, words[0]+" "+words[1], words[2]))
			w.send(buyer, "buy")
			time.Sleep(200 * time.Millisecond)
			began := time.Now()
			w.play(w.enterFarm(ada, "b"))
			bag, err := cluster.ReadSave[seedBag](context.Background(), w.Nodes[0].Node, "ada", "farm")
			if took := time.Since(began); bag.Seeds != 1 || err != nil || took > 10*time.Second {
				w.Fail("%s: %+v after %v, %v", from, bag, took, err)
			}
			w.wantNoLockouts()
		})
	}
}

func TestSimTheEndOfAWorldWaitsForPurchases(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w, sold := openFarms(sim, false), atomic.Int32{}
		w.more = func(c *cluster.Config) {
			c.Services = []cluster.Service{cluster.Serve(farmShop,
				func(context.Context, cluster.Call, uint32) (bool, error) {
					sold.Add(1)
					time.Sleep(3 * time.Second)
					return true, nil
				})}
		}
		w.start()
		buyer, node := w.play(w.enterFarm(w.guest("ada"), "a")), w.Nodes[0].Node
		deleted := make(chan error, 1)
		time.AfterFunc(time.Second, func() { deleted <- node.DeleteWorld(context.Background(), "farm", "a") })
		for range 6 {
			w.send(buyer, "buy")
			time.Sleep(300 * time.Millisecond)
		}
		if err := <-deleted; err != nil {
			w.Fail("%v", err)
		}
		bag, err := cluster.ReadSave[seedBag](context.Background(), node, "ada", "farm")
		if bag.Seeds == 0 || bag.Seeds != sold.Load() {
			w.Fail("%d sold, %d delivered: %v", sold.Load(), bag.Seeds, err)
		}
	})
}

func TestSimAnEndThroughAnotherNodeWaitsForPurchases(t *testing.T) {
	for _, x := range []struct {
		method, path, body string
		status             int
	}{
		{"POST", "/v1/matches/%s/end", `{"result": {}}`, 200},
		{"DELETE", "/v1/matches/%s", "", 204},
		{"POST", "/v1/worlds/%s/reset", "", 201},
		{"DELETE", "/v1/worlds/%s", "", 204},
	} {
		simtest.Seeds(t, 1, func(sim *simtest.World) {
			w := openFarms(sim, false)
			w.shop = 8 * time.Second
			w.start()
			seat := w.enterFarm(w.guest("ada"), "a")
			w.send(w.play(seat), "buy")
			time.Sleep(200 * time.Millisecond)
			other := slices.IndexFunc(w.Nodes, func(n *simtest.Node) bool { return n.Host.Get(seat.Match) == nil })
			status, answer := w.Call(w.Nodes[other], x.method, fmt.Sprintf(x.path, seat.Match), "", x.body)
			bag, err := cluster.ReadSave[seedBag](context.Background(), w.Nodes[other].Node, "ada", "farm")
			if status != x.status || bag.Seeds != 1 {
				w.Fail("%s %s: %d %v; the save is %+v, %v", x.method, x.path, status, answer, bag, err)
			}
		})
	}
}

// signIn signs a guest in, or with "" a new device.
func (w *farmWorld) signIn(guest, account string) farmAnswer {
	w.T.Helper()
	bearer := ""
	if guest != "" {
		bearer = w.guest(guest)
	}
	body := fmt.Sprintf(`{"provider": "test", "token": %q}`, account)
	return w.want(w.request(bearer, "POST /v1/signin", body), "200")
}

func TestSimTheFirstGuestStaysTheIDOfAnEarlyAccount(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := openFarms(sim, false)
		farm := farmRules()
		inn := farmRules()
		farm.Def.StableIDs = true
		inn.Def.Name, inn.Def.SaveName = "inn", "farm"
		w.Games, w.Format = []game.Def{farm.Game(), inn.Game()}, journal.Previous
		w.start()
		wantStable := func(a farmAnswer) farmAnswer {
			t.Helper()
			if w.want(a, "200").StableID != "g1" {
				w.Fail("the stable id of %s is %q", a.Player, a.StableID)
			}
			return a
		}
		home := wantStable(w.enterFarm(w.guest("g1"), "g1")).Match
		onFarm(w, home, farmFence, "only the owner")
		account := wantStable(w.signInEarly("g1", "ada")).Player
		w.UntilAllSleep()
		w.Redeploy(time.Second) // no node has a link in memory

		w.SetDatabase(func() { w.Outage = true })
		ada := w.guest(account)
		w.want(w.request(ada, "POST /v1/quickplay", `{}`), "503 unreachable the server cannot do this right now")
		w.want(w.request(w.guest("g1"), "DELETE /v1/me", ""), "503")
		if a := w.want(w.request(ada, "POST /v1/guest", `{}`), "200"); a.StableID != "" {
			w.Fail("a guess: %s", a.StableID)
		}
		w.SetDatabase(func() { w.Outage, w.Latency = false, 700*time.Millisecond })
		time.Sleep(5 * time.Second)
		wantStable(w.request(ada, "GET /v1/me", ""))
		w.SetDatabase(func() { w.Latency = 0 })

		wantStable(w.request(ada, "POST /v1/guest", `{}`))
		wantStable(w.signIn("", "ada"))
		w.want(w.request(w.guest("g1"), "DELETE /v1/me", ""), "403 account-required")
		old := w.guest("g1")
		renewed := wantStable(w.request(old, "POST /v1/guest", `{}`)).Token
		if token.Expiry(renewed) != token.Expiry(old) {
			w.Fail("the guest's token was renewed")
		}
		visit := w.request(ada, "POST /v1/enter", `{"game": "inn", "match_name": "inn"}`)
		walker := w.play(visit)
		w.wantJoined(visit.Match, account)
		w.send(walker, "buy")
		onFarm(w, visit.Match, farmSend, game.Destination{Game: "farm", Name: "g1"})
		if !w.Eventually(10*time.Second, func() bool { return *walker.Match.Load() == home }) {
			w.Fail("the player has not followed the transfer: %q", w.look(visit.Match).Said)
		}
		w.play(wantStable(w.enterFarm(ada, "g1")))
		w.wantJoined(home, "g1")
		other := w.farm("other")
		w.play(farmAnswer{Place: w.backendPlace(token.Player{Match: other, ID: account}), status: 200})
		w.wantJoined(other, "g1")

		for i := range 40 { // the account has a save by now
			wantStable(w.signIn(fmt.Sprint("h", i), "ada"))
			time.Sleep(200 * time.Millisecond)
		}
		for _, n := range w.Alive() {
			if !slices.Contains(n.Identities.IDs(account), "g1") {
				w.Fail("%s does not know whose seats those of g1 are", n.Name)
			}
		}
		if a := w.request(w.guest("h0"), "POST /v1/guest", `{}`); a.StableID != "h0" {
			w.Fail("a guest who has kept their progress is %q", a.StableID)
		}
		w.want(w.request(ada, "DELETE /v1/me", ""), "204")
	})
}
