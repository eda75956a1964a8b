package playerapi_test

import (
	"net/url"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
)

func TestPlayersWithoutProgressAreFoundByName(t *testing.T) {
	onBothStores(t, func(t *testing.T, address string) {
		ctx, play := t.Context(), connect(t)
		def := visitsGame()
		def.Saves = false
		n := start(t, cluster.Config{Store: address, Games: []game.Def{def}})
		search := func(text string) string { return "/v1/players?q=" + url.QueryEscape(text) }
		ada := n.player("Ada")
		first := play(ada.Quickplay(ctx, ""))
		longer := play(n.player("Zoë Zorn").Quickplay(ctx, ""))
		zoe := play(n.player("Zoë").Quickplay(ctx, ""))
		n.awaitText(t, search("ZOË"), `"name":"Zoë"`, `"name":"Zoë Zorn"`)
		found := n.operate(t, "GET", search("ZOË"), "")
		if strings.Contains(found, first.Player) || strings.Contains(found, `"seen"`) ||
			strings.Index(found, zoe.Player) > strings.Index(found, longer.Player) {
			t.Errorf("found %s", found)
		}

		// One is banned while she plays, and the other after she has been reported, and has left.
		n.operate(t, "POST", "/v1/players/"+zoe.Player+"/ban", `{"reason":"rude"}`)
		check(t, ada.Report(ctx, client.Report{Match: first.Match, Player: 2, Reason: "cheating"}))
		longer.leave()
		n.awaitText(t, "/v1/players/"+longer.Player, `"matches":[]`)
		n.operate(t, "POST", "/v1/players/"+longer.Player+"/ban", `{"reason":"cheating"}`)
		n.awaitText(t, "/v1/players/"+zoe.Player, `"matches":[]`)
		n.awaitText(t, search("zo"), "rude", "cheating")
		n.awaitText(t, "/v1/bans", `"name":"Zoë"`, `"name":"Zoë Zorn"`)
	})
}
