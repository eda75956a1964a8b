package sim

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/players/reports"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

type world struct {
	*simtest.RealmWorld
	late []string // who has reported a player after their deletion

	mu     sync.Mutex // guards posted
	posted []reports.Report
}

// inMemory stands for nodes without a store.
const inMemory journal.Format = 0

// open starts four nodes with a store, and a match in which u1 to u4 have the numbers 1 to 4.
func open(sim *simtest.World, format journal.Format) (*world, *simtest.Match) {
	w := &world{RealmWorld: sim.OpenRealm(false, false)}
	adjust := w.Adjust
	w.Adjust = func(c *cluster.Config) {
		ledger := c.Games[0]
		adjust(c)
		c.Games, c.ConfirmFormat, c.Webhook.Reports = append([]game.Def{ledger}, c.Games...), int(format), true
		if format == inMemory {
			c.Games, c.Store = c.Games[:1], "off"
		}
		nodetest.Env(c).Webhook = nodetest.Transport(w.receive)
	}
	w.Grow(4)
	time.Sleep(5 * time.Second)
	m := w.Create(w.AnyNode(w.Rand), 0)
	for _, id := range []string{"u1", "u2", "u3", "u4"} {
		w.TakeSeat(w.AnyNode(w.Rand), m.ID, id)
	}
	time.Sleep(5 * time.Second)
	return w, m
}

func (w *world) receive(r *http.Request) (*http.Response, error) {
	var body struct {
		ID, Type string
		Report   reports.Report
	}
	err := json.NewDecoder(r.Body).Decode(&body)
	w.mu.Lock()
	defer w.mu.Unlock()
	if body.Type == "report" && body.ID == "report-"+body.Report.ID {
		w.posted = append(w.posted, body.Report)
	}
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, err
}

func (w *world) report(want int, reporter, match string, number int) {
	w.T.Helper()
	body := map[string]any{"match_id": match, "player_number": number, "reason": "aim", "text": "by " + reporter}
	if status, answer := w.Ask(w.AnyNode(w.Rand), reporter, "POST", "/v1/reports", body); status != want {
		w.Fail("%s reports %d: %d %v, want %d", reporter, number, status, answer, want)
	}
}

func get[T any](w *world, uri string) (out T) {
	w.T.Helper()
	answer := w.AnyNode(w.Rand).Call(context.Background(), "GET", uri, "", "")
	if err := json.Unmarshal(answer.Body.Bytes(), &out); err != nil || answer.Code != http.StatusOK {
		w.T.Fatalf("GET %s: %d %s", uri, answer.Code, answer.Body)
	}
	return out
}

type page struct {
	Reports []reports.Report
	Next    string
	Stored  bool
}

// want reads a list one report at a time, and compares it with entries of the form reporter>player:text.
func (w *world) want(query string, entries ...string) {
	w.T.Helper()
	var got []string
	for p := (page{}); len(got) == 0 || p.Next != ""; {
		if p = get[page](w, "/v1/reports?limit=1&after="+p.Next+query); len(p.Reports) == 0 {
			break
		}
		r := get[reports.Report](w, "/v1/reports/"+p.Reports[0].ID)
		if d := r.Diagnostics.Players; d[0].ID != r.Player || d[1].ID != r.Reporter ||
			(len(d[0].Intervals) == 0) != slices.Contains(w.late, r.Reporter) {
			w.Fail("%+v has the diagnostics %+v", r, d)
		}
		got = append(got, r.Reporter+">"+r.Player+":"+r.Text)
	}
	if strings.Join(got, ",") != strings.Join(entries, ",") {
		w.Fail("reports%s: got %q, want %q", query, got, entries)
	}
}

func TestSimReportsAreMadeOnce(t *testing.T) {
	for _, format := range []journal.Format{inMemory, journal.Latest()} {
		simtest.Run(t, 1, func(sim *simtest.World) {
			w, m := open(sim, format)
			for _, id := range []string{"u1", "u2", "u4"} {
				for range 12 {
					w.report(http.StatusNoContent, id, m.ID, 3)
				}
			}
			w.report(http.StatusNoContent, "u3", m.ID, 1)
			w.Alive()[0].Identities.Link(context.Background(), "u4", "account", true)
			w.report(http.StatusNoContent, "account", m.ID, 3)
			w.report(http.StatusBadRequest, "account", m.ID, 4)
			w.report(http.StatusNotFound, "u1", m.ID, 5)
			w.report(http.StatusNotFound, "u1", "typo", 2)
			w.report(http.StatusForbidden, "stranger", m.ID, 2)
			w.want("&match="+m.ID, "u3>u1:by u3", "u4>u3:by u4", "u2>u3:by u2", "u1>u3:by u1")
			w.want("&player=u1", "u3>u1:by u3")
			w.want("&match=other")
			if stored := get[page](w, "/v1/reports").Stored; stored != (format == journal.Latest()) {
				w.Fail("format %d: stored is %t", format, stored)
			}

			if format != inMemory { // a deletion takes a store
				w.Operate(http.StatusNoContent, "DELETE", "/v1/players/u3", nil)
				w.want("", ">u1:", "u4>:by u4", "u2>:by u2", "u1>:by u1")
			}
			w.mu.Lock()
			defer w.mu.Unlock()
			if len(w.posted) != 4 || w.posted[0].Text != "by u1" || w.posted[0].Diagnostics.Players[0].ID != "u3" {
				w.Fail("the webhook got %+v", w.posted)
			}
		})
	}
}

func TestSimReportsAreClosedAndFiltered(t *testing.T) {
	for _, format := range []journal.Format{inMemory, journal.Previous} {
		simtest.Run(t, 1, func(sim *simtest.World) {
			w, m := open(sim, format)
			w.report(http.StatusNoContent, "u1", m.ID, 3)
			w.report(http.StatusNoContent, "u2", m.ID, 3)
			newest := get[page](w, "/v1/reports").Reports[0]
			path := "/v1/reports/" + newest.ID + "/close"
			w.want("&reason=aim&status=open&game="+newest.Game, "u2>u3:by u2", "u1>u3:by u1")
			w.want("&reason=other")
			w.want("&game=other")
			w.Operate(http.StatusNotFound, "POST", "/v1/reports/typo/close", nil)
			for range 2 {
				w.Operate(http.StatusOK, "POST", path, nil)
			}
			w.report(http.StatusNoContent, "u2", m.ID, 3) // a repeat does not open it
			w.want("&status=open", "u1>u3:by u1")
			w.want("&status=closed", "u2>u3:by u2")
			w.want("", "u2>u3:by u2", "u1>u3:by u1")
			w.Operate(http.StatusOK, "DELETE", path, nil)
			w.want("&status=open", "u2>u3:by u2", "u1>u3:by u1")
			w.want("&status=closed")
		})
	}
}

func TestSimDeletedPlayerIsReported(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, when := range []string{"running", "ended", "stored"} {
		t.Run(when, func(t *testing.T) { simtest.Run(t, 1, func(sim *simtest.World) { reportDeleted(sim, when) }) })
	}
}

// reportDeleted deletes the player with the highest number while their match is in some state.
func reportDeleted(sim *simtest.World, when string) {
	w, m := open(sim, journal.Latest())
	w.report(http.StatusNoContent, "u1", m.ID, 4)
	if when != "running" {
		if err := w.End(w.AnyNode(w.Rand), m.ID, "{}"); err != nil {
			w.T.Fatal(err)
		}
		time.Sleep(2 * time.Second)
	}
	if when == "stored" {
		time.Sleep(20 * time.Second)
		w.LoseAll()()
		time.Sleep(10 * time.Second)
	}
	w.Players[3].Cancel()
	w.Operate(http.StatusNoContent, "DELETE", "/v1/players/u4", nil)
	w.late = []string{"u2"}
	for range 2 {
		w.report(http.StatusNoContent, "u2", m.ID, 4)
		w.report(http.StatusNoContent, "u1", m.ID, 4)
		time.Sleep(10 * time.Second)
	}
	w.report(http.StatusNotFound, "u2", m.ID, 5)
	w.report(http.StatusForbidden, "u4", m.ID, 1)
	w.want("&match="+m.ID, "u2>:by u2", "u1>:by u1")
	w.mu.Lock()
	defer w.mu.Unlock()
	if last, _ := json.Marshal(w.posted[len(w.posted)-1]); len(w.posted) != 2 || bytes.Contains(last, []byte(`"u4"`)) {
		w.Fail("the webhook got %+v", w.posted)
	}
}

func TestSimReportsOutlastFaults(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w, m := open(sim, journal.Latest())
		w.Players[1].Cancel()
		if err := w.Hosts(m)[0].Host.Kick(context.Background(), m.ID, "u2", ""); err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * time.Second)
		w.Kill(w.Hosts(m)[0])
		time.Sleep(15 * time.Second)
		w.report(http.StatusNoContent, "u1", m.ID, 2)

		w.SetDatabase(func() { w.Outage = true })
		w.report(http.StatusServiceUnavailable, "u2", m.ID, 3)
		w.SetDatabase(func() { w.Outage = false })
		if err := w.End(w.AnyNode(w.Rand), m.ID, "{}"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(20 * time.Second)
		w.LoseAll()()
		time.Sleep(10 * time.Second)
		w.report(http.StatusNoContent, "u2", m.ID, 3)

		w.Exec(`UPDATE overtime_diagnostics SET ended = ended - 7 * 86400000`)
		w.report(http.StatusNotFound, "u4", m.ID, 3)
		w.Operate(http.StatusNoContent, "DELETE", "/v1/players/u3", nil)
		w.want("", "u2>:by u2", "u1>u2:by u1")
		w.want("&player=u3", "u2>:by u2")
	})
}
