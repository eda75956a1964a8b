package cluster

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
)

func writeQueues(t *testing.T, rules string) (file string) {
	file = filepath.Join(t.TempDir(), "queues.json")
	if err := os.WriteFile(file, []byte(rules), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// post creates a ticket, and returns it after waiting for its end; ID is "" if it was refused with another status.
func (w *simWorld) post(n *simNode, body, key, wait string) (x TicketInfo, status int) {
	a := n.call(context.Background(), "POST", "/v1/tickets", body, key)
	if a.Code == 201 && json.Unmarshal(a.Body.Bytes(), &x) == nil {
		_ = json.Unmarshal(n.call(context.Background(), "GET", "/v1/tickets/"+x.ID+"?wait="+wait, "", "").Body.Bytes(), &x)
	}
	return x, a.Code
}

func party(queue, player string) string {
	return `{"queue":"` + queue + `","players":[{"id":"` + player + `"}]}`
}

// The very first ticket meets the configured rules. A reload on any node replaces them for all, also for later leaders.
func TestRulesFromTheFirstTicketAndFromAnyNode(t *testing.T) {
	var files []string
	simulate(t, *simSeed, func(w *simWorld) {
		w.change = func(c *Config) {
			c.Queues = writeQueues(t, `{"queues":{"*":{"size":40}}}`)
			files = append(files, c.Queues)
		}
		number := 0
		want := func(n *simNode, size int) {
			number++
			if x, code := w.post(n, party("q", fmt.Sprint("p", number)), "", "0s"); !slices.Equal(x.Layout, []int{size}) {
				w.fail("ticket %d: %d %+v, want size %d", number, code, x, size)
			}
		}
		want(w.add(), 40)
		w.grow(2)
		nodes := w.byRole()
		file := files[slices.Index(w.nodes, nodes[2])]
		if err := os.WriteFile(file, []byte(`{"queues":{"*":{"size":50.0}}}`), 0o600); err != nil || nodes[2].Reload() != nil {
			t.Fatal(err)
		}
		want(nodes[0], 50)
		w.kill(nodes[0])
		if time.Sleep(10 * time.Second); !w.logged("different --queues files") {
			w.fail("no log says that the files differ")
		}
		want(nodes[1], 50)
		w.stop(nodes[2], 30*time.Second) // the last node with that file
		time.Sleep(10 * time.Second)
		want(nodes[1], 40)
	})
}

// A player whose first ticket was just assigned gets no second match through another queue.
func TestOneMatchForAPlayerInTwoQueues(t *testing.T) {
	simulate(t, *simSeed, func(w *simWorld) {
		n := w.add()
		for i, queue := range []string{"a", "b"} {
			x, _ := w.post(n, `{"queue":"`+queue+`","size":1,"players":[{"id":"p1"}]}`, queue, "3s")
			if (x.State == "assigned") != (i == 0) {
				w.fail("in queue %s: %+v", queue, x)
			}
		}
	})
}

// A ticket's key behaves like a match's while its match runs, however long that is, and is free afterwards.
func TestTicketKeys(t *testing.T) {
	simulate(t, *simSeed, func(w *simWorld) {
		n, body := w.add(), `{"queue":"q","size":1,"players":[{"id":"p1","skill":1000}]}`
		first, _ := w.post(n, body, "key", "3s")
		if first.Assignment == nil {
			t.Fatalf("%+v", first)
		}
		time.Sleep(6 * time.Minute)
		if again, _ := w.post(n, body, "key", "0s"); again.Assignment == nil || again.Assignment.Match != first.Assignment.Match {
			w.fail("a repeat: %+v", again)
		}
		other := strings.Replace(body, "1000", "2000", 1)
		if _, code := w.post(n, other, "key", "0s"); code != 422 {
			w.fail("another body: %d", code)
		}
		n.call(context.Background(), "DELETE", "/v1/matches/"+first.Assignment.Match, "", "")
		if next, code := w.post(n, other, "key", "3s"); next.Assignment == nil || next.Assignment.Match == first.Assignment.Match {
			w.fail("after its match: %d %+v", code, next)
		}
	})
}

// Tickets and queues take what direct creation takes.
func TestTicketsCarryNamesClaimsAndSettings(t *testing.T) {
	queues := writeQueues(t, `{"queues":{"q":{"size":1, "settings": { "mode": [1, "a"] }, "tick_hz":20, "labels":{"k":"v"}}}}`)
	simulate(t, *simSeed, func(w *simWorld) {
		w.change = func(c *Config) { c.Queues = queues }
		n := w.add()
		x, code := w.post(n, `{"queue":"q","players":[{"id":"p","name":"Zoë","claims":{"vip": true},"latency_ms":{"eu":31.4}}]}`, "", "3s")
		if x.Assignment == nil {
			t.Fatalf("%d %+v", code, x)
		}
		who, err := w.keys.VerifyPlayer(x.Assignment.Tokens["p"], time.Now())
		if err != nil || who.Name != "Zoë" || who.Claims != `{"vip":true}` {
			w.fail("token of %+v: %v", who, err)
		}
		m := n.Node.host.Get(x.Assignment.Match)
		if c := m.Config(); string(c.Settings) != `{"mode":[1,"a"]}` || c.Hz != 20 || m.Labels["k"] != "v" {
			w.fail("settings %s at %d Hz, labels %v", c.Settings, c.Hz, m.Labels)
		}
		long := `{"queue":"q","players":[{"id":"q","claims":"` + strings.Repeat("x", 300) + `"}]}`
		if _, code := w.post(n, long, "", "0s"); code != 400 {
			w.fail("claims that fit into no token: %d", code)
		}
	})
}
