package sim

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

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/client"
)

// release is a folder with files that a release wrote; see its README.md. They were written in virtual time, which
// always starts at the same date, so nothing in them expires.
type release string

const (
	thirdRelease   release = "../../../../testdata/474c762"
	fourthRelease  release = "../../../../testdata/ba55478c"
	fifthRelease   release = "../../../../testdata/b0b1f30e"
	sixthRelease   release = "../../../../testdata/89a9763b"
	seventhRelease release = "../../../../testdata/4e77b4b4"
)

func (r release) path(names ...string) string {
	return filepath.Join(string(r), filepath.Join(names...))
}

// lastTick returns the tick with which the finished match of the samples has ended.
func (r release) lastTick() int {
	if r == seventhRelease {
		return 63
	}
	return 62
}

// eachRelease runs a test on the samples of the game tally, which these releases wrote in the same way.
func eachRelease(t *testing.T, test func(t *testing.T, r release)) {
	for _, r := range []release{thirdRelease, fourthRelease, fifthRelease, sixthRelease, seventhRelease} {
		t.Run(filepath.Base(string(r)), func(t *testing.T) { test(t, r) })
	}
}

// names returns the ids and tokens of the samples, and advances the clock to the time that has the name when.
func (r release) names(t *testing.T, when string) (names map[string]string) {
	file, err := os.ReadFile(r.path("names.json"))
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(file, &names); err != nil {
		t.Fatal(err)
	}
	written, err := time.Parse(time.RFC3339, names[when])
	if err != nil {
		t.Fatal(err)
	}
	time.Sleep(time.Until(written) + time.Second)
	return names
}

// wantFields checks fields of a response of the admin API. Each one is given as a part of its JSON, with sorted keys.
func wantFields(w *simtest.DiskWorld, n *simtest.Node, path string, fields ...string) {
	w.T.Helper()
	_, answer := w.Call(n, "GET", path, "", "")
	got, _ := json.Marshal(answer)
	for _, field := range fields {
		if !bytes.Contains(got, []byte(field)) {
			w.T.Errorf("GET %s lacks %s: %s", path, field, got)
		}
	}
}

// open runs a test on a node whose data folder a crashed node of the release has left.
func (r release) open(t *testing.T, test func(w *simtest.DiskWorld, n *simtest.Node, names map[string]string)) {
	simtest.Run(t, 2, func(sim *simtest.World) {
		w := &simtest.DiskWorld{World: sim, Single: true, Adjust: func(c *cluster.Config) {
			c.Games, c.SecretFile, c.Queues = tallyGames(), "", r.path("config/queues.json")
		}}
		names := r.names(w.T, "written")
		test(w, w.Boot(w.Backup(r.path("data"))), names)
	})
}

func openReleases(t *testing.T, test func(w *simtest.DiskWorld, n *simtest.Node, names map[string]string)) {
	eachRelease(t, func(t *testing.T, r release) { r.open(t, test) })
}

// folders returns copies of the data folders of three nodes.
func folders(w *simtest.DiskWorld, cluster string) (list []string) {
	for _, node := range []string{"1", "2", "3"} {
		list = append(list, w.Backup(filepath.Join(cluster, node)))
	}
	return list
}

// admit returns what a player needs to connect to a match.
func admit(w *simtest.DiskWorld, n *simtest.Node, match, player string) client.Config {
	_, signed := w.Call(n, "POST", "/v1/matches/"+match+"/tokens", "", fmt.Sprintf(`{"players":[{"id":%q}]}`, player))
	tokens, _ := signed["tokens"].(map[string]any)
	return client.Config{Token: fmt.Sprint(tokens[player])}
}

func TestSimReleasedResults(t *testing.T) {
	eachRelease(t, func(t *testing.T, r release) { r.open(t, r.checkResults) })
}

func (r release) checkResults(w *simtest.DiskWorld, n *simtest.Node, names map[string]string) {
	wantFields(w, n, "/v1/matches/"+names["finished"], `"outcome":"finished"`, `"labels":{"mode":"duel"}`,
		`"points":5`, fmt.Sprintf(`"rounds":[{"result":3,"round":1,"tick":%d},{"result":5,"round":2,"tick":%d}]`,
			r.lastTick()-40, r.lastTick()))
	wantFields(w, n, "/v1/matches/"+names["rated"], `"queue":"ranked"`, `"points":101`, `"points":120`)

	time.Sleep(5 * time.Second)
	for match, want := range map[string][]string{
		"finished": {"added 3", "added 5", "finished"},
		"rated":    {"added 1", "added 20", "finished"},
		"running":  {"added 0", "added 11", "added 40"},
		"sleeping": {"added 7"},
	} {
		var got []string
		for _, b := range w.Delivered(names[match]) {
			got = append(got, strings.TrimSpace(b.Outcome+b.Name+" "+string(b.Data)))
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			w.T.Errorf("the webhook got %q of the %s match, want %q", got, match, want)
		}
	}
}

func TestSimReleasedLobby(t *testing.T) {
	openReleases(t, func(w *simtest.DiskWorld, n *simtest.Node, names map[string]string) {
		for key, spec := range map[string]string{
			"finished": `{"game":"tally","rounds":2,"pause_seconds":1,"labels":{"mode":"duel"}}`,
			"sleeping": `{"game":"slow-tally","seat_hold_seconds":86400}`,
			"running":  `{"game":"tally","pause_seconds":1}`,
		} {
			if status, got := w.Call(n, "POST", "/v1/matches", key, spec); got["match_id"] != names[key] {
				w.T.Errorf("key %s: status %d, %v", key, status, got)
			}
			if status, _ := w.Call(n, "POST", "/v1/matches", key, `{}`); status != http.StatusUnprocessableEntity {
				w.T.Errorf("key %s with another body: status %d", key, status)
			}
		}
		wantFields(w, n, "/v1/tickets/"+names["assigned ticket"], `"state":"assigned"`, names["rated"])
		waiting := "/v1/tickets/" + names["waiting ticket"]
		wantFields(w, n, waiting, `"state":"waiting"`)

		// The waiting ticket finds a match, which has the settings of the queue file.
		w.Call(n, "POST", "/v1/tickets", "", `{"queue":"ranked","players":[{"id":"di"}]}`)
		_, ticket := w.Call(n, "GET", waiting+"?wait=10s", "", "")
		assignment, _ := ticket["assignment"].(map[string]any)
		wantFields(w, n, fmt.Sprint("/v1/matches/", assignment["match_id"]),
			`"tick_hz":5`, `"season":"one"`, `"layout":"1,1"`)
	})
}

// A player resumes with the token that the release gave them, and adds to the score that they had.
func TestSimReleasedMatches(t *testing.T) {
	eachRelease(t, func(t *testing.T, r release) { r.open(t, r.checkMatches) })
}

func (r release) checkMatches(w *simtest.DiskWorld, n *simtest.Node, names map[string]string) {
	wantFields(w, n, "/v1/matches", `"sleeping":true`)
	for match, want := range map[string][]string{
		"running":  {`"points":111`, `"round":2`, `"result":40`},
		"sleeping": {`"points":107`, `"round":1`},
	} {
		playTally(w, n, client.Config{Resume: names[match+" resume token"]}, "add 100")
		wantFields(w, n, "/v1/matches/"+names[match], append(want, `"epoch":2`, `"name":"Ada"`, `"team":2`)...)
		if head := n.Host.Get(names[match]).Header(); head.Format != journal.Previous || !head.HasStore() {
			w.T.Errorf("the %s match continues in format %d, with a store: %t", match, head.Format, head.HasStore())
		}
	}
}

func TestSimReleasedParkedMatch(t *testing.T) {
	eachRelease(t, func(t *testing.T, r release) {
		simtest.Run(t, 2, func(sim *simtest.World) {
			w := &simtest.DiskWorld{World: sim, Adjust: func(c *cluster.Config) { c.Games = tallyGames() }}
			match := r.names(w.T, "written")["parked"]
			n := w.BootCluster(folders(w, r.path("cluster"))...)[2]
			time.Sleep(10 * time.Second)
			playTally(w, n, admit(w, n, match, "ada"), "add 100")
			time.Sleep(loop.MaxQuiet) // by which the scores that the API shows of a quiet match can lag
			wantFields(w, n, "/v1/matches/"+match,
				`"points":113`, `"name":"Ada"`, `"labels":{"mode":"parked"}`, `"protected":true`)
		})
	})
}

func TestSimReleasedSuspendedMatch(t *testing.T) {
	simtest.Run(t, 2, func(sim *simtest.World) {
		w := &simtest.DiskWorld{World: sim, Single: true, Adjust: func(c *cluster.Config) { c.Games = tallyGames() }}
		match := fourthRelease.names(w.T, "written")["suspended"]
		n := w.Boot(w.Backup(fourthRelease.path("stopped")))
		playTally(w, n, admit(w, n, match, "ada"), "add 100")
		time.Sleep(loop.MaxQuiet)
		wantFields(w, n, "/v1/matches/"+match, `"points":117`, `"name":"Ada"`)
	})
}

// The node has no store here, so only the data folder says that the account was the guest.
func TestSimReleasedIdentitiesAndEndings(t *testing.T) {
	fourthRelease.open(t, func(w *simtest.DiskWorld, n *simtest.Node, names map[string]string) {
		web := &http.Client{Transport: &http.Transport{DialContext: n.Machine.Dial, DisableKeepAlives: true}}
		bo := &client.Server{URL: "http://" + n.Machine.Addr(8080), Token: names["account token"], HTTP: web}
		if got, err := bo.Matches(w.T.Context()); len(got) != 1 || got[0].Match != names["guests"] {
			w.T.Errorf("the account's matches: %+v, error %v", got, err)
		}
		got, err := bo.Results(w.T.Context())
		if len(got) != 1 || got[0].Match != names["rated"] || got[0].Team != 2 || string(got[0].Result) != "101" {
			w.T.Errorf("the account's results: %+v, error %v", got, err)
		}
	})
}

// A ticket that a player has made still needs polls.
func TestSimReleasedPolledTicket(t *testing.T) {
	fourthRelease.open(t, func(w *simtest.DiskWorld, n *simtest.Node, names map[string]string) {
		path := "/v1/tickets/" + names["polled ticket"]
		wantFields(w, n, path, `"state":"waiting"`)
		time.Sleep(time.Minute)
		if status, got := w.Call(n, "GET", path, "", ""); status != http.StatusNotFound {
			w.T.Errorf("a ticket that nobody polls: status %d, %v", status, got)
		}
	})
}

func replayFile(t *testing.T, name string, games []game.Def) *cluster.ReplayReport {
	file, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	report, err := cluster.Replay(t.Context(), bytes.NewReader(file), games)
	if err != nil {
		t.Fatal(err)
	}
	return report
}

func TestReleasedRecordings(t *testing.T) {
	eachRelease(t, func(t *testing.T, r release) {
		got := replayFile(t, r.path("tally.otj"), tallyGames())
		if !got.OK || int(got.Ticks) != r.lastTick() || got.Players != 1 || got.Checkpoints == 0 ||
			got.End != "finished" {
			t.Errorf("%+v", got)
		}
	})
	if got := replayFile(t, fourthRelease.path("manor.otj"), manorGames(2)); !got.OK || got.Ticks < 80 {
		t.Errorf("the recording of a world: %+v", got)
	}
}
