package consensus

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"go.etcd.io/raft/v3"
)

// Durations in ticks.
const (
	silentAfter = 3 * reportEvery
	reviveAfter = second       // a report that comes so long after an exit proves the exit wrong
	forgetAfter = 30 * second  // a silent node stops counting, if the group serves without it
	keepExited  = 600 * second // nodes that join later learn of an exit for so long
)

// peer is what a node knows of another one. Times are ticks.
type peer struct {
	raftID  uint64
	report  *report // its last one; nil before the first
	alive   bool    // according to membership
	heard   int64   // its last message
	seen    int64   // heard, or later if no message was expected: it is new, or the two exchange no reports
	exited  int64   // when its process was known to have ended; 0 if it was not
	leaving int64   // when it first reported that it leaves; 0 if it has not
}

// View is what membership says about the other nodes.
type View struct {
	Alive  []string
	Exited []string        // their processes have provably ended
	Sites  map[string]Site // by node, this one included; not modified afterwards

	// Bootstrap allows the first group to be founded, by the oldest node. It is false while there may be a cluster that
	// the node has not found yet.
	Bootstrap bool
}

// SetView takes the current view of membership.
func (n *Node) SetView(v View) {
	n.self.Bootstrap, n.summary = v.Bootstrap && n.raft == nil, nil
	n.sites = v.Sites
	for _, p := range n.peers {
		p.alive = false
	}
	for _, id := range v.Alive {
		n.peer(id).alive = true
	}
	for _, id := range v.Exited {
		if !n.exited(id) {
			n.unsteady = n.now
		}
		n.markExited(id)
	}
}

// Greet sends this node's report to a peer whose link has just come up.
func (n *Node) Greet(id string) {
	if p := n.peers[id]; p != nil && n.reportsTo(id, p) {
		n.send(id, n.encodeReport())
	}
}

// RemoveDead treats every silent node as exited, and returns their ids. The other nodes follow.
func (n *Node) RemoveDead() (removed []string) {
	for _, id := range n.known() {
		if n.silent(id) {
			n.markExited(id)
			removed = append(removed, id)
		}
	}
	n.announce()
	return removed
}

// known returns the ids of all peers and voters, sorted.
func (n *Node) known() []string {
	ids := slices.AppendSeq(slices.Clone(n.self.Voters), maps.Keys(n.peers))
	slices.Sort(ids)
	return slices.Compact(ids)
}

func (n *Node) peer(id string) *peer {
	p := n.peers[id]
	if p == nil {
		p = &peer{raftID: raftID(id), seen: n.now}
		n.peers[id], n.summary = p, nil
		n.send(id, n.encodeReport()) // also makes the link
	}
	return p
}

func (n *Node) markExited(id string) {
	if id == n.cfg.ID || n.exited(id) {
		return
	}
	p := n.peer(id)
	p.exited, n.summary = n.now, nil
	if n.raft != nil && n.raft.BasicStatus().Lead == p.raftID {
		_ = n.raft.ForgetLeader() // so that a vote need not wait for the election timeout
		n.orphaned = n.now
	}
}

// A node is reachable, exited or silent. It is none of them for a moment after reports are first expected of it.

func (n *Node) reachable(id string) bool {
	p := n.peers[id]
	return id == n.cfg.ID || p != nil && p.report != nil && p.exited == 0 && n.now-p.heard < silentAfter
}

func (n *Node) exited(id string) bool { return n.peers[id] != nil && n.peers[id].exited != 0 }

func (n *Node) silent(id string) bool {
	p := n.peers[id]
	return id != n.cfg.ID && (p == nil || p.exited == 0 && n.now-p.seen >= silentAfter)
}

func count(ids []string, is func(string) bool) (n int) {
	for _, id := range ids {
		if is(id) {
			n++
		}
	}
	return n
}

// census counts all nodes, this one included.
func (n *Node) census() (reachable, silent, undecided int) {
	s := n.summarize()
	silent = s.silent + count(n.self.Voters, func(id string) bool { return id != n.cfg.ID && n.peers[id] == nil })
	return 1 + s.reachable, silent, s.undecided
}

// summary is what each round of replication needs to know of the peers. It is kept until one of them changes or time
// passes, so that a command costs no more in a larger cluster.
type summary struct {
	group                        groupID // of this node
	reachable, silent, undecided int
	merging                      bool     // a reachable peer has state that the group lacks
	led                          bool     // a reachable peer of the group knows a leader
	leader                       string   // the reachable peer that leads the group in the latest term
	tags                         []string // of the peers that have not exited
	fallen                       []string // peers that are alive but silent
}

func (n *Node) summarize() *summary {
	if n.summary != nil && n.summary.group == n.self.Group {
		return n.summary
	}
	s, term := &summary{group: n.self.Group}, uint64(0)
	for id, p := range n.peers {
		r := p.report
		if r != nil && p.exited == 0 && !slices.Contains(s.tags, r.Tag) {
			s.tags = append(s.tags, r.Tag)
		}
		if p.alive && n.silent(id) {
			s.fallen = append(s.fallen, id)
		}
		switch {
		case n.reachable(id):
			s.reachable++
			s.merging = s.merging || r.Importing || r.Position.Index > 0 && r.Group != s.group
			if r.Group == s.group && r.Leader != "" && !n.exited(r.Leader) {
				if s.led = true; r.Leader == id && r.Term > term {
					s.leader, term = id, r.Term
				}
			}
		case n.silent(id):
			s.silent++
		case p.exited == 0:
			s.undecided++
		}
	}
	n.summary = s
	return s
}

// anyPeer reports whether the report of some reachable peer meets a condition.
func (n *Node) anyPeer(is func(id string, r *report) bool) bool {
	for id, p := range n.peers {
		if n.reachable(id) && is(id, p.report) {
			return true
		}
	}
	return false
}

// broadcasts reports whether a node exchanges reports with all others. In steady state only the leader does, and the
// voters among themselves, so the traffic grows linearly with the cluster.
func (r *report) broadcasts(id string) bool { return r.Leader == "" || r.Leader == id || r.Leaving }

func (n *Node) reportsTo(id string, p *peer) bool {
	if n.reachable(id) && (p.report.broadcasts(id) || p.report.Group != n.self.Group) {
		return true
	}
	voters := slices.Contains(n.self.Voters, id) && slices.Contains(n.self.Voters, n.cfg.ID)
	return (p.alive || n.reachable(id)) && (n.self.broadcasts(n.cfg.ID) || voters)
}

func (n *Node) encodeReport() []byte {
	r := n.self
	for id, p := range n.peers {
		if p.exited != 0 && (r.Leader == "" || n.now-p.exited < forgetAfter) {
			r.Exited = append(r.Exited, id)
		}
	}
	b, _ := json.Marshal(&r) // strings and integers always encode
	return append([]byte{kindReport}, b...)
}

func (n *Node) announce() {
	n.sent = n.self
	var body []byte
	for _, id := range slices.Sorted(maps.Keys(n.peers)) {
		if n.reportsTo(id, n.peers[id]) {
			if body == nil {
				body = n.encodeReport()
			}
			n.send(id, body)
		}
	}
}

func (n *Node) receiveReport(from string, r *report) {
	p := n.peer(from)
	if p.exited != 0 && n.now-p.exited < reviveAfter {
		return
	}
	fresh := !n.reachable(from)
	p.report, p.heard, p.seen, p.exited = r, n.now, n.now, 0
	n.summary = nil
	if r.Leaving && p.leaving == 0 {
		p.leaving = n.now
	}
	switch s := &n.self; {
	case r.Group.compare(s.Group) > 0:
		n.join(r.Group, r.Origin, r.Voters)
	case r.Group == s.Group && s.Leader != n.cfg.ID && r.Leader == from && r.Term >= s.Term:
		s.Voters = r.Voters // a node that is no member, or was removed, does not learn them from the log
	}
	for _, id := range r.Exited {
		// A node that has just joined cannot wait until the exited one is silent: the sender may not last that long.
		if p := n.peers[id]; p != nil && (p.report == nil || n.silent(id)) ||
			n.silent(id) && slices.Contains(n.self.Voters, id) {
			n.markExited(id)
		}
	}
	if fresh {
		n.unsteady = n.now
		n.refresh()
		n.Greet(from)
	}
}

// agePeers forgets the nodes that no longer count.
func (n *Node) agePeers() {
	serving, force := n.cause() == "", n.forceTicks()
	for id, p := range n.peers {
		if p.alive && !n.reportsTo(id, p) {
			p.seen = n.now
		}
		if p.alive {
			continue
		}
		voter := slices.Contains(n.self.Voters, id)
		if p.exited != 0 && !voter && n.now-p.exited > keepExited ||
			p.exited == 0 && (n.now-p.seen > force || serving && !voter && n.now-p.seen > forgetAfter) {
			delete(n.peers, id)
		}
	}
	n.summary = nil
}

// refresh derives this node's report from Raft and from the peers.
func (n *Node) refresh() {
	s := &n.self
	s.Importing, s.Leader, s.Cause, s.Reachable = len(n.imports)+len(n.copies) > 0, "", "", 0
	if n.raft == nil {
		return
	}
	st := n.raft.BasicStatus()
	if st.GetTerm() != s.Term {
		n.setLeading(false)
	}
	if st.RaftState == raft.StateLeader && !n.leading {
		s.Voters = n.store.voters()
	}
	here := count(s.Voters, n.reachable)
	s.Term = st.GetTerm()
	leads := st.RaftState == raft.StateLeader && 2*here > len(s.Voters)
	n.setLeading(leads && n.store.appliedTerm == s.Term && st.LeadTransferee == raft.None)
	if leads {
		s.Leader, s.Reachable, s.Cause, n.led = n.cfg.ID, here, n.leaderCause(), n.now
		return
	}
	if others := n.summarize(); others.led {
		s.Leader, n.led = others.leader, n.now
	}
}

// leaderCause says why the leader must not serve, or returns "".
func (n *Node) leaderCause() string {
	if reachable, silent, undecided := n.census(); silent > reachable+undecided { // the others may replace this group
		return fmt.Sprintf("no quorum (%d of %d nodes reachable)", reachable, reachable+silent)
	}
	if !n.leading {
		return causeElection
	}
	if n.self.Importing || n.summarize().merging {
		return "the state of other nodes is being merged"
	}
	return ""
}

const causeElection = "a leader is being elected"

// cause says why the group does not serve this node, or returns "".
func (n *Node) cause() string {
	s := &n.self
	switch here := count(s.Voters, n.reachable); {
	case n.failed != nil:
		return n.failed.Error()
	case s.Leader == n.cfg.ID:
		return s.Cause
	case s.Leader != "" && n.peers[s.Leader] != nil:
		return n.peers[s.Leader].report.Cause
	case n.raft == nil:
		return "this node is still looking for the other nodes"
	case n.led == n.now && n.anyPeer(func(_ string, r *report) bool { return r.Leader != "" }):
		return "the leader is not reachable from this node"
	case 2*here <= len(s.Voters):
		return fmt.Sprintf("no quorum (%d of %d voters reachable)", here, len(s.Voters))
	}
	return causeElection
}

// Status is the group as one node sees it. Its slices must not be changed.
type Status struct {
	Serving    bool     // a leader is reachable and takes requests
	Cause      string   // why not, as one clause; "" while Serving
	Leader     string   // node id; "" if none is reachable
	Voters     []string // node ids, sorted
	Reachable  int      // how many of the voters are reachable
	Generation uint64   // 1 for the first group, and one more after each recovery; 0 before the first
	Founder    uint64   // tells apart the groups of one generation, as on two sides of a partition

	Tags    []string // of all nodes that have not exited, without duplicates; complete on the leader only
	Watched []string // nodes whose links should be health-checked: the leader, and those that have fallen silent
	Left    bool     // after Leave: the group no longer needs this node

	HandedTo string // after Leave without a leader: the staying node that has taken this node's state
}

// Status returns the current status.
func (n *Node) Status() Status {
	s := Status{
		Cause: n.cause(), Leader: n.self.Leader, Voters: n.self.Voters, Generation: n.self.Group.Generation,
		Reachable: count(n.self.Voters, n.reachable), Tags: []string{n.self.Tag}, Left: n.left(),
		Founder: n.self.Group.Founder, HandedTo: n.handedTo(),
	}
	s.Serving = s.Cause == ""
	others := n.summarize()
	s.Tags, s.Watched = append(s.Tags, others.tags...), slices.Clone(others.fallen)
	if p := n.peers[s.Leader]; p != nil {
		s.Reachable, s.Watched = p.report.Reachable, append(s.Watched, s.Leader)
	}
	slices.Sort(s.Watched)
	slices.Sort(s.Tags)
	s.Tags, s.Watched = slices.Compact(s.Tags), slices.Compact(s.Watched)
	return s
}
