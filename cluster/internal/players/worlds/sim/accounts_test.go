package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// wantStrangers checks on all nodes that a guest has nothing to do with an account, which has the given id.
func (w *farmWorld) wantStrangers(guest, account, stable string) {
	w.T.Helper()
	for _, n := range w.Alive() {
		for id, want := range map[string]string{guest: guest, account: stable} {
			if who, err := n.Identities.Identify(context.Background(), "farm", id); who.InGame != want {
				w.Fail("on %s, the stable id of %s is %q, want %q: %v", n.Name, id, who.InGame, want, err)
			}
		}
		if ids := n.Identities.Related(guest); len(ids) > 1 {
			w.Fail("on %s, the guest has the ids %q", n.Name, ids)
		}
	}
}

func TestSimADeletionCutsTheLinks(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := openFarms(sim, false)
		var deleted atomic.Pointer[[]string]
		w.more = func(c *cluster.Config) {
			c.OnDelete = func(ctx context.Context, n *cluster.Node, ids []string) error {
				time.Sleep(time.Second)
				deleted.Store(&ids)
				return nil
			}
		}
		w.start()
		ada := w.signIn("g1", "ada")
		account := w.accountOf(ada)
		down := w.Crash(w.Nodes[2])
		time.Sleep(20 * time.Second)
		w.send(w.play(w.enterFarm(ada.Token, "g1")), "buy")
		w.want(w.request(ada.Token, "DELETE /v1/me", ""), "204")
		if ids := deleted.Load(); ids == nil || !slices.Equal(*ids, []string{"g1", account}) {
			w.Fail("when the player can play again, OnDelete has had %v", ids)
		}
		w.wantStrangers("g1", account, account)

		data := w.ShutDown(0, w.Alive()...)
		w.BootCluster(append(down, data...)...)
		w.wantStrangers("g1", account, account)
		w.play(w.enterFarm(w.guest("g1"), "g1"))
		again := w.signIn("g2", "ada")
		home := w.enterFarm(again.Token, "g2")
		w.play(home)
		w.play(w.enterFarm(w.guest("g1"), "g2"))
		w.wantJoined(home.Match, "g2", "g1")
		time.Sleep(15 * time.Second)
		w.wantStrangers("g1", account, "g2")
		if me := w.request(w.guest("g1"), "GET /v1/me", ""); me.Player != "g1" {
			w.Fail("the old token reads the profile of %s", me.Player)
		}
		if bob := w.signIn("g1", "bob"); bob.StableID != "g1" {
			w.Fail("the guest cannot keep their new progress: the stable id is %s", bob.StableID)
		}

		// So does a node of v0.4.0, or one that crashes after the commit.
		query := func(ctx context.Context, db *store.Store) error { return db.Delete(ctx, account) }
		if err := w.Alive()[0].Progress.DB.Query(context.Background(), false, 0, query); err != nil {
			t.Fatal(err)
		}
		time.Sleep(11 * time.Second)
		w.wantStrangers("g2", account, account)
		if w.Log.Has("save rejected") {
			w.Fail("a deletion has caused a warning")
		}
	})
}

// returning gives an account a save and the id g1.
func (w *farmWorld) returning() (account farmAnswer) {
	account = w.signIn("g1", "ada")
	err := w.Nodes[0].UpdateSave(context.Background(), account.Player, "farm", func([]byte) ([]byte, error) {
		return json.Marshal(seedBag{1})
	})
	if err != nil {
		w.T.Fatal(err)
	}
	return account
}

func TestSimAnAccountLeavesAGuestTheirSeats(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := openFarms(sim, false)
		w.addTents()
		w.start()
		ada := w.returning()
		for i, way := range []func(bearer, match string) farmAnswer{
			func(bearer, _ string) farmAnswer { return w.enterFarm(bearer, "market") },
			func(bearer, match string) farmAnswer {
				if match == "" {
					return w.request(bearer, "POST /v1/rooms", `{"game": "tent"}`)
				}
				return w.request(bearer, "POST /v1/join", `{"match_id": "`+match+`"}`)
			},
			func(bearer, _ string) farmAnswer { return w.request(bearer, "POST /v1/quickplay", `{"game": "tent"}`) },
		} {
			guest := fmt.Sprint("h", i)
			place := way(w.guest(guest), "")
			w.play(place)
			if got := w.signIn(guest, "ada").GuestOnly; !slices.Equal(got, []string{"farm", "tent"}) {
				w.Fail("the client is told of the games %q", got)
			}
			q := host.PlayerQuery{Player: ada.Player, Seats: true}
			seats := w.Nodes[0].Host.Whereabouts(context.Background(), q).Seats
			if slices.ContainsFunc(seats, func(s host.Seat) bool { return s.Match == place.Match }) {
				w.Fail("the account has the seat of %s", guest)
			}
			w.play(way(ada.Token, place.Match))
			w.wantJoined(place.Match, guest, "g1")
		}
	})
}

func TestSimAnAccountLeavesAGuestTheirTicket(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := openFarms(sim, true)
		w.openQueue()
		w.start()
		ada := w.returning()
		ticket := w.want(w.request(w.guest("h"), "POST /v1/queue", `{"queue": "duel"}`), "200").Ticket
		w.signIn("h", "ada")
		w.want(w.request(ada.Token, "GET /v1/queue/"+ticket, ""), "404 no-such-ticket")
		answer := w.queue(ada.Token, w.guest("bob"))[0]
		w.play(answer)
		w.wantJoined(answer.Match, "g1")
	})
}

func TestSimSupportAndBoardsShowStableIDs(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := openFarms(sim, false)
		w.start()
		w.signIn("g2", "ada")
		ada := w.signIn("g1", "ada")
		if err := w.Alive()[0].Node.AddPoints(context.Background(), "barns", "g2", 1, "key"); err != nil {
			w.Fail("%v", err)
		}
		for path, want := range map[string]int{"/v1/players/" + ada.Player: 1, "/v1/players?q=g2": 1,
			"/v1/boards/barns": 1, "/v1/boards/barns?around=g2": 2} {
			_, got := w.Call(w.AnyNode(w.Rand), "GET", path, "", "")
			if strings.Count(fmt.Sprint(got), "stable_id:g2") != want {
				w.Fail("%s: %v", path, got)
			}
		}
	})
}
