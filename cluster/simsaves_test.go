package cluster

import (
	"context"
	"testing"
	"time"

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
		rules := realmRules(false)
		d := &rules.Def
		d.Name, d.SaveName, d.Version, d.SeatHold = []string{"realm", "inn"}[i], "realm", version, 600
		for other := uint32(1); other <= 3; other++ {
			if other != version {
				d.Loads = append(d.Loads, other)
			}
		}
		handler := structs.Handle(step, func(_ *realm, t *structs.Tick, _ struct{}) (bool, error) {
			for _, p := range t.Players {
				hero, _ := structs.Saved[Hero](t, p.Number)
				change(&hero)
				if err := structs.SetSaved(t, p.Number, hero); err != nil {
					return false, err
				}
			}
			return true, nil
		})
		rules.Handlers = append(rules.Handlers, handler)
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
func (w *realmWorld) release(games []game.Def) {
	w.games = games
	for _, data := range w.shutDown(0, w.alive()...) {
		w.boot(data)
	}
	w.endure(15 * time.Second)
}

func (w *realmWorld) stepIn(match string) {
	w.t.Helper()
	if _, err := Invoke(context.Background(), w.anyNode(w.rng).Node, match, step, struct{}{}); err != nil {
		w.t.Fatal(err)
	}
}

func (w *realmWorld) wantSave(player, want string) {
	w.t.Helper()
	if save, err := w.anyNode(w.rng).ReadSave(context.Background(), player, "realm"); string(save) != want {
		w.fail("%s has %q, %v; want %s", player, save, err, want)
	}
}

func TestSimSeatedPlayersKeepLaterMembers(t *testing.T) {
	everywhere(t, func(w *realmWorld) {
		w.release(petGames(2, 2))
		_, v := w.stay("ga", "realm", "north")
		north := *v.match.Load()
		w.stepIn(north)
		w.release(plainGames(1, 1))
		w.stepIn(north)
		w.wantSave("ga", `{"Steps":2,"Pet":"dragon"}`)

		to := game.Destination{Game: "inn", Name: "south"}
		_, err := Invoke(context.Background(), w.anyNode(w.rng).Node, north, dispatch, to)
		if err != nil || !w.eventually(20*time.Second, func() bool { return *v.match.Load() != north }) {
			t.Fatalf("the player has not followed: %v", err)
		}
		w.stepIn(*v.match.Load())
		w.wantSave("ga", `{"Steps":3,"Pet":"dragon"}`)

		w.release(plainGames(3, 3))
		w.stepIn(*v.match.Load())
		w.wantSave("ga", `{"Steps":4}`)
	})
}

func TestSimStoredSavesKeepLaterMembers(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := sim.openRealm(true, false)
		w.games = petGames(1, 2) // only the other game has a new version
		n := w.boot("")
		for _, id := range []string{"ga", "gb"} {
			if err := UpdateSave(context.Background(), n.Node, id, "realm", func(h *petHero) error {
				h.Pet = "cat"
				return nil
			}); err != nil {
				t.Fatal(err)
			}
		}
		route := func(want string) {
			_ = UpdateSave(context.Background(), w.alive()[0].Node, "gb", "realm", func(h *plainHero) error {
				h.Steps++
				return nil
			})
			w.wantSave("gb", want)
		}
		w.release(plainGames(1, 1))
		for _, c := range [][2]string{{"north", `{"Steps":1,"Pet":"cat"}`}, {"south", `{"Steps":2,"Pet":"cat"}`}} {
			_, v := w.stay("ga", "realm", c[0])
			w.stepIn(*v.match.Load())
			w.wantSave("ga", c[1])
			route(c[1])
		}
		w.release(plainGames(1, 3))
		route(`{"Steps":3}`)
	})
}
