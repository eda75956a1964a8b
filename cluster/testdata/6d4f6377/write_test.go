package sim

import (
	"bytes"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	_ "modernc.org/sqlite"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/operators/roster"
	"github.com/overtime-server/overtime/cluster/internal/storage/backup"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// ballGold is the prize of version 1.
type ballGold struct {
	Gold int32 `show:"all" save:"Coins"`
}

// TestWriteSamples wrote this folder; see README.md.
func TestWriteSamples(t *testing.T) {
	const out = "../../../../testdata/6d4f6377"
	check := func(err error) {
		if err != nil {
			panic(err)
		}
	}
	key := roster.NewKey()
	check(roster.Add(out+"/operators.json", "olga", admin.RoleModerator, key))
	simtest.Run(t, 1, func(sim *simtest.World) {
		named := map[string]string{}
		w := &simtest.DiskWorld{World: sim, Single: true, Adjust: func(c *cluster.Config) {
			c.Games, c.SecretFile = ballGames[ballGold](1), ""
			c.Store, c.Operators = "", out+"/operators.json"
			c.OnResult = func(r cluster.Result, writes *cluster.Writes) {
				if r.Match == named["running"] {
					panic("the backend is down")
				}
				writes.Default()
			}
		}}
		n := w.Boot("")
		for _, x := range []struct {
			name   string
			rounds int
		}{{"ended", 1}, {"running", 2}} {
			id := w.Operate(201, "POST", "/v1/matches", map[string]any{"rounds": x.rounds})["match_id"].(string)
			named[x.name] = id
			for _, player := range []string{"ada", "bo", "cy", x.name} {
				place := admit(w, n, id, player)
				named[x.name+" token of "+player] = place.Token
				playTally(w, n, place, "step 1")
			}
			w.Operate(204, "DELETE", "/v1/players/"+x.name, nil)
			playTally(w, n, admit(w, n, id, "ada"), "end")
		}
		playTally(w, n, admit(w, n, named["running"], "ada"), "step 7")

		check(asPlayer(n, named["ended token of ada"]).Report(w.T.Context(), ballReport(named["ended"], 2, "closed")))
		report := w.Operate(200, "GET", "/v1/reports", nil)["reports"].([]any)[0].(map[string]any)
		w.Operate(200, "POST", fmt.Sprint("/v1/reports/", report["report_id"], "/close"), nil)
		check(asPlayer(n, named["ended token of bo"]).Report(w.T.Context(), ballReport(named["ended"], 1, "open")))
		w.Operate(204, "POST", "/v1/players/mallory/ban", map[string]any{"reason": "cheating"})
		named["key"] = key
		time.Sleep(10 * time.Second)

		link, err := asPlayer(n, named["running token of ada"]).ReplayLink(w.T.Context(), named["running"])
		check(err)
		named["link"] = link.Token
		index := readIndex(w, n, link.Token)
		named["alias"] = index.Match
		named["segment"] = "/1/81-85" // the end of the first round
		for _, v := range index.Viewpoints {
			named["segment of "+v.ID] = digest(readSegment(w, n, link.Token+"/"+v.ID+named["segment"]))
		}
		request := httptest.NewRequest("POST", "/v1/matches/"+named["ended"]+"/replay",
			strings.NewReader(`{"viewpoints":["players"]}`))
		request.Header.Set("Content-Type", "application/json")
		request.Header.Set("Authorization", "Bearer "+key)
		answer := httptest.NewRecorder()
		n.API.ServeHTTP(answer, request)
		var issued struct{ Token string }
		check(json.Unmarshal(answer.Body.Bytes(), &issued))
		readIndex(w, n, issued.Token)
		named["link of olga"] = issued.Token
		named["written"] = time.Now().UTC().Format(time.RFC3339)

		data := w.Crash(n)[0]
		store := filepath.Join(data, "players.db")
		var zip bytes.Buffer
		_, err = backup.Write(w.T.Context(), &zip, backup.Node{Data: data, Store: store}, "v0.11.0")
		check(errors.Join(err, os.WriteFile(out+"/backup.zip", zip.Bytes(), 0o644)))
		db, err := sql.Open("sqlite", store+"?_pragma=busy_timeout(5000)")
		check(err)
		_, err = db.Exec(`PRAGMA wal_checkpoint(TRUNCATE)`)
		check(errors.Join(err, db.Close()))
		for _, name := range []string{"players.db-wal", "players.db-shm", "lock"} {
			_ = os.Remove(filepath.Join(data, name))
		}
		check(os.CopyFS(out+"/data", os.DirFS(data)))
		names, _ := json.MarshalIndent(named, "", "  ")
		check(os.WriteFile(out+"/names.json", append(names, '\n'), 0o644))
	})
}
