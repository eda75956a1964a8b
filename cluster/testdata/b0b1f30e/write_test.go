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
	"strings"
	"testing"
	"time"

	_ "modernc.org/sqlite"

	"github.com/overtime-server/overtime/cluster/internal/backup"
	"github.com/overtime-server/overtime/netcode/client"
)

// webhookDown leaves all deliveries in the spool.
type webhookDown struct{}

func (webhookDown) RoundTrip(*http.Request) (*http.Response, error) { return nil, errors.New("down") }

// TestWriteSamples wrote this folder; see README.md.
func TestWriteSamples(t *testing.T) {
	const out = "testdata/b0b1f30e"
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

	// Orchards, on a single node and in a cluster whose database is one of v0.4.0.
	for _, setup := range []string{"single", "cluster"} {
		simulate(t, 1, func(sim *simWorld) {
			ctx, version, answer, store := sim.t.Context(), uint32(1), "", filepath.Join(t.TempDir(), "players.db")
			if setup == "cluster" {
				old, err := os.ReadFile("testdata/ba55478c/data/players.db")
				check(errors.Join(err, os.WriteFile(store, old, 0o600)))
			}
			w := &diskWorld{simWorld: sim, single: setup == "single", adjust: func(c *Config) {
				c.Games, c.Services = append(tallyGames(), orchardGame(version)), orchardServices(answer)
				c.Store, c.sharedFile, c.ConfirmFormat, c.Webhook.transport = store, true, 6, webhookDown{}
				c.OnDelete = func(context.Context, *Node, []string) error { return errors.New("down") }
			}}
			var nodes []*simNode
			var n *simNode
			boot := func(data ...string) {
				if w.single {
					nodes = []*simNode{w.boot(data[0])}
				} else {
					nodes = w.bootCluster(data...)
				}
				n = nodes[0]
				time.Sleep(10 * time.Second)
			}
			play := func(name, player string, commands ...string) string {
				id := create(w, n, setup+":"+name, fmt.Sprintf(`{"game":"orchard","name":%q}`, name))
				w.playTally(n, sign(w, n, id, fmt.Sprintf(`{"id":%q}`, player)), commands...)
				return id
			}
			call := func(method, path, body string) map[string]any {
				status, got := w.call(n, method, path, "", body)
				if status/100 != 2 {
					w.t.Fatal(path, status, got)
				}
				return got
			}
			export := func(name string) {
				if w.single {
					text, err := json.Marshal(call("GET", "/v1/worlds/"+named["single:"+name]+"/export", ""))
					check(errors.Join(err, os.WriteFile(out+"/"+name+".json", text, 0o644)))
				}
			}

			boot("", "", "")
			grove := play("grove", "ann", "pick 7")
			play("yard", "bob", "pick 1")
			play("yard", "eve", "pick 1")
			time.Sleep(2 * time.Minute)
			if !w.single {
				w.playTally(n, sign(w, n, create(w, n, "cluster:lost", `{"game":"tally"}`), `{"id":"di"}`), "nothing")
			}

			// Version 2 restores the grove, and then stores what version 1 does not know.
			version = 2
			boot(w.crash(nodes...)...)
			time.Sleep(time.Minute)
			play("grove", "ann", "pick 10")
			entries := call("GET", "/v1/worlds/"+grove+"/history", "")["entries"].([]any)
			for _, e := range entries {
				if e := e.(map[string]any); e["reason"] == "version" {
					call("POST", "/v1/worlds/"+grove+"/restore", fmt.Sprintf(`{"entry":%v}`, e["entry"]))
				}
			}
			check(Give(ctx, n.Node, orchardCrate, "ann", 100, "delivered"))
			play("grove", "ann", "pick 0", "pick 0")
			export("grove")
			play("grove", "ann", "graft")

			version, answer = 1, "pippin"
			boot(w.shutDown(0, nodes...)...)
			play("grove", "ann", "plant 5", "pick 1")
			time.Sleep(time.Minute)
			play("ruin", "cy", "pick 2", "blight")
			time.Sleep(10 * time.Second)
			export("ruin")
			call("DELETE", "/v1/players/eve", "")
			check(Give(ctx, n.Node, orchardCrate, "cy", 20, "waiting"))
			stall := sign(w, n, create(w, n, setup+":stall", `{"game":"orchard"}`), `{"id":"fay"}`)
			stall.Resume = w.playTally(n, stall, "pick 1")
			check(Give(ctx, n.Node, orchardCrate, "fay", 50, "spooled"))

			// The database rejects a save with a receipt, a grant and a board write.
			db, err := sql.Open("sqlite", store+"?_pragma=busy_timeout(5000)")
			check(err)
			defer db.Close()
			const fail = ` BEGIN SELECT RAISE(FAIL, 'down'); END;`
			_, err = db.Exec(`CREATE TRIGGER a BEFORE INSERT ON overtime_grants` + fail +
				`CREATE TRIGGER b BEFORE INSERT ON overtime_scores` + fail +
				`CREATE TRIGGER c BEFORE UPDATE OF data ON overtime_saves WHEN NEW.player = 'fay'` + fail)
			check(err)
			play("grove", "ann", "pick 0", `give "bob"`)
			w.playTally(n, stall, "pick 0")
			named[setup+":written"] = time.Now().UTC().Format(time.RFC3339)

			folders := w.crash(nodes...)
			_, err = db.Exec(`DROP TRIGGER a; DROP TRIGGER b; DROP TRIGGER c`)
			check(err)
			if w.single {
				var zip bytes.Buffer
				_, err = backup.Write(ctx, &zip, backup.Node{Data: folders[0], Store: store}, "v0.5.0")
				check(errors.Join(err, os.WriteFile(out+"/backup.zip", zip.Bytes(), 0o644)))
				return
			}
			check(os.MkdirAll(out+"/worlds", 0o755))
			_, err = db.Exec(`VACUUM INTO '` + out + `/worlds/players.db'`)
			check(err)
			for i, data := range folders {
				_ = os.Remove(filepath.Join(data, "lock"))
				check(os.CopyFS(fmt.Sprint(out, "/worlds/", i+1), os.DirFS(data)))
			}
		})
	}
	names, _ := json.MarshalIndent(named, "", "  ")
	check(os.WriteFile(out+"/names.json", append(names, '\n'), 0o644))
}
