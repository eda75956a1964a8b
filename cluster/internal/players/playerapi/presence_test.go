package playerapi_test

import (
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/netcode/client"
)

func TestPresenceHidesOnlyPrivateRooms(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		var server *cluster.Node
		n := start(t, cluster.Config{OnStart: func(started *cluster.Node) { server = started }})
		ctx, play := t.Context(), connect(t)
		public := play(n.player("Ada").CreateRoom(ctx, client.RoomOptions{Public: true}))
		private := play(n.player("Bob").CreateRoom(ctx, client.RoomOptions{}))
		open := play(n.player("Cy").Quickplay(ctx, ""))
		ids := []string{public.Player, private.Player, open.Player}
		asking := cluster.OnlineQuery{PrivateRooms: true}
		for _, c := range []struct {
			list    func() (cluster.OnlineList, error)
			private string
		}{
			{func() (cluster.OnlineList, error) { return server.Presence(ctx, ids...) }, ""},
			{func() (cluster.OnlineList, error) { return server.Online(ctx, cluster.OnlineQuery{}) }, ""},
			{func() (cluster.OnlineList, error) { return server.PresenceWithPrivateRooms(ctx, ids...) }, private.Match},
			{func() (cluster.OnlineList, error) { return server.Online(ctx, asking) }, private.Match},
		} {
			var list cluster.OnlineList
			eventually(t, "all are online", func() bool {
				list, _ = c.list()
				return len(list.Players) == len(ids)
			})
			want := map[string]string{"Ada": public.Match, "Bob": c.private, "Cy": open.Match}
			for _, p := range list.Players {
				if p.Matches[0].ID != want[p.Name] {
					t.Errorf("%s is in %q, want %q", p.Name, p.Matches[0].ID, want[p.Name])
				}
			}
		}
	})
}
