package cluster

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/client"
)

// thirdRelease holds files that v0.3.0 wrote; see its README.md. They were written in virtual time, which always starts
// at the same date, so nothing in them expires.
const thirdRelease = "testdata/474c762"

// releasedNames returns the ids and tokens of the samples, and advances the clock to when they were written.
func releasedNames(t *testing.T) (names map[string]string) {
	file, err := os.ReadFile(thirdRelease + "/names.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(file, &names); err != nil {
		t.Fatal(err)
	}
	written, err := time.Parse(time.RFC3339, names["written"])
	if err != nil {
		t.Fatal(err)
	}
	time.Sleep(time.Until(written) + time.Second)
	return names
}

// wantFields checks fields of a response of the admin API. Each one is given as a part of its JSON, with sorted keys.
func (w *diskWorld) wantFields(n *simNode, path string, fields ...string) {
	w.t.Helper()
	_, answer := w.call(n, "GET", path, "", "")
	got, _ := json.Marshal(answer)
	for _, field := range fields {
		if !bytes.Contains(got, []byte(field)) {
			w.t.Errorf("GET %s lacks %s: %s", path, field, got)
		}
	}
}

// openThirdRelease runs a test on a node whose data folder a crashed node of v0.3.0 has left.
func openThirdRelease(t *testing.T, test func(w *diskWorld, n *simNode, names map[string]string)) {
	simulate(t, 2, func(sim *simWorld) {
		w := &diskWorld{simWorld: sim, single: true, adjust: func(c *Config) {
			c.Games, c.SecretFile, c.Queues = tallyGames(), "", thirdRelease+"/config/queues.json"
		}}
		names := releasedNames(w.t)
		test(w, w.boot(w.backup(thirdRelease+"/data")), names)
	})
}

func TestResultsOfThirdRelease(t *testing.T) {
	openThirdRelease(t, func(w *diskWorld, n *simNode, names map[string]string) {
		w.wantFields(n, "/v1/matches/"+names["finished"], `"outcome":"finished"`, `"labels":{"mode":"duel"}`,
			`"rounds":[{"result":3,"round":1,"tick":22},{"result":5,"round":2,"tick":62}]`, `"points":5`)
		w.wantFields(n, "/v1/matches/"+names["rated"], `"queue":"ranked"`, `"points":101`, `"points":120`)

		time.Sleep(5 * time.Second)
		for match, want := range map[string][]string{
			"finished": {"added 3", "added 5", "finished"},
			"rated":    {"added 1", "added 20", "finished"},
			"running":  {"added 0", "added 11", "added 40"},
			"sleeping": {"added 7"},
		} {
			var got []string
			for _, b := range w.delivered(names[match]) {
				got = append(got, strings.TrimSpace(fmt.Sprintf("%s%s %s", b.Outcome, b.Name, b.Data)))
			}
			if slices.Sort(got); !slices.Equal(got, want) {
				w.t.Errorf("the webhook got %q of the %s match, want %q", got, match, want)
			}
		}
	})
}

func TestLobbyOfThirdRelease(t *testing.T) {
	openThirdRelease(t, func(w *diskWorld, n *simNode, names map[string]string) {
		for key, spec := range map[string]string{
			"finished": `{"game":"tally","rounds":2,"pause_seconds":1,"labels":{"mode":"duel"}}`,
			"sleeping": `{"game":"slow-tally","seat_hold_seconds":86400}`,
			"running":  `{"game":"tally","pause_seconds":1}`,
		} {
			if status, got := w.call(n, "POST", "/v1/matches", key, spec); got["match_id"] != names[key] {
				w.t.Errorf("key %s: status %d, %v", key, status, got)
			}
			if status, _ := w.call(n, "POST", "/v1/matches", key, `{}`); status != http.StatusUnprocessableEntity {
				w.t.Errorf("key %s with another body: status %d", key, status)
			}
		}
		w.wantFields(n, "/v1/tickets/"+names["assigned ticket"], `"state":"assigned"`, names["rated"])
		waiting := "/v1/tickets/" + names["waiting ticket"]
		w.wantFields(n, waiting, `"state":"waiting"`)

		// The waiting ticket finds a match, which has the settings of the queue file.
		w.call(n, "POST", "/v1/tickets", "", `{"queue":"ranked","players":[{"id":"di"}]}`)
		_, ticket := w.call(n, "GET", waiting+"?wait=10s", "", "")
		assignment, _ := ticket["assignment"].(map[string]any)
		w.wantFields(n, fmt.Sprint("/v1/matches/", assignment["match_id"]),
			`"tick_hz":5`, `"season":"one"`, `"layout":"1,1"`)
	})
}

// A player resumes with the token that v0.3.0 gave them, and adds to the score that they had.
func TestMatchesOfThirdRelease(t *testing.T) {
	openThirdRelease(t, func(w *diskWorld, n *simNode, names map[string]string) {
		w.wantFields(n, "/v1/matches", `"sleeping":true`)
		for match, want := range map[string][]string{
			"running":  {`"points":111`, `"round":2`, `"result":40`},
			"sleeping": {`"points":107`, `"round":1`},
		} {
			w.playTally(n, client.Config{Resume: names[match+" resume token"]}, "add 100")
			w.wantFields(n, "/v1/matches/"+names[match], append(want, `"epoch":2`, `"name":"Ada"`, `"team":2`)...)
			if head := n.Node.host.Get(names[match]).Header(); head.Format != journal.Default() || !head.HasStore() {
				w.t.Errorf("the %s match continues in format %d, with a store: %t", match, head.Format, head.HasStore())
			}
		}
	})
}

func TestParkedMatchOfThirdRelease(t *testing.T) {
	simulate(t, 2, func(sim *simWorld) {
		w := &diskWorld{simWorld: sim, adjust: func(c *Config) { c.Games = tallyGames() }}
		path := "/v1/matches/" + releasedNames(w.t)["parked"]
		var folders []string
		for _, node := range []string{"1", "2", "3"} {
			folders = append(folders, w.backup(filepath.Join(thirdRelease, "cluster", node)))
		}
		n := w.bootCluster(folders...)[2]
		time.Sleep(10 * time.Second)
		_, signed := w.call(n, "POST", path+"/tokens", "", `{"players":[{"id":"ada"}]}`)
		tokens, _ := signed["tokens"].(map[string]any)
		w.playTally(n, client.Config{Token: fmt.Sprint(tokens["ada"])}, "add 100")
		time.Sleep(loop.MaxQuiet) // by which the scores that the API shows of a quiet match can lag
		w.wantFields(n, path, `"points":113`, `"name":"Ada"`, `"labels":{"mode":"parked"}`, `"protected":true`)
	})
}

func TestReplaysThirdRelease(t *testing.T) {
	file, err := os.ReadFile(thirdRelease + "/tally.otj")
	if err != nil {
		t.Fatal(err)
	}
	r, err := Replay(t.Context(), bytes.NewReader(file), tallyGames())
	if err != nil || !r.OK || r.Ticks != 62 || r.Players != 1 || r.Checkpoints == 0 || r.End != "finished" {
		t.Errorf("%+v, error %v", r, err)
	}
}
