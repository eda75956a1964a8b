package playerapi_test

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
)

// startOwn also returns the node as its own routes see it.
func startOwn(t *testing.T, cfg cluster.Config) (n node, own *cluster.Node) {
	cfg.Handler = func(node *cluster.Node) http.Handler {
		own = node
		return http.NotFoundHandler()
	}
	n = start(t, cfg)
	return n, own
}

func TestGamesShareSaves(t *testing.T) {
	onBothStores(t, func(t *testing.T, address string) {
		ctx, play := t.Context(), connect(t)
		hub, cave := visitsGame(), visitsGame()
		hub.Name, hub.SaveName, cave.Name, cave.SaveName = "hub", "hero", "cave", "hero"
		n, own := startOwn(t, withClub(t, cluster.Config{Store: address, Games: []game.Def{hub, cave, visitsGame()}}))
		ada := n.player("Ada")
		for _, name := range []string{"hub", "visits", "cave"} {
			play(ada.Quickplay(ctx, name))
		}
		signIn(t, ada, "ada")
		awaitProfile(t, ada, "the account has both saves", func(p client.Profile) bool {
			return len(p.Saves) == 2 && string(p.Saves["hero"]) == "2" && string(p.Saves["visits"]) == "1"
		})
		p, err := ada.Profile(ctx)
		check(t, err)
		check(t, ada.DeleteProfile(ctx))
		if save, err := own.ReadSave(ctx, p.Player, "hero"); len(save) > 0 || err != nil {
			t.Errorf("after the deletion: %q, %v", save, err)
		}
	})
}

func TestRouteUpdatesASave(t *testing.T) {
	onBothStores(t, func(t *testing.T, address string) {
		ctx, play := t.Context(), connect(t)
		n, own := startOwn(t, cluster.Config{Store: address})
		ada := n.player("Ada")
		seat := play(ada.Quickplay(ctx, ""))
		add := func() error {
			return cluster.UpdateSave(ctx, own, seat.Player, "visits", func(n *int) error { *n += 10; return nil })
		}
		want := func(save int) {
			t.Helper()
			if got, err := cluster.ReadSave[int](ctx, own, seat.Player, "visits"); got != save || err != nil {
				t.Fatalf("the save is %d, %v; want %d", got, err, save)
			}
		}
		want(1)
		held, _ := errors.AsType[*cluster.SaveHeldError](add())
		if held == nil || held.Match != seat.Match {
			t.Fatalf("during a match: %v", held)
		}
		w := httptest.NewRecorder()
		if own.Fail(w, held); w.Code != http.StatusConflict || strings.Contains(w.Body.String(), seat.Match) {
			t.Errorf("the player gets %d %s", w.Code, w.Body)
		}

		n.event(t, seat.Match, "finish")
		<-seat.ended
		var all sync.WaitGroup
		for range 20 {
			all.Go(func() {
				if err := add(); err != nil {
					t.Error(err)
				}
			})
		}
		all.Wait()
		want(201)

		set := func(player, name, save string) error {
			return own.UpdateSave(ctx, player, name, func([]byte) ([]byte, error) { return []byte(save), nil })
		}
		check(t, set(seat.Player, "visits", "no number"))
		for text, err := range map[string]error{
			"does not fit":   add(),
			"too large":      set(seat.Player, "visits", strings.Repeat("x", game.MaxDefaultSave+1)),
			"no game has":    set(seat.Player, "other", "1"),
			"invalid player": set("", "visits", "1"),
		} {
			if err == nil || !strings.Contains(err.Error(), text) {
				t.Errorf("got %v, want %q", err, text)
			}
		}
		awaitSave(t, ada, "no number")
	})
}

func TestLargeSaves(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		ctx, play := t.Context(), connect(t)
		large := visitsGame()
		large.LargeSaves = true
		large.New = func(game.Setup) (game.Match, error) { return &growing{visits{map[uint32]int32{}}}, nil }
		cfg := cluster.Config{Data: t.TempDir(), Durable: true, Games: []game.Def{large}}
		n, own := startOwn(t, cfg)
		ada, save := n.player("Ada"), strings.Repeat("x", game.MaxLargeSave-2)
		p, err := ada.Profile(ctx)
		check(t, err)
		check(t, own.Introduce(ctx, p.Player))
		check(t, own.UpdateSave(ctx, p.Player, "visits", func([]byte) ([]byte, error) { return []byte(save), nil }))
		match := play(ada.Quickplay(ctx, "")).Match
		awaitSave(t, ada, save+"+")
		n.stop()

		n, own = startOwn(t, cfg) // continues the match from its file
		ada.URL = n.url
		n.event(t, match, "grow")
		eventually(t, "the save grows", func() bool {
			got, _ := own.ReadSave(ctx, p.Player, "visits")
			return string(got) == save+"++"
		})
		n.event(t, match, "finish")
		n.stop()

		cfg.Games, cfg.Durable = nil, false
		ada.URL = start(t, cfg).url
		play(ada.CreateRoom(ctx, client.RoomOptions{})) // what is stored loads, also without the higher limit

		small := visitsGame()
		small.Name, small.SaveName = "small", "visits"
		_, err = cluster.Start(complete(cluster.Config{Games: []game.Def{large, small}}))
		if err == nil || !strings.Contains(err.Error(), "LargeSaves") {
			t.Errorf("games that share saves of two sizes: %v", err)
		}
	})
}

// growing adds a byte to the first player's save when somebody joins, and at the event "grow".
type growing struct{ visits }

func (g *growing) Step(t *game.Tick) {
	for _, e := range t.Events {
		if e.Kind == game.EventJoin || string(e.Data) == `"grow"` {
			t.Save(1, append(t.Saved(1), '+'))
		} else if e.Kind == game.EventAdmin {
			t.Finish(nil)
		}
	}
}
