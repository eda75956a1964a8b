package sim

import (
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/operators/roster"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby/lobbylog"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/netcode/client"
)

// These tests open what v0.8.0 to v0.11.0 stored; see README.md in their folders.
const (
	eighthRelease release = "../../../../testdata/40fc204c"
	ninthRelease  release = "../../../../testdata/dfba0691"
	tenthRelease  release = "../../../../testdata/0d35825c"

	eleventhRelease release = "../../../../testdata/6d4f6377"
)

type ballTest func(w *simtest.DiskWorld, n *simtest.Node, names map[string]string)

// openBalls runs a test with version 2 of the game on a copy of a data folder, with and without a confirmed upgrade.
// load returns that folder, and the address of its store.
func openBalls(t *testing.T, load func(release, *testing.T) (data, address string), test ballTest) {
	for _, r := range []release{eighthRelease, ninthRelease, tenthRelease, eleventhRelease} {
		t.Run(filepath.Base(string(r)), func(t *testing.T) { r.openBalls(t, load, test) })
	}
}

func (r release) openBalls(t *testing.T, load func(release, *testing.T) (data, address string), test ballTest) {
	for _, confirm := range []journal.Format{0, journal.Latest()} {
		format := max(confirm, journal.Previous)
		t.Run(fmt.Sprint("format ", format), func(t *testing.T) {
			data, address := load(r, t)
			simtest.Run(t, 2, func(sim *simtest.World) {
				w := &simtest.DiskWorld{World: sim, Single: true, Adjust: func(c *cluster.Config) {
					c.Games, c.SecretFile = ballGames[ballSilver](2), ""
					c.Store, c.ConfirmFormat = address, int(confirm)
					nodetest.Env(c).SharedFile = address != ""
				}}
				names := r.names(w.T, "written")
				n := w.Boot(data)
				time.Sleep(time.Second)
				got := n.Operator.Counters()
				if got.MatchFormat != int(format) || store.MatchFormat(got.Store.Schema) != format {
					w.T.Errorf("the node writes format %d and schema %d", got.MatchFormat, got.Store.Schema)
				}
				test(w, n, names)
			})
		})
	}
}

func copyBalls(r release, t *testing.T) (data, address string) {
	data = t.TempDir()
	if err := os.CopyFS(data, os.DirFS(r.path("data"))); err != nil {
		t.Fatal(err)
	}
	return data, ""
}

func asPlayer(n *simtest.Node, token string) *client.Server {
	web := &http.Client{Transport: &http.Transport{DialContext: n.Machine.Dial, DisableKeepAlives: true}}
	return &client.Server{URL: "http://" + n.Machine.Addr(8080), Token: token, HTTP: web}
}

func ballReport(match string, player uint32, text string) client.Report {
	return client.Report{Match: match, Player: player, Reason: "aim", Text: text}
}

type replayIndex struct {
	Match      string `json:"match_id"`
	Viewpoints []struct {
		ID string
		To float64
	}
}

func readIndex(w *simtest.DiskWorld, n *simtest.Node, link string) (x replayIndex) {
	status, body := fetch(w, n, "/v1/replays/"+link)
	if err := json.Unmarshal([]byte(body), &x); err != nil || status != http.StatusOK {
		w.T.Fatalf("the index: %d %s", status, body)
	}
	return x
}

// readSegment returns a segment inflated. path begins with a link.
func readSegment(w *simtest.DiskWorld, n *simtest.Node, path string) string {
	status, body := fetch(w, n, "/v1/replays/"+path)
	z, err := gzip.NewReader(strings.NewReader(body))
	if err != nil {
		w.T.Fatalf("%s: %d %s", path, status, body)
	}
	segment, err := io.ReadAll(z)
	if err != nil {
		w.T.Fatal(err)
	}
	return string(segment)
}

func digest(text string) string { return fmt.Sprintf("%.8x", sha256.Sum256([]byte(text))) }

// Ada's link keeps its alias, and opens only the first round of the others. Each viewpoint has the same bytes, and so
// the teams that it knew. A client of version 2 gets that version's names.
func TestSimReleasedSealedLink(t *testing.T) {
	openBalls(t, copyBalls, func(w *simtest.DiskWorld, n *simtest.Node, names map[string]string) {
		index := readIndex(w, n, names["link"])
		if index.Match != names["alias"] || len(index.Viewpoints) != 6 {
			w.T.Fatalf("the index is %+v", index)
		}
		for _, v := range index.Viewpoints {
			path := names["link"] + "/" + v.ID + names["segment"]
			if got := readSegment(w, n, path); digest(got) != names["segment of "+v.ID] {
				w.T.Errorf("the round's last segment of %s is %q", v.ID, got)
			}
			if got := readSegment(w, n, path+"?version=2"); !strings.Contains(got, "silver") {
				w.T.Errorf("%s lacks the later name: %q", v.ID, got)
			}
			if (v.To > 8.5) != (v.ID == "player-1") {
				w.T.Errorf("%s is open up to %v s", v.ID, v.To)
			}
		}
	})
}

// checkBalls checks the reports, that the deleted player of each match can be reported, and the running match.
func checkBalls(w *simtest.DiskWorld, n *simtest.Node, names map[string]string) {
	if names["key"] != "" { // the release had operators, and their audit trail
		wantFields(w, n, "/v1/audit?player=mallory", `"operation":"banPlayer"`, `cheating`, `"status":204`)
	}
	for _, status := range []string{"open", "closed"} {
		list := w.Operate(http.StatusOK, "GET", "/v1/reports?status="+status, nil)["reports"].([]any)
		if len(list) != 1 || list[0].(map[string]any)["text"] != status {
			w.T.Errorf("the %s reports are %v", status, list)
		}
	}
	for _, match := range []string{"ended", "running"} {
		ada := asPlayer(n, names[match+" token of ada"])
		for number, known := range map[uint32]bool{4: true, 5: false} {
			if err := ada.Report(w.T.Context(), ballReport(names[match], number, "")); known != (err == nil) {
				w.T.Errorf("a report of player %d in the %s match: %v", number, match, err)
			}
		}
	}
	playTally(w, n, admit(w, n, names["running"], "ada"), "step 100", "end")
	wantFields(w, n, "/v1/matches/"+names["running"], `"result":4,"round":1`, `"result":107,"round":2`)
}

func TestSimReleasedFolderOfBalls(t *testing.T) { openBalls(t, copyBalls, checkBalls) }

func TestSimReleasedBackupOfBalls(t *testing.T) {
	databases := map[string]func(testing.TB) string{"sqlite": storetest.SQLite, "postgres": storetest.Postgres}
	for name, empty := range databases {
		t.Run(name, func(t *testing.T) {
			openBalls(t, func(r release, t *testing.T) (data, address string) {
				address = empty(t)
				return r.restore(t, address), address
			}, checkBalls)
		})
	}
}

// Without its results, the node has the diagnostics of the ended match only from the store.
func TestSimReleasedPostgresOfBalls(t *testing.T) {
	openBalls(t, func(r release, t *testing.T) (data, address string) {
		address = storetest.Postgres(t)
		dump, err := os.ReadFile(r.path("postgres.sql"))
		if err != nil {
			t.Fatal(err)
		}
		storetest.Exec(t, address, string(dump))
		data, _ = copyBalls(r, t)
		for _, name := range []string{"players.db", "results.jsonl"} {
			if err := os.Remove(filepath.Join(data, name)); err != nil {
				t.Fatal(err)
			}
		}
		return data, address
	}, checkBalls)
}

func TestReleasedOperators(t *testing.T) {
	var names map[string]string
	file, err := os.ReadFile(ninthRelease.path("names.json"))
	if err := errors.Join(err, json.Unmarshal(file, &names)); err != nil {
		t.Fatal(err)
	}
	list, err := roster.Open(ninthRelease.path("operators.json"), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	who, err := list.Identify(&http.Request{}, names["key"])
	if err != nil || who == nil || who.Name != "olga" || fmt.Sprint(who.Role) != "support" {
		t.Errorf("the key is of %+v, %v", who, err)
	}
}

// A person's link holds for as long as the file has their entry.
func TestSimReleasedLinkOfAnOperator(t *testing.T) {
	for r, want := range map[release]int{tenthRelease: http.StatusOK, ninthRelease: http.StatusUnauthorized} {
		simtest.Run(t, 1, func(sim *simtest.World) {
			w := &simtest.DiskWorld{World: sim, Single: true, Adjust: func(c *cluster.Config) {
				c.Games = ballGames[ballSilver](2)
				c.SecretFile = ""
				c.Store = ""
				c.Operators = r.path("operators.json")
			}}
			names := tenthRelease.names(w.T, "written")
			n := w.Boot(w.Backup(tenthRelease.path("data")))
			time.Sleep(5 * time.Second)
			if status, body := fetch(w, n, "/v1/replays/"+names["link of olga"]); status != want {
				w.T.Errorf("with the operators of %s: %d %s", r, status, body)
			}
		})
	}
}

func TestSimReleasedFailedRoundIsTriedAgain(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		rounds := make(chan cluster.Result, 8)
		w := &simtest.DiskWorld{World: sim, Single: true, Adjust: func(c *cluster.Config) {
			c.Games, c.SecretFile = ballGames[ballSilver](2), ""
			c.Store = ""
			c.OnResult = func(r cluster.Result, _ *cluster.Writes) { rounds <- r }
		}}
		names := eleventhRelease.names(w.T, "written")
		w.Boot(w.Backup(eleventhRelease.path("data")))
		time.Sleep(2 * time.Minute)
		if len(rounds) != 1 {
			w.T.Fatalf("the hook has run %d times", len(rounds))
		}
		if r := <-rounds; r.Match != names["running"] || r.Round != 1 || string(r.Result) != "4" {
			w.T.Errorf("the hook has got %+v", r)
		}
	})
}

// The file has both sales only as records, and says so.
func TestSimReleasedCommandsWithoutState(t *testing.T) {
	r := release(tenthRelease.path("stall"))
	for _, c := range []struct {
		version uint32
		price   int32
	}{{1, 100}, {2, 1}} {
		simtest.Run(t, 1, func(sim *simtest.World) {
			games := stallGame(c.version, c.price, 257<<10, false)
			w := &simtest.DiskWorld{World: sim, Single: true, Adjust: func(c *cluster.Config) { c.Games = games }}
			names := r.names(w.T, "written")
			n := w.Boot(w.Backup(r.path()))
			gold := watchDice(w, n, names["match"]).roll.Load()
			if logged := w.Log.Has("has changed the match"); gold != 2*c.price || logged != (c.version == 2) {
				w.Fail("version %d: %d gold; a change is logged: %t", c.version, gold, logged)
			}
		})
	}
}

func TestReleasedLineMark(t *testing.T) {
	if _, set := lobbylog.NewLineMark(eighthRelease.path("waiting"), nil).Age(); !set {
		t.Error("the mark is not found")
	}
}
