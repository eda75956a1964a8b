package cluster

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	_ "modernc.org/sqlite"

	"github.com/overtime-server/overtime/cluster/internal/backup"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/client"
)

// webhookDown leaves all deliveries in the spool.
type webhookDown struct{}

func (webhookDown) RoundTrip(*http.Request) (*http.Response, error) { return nil, errors.New("down") }

// TestWriteSamples wrote this folder; see README.md.
func TestWriteSamples(t *testing.T) {
	const out = "testdata/ba55478c"
	check := func(err error) {
		if err != nil {
			panic(err)
		}
	}
	named := map[string]string{}
	create := func(w *diskWorld, n *simNode, name, spec string) string {
		_, made := w.call(n, "POST", "/v1/matches", name, spec)
		named[name] = made["match_id"].(string)
		return named[name]
	}
	sign := func(w *diskWorld, n *simNode, match, player string) client.Config {
		_, got := w.call(n, "POST", "/v1/matches/"+match+"/tokens", "", `{"players":[`+player+`]}`)
		for _, token := range got["tokens"].(map[string]any) {
			return client.Config{Token: token.(string)}
		}
		panic(got)
	}
	const ada = `{"id":"ada","name":"Ada","team":2,"claims":{"vip":true}}`

	simulate(t, 1, func(sim *simWorld) {
		record := t.TempDir()
		w := &diskWorld{simWorld: sim, single: true, adjust: func(c *Config) {
			c.Games, c.SecretFile, c.Record, c.Webhook.transport = tallyGames(), "", record, webhookDown{}
			c.Store = ""
			c.Queues, c.Players = out+"/config/queues.json", out+"/config/players.json"
			c.SignIn = map[string]SignIn{"own": func(_ context.Context, token string) (Account, error) {
				return Account{Subject: token}, nil
			}}
		}}
		n := w.boot("")
		web := &http.Client{Transport: &http.Transport{DialContext: n.host.Dial, DisableKeepAlives: true}}
		bo := &client.Server{URL: "http://" + n.host.Addr(8080), Name: "Bo", HTTP: web}
		ticket := func(key, player string) map[string]any {
			_, x := w.call(n, "POST", "/v1/tickets", key, `{"queue":"ranked","players":[{"id":"`+player+`"}]}`)
			return x
		}

		finished := create(w, n, "finished", `{"game":"tally","rounds":2,"pause_seconds":1,"labels":{"mode":"duel"}}`)
		w.playTally(n, sign(w, n, finished, ada), "add 3", "end", "add 5", "end")

		// A guest plays a rated match, and then takes the progress to an account.
		resp, err := web.Post(bo.URL+"/v1/guest", "application/json", strings.NewReader(`{"name":"Bo"}`))
		check(err)
		var guest map[string]any
		body, _ := io.ReadAll(resp.Body)
		check(errors.Join(json.Unmarshal(body, &guest), resp.Body.Close()))
		bo.Token, named["guest"] = guest["token"].(string), guest["player_id"].(string)
		named["guest token"] = bo.Token
		ticket("first", "ada")
		named["assigned ticket"] = ticket("second", named["guest"])["ticket_id"].(string)
		_, x := w.call(n, "GET", "/v1/tickets/"+named["assigned ticket"]+"?wait=10s", "", "")
		named["rated"] = x["assignment"].(map[string]any)["match_id"].(string)
		w.playTally(n, sign(w, n, named["rated"], `{"id":"ada","name":"Ada","team":1}`), "add 1")
		w.playTally(n, sign(w, n, named["rated"], fmt.Sprintf(`{"id":%q,"name":"Bo","team":2}`, named["guest"])),
			"add 20", "end")
		create(w, n, "guests", `{"game":"slow-tally","seat_hold_seconds":86400}`)
		w.playTally(n, sign(w, n, named["guests"], fmt.Sprintf(`{"id":%q}`, named["guest"])), "nothing")
		account, err := bo.SignIn(w.t.Context(), "own", "bo")
		check(err)
		named["account"], named["account token"] = account.Player, bo.Token
		w.call(n, "POST", "/v1/players/mallory/ban", "", `{"reason":"cheating"}`)
		named["waiting ticket"] = ticket("waiting", "cy")["ticket_id"].(string)

		sleeping := create(w, n, "sleeping", `{"game":"slow-tally","seat_hold_seconds":86400}`)
		named["sleeping resume token"] = w.playTally(n, sign(w, n, sleeping, ada), "add 7")
		time.Sleep(time.Minute)

		// The database rejects the writes of the running match, which leaves them in the spool.
		running := create(w, n, "running", `{"game":"tally","pause_seconds":1}`)
		place := sign(w, n, running, ada)
		named["player token"] = place.Token
		place.Resume = w.playTally(n, place, "add 0")
		db, err := sql.Open("sqlite", filepath.Join(n.cfg.Data, "players.db")+"?_pragma=busy_timeout(5000)")
		check(err)
		time.Sleep(time.Second)
		_, err = db.Exec(`PRAGMA wal_checkpoint(TRUNCATE)`)
		check(err)
		before := w.backup(n.cfg.Data)
		_, err = db.Exec(`CREATE TRIGGER a BEFORE INSERT ON overtime_applied BEGIN SELECT RAISE(FAIL, 'down'); END;
			CREATE TRIGGER b BEFORE UPDATE OF data ON overtime_saves BEGIN SELECT RAISE(FAIL, 'down'); END`)
		check(errors.Join(err, db.Close()))
		polling := &client.Server{URL: bo.URL, HTTP: web}
		var polled map[string]any
		check(polling.Fetch(w.t.Context(), "v1/queue", map[string]string{"queue": "casual"}, &polled))
		named["polled ticket"] = polled["ticket_id"].(string)
		named["running resume token"] = w.playTally(n, place, "add 40", "end", "add 11")
		time.Sleep(time.Second)

		data := w.crash(n)[0]
		for _, name := range []string{"players.db-wal", "players.db-shm", "lock"} {
			_ = os.Remove(filepath.Join(data, name))
		}
		check(os.Rename(filepath.Join(before, "players.db"), filepath.Join(data, "players.db")))
		check(os.CopyFS(out+"/data", os.DirFS(data)))
		files, _ := filepath.Glob(filepath.Join(record, "*"+finished+"*"))
		recording, err := os.ReadFile(files[0])
		check(errors.Join(err, os.WriteFile(out+"/tally.otj", recording, 0o644)))
		named["written"] = time.Now().UTC().Format(time.RFC3339)
	})

	simulate(t, 1, func(sim *simWorld) {
		w := &diskWorld{simWorld: sim, adjust: func(c *Config) { c.Games = tallyGames() }}
		nodes := w.bootCluster("", "", "")
		parked := create(w, nodes[0], "parked", `{"game":"tally","labels":{"mode":"parked"}}`)
		w.playTally(nodes[0], sign(w, nodes[0], parked, ada), "add 13")
		for i, data := range w.shutDown(0, nodes...) {
			_ = os.Remove(filepath.Join(data, "lock"))
			check(os.CopyFS(fmt.Sprint(out, "/cluster/", i+1), os.DirFS(data)))
		}
	})

	// A durable node stops.
	simulate(t, 1, func(sim *simWorld) {
		w := &diskWorld{simWorld: sim, single: true, adjust: func(c *Config) { c.Games = tallyGames() }}
		n := w.boot("")
		w.playTally(n, sign(w, n, create(w, n, "suspended", `{"game":"tally"}`), ada), "add 17")
		data := w.shutDown(0, n)[0]
		check(os.CopyFS(out+"/stopped/matches", os.DirFS(filepath.Join(data, "matches"))))
	})

	// Worlds, on a single node and in a cluster with a database.
	for _, setup := range []string{"single", "cluster"} {
		simulate(t, 1, func(sim *simWorld) {
			record, games, store := t.TempDir(), manorGames(1), ""
			if setup == "cluster" {
				store = filepath.Join(t.TempDir(), "players.db")
			}
			w := &diskWorld{simWorld: sim, single: setup == "single", adjust: func(c *Config) {
				c.Games, c.Services = append(games, tallyGames()...), manorServices("")
				c.Store, c.sharedFile, c.Record = store, true, record
				if games[0].Version == 2 {
					c.Webhook.transport = webhookDown{}
				}
			}}
			boot := func(data ...string) []*simNode {
				if w.single {
					return []*simNode{w.boot(data[0])}
				}
				return w.bootCluster(data...)
			}
			nodes := boot("", "", "")
			enter := func(game, name, player string) client.Config {
				id := create(w, nodes[0], setup+":"+name,
					fmt.Sprintf(`{"game":%q,"name":%q,"seat_hold_seconds":86400}`, game, name))
				return sign(w, nodes[0], id, fmt.Sprintf(`{"id":%q}`, player))
			}

			// The keep sleeps with a timer and a save, and the next version of the game rewrites it.
			w.playTally(nodes[0], enter("manor", "keep", "ada"), "add 7", "ring 600")
			time.Sleep(time.Minute)
			games = manorGames(2, 1)
			nodes = boot(w.shutDown(0, nodes...)...)
			time.Sleep(time.Minute)

			// A player rides to the hall, where a call is pending, and a message is under way to the mill.
			n := nodes[0]
			enter("manor", "mill", "nobody")
			if !w.single { // leaves a marker
				w.playTally(n, sign(w, n, create(w, n, "cluster:marked", `{"game":"tally"}`), `{"id":"di"}`), "add 1")
			}
			hall := enter("manor", "hall", "bo")
			w.playTally(n, enter("booth", "fair", "cy"), "ring 30")
			w.playTally(n, enter("manor", "gate", "bo"), "add 5", `ride "hall"`)
			hall.Resume = w.playTally(n, hall, "add 6", `ask "why"`)
			hall.URL, hall.Dial, hall.Log = n.url(), n.host.Dial, w.logger("bo")
			s, err := client.PlayConfig(w.t.Context(), hall)
			check(err)
			defer s.Close()
			check(s.Command([]byte(`mail "mill"`)))
			if !w.eventually(5*time.Second, func() bool {
				return slices.ContainsFunc(nodes, func(x *simNode) bool {
					m := x.Node.host.Get(named[setup+":hall"])
					return m != nil && slices.ContainsFunc(m.Info().Pending.Calls, func(c loop.Call) bool {
						return c.Service == loop.TransferService && loop.Stage(c.Request[0]) == loop.StageOffer
					})
				})
			}) {
				w.t.Fatal("no offer", w.dumpPending())
			}
			named[setup+":written"] = time.Now().UTC().Format(time.RFC3339)

			if w.single {
				var zip bytes.Buffer
				_, err = backup.Write(w.t.Context(), &zip,
					backup.Node{Data: n.cfg.Data, Store: filepath.Join(n.cfg.Data, "players.db")}, "v0.4.0")
				check(errors.Join(err, os.WriteFile(out+"/backup.zip", zip.Bytes(), 0o644)))
				w.shutDown(0, n)
				files, _ := filepath.Glob(filepath.Join(record, "*"+named["single:hall"]+"*"))
				recording, err := os.ReadFile(files[0])
				check(errors.Join(err, os.WriteFile(out+"/manor.otj", recording, 0o644)))
				return
			}
			db, err := sql.Open("sqlite", store)
			check(err)
			check(os.MkdirAll(out+"/worlds", 0o755))
			_, err = db.Exec(`VACUUM INTO '` + out + `/worlds/players.db'`)
			check(errors.Join(err, db.Close()))
			for i, data := range w.crash(nodes...) {
				_ = os.Remove(filepath.Join(data, "lock"))
				check(os.CopyFS(fmt.Sprint(out, "/worlds/", i+1), os.DirFS(data)))
			}
		})
	}
	names, _ := json.MarshalIndent(named, "", "  ")
	check(os.WriteFile(out+"/names.json", append(names, '\n'), 0o644))
}
