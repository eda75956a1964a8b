package consensus

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/cryptotest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
)

var seedCount = flag.Int("seeds", 12, "random schedules to simulate")

// table is a Machine in which the first value of a key wins.
type table map[string]string

func (t table) Apply(command []byte) any {
	var more table
	_ = json.Unmarshal(command, &more)
	for k, v := range more {
		if _, ok := t[k]; !ok {
			t[k] = v
		}
		more[k] = t[k]
	}
	return more
}

func (t table) Snapshot() []byte       { b, _ := json.Marshal(t); return b }
func (t table) Restore(b []byte) error { clear(t); return json.Unmarshal(b, &t) }
func (t table) Export() [][]byte       { return [][]byte{t.Snapshot()} }
func (t table) Lead(bool)              {}

type simNode struct {
	*Node
	id      string
	state   table
	side    int // of a partition
	dead    bool
	frozen  bool
	lingers bool            // its process goes on after it has left
	proven  map[string]bool // exits that it has seen
}

type envelope struct {
	from *simNode
	Message
}

// sim is a cluster whose messages take a fifth of a tick.
type sim struct {
	t      *testing.T
	force  time.Duration
	nodes  []*simNode
	sites  map[string]Site
	flying []envelope
	acked  table
	groups map[groupID]bool // that have served
	twice  int              // keys that were acknowledged with two values
}

func newSim(t *testing.T, nodes int) *sim {
	s := &sim{t: t, force: 10 * time.Minute, acked: table{}, groups: map[groupID]bool{}, sites: map[string]Site{}}
	for range nodes {
		s.add()
	}
	s.run(3 * time.Second)
	return s
}

func (s *sim) add() *simNode {
	n := &simNode{id: fmt.Sprintf("n%02d", len(s.nodes)), state: table{}, proven: map[string]bool{}}
	n.Node = newNode(Config{
		ID: n.id, Started: time.Unix(int64(len(s.nodes)), 0), Machine: n.state,
		Log:        logtest.New(s.t).Logger().With("on", n.id),
		ForceAfter: s.force,
	})
	s.nodes = append(s.nodes, n)
	return n
}

func (s *sim) live() []*simNode {
	return slices.DeleteFunc(slices.Clone(s.nodes), func(n *simNode) bool { return n.dead })
}

// kill ends a process. The nodes on its side see that, unless its host is lost too.
func (s *sim) kill(n *simNode, hostLost bool) {
	n.dead = true
	for _, o := range s.nodes {
		o.proven[n.id] = !hostLost && o.side == n.side
	}
}

func (s *sim) heal() {
	for _, n := range s.nodes {
		n.side, n.frozen = 0, false
	}
}

func (s *sim) tick() {
	running := slices.DeleteFunc(s.live(), func(n *simNode) bool { return n.frozen })
	for _, n := range running {
		v := View{Bootstrap: true, Sites: s.sites}
		for _, o := range s.nodes {
			if n.proven[o.id] {
				v.Exited = append(v.Exited, o.id)
			} else if o != n && !o.dead && o.side == n.side {
				v.Alive = append(v.Alive, o.id)
			}
		}
		n.SetView(v)
		n.Tick()
	}
	for hop := range 5 {
		if hop > 0 && len(s.flying) == 0 {
			break
		}
		s.deliver(running)
	}
	for _, n := range running {
		if n.Status().Left && !n.lingers {
			s.kill(n, false)
		}
	}
}

// deliver passes on the messages that are under way, and collects those that some nodes send next.
func (s *sim) deliver(running []*simNode) {
	arrived := s.flying
	s.flying = nil
	for _, m := range arrived {
		to := s.nodes[slices.IndexFunc(s.nodes, func(n *simNode) bool { return n.id == m.To })]
		ok := !to.dead && !to.frozen && to.side == m.from.side
		if ok {
			to.Receive(m.from.id, m.Body)
		}
		if m.Snapshot {
			m.from.SnapshotSent(m.To, ok)
		}
	}
	for _, n := range running {
		for _, m := range n.Flush() {
			s.flying = append(s.flying, envelope{n, m})
		}
	}
}

func (s *sim) run(d time.Duration) {
	for range d / tickInterval {
		s.tick()
	}
}

// leaders returns the nodes that serve as leaders.
func (s *sim) leaders() []*simNode {
	return slices.DeleteFunc(s.live(), func(n *simNode) bool { return n.frozen || !n.leading || !n.Status().Serving })
}

// write proposes a key on every leader, each with a value of its own.
func (s *sim) write(key string) {
	for _, n := range s.leaders() {
		s.groups[n.self.Group] = true
		n.Propose(table{key: n.id}.Snapshot(), func(result any, err error) {
			if err != nil {
				return
			}
			got := result.(table)[key]
			if was, ok := s.acked[key]; ok && was != got {
				s.twice++
			}
			s.acked[key] = got
		})
	}
}

// settle fails unless all nodes follow one serving leader within a limit, which has every acknowledged key.
func (s *sim) settle(limit time.Duration) *simNode {
	s.t.Helper()
	for range limit / tickInterval {
		s.tick()
		l := s.leaders()
		if len(l) != 1 || slices.ContainsFunc(s.live(), func(n *simNode) bool {
			return !n.frozen && (!n.Status().Serving || n.self.Leader != l[0].id || n.self.Leaving)
		}) {
			continue
		}
		for k := range s.acked {
			if _, ok := l[0].state[k]; !ok {
				s.t.Fatalf("key %s is lost%s", k, s.dump())
			}
		}
		return l[0]
	}
	s.t.Fatalf("no single leader within %v%s", limit, s.dump())
	return nil
}

func (s *sim) dump() (text string) {
	for _, n := range s.live() {
		text += fmt.Sprintf("\n%s %+v %+v", n.id, n.Status(), n.self.Position)
	}
	return text
}

// seeded returns a cluster with a key, and its nodes with the leader and the other voters first.
func seeded(t *testing.T, nodes int) (*sim, []*simNode) {
	s := newSim(t, nodes)
	leader := s.settle(time.Second)
	s.write("first")
	s.run(time.Second)
	if len(s.acked) != 1 || len(leader.self.Voters) != min(nodes, maxVoters) {
		t.Fatalf("acknowledged %v%s", s.acked, s.dump())
	}
	rank := func(n *simNode) int {
		return count(append([]string{leader.id}, leader.self.Voters...), func(id string) bool { return id == n.id })
	}
	order := s.live()
	slices.SortStableFunc(order, func(a, b *simNode) int { return rank(b) - rank(a) })
	return s, order
}

func TestOutage(t *testing.T) {
	for _, c := range []struct {
		nodes, lost, added int
		hostLost           bool
		least, most        time.Duration
	}{
		{2, 1, 0, false, 0, 200 * time.Millisecond},
		{3, 1, 0, false, 0, 200 * time.Millisecond},
		{3, 2, 0, false, 0, 200 * time.Millisecond},
		{5, 3, 0, false, 0, 200 * time.Millisecond},
		{3, 1, 0, true, 0, 2 * time.Second},
		{5, 2, 0, true, 0, 3 * time.Second},
		{3, 2, 2, true, 15 * time.Second, 3 * time.Second},
		{20, 3, 0, true, 15 * time.Second, 3 * time.Second},
		{3, 2, 0, true, 10 * time.Minute, 3 * time.Second},
	} {
		t.Run(fmt.Sprintf("%+v", c), func(t *testing.T) {
			s, nodes := seeded(t, c.nodes)
			for _, n := range nodes[:c.lost] {
				s.kill(n, c.hostLost)
			}
			for range c.added {
				s.add()
			}
			if s.run(c.least); len(s.leaders()) > 0 {
				t.Fatalf("a minority serves early%s", s.dump())
			}
			s.settle(c.most)
		})
	}
}

func TestRemoveDead(t *testing.T) {
	s := newSim(t, 0)
	s.force = 0
	a, b, c := s.add(), s.add(), s.add()
	s.settle(time.Second)
	s.write("key")
	s.run(time.Second)
	if removed := c.RemoveDead(); len(removed) > 0 {
		t.Fatalf("removed live nodes: %v", removed)
	}
	s.kill(a, true)
	s.kill(b, true)
	s.run(20 * time.Minute)
	if got := c.Status(); got.Serving || got.Cause != "no quorum (1 of 3 voters reachable)" {
		t.Fatalf("%+v", got)
	}
	if removed := c.RemoveDead(); !slices.Equal(removed, []string{a.id, b.id}) {
		t.Fatalf("removed %v", removed)
	}
	s.settle(time.Second)
}

// However a cluster is split, one side serves at most until the forced recovery. Afterwards both sides' keys are kept.
func TestPartition(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	for _, c := range [][2]int{{2, 1}, {3, 1}, {4, 2}, {5, 2}, {6, 3}, {7, 3}, {20, 3}, {20, 10}} {
		t.Run(fmt.Sprint(c[1], " of ", c[0]), func(t *testing.T) {
			s, nodes := seeded(t, c[0])
			for _, n := range nodes[:c[1]] {
				n.side = 1
			}
			for i := range 40 {
				s.run(time.Second)
				if s.write(fmt.Sprint(i)); len(s.leaders()) > 1 {
					t.Fatalf("two leaders%s", s.dump())
				}
			}
			if len(s.leaders()) != 1 {
				t.Fatalf("no side serves%s", s.dump())
			}
			if c[0] <= 5 {
				s.run(11 * time.Minute)
				for _, n := range s.leaders() {
					s.write(n.id)
				}
				s.run(time.Second)
			}
			s.heal()
			s.settle(5 * time.Second)
		})
	}
}

// A process that was suspended for longer than every timeout must not replace the group when it resumes.
func TestFrozenNodeRejoins(t *testing.T) {
	s, nodes := seeded(t, 3)
	nodes[0].frozen = true
	s.run(11 * time.Minute)
	s.write("meanwhile")
	s.run(time.Second)
	s.heal()
	if l := s.settle(2 * time.Second); l.Status().Generation != 1 {
		t.Errorf("%+v", l.Status())
	}
}

// Two nodes are cut off while the group moves on to a new node, and its old voters leave. They must not take those
// exits for the end of the group when they are back, though they hear of them before they hear the new leader.
func TestReturningNodesDoNotReplaceTheGroup(t *testing.T) {
	s, old := seeded(t, 3)
	a, b := s.add(), s.add()
	s.run(time.Second)
	next := s.add()
	s.run(time.Second)
	a.side, b.side = 1, 1
	s.run(12 * time.Second)
	for _, n := range old {
		n.Leave()
	}
	s.run(20 * time.Second)
	for _, n := range old {
		s.kill(n, false)
		a.proven[n.id], b.proven[n.id] = true, true
	}
	s.run(2 * time.Second)
	if a.self.Group != next.self.Group {
		t.Fatalf("the group was replaced%s", s.dump())
	}
	s.heal()
	s.settle(10 * time.Second)
}

func TestLeaveWaitsForStalledSuccessor(t *testing.T) {
	for _, c := range []struct{ nodes, leaving, added int }{{2, 1, 0}, {3, 2, 0}, {5, 3, 0}, {3, 3, 3}, {8, 5, 0}} {
		t.Run(fmt.Sprintf("%+v", c), func(t *testing.T) {
			s, nodes := seeded(t, c.nodes)
			for range c.added {
				s.add()
			}
			for _, n := range s.live() {
				n.frozen = !slices.Contains(nodes[:c.leaving], n)
			}
			s.write("late")
			for _, n := range nodes[:c.leaving] {
				n.Leave()
			}
			s.run(8 * time.Second)
			s.heal()
			if l := s.settle(5 * time.Second); l.Status().Generation != 1 {
				t.Errorf("a graceful stop needed a recovery: %+v", l.Status())
			}
		})
	}
}

// A voter that leaves while others are silent takes neither the quorum nor a recovery, and does not wait long.
func TestLeaveBesideSilentVoters(t *testing.T) {
	for _, c := range []struct{ nodes, silent int }{{3, 1}, {4, 1}, {5, 2}} {
		for _, after := range []time.Duration{0, 3 * time.Second, 70 * time.Second} {
			for leaver := range 2 { // the leader, or a follower
				t.Run(fmt.Sprintf("%+v after %v node %d", c, after, leaver), func(t *testing.T) {
					s, nodes := seeded(t, c.nodes)
					for _, n := range nodes[c.nodes-c.silent:] {
						n.frozen = true
					}
					s.run(after)
					s.write("late")
					nodes[leaver].Leave()
					s.settle(3 * time.Second)
					s.run(time.Minute)
					s.write("alone")
					s.settle(tickInterval)
					s.heal()
					s.run(3 * time.Second)
					if st := s.settle(time.Second).Status(); st.Generation != 1 || len(st.Voters) != c.nodes-1 ||
						s.acked["alone"] == "" {
						t.Errorf("acknowledged %v%s", s.acked, s.dump())
					}
				})
			}
		}
	}
}

// Without a quorum the state passes from each leaving node to the next, and reaches the group that is founded later.
func TestLastVoterHandsOver(t *testing.T) {
	for last := range 2 { // the leader, or a follower that does not know that the last entry is committed
		t.Run(fmt.Sprint("node ", last), func(t *testing.T) {
			s, nodes := seeded(t, 3)
			nodes[2].frozen = true
			s.write("late")
			for s.acked["late"] == "" {
				s.deliver(nodes[:2])
			}
			s.flying = nil
			s.kill(nodes[1-last], true)
			s.kill(nodes[2], true)
			holder := nodes[last]
			for range 3 {
				next := s.add()
				holder.Leave()
				if s.run(19 * time.Second); !holder.dead || len(s.leaders()) > 0 {
					t.Fatalf("the node has not left, or a minority serves%s", s.dump())
				}
				holder = next
			}
			holder.RemoveDead()
			s.settle(6 * time.Second)
		})
	}
}

// A copy that was handed over behind a partition is dropped if its group has continued: it has an uncommitted entry.
func TestHandedOverCopyYieldsToItsGroup(t *testing.T) {
	s, nodes := seeded(t, 5)
	nodes[0].side = 1
	s.write("never committed")
	next := s.add()
	next.side = 1
	nodes[0].Leave()
	if s.run(20 * time.Second); !nodes[0].dead || len(next.copies) != 1 {
		t.Fatalf("no hand-over%s", s.dump())
	}
	s.heal()
	s.run(3 * time.Second)
	if l := s.settle(time.Second); len(l.state) != 1 || l.Status().Generation != 1 {
		t.Errorf("the leader has %v%s", l.state, s.dump())
	}
}

// A node that is about to exit founds no group, whatever it believes about the voters.
func TestRetiredNodeDoesNotRecover(t *testing.T) {
	for retired, generation := range map[bool]uint64{false: 2, true: 1} {
		s, nodes := seeded(t, 3)
		nodes[2].lingers = true
		s.kill(nodes[0], false)
		s.kill(nodes[1], false)
		if nodes[2].Leave(); retired {
			nodes[2].Retire()
		}
		s.add()
		if s.run(time.Second); nodes[2].Status().Generation != generation {
			t.Errorf("retired: %v%s", retired, s.dump())
		}
	}
}

// The node that outlasts the others in a stop of the whole cluster founds no group.
func TestLastToLeaveDoesNotRecover(t *testing.T) {
	s, nodes := seeded(t, 3)
	nodes[2].lingers = true
	for _, n := range nodes {
		n.Leave()
	}
	if s.run(20 * time.Second); len(s.live()) != 1 || nodes[2].Status().Generation != 1 {
		t.Error(s.dump())
	}
}

func TestLeaveDoesNotWaitForALostHost(t *testing.T) {
	s, nodes := seeded(t, 3)
	s.kill(nodes[2], true)
	s.run(70 * time.Second)
	nodes[0].Leave()
	nodes[1].Leave()
	if s.run(6 * time.Second); len(s.live()) > 0 {
		t.Errorf("nodes wait for nobody%s", s.dump())
	}
}

func TestAllLeaveAtOnce(t *testing.T) {
	s, nodes := seeded(t, 7)
	for _, n := range nodes {
		n.Leave()
	}
	if s.run(time.Second); len(s.live()) > 0 {
		t.Errorf("nodes wait for nobody%s", s.dump())
	}
}

func TestDeposedLeaderDoesNotRead(t *testing.T) {
	s, nodes := seeded(t, 3)
	var got []error
	nodes[0].Read(func(err error) { got = append(got, err) })
	s.run(time.Second)
	nodes[0].side = 1
	nodes[0].Read(func(err error) { got = append(got, err) })
	if s.run(3 * time.Second); !slices.Equal(got, []error{nil, ErrNotLeader}) {
		t.Errorf("reads: %v", got)
	}
}

func TestLaggardGetsSnapshotAfterCompaction(t *testing.T) {
	s, nodes := seeded(t, 3)
	nodes[2].frozen = true
	for i := range 100 {
		nodes[0].Propose(append(table{fmt.Sprint(i): "v"}.Snapshot(), strings.Repeat(" ", 200<<10)...),
			func(any, error) {})
		s.tick()
	}
	if first, _ := nodes[0].store.FirstIndex(); first < 10 {
		t.Fatalf("the log still begins at %d", first)
	}
	s.heal()
	if s.run(2 * time.Second); len(nodes[2].state) != 101 || !maps.Equal(nodes[2].state, nodes[0].state) {
		t.Errorf("the laggard has %d keys", len(nodes[2].state))
	}
}

// After any schedule one leader serves within 30 s, with every acknowledged key that a survivor holds. Without a
// recovery no key is lost or gets two values.
func TestRandomSchedules(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	for seed := range uint64(*seedCount) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			cryptotest.SetGlobalRandom(t, seed) // Raft's election timeouts
			rng := rand.New(rand.NewPCG(seed, 0))
			size := []int{3, 5, 5, 9}[seed%4]
			s, nodes := seeded(t, size)
			first := nodes[0].self.Group
			for step := range 25 {
				if len(s.live()) == 0 {
					s.add()
				}
				live := s.live()
				switch n := live[rng.IntN(len(live))]; rng.IntN(8) {
				case 0, 1:
					if stay := count(n.known(), func(id string) bool { return n.staying(id) }); stay > 2 {
						s.kill(n, rng.IntN(3) == 0)
					}
				case 2:
					if len(slices.DeleteFunc(live, func(n *simNode) bool { return n.self.Leaving })) > 2 {
						n.Leave()
					}
				case 3:
					if len(live) <= size {
						s.add().side = n.side
					}
				case 4:
					for _, n := range live {
						n.side = rng.IntN(2)
					}
				case 5:
					n.frozen = true
				default:
					s.heal()
				}
				pause := []time.Duration{0, 50 * time.Millisecond, time.Second, 4 * time.Second, 20 * time.Second}
				if s.run(pause[rng.IntN(len(pause))]); rng.IntN(100) == 0 {
					s.run(11 * time.Minute)
				}
				s.write(fmt.Sprint(step / 2))
				s.run(tickInterval * time.Duration(rng.IntN(3)))
			}
			s.heal()
			for len(s.live()) < max(size, len(s.nodes)-len(s.live())+1) { // replacements outnumber the lost hosts
				s.add()
			}
			held := func(k string) bool {
				return slices.ContainsFunc(s.live(), func(n *simNode) bool { return n.state[k] != "" })
			}
			all := s.acked
			s.acked = maps.Clone(all)
			maps.DeleteFunc(s.acked, func(k, _ string) bool { return !held(k) })
			if l := s.settle(30 * time.Second); len(s.groups) == 1 && l.self.Group == first {
				for k, v := range all {
					if l.state[k] != v || s.twice > 0 {
						t.Fatalf("key %s is %q, acknowledged as %q; %d keys had two values", k, l.state[k], v, s.twice)
					}
				}
			}
		})
	}
}
