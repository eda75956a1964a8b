package playerapi_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// Whoever is given the last seat keeps it until they connect, whichever call has given it to them.
func TestLastSeatIsGivenOnce(t *testing.T) {
	for _, calls := range [][2]string{{"quickplay", "join"}, {"join", "quickplay"}, {"join", "join"}} {
		t.Run(calls[0]+" then "+calls[1], func(t *testing.T) {
			simtest.Loopback(t, func(t *testing.T) {
				n := nodetest.Start(t, nil)
				spec := vocab.MatchSpec{Game: "tag", Seats: 1, Labels: map[string]string{host.OpenLabel: "true"}}
				small, err := nodetest.Inside(n).Operator.CreateMatch(t.Context(), spec, "")
				if err != nil {
					t.Fatal(err)
				}
				bodies := map[string]string{"quickplay": `{"game":"tag"}`, "join": fmt.Sprintf(`{"match_id":%q}`,
					small.ID)}
				place := func(call, guest string) nodetest.Answer {
					return nodetest.Do(t, "POST", n.URL()+"/v1/"+call, bodies[call], "Authorization", "Bearer "+guest)
				}
				guest := func() string { return nodetest.Do(t, "POST", n.URL()+"/v1/guest", "").Field(t, "token") }
				first := guest()
				if a := place(calls[0], first); a.Field(t, "match_id") != small.ID {
					t.Fatalf("the first player: %d %s", a.Status, a.Body)
				}
				if a := place(calls[1], guest()); a.Status == http.StatusOK && a.Field(t, "match_id") == small.ID {
					t.Fatal("the second player is given the same seat")
				}
				again := place("join", first)
				nodetest.Join(t, again.Field(t, "url"), again.Field(t, "token")).Welcomed()
			})
		})
	}
}
