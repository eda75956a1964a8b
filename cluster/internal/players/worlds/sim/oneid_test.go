package sim

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/players/signin"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// innGame is a game without saves and worlds, of whose seats the store hears nothing.
func innGame(name string, stableIDs bool) game.Def {
	rules := farmRules()
	rules.Def.Name, rules.Def.StableIDs = name, stableIDs
	rules.Def.Saves, rules.Def.Worlds = false, false
	return rules.Game()
}

// accountOf returns the id under which the store has a player who has signed in.
func (w *farmWorld) accountOf(a farmAnswer) string {
	g, err := w.Keys.VerifyGuest(a.Token, time.Now())
	if err != nil {
		w.T.Fatal(err)
	}
	return g.ID
}

// wantKnownAs has a player take a seat in a new match of a game, and checks the id that the game sees.
func (w *farmWorld) wantKnownAs(bearer, game, id string) farmAnswer {
	w.T.Helper()
	place := w.request(bearer, "POST /v1/rooms", fmt.Sprintf(`{"game": %q}`, game))
	visitor := w.play(place)
	w.wantJoined(place.Match, id)
	visitor.hangUp()
	return place
}

// signInEarly stores what releases before v0.11.0 did when a guest signed in, and signs in on a new device.
func (w *farmWorld) signInEarly(guest, account string) farmAnswer {
	w.T.Helper()
	n, id := w.Alive()[0], signin.Account{Issuer: "test", Subject: account}.ID()
	if moved, err := n.Progress.DB.Store.Move(context.Background(), guest, id, guest); !moved {
		w.T.Fatalf("the guest's progress has not moved: %v", err)
	}
	n.Identities.Link(context.Background(), guest, id, true)
	return w.signIn("", account)
}

func (w *farmWorld) wantSignIn(guest, account, id string, kept bool) farmAnswer {
	w.T.Helper()
	a := w.signIn(guest, account)
	if id == "" {
		id = w.accountOf(a)
	}
	if a.Player != id || a.StableID != id || a.Kept != kept {
		w.Fail("guest %q signs in as %s and %s, kept %t; want %s, %t", guest, a.Player, a.StableID, a.Kept, id, kept)
	}
	return a
}

func TestSimAPlayerHasOneID(t *testing.T) {
	for _, store := range []string{"with a store", "off"} {
		t.Run(store, func(t *testing.T) {
			simtest.Run(t, 1, func(sim *simtest.World) {
				w := openFarms(sim, true)
				w.Games = []game.Def{innGame("inn", false)}
				var authorized atomic.Value
				w.more = func(c *cluster.Config) {
					if store == "off" {
						c.Store = store
					}
					c.OnAuth = func(_ context.Context, v *cluster.Visit) error {
						authorized.Store(v.Player.ID)
						return nil
					}
				}
				w.start()
				wantEverywhere := func(a farmAnswer, id string) {
					w.T.Helper()
					atSignIn := authorized.Load()
					place := w.wantKnownAs(a.Token, "inn", id)
					renewed := w.request(a.Token, "POST /v1/guest", `{}`)
					ids := []any{atSignIn, authorized.Load(), place.Player, place.StableID, renewed.Player}
					for _, got := range ids {
						if got != id {
							w.Fail("%s is also known as %v", id, got)
						}
					}
				}
				w.wantKnownAs(w.guest("g1"), "inn", "g1")
				w.wantKnownAs(w.guest("g2"), "inn", "g2")
				wantEverywhere(w.wantSignIn("g1", "ada", "g1", true), "g1")
				wantEverywhere(w.wantSignIn("", "ada", "g1", false), "g1")
				wantEverywhere(w.wantSignIn("g2", "ada", "g1", false), "g1")
				w.wantKnownAs(w.guest("g2"), "inn", "g2")

				bo := w.wantSignIn("", "bo", "", false)
				wantEverywhere(bo, bo.Player)
				wantEverywhere(w.wantSignIn("g2", "bo", bo.Player, false), bo.Player)

				phone := w.wantSignIn("", "cy", "", false) // who has only played on another device
				wantEverywhere(w.wantSignIn("g2", "cy", "g2", true), "g2")
				w.wantKnownAs(phone.Token, "inn", "g2")
			})
		})
	}
}

func TestSimAGuestWithoutASeatChangesNoID(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w := openFarms(sim, true)
		w.Games = []game.Def{innGame("inn", false)}
		w.start()
		ada := w.wantSignIn("", "ada", "", false)
		w.wantSignIn("g1", "ada", ada.Player, true)
		w.wantSignIn("g2", "bo", "g2", true)
		w.wantSignIn("g3", "bo", "g2", true)
		w.wantKnownAs(w.guest("g3"), "inn", "g2")
		w.wantSignIn("g4", "bo", "g2", false)
	})
}

// Neither seat has written a save yet, and each would then write the account's.
func TestSimASignInLeavesNoTwoSeatsWithOneSave(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w, rules := openFarms(sim, false), farmRules()
		rules.Def.Worlds = false
		w.Games = []game.Def{rules.Game()}
		w.start()
		ada := w.signIn("", "ada")
		own := w.play(w.request(ada.Token, "POST /v1/rooms", `{}`))
		guest := w.play(w.request(w.guest("g1"), "POST /v1/rooms", `{}`))
		w.wantSignIn("g1", "ada", ada.Player, false)
		w.send(own, "buy")
		w.send(guest, "buy")
		time.Sleep(time.Second)
		for _, id := range []string{ada.Player, "g1"} {
			if bag, err := cluster.ReadSave[seedBag](context.Background(), w.Nodes[0].Node, id, "farm"); bag.Seeds != 1 {
				w.Fail("%s has %+v, %v", id, bag, err)
			}
		}
	})
}

func TestSimATokenHasTheIDWhileNothingElseDoes(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w := openFarms(sim, false)
		w.Games = []game.Def{innGame("inn", false)}
		w.start()
		w.wantKnownAs(w.guest("g1"), "inn", "g1")
		ada := w.signIn("g1", "ada")
		w.ShutDown(0, w.Alive()...)
		w.Grow(3) // with empty folders
		w.SetDatabase(func() { w.Outage = true })
		w.wantKnownAs(ada.Token, "inn", "g1")
		w.wantKnownAs(w.guest("g2"), "inn", "g2")

		w.SetDatabase(func() { w.Outage = false })
		time.Sleep(15 * time.Second)
		w.want(w.request(ada.Token, "DELETE /v1/me", ""), "204")
		w.SetDatabase(func() { w.Outage = true })
		w.wantKnownAs(ada.Token, "inn", w.accountOf(ada))
	})
}

func TestSimEarlyAccountsKeepTheIDOfEachGame(t *testing.T) {
	for _, c := range []struct {
		name        string
		inn, tavern bool // Def.StableIDs
	}{{"none", false, false}, {"one", true, false}, {"all", true, true}} {
		t.Run(c.name, func(t *testing.T) {
			simtest.Run(t, 1, func(sim *simtest.World) {
				w := openFarms(sim, true)
				w.Format = journal.Previous
				w.Games = []game.Def{innGame("inn", c.inn), innGame("tavern", c.tavern)}
				w.start()
				ada := w.signInEarly("g1", "ada")
				idIn := map[bool]string{false: ada.Player, true: "g1"}
				wantUnchanged := func() {
					w.wantKnownAs(ada.Token, "inn", idIn[c.inn])
					w.wantKnownAs(ada.Token, "tavern", idIn[c.tavern])
				}
				wantUnchanged()

				w.Format = journal.Latest()
				w.Boot(w.ShutDown(0, w.Alive()...)[0])
				time.Sleep(10 * time.Second)
				w.Games = []game.Def{innGame("inn", !c.inn), innGame("tavern", false), innGame("later", false)}
				w.Boot(w.ShutDown(0, w.Alive()...)[0])
				wantUnchanged()
				id := idIn[c.inn && c.tavern]
				w.wantKnownAs(ada.Token, "later", id)
				if again := w.signIn("g2", "ada"); again.Player != id || again.StableID != "g1" || again.Kept {
					w.Fail("the account is %s and %s, kept: %t", again.Player, again.StableID, again.Kept)
				}
				bo := w.wantSignIn("g3", "bo", "g3", true)
				w.wantKnownAs(bo.Token, "inn", "g3")
				w.wantKnownAs(bo.Token, "tavern", "g3")
			})
		})
	}
}
