package sim

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// The saves of three versions: the second adds a pet, and the third removes it.
type (
	plainHero struct{ Steps int }
	petHero   struct {
		Steps int
		Pet   string
	}
)

// step changes the saves of all players of a match.
var step = structs.Method[struct{}, bool]{Name: "step"}

// heroGames returns a realm and an inn that share their saves, and load each other's versions.
func heroGames[Hero any](realmVersion, innVersion uint32, change func(*Hero)) (games []game.Def) {
	for i, version := range []uint32{realmVersion, innVersion} {
		rules := simtest.RealmRules(false)
		d := &rules.Def
		d.Name, d.SaveName, d.Version, d.SeatHold = []string{"realm", "inn"}[i], "realm", version, 600
		for other := uint32(1); other <= 3; other++ {
			if other != version {
				d.Loads = append(d.Loads, other)
			}
		}
		handler := structs.Handle(step, func(_ *simtest.Realm, t *structs.Tick, _ struct{}) (bool, error) {
			for _, p := range t.Players {
				hero, _ := structs.Saved[Hero](t, p.Number)
				change(&hero)
				if err := structs.SetSaved(t, p.Number, hero); err != nil {
					return false, err
				}
			}
			return true, nil
		})
		declared := structs.PlayerSave(func(*simtest.Realm, uint32) *Hero { return nil }) // or they would always merge
		rules.Handlers = append(rules.Handlers, handler, declared)
		games = append(games, rules.Game())
	}
	return games
}

func plainGames(realm, inn uint32) []game.Def {
	return heroGames(realm, inn, func(h *plainHero) { h.Steps++ })
}

func petGames(realm, inn uint32) []game.Def {
	return heroGames(realm, inn, func(h *petHero) { h.Steps, h.Pet = h.Steps+1, "dragon" })
}

// release replaces all nodes by ones with other games, and waits until worlds can continue.
func release(w *simtest.RealmWorld, games []game.Def) {
	w.Games = games
	for _, data := range w.ShutDown(0, w.Alive()...) {
		w.Boot(data)
	}
	w.Endure(15 * time.Second)
}

func stepIn(w *simtest.RealmWorld, match string) {
	w.T.Helper()
	if _, err := cluster.Invoke(context.Background(), w.AnyNode(w.Rand).Node, match, step, struct{}{}); err != nil {
		w.T.Fatal(err)
	}
}

func wantSave(w *simtest.RealmWorld, player, want string) {
	w.T.Helper()
	if save, err := w.AnyNode(w.Rand).ReadSave(context.Background(), player, "realm"); string(save) != want {
		w.Fail("%s has %q, %v; want %s", player, save, err, want)
	}
}

func TestSimSeatedPlayersKeepLaterMembers(t *testing.T) {
	simtest.Everywhere(t, func(w *simtest.RealmWorld) {
		release(w, petGames(2, 2))
		_, v := w.Stay("ga", "realm", "north")
		north := *v.Match.Load()
		stepIn(w, north)
		release(w, plainGames(1, 1))
		stepIn(w, north)
		wantSave(w, "ga", `{"Steps":2,"Pet":"dragon"}`)

		to := game.Destination{Game: "inn", Name: "south"}
		_, err := cluster.Invoke(context.Background(), w.AnyNode(w.Rand).Node, north, simtest.Dispatch, to)
		if err != nil || !w.Eventually(20*time.Second, func() bool { return *v.Match.Load() != north }) {
			t.Fatalf("the player has not followed: %v", err)
		}
		stepIn(w, *v.Match.Load())
		wantSave(w, "ga", `{"Steps":3,"Pet":"dragon"}`)

		release(w, plainGames(3, 3))
		stepIn(w, *v.Match.Load())
		wantSave(w, "ga", `{"Steps":4}`)
	})
}

// importSave gives a save to a player who has not played yet.
func importSave(ctx context.Context, n *cluster.Node, player, name, save string) error {
	if err := n.Introduce(ctx, player); err != nil {
		return err
	}
	return n.UpdateSave(ctx, player, name, func([]byte) ([]byte, error) { return []byte(save), nil })
}

func TestSimStoredSavesKeepLaterMembers(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := sim.OpenRealm(true, false)
		w.Games = petGames(1, 2) // only the other game has a new version
		n := w.Boot("")
		for _, id := range []string{"ga", "gb"} {
			save, _ := json.Marshal(petHero{Pet: "cat"})
			if err := importSave(context.Background(), n.Node, id, "realm", string(save)); err != nil {
				t.Fatal(err)
			}
		}
		route := func(want string) {
			_ = cluster.UpdateSave(context.Background(), w.Alive()[0].Node, "gb", "realm", func(h *plainHero) error {
				h.Steps++
				return nil
			})
			wantSave(w, "gb", want)
		}
		release(w, plainGames(1, 1))
		for _, c := range [][2]string{{"north", `{"Steps":1,"Pet":"cat"}`}, {"south", `{"Steps":2,"Pet":"cat"}`}} {
			_, v := w.Stay("ga", "realm", c[0])
			stepIn(w, *v.Match.Load())
			wantSave(w, "ga", c[1])
			route(c[1])
		}
		release(w, plainGames(1, 3))
		route(`{"Steps":3}`)
	})
}
