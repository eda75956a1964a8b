package playerapi_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/players/reports"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
)

func TestReportWithoutAStore(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := start(t, cluster.Config{Games: []game.Def{visitsGame()}})
		ada, bob, play := n.player("Ada"), n.player("Bob"), connect(t)
		first, second := play(ada.Quickplay(t.Context(), "")), play(bob.Quickplay(t.Context(), ""))
		wantBad := func(name, value, detail string) {
			t.Helper()
			fields := map[string]string{"match_id": `"` + first.Match + `"`, "player_number": "2", "reason": `"x"`}
			fields[name] = value
			body := fmt.Sprintf(`{"match_id":%s,"player_number":%s,"reason":%s,"text":%s}`,
				fields["match_id"], fields["player_number"], fields["reason"], cmp.Or(fields["text"], `""`))
			status, answer := do(t, "POST", n.url+"/v1/reports", body, "Authorization", "Bearer "+ada.Token)
			if status != http.StatusBadRequest || !strings.Contains(answer, detail) {
				t.Errorf("%s %.40q: %d %s", name, value, status, answer)
			}
		}
		wantBad("text", `"`+"\xff"+`"`, "UTF-8")
		wantBad("text", `"`+strings.Repeat("é", 501)+`"`, "the maximum is 500")
		wantBad("reason", `"a\nb"`, "reason must be")
		wantBad("match_id", `"a\u0000"`, "match_id must be")
		wantBad("player_number", `0`, "player_number must be")
		wantBad("player_number", `1`, "yourself")
		if status, _ := do(t, "POST", n.url+"/v1/reports", "{}"); status != http.StatusUnauthorized {
			t.Errorf("without a token: %d", status)
		}

		check(t, ada.Report(t.Context(), client.Report{Match: first.Match, Player: 2, Reason: "aim",
			Text: " <b>'x'</b>\r\n\x00\x1b[2J\u202eשלום\u200f "}))
		byToken := client.Report{Match: first.Match, Player: 1, Reason: "chat", Token: second.Token}
		check(t, n.player("").Report(t.Context(), byToken))
		var list struct{ Reports []reports.Report }
		check(t, json.Unmarshal([]byte(n.operate(t, "GET", "/v1/reports?player="+second.Player, "")), &list))
		if r := list.Reports; len(r) != 1 || r[0].Text != "<b>'x'</b>\n\ufffd\ufffd[2J\ufffdשלום\u200f" ||
			r[0].PlayerName != "Bob" || r[0].Reporter != first.Player {
			t.Errorf("got %+v", r)
		}
		if text := n.operate(t, "GET", "/metrics", ""); !strings.Contains(text, `reports_total{outcome="accepted"} 2`) {
			t.Error("the metric does not count two reports")
		}

		for range 9 {
			byToken.Player = 99
			wantProblem(t, bob.Report(t.Context(), byToken), "no-such-player", "number")
		}
		byToken.Token = ""
		wantProblem(t, bob.Report(t.Context(), byToken), "rate-limited", "too many reports")
	})
}
