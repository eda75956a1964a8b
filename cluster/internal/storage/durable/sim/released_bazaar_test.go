package sim

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/token"
)

// These tests open what v0.6.0 and v0.7.0 stored; see README.md in testdata/89a9763b and testdata/4e77b4b4.

// openBazaars runs a test with version 3 of the game, on both databases, with and without a confirmed upgrade. load
// fills the database, and returns the data folder of a single node.
func openBazaars(t *testing.T, load func(r release, t *testing.T, address string) string, test func(*releasedWorlds)) {
	for name, c := range map[string]struct {
		release
		confirm journal.Format
	}{
		"v0.6.0 unconfirmed": {sixthRelease, 0},
		"v0.6.0 confirmed":   {sixthRelease, journal.Latest()},
		"v0.7.0":             {seventhRelease, 0},
		"v0.7.0 confirmed":   {seventhRelease, journal.Latest()},
	} {
		t.Run(name, func(t *testing.T) {
			storetest.Both(t, func(t *testing.T, address string) {
				data := load(c.release, t, address)
				simtest.Run(t, 2, func(sim *simtest.World) {
					test(c.openWorlds(sim, data, address, 0, func(cfg *cluster.Config) {
						cfg.Games, cfg.Region = bazaarGames(3), "eu"
						cfg.ConfirmFormat, cfg.Queues = int(c.confirm), c.path("config/competitive.json")
					}))
				})
			})
		})
	}
}

// wantPurse lets a player collect their grants in the yard, and checks their save.
func (w *releasedWorlds) wantPurse(player string, gold int32) (purse bazaarPurse[bazaarCharm]) {
	w.T.Helper()
	var err error
	if !w.Eventually(2*time.Minute, func() bool {
		playTally(w.DiskWorld, w.node, admit(w.DiskWorld, w.node, w.ids["yard"], player),
			slices.Repeat([]string{"earn 0"}, 5)...)
		purse, err = cluster.ReadSave[bazaarPurse[bazaarCharm]](w.T.Context(), w.node.Node, player, "bazaar")
		return purse.Gold == gold
	}) {
		w.T.Errorf("the save of %s is %+v, error %v; want %d gold", player, purse, err, gold)
	}
	return purse
}

// wantRating checks a part of the JSON that says what a match has done to a player's rating.
func (w *releasedWorlds) wantRating(match, player, want string) {
	w.T.Helper()
	bearer, _ := w.Keys.SignPlayer(token.Player{Match: w.ids[match], ID: player, Expiry: time.Now().Add(time.Hour)})
	web := &http.Client{Transport: &http.Transport{DialContext: w.node.Machine.Dial, DisableKeepAlives: true}}
	server := &client.Server{URL: "http://" + w.node.Machine.Addr(8080), Token: bearer, HTTP: web}
	var got json.RawMessage
	err := server.Fetch(w.T.Context(), "v1/me/ratings/"+w.ids[match], nil, &got)
	if !strings.Contains(string(got), want) {
		w.T.Errorf("the rating of %s lacks %s: %s, error %v", player, want, got, err)
	}
}

// checkBazaars checks that waiting events run, that each grant arrives once, and that ratings are kept.
func (w *releasedWorlds) checkBazaars() {
	w.want("bazaar", "market", "brewed 7", "shipped (<nil>) 11")
	w.want("bazaar", "depot", "got 11")
	w.want("joust", "lists", "map field", "di won 7")
	for _, g := range []struct {
		to, key string
		gold    int32
	}{{"ann", "delivered", 100}, {"cy", "waiting0", 1}, {"cy", "waiting299", 300}} {
		if err := cluster.Give(w.T.Context(), w.node.Node, bazaarGift, g.to, bazaarCoins{g.gold}, g.key); err != nil {
			w.T.Errorf("the repeat of the grant %s: %v", g.key, err)
		}
	}
	w.wantPurse("bob", 1+5+300)
	w.wantPurse("cy", 2+300*301/2)
	w.wantPurse("ann", 1000+100-5-300) // the gift to an unknown player is refunded
	playTally(w.DiskWorld, w.node, admit(w.DiskWorld, w.node, w.ids["yard"], "eve"), "earn 1")
	if purse := w.wantPurse("eve", 6); purse.Charm.Luck != 7 {
		w.T.Errorf("a new field of a save lacks its default: %+v", purse)
	}
	w.wantRating("rated", "eve", `"before":1000,"after":895`)
	w.wantRating("party", "gil", `"reason":"same_party"`)
}

func TestSimReleasedBackupOfBazaars(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	openBazaars(t, release.restore, (*releasedWorlds).checkBazaars)
}

func TestSimReleasedCheckpointsOfBazaars(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	openBazaars(t, func(r release, t *testing.T, address string) string {
		r.loadDatabase(t, address)
		return ""
	}, (*releasedWorlds).checkBazaars)
}

func TestSimReleasedLineups(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	openBazaars(t, release.restore, func(w *releasedWorlds) {
		time.Sleep(time.Second)
		wantFields(w.DiskWorld, w.node, "/v1/matches/"+w.ids["paused"], `"paused"`)
		i := w.node.Host.Get(w.ids["paused"]).Info()
		if len(i.Lineup) != 2 || !i.Lineup.Find("ida").Seated() || i.Lineup.Find("jo").Status != game.StatusKicked ||
			!slices.Equal(i.Removed, []string{"jo"}) {
			w.T.Errorf("the duel has the lineup %+v, and has removed %q", i.Lineup, i.Removed)
		}
		got, err := cluster.Invoke(w.T.Context(), w.node.Node, w.ids["drafted"], manorNotes, struct{}{})
		const want = "map mill|drafted1 won 1|drafted2 won 1|drafted1: knight in a party true, [0.7 0.0 0.0 0.7] 77|" +
			"drafted2: squire in a party true, [0.7 0.0 0.0 0.7] 77"
		if got != want {
			w.T.Errorf("the drafted match has %q, error %v", got, err)
		}
	})
}

// Kim's ticket keeps its role and map, and Lou has to wait for having declined.
func TestSimReleasedWishesAndOffences(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	openBazaars(t, release.restore, func(w *releasedWorlds) {
		for _, x := range []struct{ player, state string }{
			{`{"id":"lou"}`, "waiting"},
			{`{"id":"max","roles":["squire"],"choices":{"map":["dust"]}}`, "waiting"},
			{`{"id":"ned","roles":["knight"],"choices":{"map":["mill"]}}`, "waiting"},
			{`{"id":"oz","roles":["knight"]}`, "accepting"},
		} {
			body := `{"queue":"draft","can_accept":true,"players":[` + x.player + `]}`
			w.Operate(http.StatusCreated, "POST", "/v1/tickets", json.RawMessage(body))
			time.Sleep(2 * time.Second)
			wantFields(w.DiskWorld, w.node, "/v1/tickets/"+w.ids["kept ticket"], fmt.Sprintf(`"state":%q`, x.state))
		}
	})
}

func TestReleasedRecordingsOfQueues(t *testing.T) {
	for _, r := range []release{sixthRelease, seventhRelease} {
		for _, name := range []string{"bazaar.otj", "joust.otj"} {
			got := replayFile(t, r.path(name), bazaarGames(2))
			if !got.OK || got.Players != 2 || got.End != "finished" {
				t.Errorf("%s: %+v", r.path(name), got)
			}
		}
	}
}
