package cluster

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/host"
)

// TestJoinByID: an invite leads into a match of quickplay on any node, and back to a seat in any match; nobody else gets into a match that a backend
// made.
func TestJoinByID(t *testing.T) {
	t.Parallel()
	n := startNode(t, nil)
	place := func(path, body, guest string) answer {
		return do(t, "POST", n.URL()+path, body, "Authorization", "Bearer "+guest)
	}
	guest := func() string { return do(t, "POST", n.URL()+"/v1/guest", "").field(t, "token") }
	ann, bob := guest(), guest()
	match := place("/v1/quickplay", `{"game":"tag"}`, ann).field(t, "match_id")
	a := place("/v1/join", fmt.Sprintf(`{"match_id":%q,"name":"Bob"}`, match), bob)
	if a.status != http.StatusOK || a.field(t, "match_id") != match || a.field(t, "url") == "" || a.field(t, "token") == "" || a.field(t, "player_id") == "" {
		t.Errorf("invited: %d %s", a.status, a.body)
	}
	p := join(t, a.field(t, "url"), a.field(t, "token"))
	p.welcomed()
	eventually(t, "quickplay leads back to the seat", func() bool { return place("/v1/quickplay", `{"game":"tag"}`, bob).field(t, "match_id") == match })
	closed, err := operator{n, n.host}.CreateMatch(t.Context(), admin.MatchSpec{Game: "tag"}, "")
	if err != nil {
		t.Fatal(err)
	}
	small, err := operator{n, n.host}.CreateMatch(t.Context(), admin.MatchSpec{Game: "tag", Seats: 1, Labels: map[string]string{host.OpenLabel: "true"}}, "")
	if err != nil {
		t.Fatal(err)
	}
	first := place("/v1/join", fmt.Sprintf(`{"match_id":%q}`, small.ID), ann)
	join(t, first.field(t, "url"), first.field(t, "token")).welcomed()
	eventually(t, "the seat is taken", func() bool { return n.host.Get(small.ID).Info().Taken == 1 })
	if err := n.host.Get(match).Kick(a.field(t, "player_id"), "out"); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the kick is known", func() bool { return len(n.host.Get(match).Info().Removed) == 1 })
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
		if a.status != x.status || x.kind != "" && a.field(t, "type") != "urn:overtime:problem:"+x.kind {
			t.Errorf("%s: %d %s, want %d %s", x.body, a.status, a.body, x.status, x.kind)
		}
	}
}
