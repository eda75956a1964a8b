//go:build unix

package cluster_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/netcode/token"
)

// previousRelease returns the commit of the last release.
func previousRelease(t testing.TB) string {
	t.Helper()
	text, err := os.ReadFile("../.ci/api/released/release.txt")
	if err != nil {
		t.Fatal(err)
	}
	_, commit, _ := strings.Cut(strings.TrimSpace(string(text)), " ")
	return commit
}

// buildOld builds the program of a commit from the history of this checkout.
func buildOld(t *testing.T, commit string) string {
	dir := t.TempDir()
	archive, exe := filepath.Join(dir, "source.tar"), filepath.Join(dir, "overtime")
	if out, err := exec.Command("git", "-C", "..", "archive", "-o", archive, commit).CombinedOutput(); err != nil {
		t.Skipf("the history of this checkout does not reach back to %s (a shallow clone?): %s", commit, out)
	}
	for _, args := range [][]string{
		{"tar", "-xf", archive}, {"go", "build", "-trimpath", "-buildvcs=false", "-o", exe, "./cmd/overtime"},
	} {
		cmd := exec.Command(args[0], args[1:]...)
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	return exe
}

// mixedNode is a process of the old release, or a node of this one.
type mixedNode struct {
	admin, player, gossip string
	stop                  func()
}

// mixedCluster is a cluster that is being upgraded, and what it has promised to its callers.
type mixedCluster struct {
	t           *testing.T
	exe, secret string

	mu        sync.Mutex // guards the following
	nodes     []*mixedNode
	tickets   map[string]string // by id: its match, or "" for one that must still wait
	cancelled []string
	keys      map[string]string // the match of each
	answered  time.Time
	outage    time.Duration // the longest without a round of answers
}

func (c *mixedCluster) list() []*mixedNode {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.nodes)
}

// start adds a node, and waits until it is ready.
func (c *mixedCluster) start(old bool) {
	t, n, log := c.t, new(mixedNode), new(logtest.Buffer)
	var seeds []string
	for _, x := range c.list() {
		seeds = append(seeds, x.gossip)
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("log of %s:\n%s", n.admin,
				regexp.MustCompile(`.*msg=(admin|"admin request") .*\n`).ReplaceAllString(log.String(), ""))
		}
	})
	if old {
		cmd := exec.Command(c.exe, "serve", "--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0",
			"--gossip", "127.0.0.1:0",
			"--secret-file", c.secret, "--join", strings.Join(seeds, ","), "--empty-after", "10m")
		cmd.Stderr = log
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		wait := sync.OnceValue(cmd.Wait)
		n.stop = func() { _, _ = cmd.Process.Signal(syscall.SIGTERM), wait() }
		t.Cleanup(func() { _, _ = cmd.Process.Kill(), wait() })
		nodetest.Eventually(t, "an old node serves", func() bool { return log.Has("msg=serving") })
		at := regexp.MustCompile(`players=(\S+) admin=(\S+) gossip=(\S+)`).FindStringSubmatch(log.String())
		n.player, n.admin, n.gossip = at[1], at[2], at[3]
	} else {
		node := nodetest.Start(t, func(cfg *cluster.Config) {
			cfg.Gossip, cfg.SecretFile, cfg.Join = "127.0.0.1:0", c.secret, seeds
			cfg.Log = slog.New(slog.NewTextHandler(log, nil))
		})
		n.player, n.admin, n.gossip = node.URL(), node.AdminURL(), nodetest.Inside(node).Peers.Members().Addr()
		n.stop = func() { nodetest.Stop(t, node) }
	}
	nodetest.Eventually(t, "a node is ready", func() bool { return nodetest.Do(t, "GET", n.player+"/readyz", "").Status == 200 })
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nodes = append(c.nodes, n)
}

// stop ends the oldest nodes together.
func (c *mixedCluster) stop(count int) {
	c.mu.Lock()
	leaving := c.nodes[:count]
	c.nodes = c.nodes[count:]
	c.mu.Unlock()
	var all sync.WaitGroup
	for _, n := range leaving {
		all.Go(n.stop)
	}
	all.Wait()
}

// reply has the fields of all answers that the test reads.
type reply struct {
	cluster.TicketInfo
	Match string `json:"match_id"`
}

// insist repeats a request through one node after the other until it is answered.
func (c *mixedCluster) insist(round int, method, path, body, key string) (status int, out reply) {
	for end := time.Now().Add(nodetest.Patience); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		nodes := c.list()
		round++
		r, _ := http.NewRequest(method, nodes[round%len(nodes)].admin+path, strings.NewReader(body))
		r.Header = http.Header{"Content-Type": {"application/json"}, "Idempotency-Key": {key}}
		r.Close = true
		resp, err := http.DefaultClient.Do(r)
		if err != nil {
			continue
		}
		b, _ := io.ReadAll(resp.Body)
		_ = resp.Body.Close()
		if status = resp.StatusCode; status != 503 {
			_ = json.Unmarshal(b, &out) // an answer may have no body
			return status, out
		} else if resp.Header.Get("Retry-After") == "" {
			c.t.Errorf("503 without Retry-After: %s", b)
		}
	}
	c.t.Errorf("%s %s is not answered", method, path)
	return status, out
}

func upgradeTicket(queue string, size int, player string) string {
	return fmt.Sprintf(`{"queue":%q,"game":"tag","size":%d,"players":[{"id":%q,"skill":12.5}]}`, queue, size, player)
}

// round adds a ticket that waits and one that is cancelled, and now and then one that gets a match, and a key.
func (c *mixedCluster) round(i int) {
	name := fmt.Sprint(i)
	tickets, keys := map[string]string{}, map[string]string{}
	_, waits := c.insist(i, "POST", "/v1/tickets", upgradeTicket("wait"+name, 2, "w"+name), "w"+name)
	_, gone := c.insist(i+1, "POST", "/v1/tickets", upgradeTicket("gone"+name, 2, "g"+name), "g"+name)
	c.insist(i, "DELETE", "/v1/tickets/"+gone.ID, "", "")
	if tickets[waits.ID] = ""; i%16 == 0 {
		_, x := c.insist(i/16, "POST", "/v1/tickets", upgradeTicket("solo", 1, "s"+name), "s"+name)
		for status, id := 200, x.ID; x.Assignment == nil; {
			if status, x = c.insist(i/16+1, "GET", "/v1/tickets/"+id+"?wait=1s", "", ""); status != 200 {
				c.t.Errorf("an accepted ticket is answered with %d", status)
				return
			}
		}
		_, made := c.insist(i/16, "POST", "/v1/matches", `{"game":"tag"}`, name)
		tickets[x.ID], keys[name] = x.Assignment.Match, made.Match
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.Copy(c.tickets, tickets)
	maps.Copy(c.keys, keys)
	c.cancelled = append(c.cancelled, gone.ID)
	c.outage, c.answered = max(c.outage, time.Since(c.answered)), time.Now()
}

func (c *mixedCluster) check() {
	t := c.t
	for id, match := range c.tickets {
		status, x := c.insist(0, "GET", "/v1/tickets/"+id, "", "")
		if status != 200 || match == "" && x.State != "waiting" ||
			match != "" && (x.Assignment == nil || x.Assignment.Match != match) {
			t.Errorf("ticket %s with match %q: %d %+v", id, match, status, x)
		}
	}
	for _, id := range c.cancelled {
		if status, _ := c.insist(1, "GET", "/v1/tickets/"+id, "", ""); status != 404 {
			t.Errorf("cancelled ticket %s: %d", id, status)
		}
	}
	for key, match := range c.keys {
		if status, x := c.insist(2, "POST", "/v1/matches", `{"game":"tag"}`, key); x.Match != match {
			t.Errorf("key %s made %s, now: %d %s", key, match, status, x.Match)
		}
	}
	// A ticket of the old lobby answers a repeat, and still finds its match.
	_, first := c.insist(0, "POST", "/v1/tickets", upgradeTicket("wait0", 2, "w0"), "w0")
	c.insist(0, "POST", "/v1/tickets", upgradeTicket("wait0", 2, "late"), "late")
	if _, x := c.insist(0, "GET", "/v1/tickets/"+first.ID+"?wait=10s", "", ""); x.Assignment == nil {
		t.Errorf("the oldest ticket finds no match: %+v", x)
	}
}

// An upgrade from the real old program loses no ticket and no key and interrupts no match, while callers use all nodes.
func TestUpgradeKeepsTheLobby(t *testing.T) {
	if testing.Short() {
		t.Skip("builds another version")
	}
	exe := buildOld(t, previousRelease(t))
	for name, plan := range map[string]string{ // o and n start an old and a new node; a digit stops so many
		"stop first": "ooo|1n1n1n", "start first": "ooo|n1n1n1", "blue-green": "ooo|nnn3", "one node": "o|n1",
		"after a restart": "ooo1o1o|n1n1n1",
	} {
		t.Run(name, func(t *testing.T) {
			c := &mixedCluster{
				t: t, exe: exe, secret: filepath.Join(t.TempDir(), "secret"), tickets: map[string]string{},
				keys: map[string]string{},
			}
			if err := os.WriteFile(c.secret, []byte(token.GenerateKey().Line()), 0o600); err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithCancel(t.Context())
			var callers sync.WaitGroup
			defer callers.Wait()
			defer cancel()
			var playing *nodetest.Player
			for _, step := range plan {
				switch step {
				case 'o', 'n':
					c.start(step == 'o')
				case '|':
					c.answered = time.Now()
					c.round(0)
					_, x := c.insist(0, "GET", "/v1/tickets/"+slices.MaxFunc(slices.Collect(maps.Keys(c.tickets)),
						func(a, b string) int { return len(c.tickets[a]) - len(c.tickets[b]) }), "", "")
					playing = nodetest.Join(t, x.Assignment.URL, x.Assignment.Tokens["s0"])
					playing.Welcomed()
					callers.Go(func() {
						for i := 1; ctx.Err() == nil; i++ {
							c.round(i)
							time.Sleep(20 * time.Millisecond)
						}
					})
					time.Sleep(2 * time.Second)
				default:
					c.stop(int(step - '0'))
				}
				if name != "blue-green" && name != "one node" {
					time.Sleep(time.Second) // as an operator waits until the matches are protected again
				}
			}
			cancel()
			callers.Wait()
			c.check()
			select {
			case err := <-playing.End:
				t.Errorf("the player's match was interrupted: %v", err)
			default:
			}
			if t.Logf("%d tickets, %d keys, longest pause %v",
				len(c.tickets), len(c.keys), c.outage); c.outage > 10*time.Second {
				t.Error("the take-over waited for a timeout")
			}
		})
	}
}

// In a cluster that is large enough for the locator, partners and batches, nodes of both releases find every player.
func TestUpgradeOfManyNodes(t *testing.T) {
	if testing.Short() {
		t.Skip("builds another version")
	}
	exe := buildOld(t, previousRelease(t))
	for name, first := range map[string]int{"old leader": 0, "new leader": 1} {
		t.Run(name, func(t *testing.T) {
			c := &mixedCluster{
				t: t, exe: exe, secret: filepath.Join(t.TempDir(), "secret"), tickets: map[string]string{},
				keys: map[string]string{}, answered: time.Now(),
			}
			if err := os.WriteFile(c.secret, []byte(token.GenerateKey().Line()), 0o600); err != nil {
				t.Fatal(err)
			}
			for i := range 11 {
				c.start(i%2 == first)
			}
			rooms, open := map[string]string{}, map[string]string{} // matches, by guest token
			enter := func(into map[string]string, n *mixedNode, path, body string) nodetest.Answer {
				a := nodetest.Insist(t, "POST", n.player+path, body)
				nodetest.Join(t, a.Field(t, "url"), a.Field(t, "token")).Welcomed()
				into["Bearer "+a.Field(t, "guest_token")] = a.Field(t, "match_id")
				return a
			}
			nodes := c.list()
			for i, n := range nodes {
				code := enter(rooms, n, "/v1/rooms", `{"game":"tag"}`).Field(t, "code")
				enter(rooms, nodes[(i+1)%len(nodes)], "/v1/join", `{"code":"`+code+`"}`)
				enter(open, n, "/v1/quickplay", `{"game":"arena"}`)
				c.round(16 * i)
			}
			if matches := slices.Compact(slices.Sorted(maps.Values(open))); len(matches) != 1 {
				t.Errorf("quickplay has spread its players over %v", matches)
			}
			findAll := func() {
				for _, n := range c.list() {
					for guest, match := range rooms {
						var list string
						nodetest.Eventually(t, "a list of seats for which no node was too slow", func() bool {
							list = string(nodetest.Do(t, "GET", n.player+"/v1/me/matches", "", "Authorization", guest).Body)
							return strings.Contains(list, match) || !strings.Contains(list, `"partial":true`)
						})
						if !strings.Contains(list, match) {
							t.Errorf("%s does not find a seat in %s: %s", n.player, match, list)
						}
					}
					for guest, match := range open {
						a := nodetest.Insist(t, "POST", n.player+"/v1/quickplay", `{"game":"arena"}`, "Authorization", guest)
						if got := a.Field(t, "match_id"); got != match {
							t.Errorf("%s sends a player of %s to %s", n.player, match, got)
						}
					}
				}
			}
			findAll()
			c.stop(2) // the leader, and a node of the other release
			c.start(false)
			findAll()
			c.check()
			c.stop(len(c.list())) // one after the other takes longer
		})
	}
}
