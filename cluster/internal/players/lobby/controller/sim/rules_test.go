package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

func writeQueues(t *testing.T, rules string) (file string) {
	file = filepath.Join(t.TempDir(), "queues.json")
	if err := os.WriteFile(file, []byte(rules), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// post creates a ticket, and returns it after waiting for its end; ID is "" if it was refused with another status.
func post(w *simtest.World, n *simtest.Node, body, key, wait string) (x cluster.TicketInfo, status int) {
	a := n.Call(context.Background(), "POST", "/v1/tickets", body, key)
	if a.Code == 201 && json.Unmarshal(a.Body.Bytes(), &x) == nil {
		_ = json.Unmarshal(n.Call(context.Background(), "GET", "/v1/tickets/"+x.ID+"?wait="+wait, "", "").Body.Bytes(),
			&x)
	}
	return x, a.Code
}

func party(queue, player string) string {
	return `{"queue":"` + queue + `","players":[{"id":"` + player + `"}]}`
}

// The very first ticket meets the configured rules. A reload on any node replaces them for all, also for later leaders.
func TestSimRulesFromTheFirstTicketAndFromAnyNode(t *testing.T) {
	var files []string
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) {
			c.Queues = writeQueues(t, `{"queues":{"*":{"size":40}}}`)
			files = append(files, c.Queues)
		}
		number := 0
		want := func(n *simtest.Node, size int) {
			number++
			if x, code := post(w, n, party("q", fmt.Sprint("p", number)), "", "0s"); !slices.Equal(x.Layout,
				[]int{size}) {
				w.Fail("ticket %d: %d %+v, want size %d", number, code, x, size)
			}
		}
		want(w.Add(), 40)
		w.Grow(2)
		nodes := byRole(w)
		file := files[slices.Index(w.Nodes, nodes[2])]
		if err := os.WriteFile(file, []byte(`{"queues":{"*":{"size":50.0}}}`), 0o600); err != nil ||
			nodes[2].Reload() != nil {
			t.Fatal(err)
		}
		want(nodes[0], 50)
		w.Kill(nodes[0])
		if time.Sleep(10 * time.Second); !w.Log.Has("different --queues files") {
			w.Fail("no log says that the files differ")
		}
		want(nodes[1], 50)
		w.Stop(nodes[2], 30*time.Second) // the last node with that file
		time.Sleep(10 * time.Second)
		want(nodes[1], 40)
	})
}

// A player whose first ticket was just assigned gets no second match through another queue.
func TestSimOneMatchForAPlayerInTwoQueues(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		n := w.First()
		for i, queue := range []string{"a", "b"} {
			x, _ := post(w, n, `{"queue":"`+queue+`","size":1,"players":[{"id":"p1"}]}`, queue, "3s")
			if (x.State == "assigned") != (i == 0) {
				w.Fail("in queue %s: %+v", queue, x)
			}
		}
	})
}

// A ticket's key behaves like a match's while its match runs, however long that is, and is free afterwards.
func TestSimTicketKeys(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		n, body := w.First(), `{"queue":"q","size":1,"players":[{"id":"p1","skill":1000}]}`
		first, _ := post(w, n, body, "key", "3s")
		if first.Assignment == nil {
			t.Fatalf("%+v", first)
		}
		time.Sleep(6 * time.Minute)
		if again, _ := post(w, n, body, "key", "0s"); again.Assignment == nil ||
			again.Assignment.Match != first.Assignment.Match {
			w.Fail("a repeat: %+v", again)
		}
		other := strings.Replace(body, "1000", "2000", 1)
		if _, code := post(w, n, other, "key", "0s"); code != 422 {
			w.Fail("another body: %d", code)
		}
		n.Call(context.Background(), "DELETE", "/v1/matches/"+first.Assignment.Match, "", "")
		if next, code := post(w, n, other, "key", "3s"); next.Assignment == nil ||
			next.Assignment.Match == first.Assignment.Match {
			w.Fail("after its match: %d %+v", code, next)
		}
	})
}

// Tickets and queues take what direct creation takes.
func TestSimTicketsCarryNamesClaimsAndSettings(t *testing.T) {
	queues := writeQueues(t, `{"queues":{"q":{"size":1, "settings": { "mode": [1, "a"] }, "tick_hz":20, "labels":{"k":"v"}}}}`)
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) { c.Queues = queues }
		n := w.First()
		x, code := post(w, n, `{"queue":"q","players":[{"id":"p","name":"Zoë","claims":{"vip": true},"latency_ms":{"eu":31.4}}]}`, "", "3s")
		if x.Assignment == nil {
			t.Fatalf("%d %+v", code, x)
		}
		who, err := w.Keys.VerifyPlayer(x.Assignment.Tokens["p"], time.Now())
		if err != nil || who.Name != "Zoë" || who.Claims != `{"vip":true}` {
			w.Fail("token of %+v: %v", who, err)
		}
		m := n.Host.Get(x.Assignment.Match)
		if c := m.Config(); string(c.Settings) != `{"mode":[1,"a"]}` || c.Hz != 20 || m.Labels["k"] != "v" {
			w.Fail("settings %s at %d Hz, labels %v", c.Settings, c.Hz, m.Labels)
		}
		long := `{"queue":"q","players":[{"id":"q","claims":"` + strings.Repeat("x", 300) + `"}]}`
		if _, code := post(w, n, long, "", "0s"); code != 400 {
			w.Fail("claims that fit into no token: %d", code)
		}
	})
}
