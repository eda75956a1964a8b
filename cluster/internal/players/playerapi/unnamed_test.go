package playerapi_test

import (
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
)

func TestPlayersOpenNoUnnamedCopyOfAWorld(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		def := visitsGame()
		def.Worlds, def.Named = true, func(string) ([]byte, error) { return nil, nil }
		cfg := cluster.Config{Games: []game.Def{def}, Data: t.TempDir(), Durable: true, Bots: 2}
		n, ctx := start(t, cfg), t.Context()
		time.Sleep(5 * time.Second) // in which the bots of another game would get a match
		ada, fails := n.player("Ada"), func(_ any, err error) error { return err }
		wantProblem(t, fails(ada.Quickplay(ctx, "")), "invalid", "enter one by its name")
		wantProblem(t, fails(ada.CreateRoom(ctx, client.RoomOptions{})), "invalid", "enter one by its name")
		if list := n.operate(t, "GET", "/v1/matches", ""); strings.Contains(list, "match_id") {
			t.Errorf("refused players have created matches: %s", list)
		}
		connect(t)(n.player("Bob").Enter(ctx, "", "town"))

		created := n.operate(t, "POST", "/v1/matches", `{"labels":{"open":"true"}}`)
		time.Sleep(3 * time.Second) // until the lobby knows of it
		if place := connect(t)(ada.Quickplay(ctx, "")); !strings.Contains(created, place.Match) {
			t.Errorf("quickplay has led to %s, not to the backend's match %s", place.Match, created)
		}
	})
}
