package locator

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/listener"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simnet"
)

type node struct {
	*Index
	machine *simnet.Host
	keys    sync.Map
	frozen  atomic.Bool // Maintain is not called
	kill    func()
}

type cluster struct {
	*testing.T
	net   *simnet.Net
	nodes []*node
}

// inCluster runs a test in virtual time. Node i is called "n" and i, and has the key "k" and i.
func inCluster(t *testing.T, f func(c *cluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{T: t, net: simnet.New(1)}
		defer func() {
			for _, n := range c.nodes {
				n.kill()
			}
			time.Sleep(time.Minute) // whatever still has a timer ends
		}()
		for range smallCluster + 2 {
			c.add(false)
		}
		time.Sleep(4 * time.Second)
		f(c)
	})
}

// add starts a node. A mute one neither announces its keys nor answers as a home.
func (c *cluster) add(mute bool) {
	id, log := fmt.Sprint("n", len(c.nodes)), logtest.New(c.T).Logger()
	machine := c.net.Host(id)
	p := peers.New(peers.Config{ID: id, Log: log, Dial: machine.Dial, Probe: true})
	n := &node{Index: New(p, false), machine: machine}
	n.Keep(func(key string) bool { _, ok := n.keys.Load(key); return ok })
	n.put(fmt.Sprint("k", len(c.nodes)))
	if !mute {
		p.Serve(n.Methods()...)
	}
	const port = 7947
	links, err := listener.Open(func(_, _ string) (net.Listener, error) { return machine.Listen(port), nil }, "", "")
	if err = errors.Join(err, p.Connect()); err != nil {
		c.Fatal(err)
	}
	mux := http.NewServeMux()
	mux.Handle("GET /link/v1", p.Links())
	links.ForNodes(mux, p.Links().TLS(), log)
	go func() { _ = links.Serve() }() // ends with the node
	if err := p.Join(member.Config{
		Label: "test", Keys: [][]byte{make([]byte, 32)}, Join: []string{c.net.Host("n0").Addr(simnet.GossipPort)},
		Meta: member.Meta{Wire: 1, Link: machine.Addr(port)}, Transport: machine.Transport(),
	}); err != nil {
		c.Fatal(err)
	}
	p.Go(func() {
		for ; !mute && p.Life().Err() == nil; time.Sleep(time.Second) {
			if !n.frozen.Load() {
				n.Maintain()
			}
		}
	})
	n.kill = sync.OnceFunc(func() {
		machine.Kill()
		p.End()
		links.Close()
		p.Close()
	})
	c.nodes = append(c.nodes, n)
}

func (n *node) put(key string) {
	n.keys.Store(key, true)
	n.Note(key)
}

func (n *node) freeze(frozen bool) {
	n.frozen.Store(frozen)
	n.machine.Pause(frozen)
}

// locate asks the first node.
func (c *cluster) locate(key string) []string {
	return slices.Sorted(maps.Keys(c.nodes[0].Locate(c.Context(), []string{key})))
}

func (c *cluster) want(key string, nodes ...string) {
	c.Helper()
	if slices.Sort(nodes); !slices.Equal(c.locate(key), nodes) {
		c.Errorf("%s is at %v, want %v", key, c.locate(key), nodes)
	}
}

// neverMissing checks for some time that the keys of the first nodes are found.
func (c *cluster) neverMissing(nodes int, d time.Duration) {
	c.Helper()
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		for i := range nodes {
			if got := c.locate(fmt.Sprint("k", i)); !slices.Contains(got, fmt.Sprint("n", i)) {
				c.Fatalf("k%d is at %v", i, got)
			}
		}
	}
}

func TestKeysComeAndGo(t *testing.T) {
	inCluster(t, func(c *cluster) {
		c.want("k3", "n3")
		c.want("ann")
		c.nodes[4].put("ann")
		c.nodes[5].put("ann")
		time.Sleep(10 * time.Millisecond)
		c.want("ann", "n4", "n5")
		c.nodes[4].keys.Delete("ann")
		time.Sleep(sweepEvery)
		c.want("ann", "n4", "n5")
		time.Sleep(sweepEvery + 2*time.Second)
		c.want("ann", "n5")
	})
}

func TestKeysAreFoundWhileNodesComeAndGo(t *testing.T) {
	inCluster(t, func(c *cluster) {
		c.add(false)
		c.neverMissing(10, 3*time.Second)
		c.want("k10", "n10")
		c.nodes[10].kill()
		c.nodes[9].machine.Pause(true)
		c.neverMissing(9, 12*time.Second)
		c.want("k3", "n3")
		c.nodes[9].machine.Pause(false)
		c.neverMissing(9, 10*time.Second)
		c.want("k9", "n9")
	})
}

func TestAnnouncementsAreRepeated(t *testing.T) {
	inCluster(t, func(c *cluster) {
		l, key := c.nodes[1].current(), "ann"
		for l.homeOf(key) != 2 {
			key += "a"
		}
		c.net.Cut(c.nodes[1].machine, c.nodes[2].machine, true)
		c.nodes[1].put(key)
		time.Sleep(3 * time.Second)
		c.net.Heal()
		time.Sleep(6 * time.Second)
		c.want(key, "n1")
	})
}

// A home that thaws has missed announcements, whether or not the others have given it up meanwhile.
func TestAHomeThatWasFrozenMissesNoKey(t *testing.T) {
	for _, frozenFor := range []time.Duration{3500 * time.Millisecond, 15500 * time.Millisecond} {
		inCluster(t, func(c *cluster) {
			home, key := c.nodes[2], "ann"
			for home.current().homeOf(key) != 2 {
				key += "a"
			}
			home.freeze(true)
			time.Sleep(frozenFor - 200*time.Millisecond)
			c.nodes[1].put(key)
			time.Sleep(200 * time.Millisecond)
			home.freeze(false)
			for since := time.Now(); time.Since(since) < 3*doubtFor; time.Sleep(20 * time.Millisecond) {
				got := home.Locate(c.Context(), []string{key})
				if got["n1"] == nil && home.peers.Status("n1") < peers.Dead {
					c.Fatalf("%v after a freeze of %v, the key is at %v", time.Since(since), frozenFor, got)
				}
			}
			c.want(key, "n1")
		})
	}
}

// While there was another layout, nodes have announced their keys elsewhere.
func TestALayoutComesBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var h home
		nodes := strings.Fields("a b c d e f g h i j")
		all, fewer := newLayout(nodes), newLayout(nodes[:9])
		wait := func(d time.Duration) {
			for range d / time.Second {
				time.Sleep(time.Second)
				h.doubt(nil)
			}
		}
		asked := func() bool { return slices.Contains(h.unheard, "a") }
		h.arrange(all)
		wait(time.Second)
		if _, _ = h.handleUpdate(t.Context(), "a", update{Layout: all.id, Number: 1}); asked() {
			t.Error("a node is asked that has announced its keys")
		}
		h.arrange(fewer)
		wait(2 * doubtFor)
		if h.arrange(all); !asked() {
			t.Error("old announcements count at once")
		}
		if wait(doubtFor); asked() {
			t.Error("a node that has kept its layout is asked for ever")
		}
	})
}

func TestMuteNodesAreAlwaysAsked(t *testing.T) {
	inCluster(t, func(c *cluster) {
		c.add(true)
		c.neverMissing(11, 3*time.Second)
		l := c.nodes[0].current()
		for i := range 10 {
			if key := fmt.Sprint("k", i); l.nodes[l.homeOf(key)] == "n10" {
				c.want(key, slices.Clone(l.nodes)...)
			} else {
				c.want(key, fmt.Sprint("n", i), "n10")
			}
		}
	})
}

func TestLateUpdatesAreRefused(t *testing.T) {
	var h home
	h.arrange(newLayout(strings.Fields("a b c d e f g h n")))
	for i, step := range []struct {
		update
		taken bool
	}{
		{update{Number: 2, After: 1, Add: []string{"a"}}, false},
		{update{Number: 4, Add: []string{"b"}}, true},
		{update{Number: 3, Add: []string{"c"}}, false},
		{update{Number: 2, After: 1, Remove: []string{"b"}}, false},
		{update{Number: 7, After: 4, Add: []string{"d"}}, true},
	} {
		if taken, _ := h.handleUpdate(t.Context(), "n", step.update); taken != step.taken {
			t.Errorf("step %d: taken %v", i, taken)
		}
	}
	if got := slices.Sorted(maps.Keys(h.nodes)); !slices.Equal(got, []string{"b", "d"}) {
		t.Errorf("keys %v", got)
	}
}

// However fast keys come, those that the node has no more do not pile up.
func TestKeysGoAsFastAsTheyCome(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := New(peers.New(peers.Config{ID: "n"}), false)
		const perSecond, seconds = sweepAtOnce, 480
		for i := range perSecond * seconds {
			if x.Note(strconv.Itoa(i)); i%perSecond == 0 {
				time.Sleep(time.Second)
				x.Maintain()
			}
		}
		if kept, most := len(x.feeds[0].keys), perSecond*3*int(sweepWithin.Seconds()+1); kept > most {
			t.Errorf("%d keys are kept, want at most %d", kept, most)
		}
	})
}

func TestAHomeForgetsALateUpdateOfANodeThatIsGone(t *testing.T) {
	var h home
	nodes := strings.Fields("a b c d e f g h i j")
	h.arrange(newLayout(nodes))
	_, _ = h.handleUpdate(t.Context(), "gone", update{Number: 1, Add: []string{"ann"}})
	if h.arrange(newLayout(nodes[1:])); len(h.sources)+len(h.nodes) > 0 {
		t.Errorf("the home keeps %v", h.nodes)
	}
}

// A new node may announce its keys before its home has heard of it, and the home may hear of another node first.
func TestAHomeTakesNoUpdateThatItWouldForget(t *testing.T) {
	var h home
	nodes := strings.Fields("a b c d e f g h i j k")
	early := update{Layout: newLayout(nodes).id, Number: 1}
	for _, known := range []int{8, 9, 11} {
		h.arrange(newLayout(nodes[:known]))
		if taken, _ := h.handleUpdate(t.Context(), "k", early); taken != (known == 11) {
			t.Errorf("a home that knows %d nodes: taken %v", known, taken)
		}
	}
}
