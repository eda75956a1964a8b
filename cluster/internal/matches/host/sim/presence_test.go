package sim

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/netcode/token"
)

// seats renders a list with the number of each player's matches.
func seats(list cluster.OnlineList, err error) string {
	text := ""
	for _, p := range list.Players {
		text += fmt.Sprint(p.ID, ":", len(p.Matches), " ")
	}
	return fmt.Sprintf("%snext=%s partial=%v err=%v", text, list.Next, list.Partial, err)
}

func TestSimPresence(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		ctx := w.T.Context()
		w.Grow(3)
		enter := func(m *simtest.Match, p token.Player) *simtest.Player {
			p.Match, p.Name = m.ID, "Mx "+p.ID
			p.Expiry = time.Now().Add(time.Hour)
			signed, err := w.Keys.SignPlayer(p)
			if err != nil {
				w.T.Fatal(err)
			}
			return w.Enter(m, fmt.Sprint(p.ID, len(w.Players)), w.Nodes[0].PlayURL(), signed)
		}
		for i, ids := range [][]string{{"dee", "ada"}, {"bob", "ada"}, {"cy"}} {
			m := w.CreateOn(w.Nodes[i], 0)
			for _, id := range ids {
				enter(m, token.Player{ID: id})
			}
		}
		enter(w.Matches[2], token.Player{ID: "bot", Bot: true})
		enter(w.Matches[2], token.Player{ID: "fan", Spectator: true})
		away := enter(w.Matches[1], token.Player{ID: "away"})
		time.Sleep(3 * time.Second)
		want := func(got, text string) {
			w.T.Helper()
			if got != text {
				w.T.Errorf("at %s: got %s, want %s", w.Clock(), got, text)
			}
		}
		const whole = "next= partial=false err=<nil>"
		want(seats(w.Nodes[0].Presence(ctx, "away")), "away:1 "+whole)
		away.Cancel()
		check := func() {
			w.T.Helper()
			time.Sleep(15 * time.Second)
			for _, n := range w.Alive() {
				want(seats(n.Presence(ctx)), whole)
				want(seats(n.Presence(ctx, "dee", "bot", "fan", "away", "", "ada", "dee")), "dee:1 ada:2 "+whole)
				want(seats(n.Online(ctx, cluster.OnlineQuery{})), "ada:2 bob:1 cy:1 dee:1 "+whole)
				q := cluster.OnlineQuery{Game: n.Config.Games[0].Name, Limit: 2}
				want(seats(n.Online(ctx, q)), "ada:2 bob:1 next=bob partial=false err=<nil>")
				q.After = "bob"
				want(seats(n.Online(ctx, q)), "cy:1 dee:1 "+whole)
			}
		}
		check()

		n := w.Nodes[0]
		found, _ := n.Presence(ctx, "cy")
		where := []cluster.OnlineMatch{{ID: w.Matches[2].ID, Game: n.Config.Games[0].Name}}
		if p := found.Players[0]; p.Name != "Mx cy" || !slices.Equal(p.Matches, where) {
			w.T.Errorf("cy is %+v", p)
		}
		asked := func() uint64 {
			c := vocab.ClusterCounters{Members: map[string]int{}, Gauges: map[string]int{},
				Totals: map[string]uint64{}, Errors: map[string]uint64{}}
			n.Peers.Count(&c)
			return c.Totals["calls_to_all"]
		}
		before := asked()
		want(seats(n.Online(ctx, cluster.OnlineQuery{})), "ada:2 bob:1 cy:1 dee:1 "+whole)
		if asked() != before {
			w.T.Error("a page that is cached asks all nodes")
		}

		w.Pause(w.Nodes[2], true)
		found, _ = n.Presence(ctx, "dee")
		listed, _ := n.Online(ctx, cluster.OnlineQuery{Limit: 7})
		if !found.Partial || !listed.Partial || len(found.Players) != 1 || len(listed.Players) < 3 {
			w.T.Errorf("while a node hangs, the lookup is %+v and the list %+v", found, listed)
		}
		w.Kill(w.Nodes[2])
		w.Grow(1)
		check()
		w.Stop(w.Nodes[1], 10*time.Second)
		check()
	})
}

func TestSimPresenceRefusesBadQueries(t *testing.T) {
	simtest.Run(t, 1, func(w *simtest.World) {
		ctx, n := w.T.Context(), w.Add()
		if _, err := n.Presence(ctx, make([]string, 1001)...); !errors.Is(err, admin.ErrInvalid) {
			w.T.Errorf("1001 ids: %v", err)
		}
		for q, want := range map[cluster.OnlineQuery]error{
			{Limit: -1}: vocab.ErrInvalid, {Limit: 1001}: vocab.ErrInvalid, {Game: "typo"}: vocab.ErrGame,
			{After: fmt.Sprintf("%65d", 1)}: vocab.ErrInvalid,
		} {
			if _, err := n.Online(ctx, q); !errors.Is(err, want) {
				w.T.Errorf("%+v: %v", q, err)
			}
		}
	})
}
