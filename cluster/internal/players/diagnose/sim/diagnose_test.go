package sim

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/players/diagnose"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// slowGame takes 1.2 s for one tick, on the owner and on the standby.
type slowGame struct {
	game.Match
	tick *atomic.Uint32
}

func (g slowGame) Step(t *game.Tick) {
	if t.N == g.tick.Load() {
		time.Sleep(1200 * time.Millisecond)
	}
	g.Match.Step(t)
}

type found struct {
	Verdict diagnose.LagVerdict
	Matches []diagnose.MatchDiagnostics
	Missing []string
}

func get[T any](w *simtest.World, n *simtest.Node, uri string) (out T) {
	w.T.Helper()
	answer := n.Call(context.Background(), "GET", uri, "", "")
	if err := json.Unmarshal(answer.Body.Bytes(), &out); err != nil || answer.Code != http.StatusOK {
		w.T.Fatalf("GET %s: %d %s", uri, answer.Code, answer.Body)
	}
	return out
}

func matchesOf(w *simtest.World, player string) []diagnose.MatchDiagnostics {
	w.T.Helper()
	return get[found](w, w.AnyNode(w.Rand), "/v1/players/"+player+"/diagnostics").Matches
}

func playersOf(w *simtest.World, match string) (ids []string) {
	w.T.Helper()
	for _, p := range get[diagnose.MatchDiagnostics](w, w.AnyNode(w.Rand), "/v1/matches/"+match+"/diagnostics").Players {
		ids = append(ids, p.ID)
	}
	slices.Sort(ids)
	return ids
}

func TestSimEachLagHasItsCause(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Run(t, 1, func(w *simtest.World) {
		var slowTick atomic.Uint32
		w.Change = func(c *cluster.Config) {
			plain := c.Games[0].New
			c.ConfirmFormat = int(journal.Latest())
			c.Games[0].New = func(s game.Setup) (game.Match, error) {
				m, err := plain(s)
				return slowGame{m, &slowTick}, err
			}
		}
		w.Grow(4)
		time.Sleep(5 * time.Second)
		m := w.Create(w.Alive()[0], 3)
		far, near := m.Players[0], m.Players[1]
		type complaint struct {
			player, cause, text string
			at                  time.Time
		}
		var complaints []complaint
		complain := func(p *simtest.Player, cause, text string) {
			complaints = append(complaints, complaint{p.ID, cause, text, time.Now().Add(-time.Millisecond)})
		}
		owner := func() *simtest.Node { return w.Hosts(m)[0] }
		time.Sleep(10 * time.Second)

		for _, n := range w.Alive() {
			w.Net.Delay(far.Machine, n.Machine, 200*time.Millisecond)
		}
		time.Sleep(15 * time.Second)
		complain(far, "network", "ping was 40")
		complain(near, "none", "")
		time.Sleep(10 * time.Second)
		far.Machine.Kill()
		time.Sleep(time.Second)
		complain(far, "network", "reconnected")
		far.Machine.Start()
		time.Sleep(65 * time.Second)

		slowTick.Store(owner().Host.Get(m.ID).Info().Tick + 60)
		time.Sleep(3 * time.Second)
		complain(far, "game", "1.2 s")
		complain(near, "game", "1.2 s")
		time.Sleep(20 * time.Second)

		frozen := owner()
		w.Freeze(frozen, true)
		time.Sleep(1500 * time.Millisecond)
		complain(far, "node", "")
		complain(near, "node", "")
		w.Freeze(frozen, false)
		time.Sleep(20 * time.Second)

		w.LoseHost(owner())
		time.Sleep(time.Second)
		complain(far, "node", "continued on node")
		complain(near, "node", "continued on node")
		time.Sleep(20 * time.Second)

		check := func(when string) {
			for _, c := range complaints {
				uri := "/v1/players/" + c.player + "/diagnostics?at=" + c.at.Format(time.RFC3339Nano)
				got := get[found](w, w.AnyNode(w.Rand), uri)
				if v := got.Verdict; v.Cause != c.cause || !strings.Contains(v.Text, c.text) || v.Match != m.ID {
					w.Fail("%s: %s: %+v, want %s (%s)", when, uri, v, c.cause, c.text)
				}
			}
			if p := matchesOf(w, near.ID)[0].Players[0]; p.Stalls+p.Reconnects > 0 {
				w.Fail("%s: a good connection has %+v", when, p)
			}
		}
		check("running")
		last := owner()
		if err := w.End(last, m.ID, "{}"); err != nil {
			t.Fatal(err)
		}
		w.Kill(last)
		time.Sleep(20 * time.Second)
		check("ended")
	})
}

func count(w *simtest.RealmWorld, from string) (n int) {
	db, err := sql.Open("sqlite", w.Store)
	if err == nil {
		defer db.Close()
		err = db.QueryRow("SELECT COUNT(*) FROM " + from).Scan(&n)
	}
	if err != nil {
		w.T.Fatal(err)
	}
	return n
}

// open starts nodes with a store, whose first game is the ledger.
func open(sim *simtest.World, nodes int) *simtest.RealmWorld {
	w := sim.OpenRealm(false, false)
	adjust := w.Adjust
	w.Adjust = func(c *cluster.Config) {
		ledger := c.Games[0]
		adjust(c)
		c.Games, c.ConfirmFormat = append([]game.Def{ledger}, c.Games...), int(journal.Latest())
	}
	w.Grow(nodes)
	time.Sleep(5 * time.Second)
	return w
}

func play(w *simtest.RealmWorld, players int) *simtest.Match {
	m := w.Create(w.AnyNode(w.Rand), players)
	time.Sleep(5 * time.Second)
	return m
}

func end(w *simtest.RealmWorld, m *simtest.Match) {
	if err := w.End(w.AnyNode(w.Rand), m.ID, "{}"); err != nil {
		w.T.Fatal(err)
	}
}

func TestSimDiagnosticsOutlastAnOutageAndAllNodes(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w := open(sim, 3)
		m := play(w, 2)
		owner := w.Hosts(m)[0]
		w.SetDatabase(func() { w.Outage = true })
		end(w, m)
		w.Kill(owner)
		time.Sleep(20 * time.Second)
		got := get[found](sim, w.AnyNode(w.Rand), "/v1/players/u1/diagnostics")
		if len(got.Matches) != 1 || !slices.Equal(got.Missing, []string{"store"}) {
			w.Fail("during the outage: %+v", got)
		}
		w.SetDatabase(func() { w.Outage = false })
		time.Sleep(time.Minute)
		w.LoseAll()()
		time.Sleep(10 * time.Second)
		if list := matchesOf(sim, "u1"); len(list) != 1 || !list[0].Ended || list[0].Players[0].Intervals[0].Ping == 0 {
			w.Fail("from the store: %+v", list)
		}
		w.Alive()[0].Identities.Link(context.Background(), "u2", "account", true)
		if list := matchesOf(sim, "account"); len(list) != 1 || list[0].Players[0].ID != "u2" {
			w.Fail("the account of a guest has %+v", list)
		}
		if ids := playersOf(sim, m.ID); len(ids) != 2 {
			w.Fail("the store has the players %v", ids)
		}

		w.Exec(`UPDATE overtime_diagnostics SET ended = ended - 7 * 86400000`)
		time.Sleep(time.Minute)
		w.Operate(http.StatusNotFound, "GET", "/v1/matches/"+m.ID+"/diagnostics", nil)
		if n := count(w, "overtime_diagnostics") + count(w, "overtime_diagnosed"); n != 0 {
			w.Fail("%d rows have not expired", n)
		}
	})
}

func TestSimDeletionReachesAllDiagnostics(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Run(t, 1, func(sim *simtest.World) {
		w := open(sim, 3)
		stored := play(w, 2)
		end(w, stored)
		running, waiting := play(w, 2), play(w, 2)
		running.Players[0].Cancel()
		if err := w.Hosts(running)[0].Host.Kick(context.Background(), running.ID, "u3", ""); err != nil {
			t.Fatal(err)
		}
		down := w.Hosts(waiting)[0]
		if count(w, "overtime_diagnosed") != 2 {
			t.Fatal("the first match is not stored")
		}
		end(w, waiting)
		data := w.Crash(down)[0]
		time.Sleep(15 * time.Second)
		for _, id := range []string{"u1", "u3", "u5"} {
			if len(matchesOf(sim, id)) != 1 {
				t.Fatalf("%s is not found before the deletion", id)
			}
			w.Operate(http.StatusNoContent, "DELETE", "/v1/players/"+id, nil)
		}
		w.Boot(data)
		time.Sleep(70 * time.Second)
		w.Kill(w.Hosts(running)[0])
		time.Sleep(15 * time.Second)

		w.SetDatabase(func() { w.Outage = true }) // so that no tombstone hides anybody
		for m, want := range map[*simtest.Match]string{running: "u4", stored: "u2", waiting: "u6"} {
			if ids := playersOf(sim, m.ID); !slices.Equal(ids, []string{want}) {
				w.Fail("a match has the players %v, want %s", ids, want)
			}
		}
		all, kept := count(w, "overtime_diagnosed"), count(w, "overtime_diagnosed WHERE player IN ('u2', 'u6')")
		if all != 2 || kept != 2 {
			w.Fail("the store has %d players, and %d of those that stay", all, kept)
		}
		file, _ := os.ReadFile(filepath.Join(data, "results.jsonl"))
		var ids []string
		for line := range bytes.Lines(file) {
			var result struct{ Diagnostics []byte }
			_ = json.Unmarshal(line, &result) // ids stays empty otherwise
			if log, err := loop.DecodeDiagnostics(result.Diagnostics); err == nil {
				for _, p := range log.Players {
					ids = append(ids, p.ID)
				}
			}
		}
		if !slices.Contains(ids, "u6") || slices.Contains(ids, "u5") || slices.Contains(ids, "u1") {
			w.Fail("the node that was down has the players %v on its disk", ids)
		}
		w.SetDatabase(func() { w.Outage = false })
	})
}

func TestSimWorldSleepsWithItsDiagnostics(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w := open(sim, 3)
		tab, visit := w.Stay("ga", w.Games[0].Name, "north")
		time.Sleep(10 * time.Second)
		tab.Cancel()
		time.Sleep(2 * time.Minute)
		w.UntilAllSleep()
		if list := matchesOf(sim, "ga"); len(list) != 1 || list[0].Ended || w.Awake() != 0 {
			w.Fail("%d worlds are awake; found %+v", w.Awake(), list)
		}
		export := w.Operate(http.StatusOK, "GET", "/v1/worlds/"+*visit.Match.Load()+"/export", nil)
		file, _ := base64.StdEncoding.DecodeString(export["file"].(string)) // else it does not decode
		if f, err := matchfile.Decode(file); err != nil {
			t.Fatal(err)
		} else if bare, err := loop.WithoutDiagnostics(f.Header, f.State); err != nil || len(bare) != len(f.State) {
			w.Fail("the export has %d bytes of diagnostics (%v)", len(f.State)-len(bare), err)
		}
		w.LoseAll()()
		time.Sleep(10 * time.Second)
		if ids := playersOf(sim, *visit.Match.Load()); !slices.Equal(ids, []string{"ga"}) {
			w.Fail("the world has woken with the players %v", ids)
		}
	})
}

func TestSimDeletedPlayerBeginsAnewInASleepingWorld(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Run(t, 1, func(sim *simtest.World) {
		w := open(sim, 3)
		tab, _ := w.Stay("ga", w.Games[0].Name, "north")
		time.Sleep(10 * time.Second)
		tab.Cancel()
		time.Sleep(2 * time.Minute)
		w.UntilAllSleep()
		w.Operate(http.StatusNoContent, "DELETE", "/v1/players/ga", nil)
		deleted := time.Now()
		time.Sleep(6 * time.Minute)
		tab, _ = w.Stay("ga", w.Games[0].Name, "north")
		defer tab.Cancel()
		time.Sleep(30 * time.Second)
		for _, outage := range []bool{false, true} { // in which no tombstone hides anything
			w.SetDatabase(func() { w.Outage = outage })
			list := matchesOf(sim, "ga")
			if len(list) != 1 {
				t.Fatalf("outage %t: found %+v", outage, list)
			}
			if p := list[0].Players[0]; p.Joined.Before(deleted) || len(p.Incidents) > 0 || len(p.Intervals) == 0 ||
				p.Intervals[0].From.Before(deleted) {
				w.Fail("outage %t: after a deletion at %v: %+v", outage, deleted, p)
			}
		}
		w.SetDatabase(func() { w.Outage = false })
	})
}

func TestSimDroppedDiagnosticsAreCounted(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w := open(sim, 1)
		w.SetDatabase(func() { w.Outage = true })
		time.Sleep(10 * time.Second)
		n := w.Alive()[0]
		large := loop.Diagnostics{Game: strings.Repeat("x", 1<<20), To: time.Now().UnixMilli(), Ended: true}
		for i := range 18 { // of which 15 fit
			n.Results.KeepDiagnostics(fmt.Sprint("m", i), large.Encode())
		}
		time.Sleep(20 * time.Second)
		const want = `overtime_errors_total{kind="diagnostics_dropped"} 3` + "\n"
		if got := n.Call(context.Background(), "GET", "/metrics", "", "").Body.String(); !strings.Contains(got, want) {
			w.Fail("the metrics lack %s", want)
		}
		w.SetDatabase(func() { w.Outage = false })
	})
}
