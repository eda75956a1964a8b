package playerapi_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/netcode/client"
)

func TestBackendsPlayersAreNotPublic(t *testing.T) {
	onBothStores(t, func(t *testing.T, address string) {
		n := start(t, cluster.Config{
			Store: address, Players: file(t, `{"boards": {"cup-*": {"public": true}}}`),
			OnResult: func(r cluster.Result, w *cluster.Writes) {
				w.Default()
				w.Add("cup-1", r.Players[0].ID, 1)
			},
		})
		const ada, lookalike = "ada@example.com", "guillermomartinez" // the second has the form of a guest's id
		var match struct {
			ID     string `json:"match_id"`
			URL    string
			Tokens map[string]string
		}
		check(t, json.Unmarshal([]byte(n.operate(t, "POST", "/v1/matches", `{}`)), &match))
		check(t, json.Unmarshal([]byte(n.operate(t, "POST", "/v1/matches/"+match.ID+"/tokens",
			`{"players":[{"id":"`+ada+`","name":"Lovelace"},{"id":"`+lookalike+`","name":"Guille"}]}`)), &match))
		for _, id := range []string{ada, lookalike} {
			dial(t, client.Place{URL: match.URL, Token: match.Tokens[id]}).await(t)
		}
		n.event(t, match.ID, "finish")
		eve := n.player("Eve")
		place := connect(t)(eve.Quickplay(t.Context(), ""))
		n.event(t, place.Match, "finish")
		eventually(t, "the backend sees all three", func() bool {
			all := n.operate(t, "GET", "/v1/boards/visits?limit=9&around="+lookalike, "")
			return strings.Contains(all, "Lovelace") && strings.Contains(all, "Guille") && strings.Contains(all, "Eve")
		})
		for _, c := range []struct {
			path, bearer string
			shown        int // of the backend's players
		}{
			{"visits", "", 0}, {"visits", eve.Token, 0}, {"visits?around=me", eve.Token, 0}, {"visits", place.Token, 0},
			{"visits", match.Tokens[lookalike], 1}, {"visits", match.Tokens[ada], 2}, {"visits", "", 0}, {"cup-1", "",
				1},
		} {
			var headers []string
			if c.bearer != "" {
				headers = []string{"Authorization", "Bearer " + c.bearer}
			}
			status, answer := do(t, "GET", n.url+"/v1/boards/"+c.path, "", headers...)
			count := func(a, b string) int {
				return min(1, strings.Count(answer, a)) + min(1,
					strings.Count(answer, b))
			}
			if status != 200 || !strings.Contains(answer, "Eve") || count(ada, lookalike) != c.shown ||
				count("Lovelace", "Guille") != c.shown {
				t.Errorf("%s with token %.4s: %s", c.path, c.bearer, answer)
			}
		}
	})
}

func TestLowerIsBetter(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		ctx, play := t.Context(), connect(t)
		n := start(t, cluster.Config{
			Data: t.TempDir(), Players: file(t, `{"queues": {"duel": {}}}`),
			Boards: map[string]cluster.Board{"*": {LowerIsBetter: true}},
		})
		al, barbara := n.player("Al"), n.player("Barbara")
		_, alPlace := queue(ctx, al, "duel", "")
		_, barbaraPlace := queue(ctx, barbara, "duel", "")
		play(alPlace())
		n.event(t, play(barbaraPlace()).Match, "finish")
		awaitProfile(t, al, "the lower score wins", func(p client.Profile) bool { return p.Ratings["duel"] > 1000 })
		barbara.Name = "Barb"
		n.event(t, play(barbara.Quickplay(ctx, "")).Match, "finish")
		awaitProfile(t, barbara, "the lower score is kept",
			func(p client.Profile) bool { return p.Scores["visits"] == 4 })
		for _, name := range []string{"visits", "rating:duel"} {
			if b, err := barbara.BoardAround(ctx, name, 1); err != nil || b.Entries[0] != *b.Me || b.Me.Rank != 2 {
				t.Errorf("board %s: %+v, %v", name, b, err)
			}
		}
		for _, query := range []string{"around=you", "around=me&after=1.2.3.61"} {
			if status, answer := do(t, "GET", n.url+"/v1/boards/visits?"+query, ""); status != 400 {
				t.Errorf("%s: %s", query, answer)
			}
		}
	})
}
