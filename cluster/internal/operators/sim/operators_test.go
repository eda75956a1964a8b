package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/operators/roster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

type world struct{ *simtest.RealmWorld }

// open starts four nodes with a store and a person named after each role, and a match with the players u1 and u2.
func open(sim *simtest.World, format journal.Format) (world, *simtest.Match) {
	w, file := world{sim.OpenRealm(false, false)}, filepath.Join(sim.T.TempDir(), "operators.json")
	for role := admin.RoleRead; role <= admin.RoleAdmin; role++ {
		if err := roster.Add(file, role.String(), role, "key of "+role.String()); err != nil {
			sim.T.Fatal(err)
		}
	}
	adjust := w.Adjust
	w.Adjust = func(c *cluster.Config) {
		ledger := c.Games[0]
		adjust(c)
		c.Games, c.ConfirmFormat = append([]game.Def{ledger}, c.Games...), int(format)
		c.Operators = file
	}
	w.Grow(4)
	time.Sleep(5 * time.Second)
	m := w.Create(w.AnyNode(w.Rand), 0)
	w.TakeSeat(w.AnyNode(w.Rand), m.ID, "u1")
	w.TakeSeat(w.AnyNode(w.Rand), m.ID, "u2")
	time.Sleep(5 * time.Second)
	return w, m
}

// as sends a person's request, such as "POST /v1/messages", and checks its status.
func (w world) as(who string, n *simtest.Node, want int, request, body string) []byte {
	w.T.Helper()
	method, uri, _ := strings.Cut(request, " ")
	r := httptest.NewRequestWithContext(context.Background(), method, uri, strings.NewReader(body))
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Authorization", "Bearer key of "+who)
	r.Header.Set("Overtime-Reason", "why")
	answer := httptest.NewRecorder()
	n.API.ServeHTTP(answer, r)
	if answer.Code != want {
		w.Fail("%s as %s: %d %s, want %d", request, who, answer.Code, answer.Body, want)
	}
	return answer.Body.Bytes()
}

// want reads the trail one entry at a time, and compares it with entries, oldest first.
func (w world) want(query string, entries ...string) {
	w.T.Helper()
	var got []string
	time.Sleep(time.Second)
	for after := ""; ; {
		var page struct {
			Next    string
			Entries []struct {
				Who, Operation, Reason, Body string
				Player                       string `json:"player_id"`
				Status                       int
			}
		}
		answer := w.as("support", w.AnyNode(w.Rand), 200, "GET /v1/audit?limit=1&after="+after+query, "")
		if err := json.Unmarshal(answer, &page); err != nil {
			w.T.Fatal(err)
		}
		for _, e := range page.Entries {
			text := fmt.Sprint(e.Who, " ", e.Operation, " ", e.Status, " ", e.Player, " ", e.Reason, " ", e.Body)
			got = append([]string{strings.Join(strings.Fields(text), " ")}, got...)
		}
		if after = page.Next; after == "" {
			break
		}
	}
	if strings.Join(got, "\n") != strings.Join(entries, "\n") {
		w.Fail("trail%s:\ngot  %q\nwant %q", query, got, entries)
	}
}

// other returns a node that does not own a match.
func (w world) other(m *simtest.Match) *simtest.Node {
	for {
		if n := w.AnyNode(w.Rand); n != w.Hosts(m)[0] {
			return n
		}
	}
}

func TestSimTheTrailOutlastsItsNodes(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w, m := open(sim, journal.Latest())
		through, match := w.other(m), "POST /v1/matches/"+m.ID
		step := func(who string, want int, request, body string) {
			w.as(who, through, want, request, body)
			time.Sleep(time.Second)
		}
		step("moderator", 202, match+"/kick", `{"player":"u2"}`)
		step("moderator", 403, match+"/tokens", `{"players":[{"id":"u1"}]}`)
		step("moderator", 200, match+"/watch", `{"viewpoint":{"player":"u1"}}`)
		step("admin", 200, match+"/tokens", `{"players":[{"id":"u1","claims":"private"},{"id":"u2"}]}`)
		w.Kill(through)
		w.Kill(w.Hosts(m)[0])
		time.Sleep(20 * time.Second)
		w.Operate(204, "POST", "/v1/players/u2/ban", nil)
		w.Operate(200, "POST", "/v1/messages", map[string]string{"text": "a backend's daily work"})
		kick := `moderator kickPlayer 202 u2 why {"player":"u2"}`
		watch := `moderator watchMatch 200 u1 why {"viewpoint":{"player":"u1"}}`
		w.want("&who=moderator&match="+m.ID, kick, "moderator signTokens 403 why", watch)
		w.want("&player=u2", kick, "admin signTokens 200 u2 why", "banPlayer 204 u2")
		w.as("admin", w.AnyNode(w.Rand), 204, "DELETE /v1/players/u2", "")
		w.want("&player=u2", "moderator kickPlayer 202", "admin signTokens 200", "banPlayer 204",
			"admin deletePlayer 204")
		w.want("&player=u1", watch, "admin signTokens 200 u1 why")
	})
}

func TestSimAllBansAreListedPageByPage(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w, m := open(sim, journal.Latest())
		for _, id := range []string{"unknown", "lifted", "u1", "b", "a"} {
			w.as("moderator", w.other(m), 204, "POST /v1/players/"+id+"/ban", `{"reason":"of `+id+`"}`)
		}
		w.as("moderator", w.other(m), 204, "POST /v1/players/over/ban", `{"seconds":1}`)
		w.as("moderator", w.other(m), 204, "DELETE /v1/players/lifted/ban", "")
		time.Sleep(time.Second)
		for after, want := range map[string]string{
			"":        `{[{a of a} {b of b}] b}`,
			"b":       `{[{u1 of u1} {unknown of unknown}] }`,
			"unknown": `{[] }`,
		} {
			var page struct {
				Bans []struct {
					ID     string `json:"player_id"`
					Reason string
				}
				Next string
			}
			answer := w.as("read", w.AnyNode(w.Rand), 200, "GET /v1/bans?limit=2&after="+after, "")
			if err := json.Unmarshal(answer, &page); err != nil || fmt.Sprint(page) != want {
				w.Fail("after %q: %s, want %s", after, answer, want)
			}
		}
	})
}

func TestSimTheTrailDelaysLittleAndWaitsForTheStore(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, fault := range []string{"outage", "silence", "latency"} {
		t.Run(fault, func(t *testing.T) {
			simtest.Run(t, 1, func(sim *simtest.World) {
				w, m := open(sim, journal.Latest())
				w.SetDatabase(func() {
					w.Outage, w.Silent = fault == "outage", fault == "silence"
					if fault == "latency" {
						w.Latency = 3 * time.Second
					}
				})
				var entries []string
				for i := range 4 {
					body, began := fmt.Sprintf(`{"paused":%t}`, i%2 == 0), time.Now()
					w.as("admin", w.other(m), 202, "POST /v1/matches/"+m.ID+"/pause", body)
					if took := time.Since(began); took > time.Second {
						w.Fail("the operation has taken %v", took)
					}
					entries = append(entries, "admin pauseMatch 202 why "+body)
					time.Sleep(time.Minute)
				}
				w.SetDatabase(func() {
					w.Outage, w.Silent = false, false
					w.Latency = 0
				})
				time.Sleep(2 * time.Minute)
				w.want("", entries...)
			})
		})
	}
}

func TestSimReadingTheTrailInAnOutageDisplacesNoChange(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Run(t, 1, func(sim *simtest.World) {
		w, m := open(sim, journal.Latest())
		n, pause := w.other(m), "POST /v1/matches/"+m.ID+"/pause"
		w.SetDatabase(func() { w.Outage = true })
		time.Sleep(20 * time.Second)
		w.as("admin", n, 202, pause, `{"paused":true}`)
		for range 4200 {
			w.as("support", n, 503, "GET /v1/audit", "")
			time.Sleep(25 * time.Millisecond)
		}
		w.as("admin", n, 202, pause, `{"paused":false}`)
		w.SetDatabase(func() { w.Outage = false })
		time.Sleep(time.Minute)
		w.want("", `admin pauseMatch 202 why {"paused":true}`, `admin pauseMatch 202 why {"paused":false}`)
	})
}

func TestSimABackendDisplacesNoChangeOfAPerson(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Run(t, 1, func(sim *simtest.World) {
		w, m := open(sim, journal.Latest())
		n := w.other(m)
		w.SetDatabase(func() { w.Outage = true })
		time.Sleep(20 * time.Second)
		for range 2200 { // each is written before and after its operation
			if got := n.Call(context.Background(), "DELETE", "/v1/players/u2/ban", "", ""); got.Code != 503 {
				w.T.Fatalf("the backend gets %d %s", got.Code, got.Body)
			}
			time.Sleep(25 * time.Millisecond)
		}
		if !w.Log.Has("too many wait for the store") {
			w.Fail("the backend has not filled its queue")
		}
		w.as("admin", n, 202, "POST /v1/matches/"+m.ID+"/pause", `{"paused":true}`)
		w.SetDatabase(func() { w.Outage = false })
		time.Sleep(time.Minute)
		w.want("&who=admin", `admin pauseMatch 202 why {"paused":true}`)
	})
}

func TestSimRolesNeedNoConfirmedUpgrade(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w, m := open(sim, journal.Previous)
		w.as("read", w.other(m), 403, "POST /v1/players/u1/ban", "")
		w.as("moderator", w.other(m), 204, "POST /v1/players/u1/ban", "")
		w.as("admin", w.other(m), 204, "DELETE /v1/players/u1", "")
		w.as("support", w.other(m), 200, "GET /v1/audit", "")
	})
}
