package cluster_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/netcode/token"
)

// problemType returns the type of a problem document.
func problemType(t *testing.T, a nodetest.Answer) string {
	t.Helper()
	var p struct{ Type string }
	if err := json.Unmarshal(a.Body, &p); err != nil {
		t.Fatalf("%d %s: %v", a.Status, a.Body, err)
	}
	return strings.TrimPrefix(p.Type, "urn:overtime:problem:")
}

// Every call about a match works on every node, and says the same.
func TestAnyNodeAnswers(t *testing.T) {
	t.Parallel()
	nodes := nodetest.StartCluster(t, 3, nil)
	var ids []string
	idle := func() bool {
		return slices.ContainsFunc(nodes, func(n *cluster.Node) bool { return nodetest.Inside(n).Host.Count() == 0 })
	}
	for i := 0; i < 6 || i < 60 && idle(); i++ { // each has two of six where all answer in time
		a := nodetest.Insist(t, "POST", nodes[i%3].AdminURL()+"/v1/matches", `{"game":"tag","seats":4}`)
		if a.Status != 201 {
			t.Fatalf("create: %d %s", a.Status, a.Body)
		}
		ids = append(ids, a.Field(t, "match_id"))
	}
	if idle() {
		t.Error("a node has none of sixty matches")
	}
	slices.Sort(ids)
	for _, n := range nodes {
		nodetest.Eventually(t, "a node lists all matches", func() bool { return slices.Equal(listMatches(t, n, "limit=2"), ids) })
		for _, id := range ids {
			if m := show(t, n, id); m.ID != id || m.Game != "tag" {
				t.Errorf("a node shows %+v for %s", m, id)
			}
		}
	}
	one := ids[0]
	var other *cluster.Node
	tries := 0
	undisturbed(t, nodes, one, func(owner *cluster.Node) error {
		other = nodes[(slices.Index(nodes, owner)+1)%3]
		tries++
		return comesIn(t, owner, other, one, fmt.Sprint("ann", tries))
	})
	finish(t, "DELETE", other.AdminURL()+"/v1/matches/"+one, "", 204)
	for _, n := range nodes {
		if m := show(t, n, one); m.Outcome != "finished" {
			t.Errorf("after its end a node shows %+v", m)
		}
		nodetest.Eventually(t, "the route is gone", func() bool { return nodetest.Do(t, "GET", n.URL()+"/v1/route?match="+one, "").Status == 404 })
		nodetest.WantProblem(t, nodetest.Insist(t, "GET", n.AdminURL()+"/v1/matches/mnobody", ""), 404)
	}
}

// comesIn lets a player join a match by a node that has not got it, with a token that this one signed.
func comesIn(t *testing.T, owner, other *cluster.Node, match, player string) error {
	url, token := seatToken(t, other, match, player)
	p := nodetest.Join(t, nodetest.Inside(other).Peers.Meta().URL, token)
	w := p.Welcomed()
	switch moves := p.Client.Stats().Moves; {
	case url != nodetest.Inside(owner).Peers.Meta().URL:
		return fmt.Errorf("tokens come with %s, want %s", url, nodetest.Inside(owner).Peers.Meta().URL)
	case w.Match != match || w.Node != nodetest.Inside(owner).Peers.Meta().URL:
		return fmt.Errorf("a player at the wrong node got to %s at %s", w.Match, w.Node)
	case moves != 1:
		return fmt.Errorf("%d moves on the way", moves)
	}
	return nil
}

// One key makes one match, whichever node is asked, also by many at once; another body under the same key is refused.
func TestOneKeyOneMatch(t *testing.T) {
	t.Parallel()
	nodes := nodetest.StartCluster(t, 3, nil)
	var mu sync.Mutex
	got := map[string]int{}
	var all sync.WaitGroup
	for i := range 12 {
		all.Go(func() {
			a := nodetest.Insist(t, "POST", nodes[i%3].AdminURL()+"/v1/matches", `{"game":"tag"}`, "Idempotency-Key", "k1")
			mu.Lock()
			defer mu.Unlock()
			got[string(a.Body)]++
		})
	}
	all.Wait()
	if len(got) != 1 {
		t.Fatalf("answers %v", got)
	}
	match := nodetest.Insist(t, "POST", nodes[0].AdminURL()+"/v1/matches", `{"game":"tag"}`, "Idempotency-Key", "k1").Field(t, "match_id")
	made := map[uint32]int{} // by epoch: who took a match over has a later one
	for _, n := range nodes {
		for _, h := range nodetest.Inside(n).Host.All() {
			if id := h.ID(); id != match {
				t.Errorf("one key made match %s, and answers %v", id, got)
			}
			if made[h.Info().Epoch]++; made[h.Info().Epoch] > 1 {
				t.Errorf("one key made the match twice; answers %v", got)
			}
		}
	}
	for answer := range got {
		if !strings.Contains(answer, match) {
			t.Errorf("an answer is %s", answer)
		}
	}
	for _, n := range nodes {
		nodetest.Eventually(t, "the match is there", func() bool { return show(t, n, match).State != "ended" })
		a := nodetest.Insist(t, "POST", n.AdminURL()+"/v1/matches", `{"game":"tag","seats":2}`, "Idempotency-Key", "k1")
		if nodetest.WantProblem(t, a, 422); problemType(t, a) != "key-reused" {
			t.Errorf("problem %s", a.Body)
		}
	}
}

// What cannot be placed says why, each reason with a type of its own.
func TestPlacingProblems(t *testing.T) {
	t.Parallel()
	nodes := nodetest.StartCluster(t, 2, func(i int, c *cluster.Config) {
		c.MaxMatches, c.Region = 1, "eu"
		if i == 1 {
			c.Region = "us"
		}
	})
	post := func(body string) nodetest.Answer {
		return nodetest.Do(t, "POST", nodes[0].AdminURL()+"/v1/matches", body)
	}
	for body, want := range map[string]string{`{"game":"chess"}`: "unknown-game", `{"region":"mars"}`: "no-such-region"} {
		if a := post(body); problemType(t, a) != want {
			t.Errorf("%s: %d %s", body, a.Status, a.Body)
		}
	}
	var a nodetest.Answer
	nodetest.Eventually(t, "a match is made in its region", func() bool { // whose only node may be believed to be silent for a while
		a = nodetest.Insist(t, "POST", nodes[0].AdminURL()+"/v1/matches", `{"region":"us","game":"tag"}`)
		return a.Status == 201
	})
	if nodetest.OwnerOf(nodes, a.Field(t, "match_id")) != nodes[1] {
		t.Error("the match is not in its region")
	}
	nodetest.Eventually(t, "a full region is told", func() bool {
		a := post(`{"region":"us"}`)
		if a.Status == 201 {
			t.Fatalf("a full region: %s", a.Body)
		}
		return problemType(t, a) == "full"
	})
	nodetest.Inside(nodes[0]).Scheduler.Drain()
	nodetest.Inside(nodes[1]).Scheduler.Drain()
	nodetest.Eventually(t, "draining is known", func() bool { return problemType(t, post(`{}`)) == "draining" })
}

// Whoever asks any node for a quick game gets into the match that the answer names.
func TestQuickplayOnAnyNode(t *testing.T) {
	t.Parallel()
	nodes := nodetest.StartCluster(t, 3, nil)
	for i := range 9 {
		a := nodetest.Insist(t, "POST", nodes[i%3].URL()+"/v1/quickplay", `{"game":"tag"}`)
		if a.Status != 200 {
			t.Fatalf("quickplay: %d %s", a.Status, a.Body)
		}
		if w := nodetest.Join(t, a.Field(t, "url"), a.Field(t, "token")).Welcomed(); w.Match != a.Field(t, "match_id") {
			t.Errorf("welcome to %s", w.Match)
		}
	}
}

// The page may come from another node than the match is on, and takes the map from there.
func TestMapFromAnyNode(t *testing.T) {
	t.Parallel()
	nodes := nodetest.StartCluster(t, 2, nil)
	id := nodetest.Insist(t, "POST", nodes[0].AdminURL()+"/v1/matches", `{"game":"arena"}`).Field(t, "match_id")
	m := nodetest.Inside(nodetest.OwnerOf(nodes, id)).Edge.Match(id)
	for i, n := range nodes {
		a := nodetest.Insist(t, "GET", n.URL()+"/v1/maps/"+m.MapHash(), "")
		if a.Status != 200 || string(a.Body) != string(m.Static()) || a.Header.Get("Content-Type") != "application/json" {
			t.Errorf("node %d: status %d, %d bytes of %s", i, a.Status, len(a.Body), a.Header.Get("Content-Type"))
		}
		nodetest.WantProblem(t, nodetest.Do(t, "GET", n.URL()+"/v1/maps/none", ""), http.StatusNotFound)
	}
}

// Where players reach one node only, it passes their bytes on.
func TestProxy(t *testing.T) {
	t.Parallel()
	nodes := nodetest.StartCluster(t, 3, func(_ int, c *cluster.Config) { c.Proxy = true })
	for range 3 {
		a := nodetest.Insist(t, "POST", nodes[0].AdminURL()+"/v1/matches", `{"game":"tag"}`)
		id := a.Field(t, "match_id")
		_, token := seatToken(t, nodes[0], id, "ann")
		for _, n := range nodes {
			p := nodetest.Join(t, strings.Replace(n.URL(), "http", "ws", 1)+"/v1/play", token)
			if w := p.Welcomed(); w.Match != id {
				t.Errorf("welcome to %s, want %s", w.Match, id)
			}
			if moves := p.Client.Stats().Moves; moves != 0 {
				t.Errorf("%d moves through a proxy", moves)
			}
			p.Client.Leave()
		}
	}
}

// The cluster's key is replaced step by step while players play and nodes gossip; nobody is lost, and tokens of the dropped key end.
func TestKeyRotation(t *testing.T) {
	t.Parallel()
	nodes := nodetest.StartCluster(t, 3, nil)
	file := nodetest.Inside(nodes[0]).Config.SecretFile
	old, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	next := token.GenerateKey().Line()
	a := nodetest.Insist(t, "POST", nodes[0].URL()+"/v1/quickplay", `{"game":"tag"}`)
	p := nodetest.Join(t, a.Field(t, "url"), a.Field(t, "token"))
	p.Welcomed()
	guest := nodetest.Do(t, "POST", nodes[0].URL()+"/v1/guest", "").Field(t, "token")
	for _, keys := range []string{string(old) + "\n" + next, next + "\n" + string(old), next} {
		if err := os.WriteFile(file, []byte(keys), 0o600); err != nil {
			t.Fatal(err)
		}
		for _, n := range nodes {
			if err := n.Reload(); err != nil {
				t.Fatal(err)
			}
			for _, other := range nodes { // tokens of each are good at all, at every moment
				if keys == next {
					break
				}
				g := nodetest.Do(t, "POST", n.URL()+"/v1/guest", "").Field(t, "token")
				if a := nodetest.Insist(t, "POST", other.URL()+"/v1/quickplay", `{"game":"tag"}`, "Authorization", "Bearer "+g); a.Status != 200 {
					t.Errorf("quickplay with a fresh token: %d %s", a.Status, a.Body)
				}
			}
		}
		b := nodetest.Insist(t, "POST", nodes[1].AdminURL()+"/v1/matches", `{"game":"tag"}`)
		nodetest.Eventually(t, "a new match is known everywhere", func() bool {
			_, known := nodetest.Inside(nodes[2]).Router.Record(b.Field(t, "match_id"))
			return known
		})
	}
	nodetest.Eventually(t, "all nodes know each other", func() bool { // for good; TestGossipThroughKeyRotation says that they always do
		return !slices.ContainsFunc(nodes, func(n *cluster.Node) bool { return len(nodetest.Inside(n).Peers.Others()) != 2 })
	})
	if a := nodetest.Do(t, "POST", nodes[1].URL()+"/v1/quickplay", "", "Authorization", "Bearer "+guest); a.Status != http.StatusUnauthorized {
		t.Errorf("a token of the dropped key: %d", a.Status)
	}
	if err := os.WriteFile(file, []byte("nonsense"), 0o600); err != nil {
		t.Fatal(err)
	}
	if nodes[0].Reload() == nil {
		t.Error("took a secret file without keys")
	}
}

// A key that comes again makes no second match: not after a restart, not while the match is on its way to another node, and not when
// its node has forgotten it.
func TestKeyOfAMatchThatIsNotHere(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	create := func(n *cluster.Node, body string) nodetest.Answer {
		return nodetest.Do(t, "POST", n.AdminURL()+"/v1/matches", body, "Idempotency-Key", "k1")
	}
	data := func(c *cluster.Config) { c.Data = dir }
	first := nodetest.Start(t, data)
	id := create(first, `{"game":"tag"}`).Field(t, "match_id")
	if err := nodetest.Inside(first).Operator.DeleteMatch(id); err != nil {
		t.Fatal(err)
	}
	nodetest.Stop(t, first)
	n := nodetest.Start(t, data)
	if again := create(n, `{"game":"tag"}`).Field(t, "match_id"); again != id || nodetest.Inside(n).Host.Count() != 0 {
		t.Errorf("after a restart the key made match %s, want %s, which is over", again, id)
	}

	for state, want := range map[directory.State]int{directory.Running: 503, directory.Lost: 410, directory.Ended: 201} {
		id := peers.NewID("m") // which this node knows from the directory only
		nodetest.Inside(n).Router.Directory().Apply(time.Now(), []directory.Record{{Match: id, Epoch: 2, Since: 1, Seq: 1, Owner: "other", State: state}})
		if err := nodetest.Inside(n).Failover.Host(t.Context(), failover.Order{Match: id, Spec: vocab.MatchSpec{Game: "tag"}}); (err == nil) != (want == 201) {
			t.Errorf("%v: %v, want status %d", state, err, want)
		}
		if nodetest.Inside(n).Host.Count() != 0 {
			t.Errorf("%v: a second match was made", state)
		}
	}
}
