package playerapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// TestJoinByID: an invite leads into a match of quickplay on any node, and back to a seat in any match; nobody else
// gets into a match that a backend made.
func TestJoinByID(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := nodetest.Start(t, nil)
		place := func(path, body, guest string) nodetest.Answer {
			return nodetest.Do(t, "POST", n.URL()+path, body, "Authorization", "Bearer "+guest)
		}
		guest := func() string { return nodetest.Do(t, "POST", n.URL()+"/v1/guest", "").Field(t, "token") }
		ann, bob := guest(), guest()
		match := place("/v1/quickplay", `{"game":"tag"}`, ann).Field(t, "match_id")
		a := place("/v1/join", fmt.Sprintf(`{"match_id":%q,"name":"Bob"}`, match), bob)
		if a.Status != http.StatusOK || a.Field(t, "match_id") != match || a.Field(t, "url") == "" ||
			a.Field(t, "token") == "" || a.Field(t, "player_id") == "" {
			t.Errorf("invited: %d %s", a.Status, a.Body)
		}
		p := nodetest.Join(t, a.Field(t, "url"), a.Field(t, "token"))
		p.Welcomed()
		nodetest.Eventually(t, "quickplay leads back to the seat",
			func() bool { return place("/v1/quickplay", `{"game":"tag"}`, bob).Field(t, "match_id") == match })
		closed, err := nodetest.Inside(n).Operator.CreateMatch(t.Context(), vocab.MatchSpec{Game: "tag"}, "")
		if err != nil {
			t.Fatal(err)
		}
		small, err := nodetest.Inside(n).Operator.CreateMatch(t.Context(), vocab.MatchSpec{Game: "tag", Seats: 1,
			Labels: map[string]string{host.OpenLabel: "true"}}, "")
		if err != nil {
			t.Fatal(err)
		}
		first := place("/v1/join", fmt.Sprintf(`{"match_id":%q}`, small.ID), ann)
		nodetest.Join(t, first.Field(t, "url"), first.Field(t, "token")).Welcomed()
		nodetest.Eventually(t, "the seat is taken",
			func() bool { return nodetest.Inside(n).Host.Get(small.ID).Info().Taken == 1 })
		if err := nodetest.Inside(n).Host.Get(match).Kick(a.Field(t, "player_id"), "out"); err != nil {
			t.Fatal(err)
		}
		nodetest.Eventually(t, "the kick is known",
			func() bool { return len(nodetest.Inside(n).Host.Get(match).Info().Removed) == 1 })
		for _, x := range []struct {
			body, who string
			status    int
			kind      string
		}{
			{fmt.Sprintf(`{"match_id":%q}`, closed.ID), ann, 403, "match-closed"},
			{fmt.Sprintf(`{"match_id":%q}`, small.ID), bob, 409, "match-full"},
			{fmt.Sprintf(`{"match_id":%q}`, small.ID), ann, 200, ""}, // has the seat
			{fmt.Sprintf(`{"match_id":%q}`, match), bob, 403, "player-removed"},
			{`{"match_id":"mnothing"}`, ann, 404, "not-found"},
			{`{}`, ann, 400, "invalid"},
			{``, ann, 400, "invalid"},
			{`{"match":"m"}`, ann, 400, "invalid"},
		} {
			a := place("/v1/join", x.body, x.who)
			if a.Status != x.status || x.kind != "" && a.Field(t, "type") != "urn:overtime:problem:"+x.kind {
				t.Errorf("%s: %d %s, want %d %s", x.body, a.Status, a.Body, x.status, x.kind)
			}
		}
		for body, want := range map[string]string{
			`{"code":""}`: "enter the code of a room", `{"code":"ZZZZZZ"}`: "no room has this code",
		} {
			if a := place("/v1/join", body, ann); !strings.Contains(string(a.Body), want) {
				t.Errorf("%s: a player reads %s", body, a.Body)
			}
		}
	})
}
