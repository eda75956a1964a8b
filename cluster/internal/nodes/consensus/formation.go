package consensus

import (
	"math"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
)

const (
	maxVoters = 5
	minVoters = 3    // a silent voter is removed only while more remain than this, or for one that leaves
	maxLag    = 1024 // entries that a learner may be behind when it becomes a voter

	// Durations in ticks.
	removeAfter  = 10 * second // of silence, a member is removed
	replaceAfter = 15 * second // without a leader, most nodes replace the group
	steadyFor    = 5 * second  // must the view be unchanged before a recovery, unless the case is clear
	stalledFor   = 60 * second // of silence, a leaving node no longer waits for a node
	campaignWait = 2           // for the other voters to notice the leader's exit
)

func (n *Node) forceTicks() int64 {
	if n.cfg.ForceAfter == 0 {
		return math.MaxInt64
	}
	return int64(n.cfg.ForceAfter / tickInterval)
}

// Leave announces that this node is about to stop. Status.Left says when it may.
func (n *Node) Leave() {
	if !n.self.Leaving {
		n.self.Leaving, n.leftAt = true, n.now
	}
}

// Retire says that this node no longer waits for the group, and exits in a moment. It then founds no group: the others
// stop reporting to it, so it would take their silence and an outdated list of voters for a lost quorum.
func (n *Node) Retire() { n.retired = true }

// staying reports whether a node is reachable and does not leave.
func (n *Node) staying(id string) bool {
	if id == n.cfg.ID {
		return !n.self.Leaving
	}
	return n.reachable(id) && !n.peers[id].report.Leaving
}

// leaving reports whether a node is reachable and has announced its stop.
func (n *Node) leaving(id string) bool { return n.reachable(id) && !n.staying(id) }

// needed reports whether the group may depend on this node's vote or on its state.
func (n *Node) needed() bool {
	s := &n.self
	return slices.Contains(s.Voters, n.cfg.ID) || s.Importing || s.Position.Index > 0 && s.Leader == ""
}

// left reports whether a leaving node may stop: a leader that stays has removed it, a node that stays has taken its
// state, or no node stays. A silent node may only be stalled, so it counts as one that stays for stalledFor.
func (n *Node) left() bool {
	if !n.self.Leaving {
		return false
	}
	successor := false
	for _, p := range n.peers {
		lost := n.now-p.seen > stalledFor && n.now-n.leftAt > steadyFor // its replacement may just be starting
		successor = successor || p.exited == 0 && !lost && (p.report == nil || !p.report.Leaving)
	}
	// Stalled voters may come back, and rule 2 may need this node in its count, so both get their time first.
	hopeless := n.now-n.led > replaceAfter+second && n.now-n.unsteady > steadyFor+second
	return !successor || !n.needed() || n.failed != nil || hopeless && n.handedTo() != ""
}

// reconcile is rule 1: the leader changes the configuration by one node towards what membership says. Raft ignores a
// change while another is under way, so every tick asks again.
func (n *Node) reconcile() {
	st := n.raft.Status()
	var members, ready []string
	for _, id := range n.known() {
		p, member := st.Progress[raftID(id)]
		if !member {
			continue
		}
		members = append(members, id)
		if n.staying(id) && p.State == tracker.StateReplicate && p.Match+maxLag >= st.GetCommit() {
			ready = append(ready, id)
		}
	}
	voters := n.self.Voters
	voter := func(id string) bool { return slices.Contains(voters, id) }
	// The group does not serve during a transfer, so the successor must have answered the last heartbeat.
	successor := func(id string) bool { return voter(id) && id != n.cfg.ID && n.now-n.peers[id].heard <= heartbeatTick }
	if i := slices.IndexFunc(ready, successor); n.self.Leaving && i >= 0 {
		n.raft.TransferLeader(raftID(ready[i]))
		return
	}
	wanted := n.wanted(members)
	for _, id := range members {
		if n.removable(id, voter(id), slices.Contains(wanted, id)) {
			n.change(pb.ConfChangeRemoveNode, id)
			return
		}
	}
	for _, id := range n.store.names { // a learner that this node has never met, or has forgotten
		if !slices.Contains(members, id) {
			n.change(pb.ConfChangeRemoveNode, id)
			return
		}
	}
	if i := slices.IndexFunc(ready, func(id string) bool { return !voter(id) }); i >= 0 {
		n.change(pb.ConfChangeAddNode, ready[i])
		return
	}
	for _, id := range wanted {
		if !slices.Contains(members, id) {
			n.change(pb.ConfChangeAddLearnerNode, id)
			return
		}
	}
}

// removable reports whether the leader should remove a member now.
func (n *Node) removable(id string, voter, wanted bool) bool {
	voters, p := n.self.Voters, n.peers[id]
	switch {
	case id == n.cfg.ID:
		return false
	case n.exited(id):
		return true
	case n.silent(id) && voter && !n.self.Leaving && slices.ContainsFunc(voters, n.leaving):
		return true // while the leaving voter still completes the quorum
	case n.silent(id):
		return (p == nil || n.now-p.seen > removeAfter) && (!voter || len(voters) > minVoters)
	case n.leaving(id): // the rest must be a quorum without it, so one that has only just fallen silent does not count
		answers := func(v string) bool {
			return v == n.cfg.ID || v != id && n.reachable(v) && n.peers[v].heard > p.leaving
		}
		return !voter || !n.self.Leaving && 2*count(voters, answers) > len(voters)-1
	}
	return n.staying(id) && !wanted && (!voter || count(voters, n.staying) > maxVoters) // its successor votes first
}

func (n *Node) change(kind pb.ConfChangeType, id string) {
	_ = n.raft.ProposeConfChange(&pb.ConfChange{Type: &kind, NodeId: new(raftID(id)), Context: []byte(id)})
}

// candidates returns the peers that could become voters, the best first.
func (n *Node) candidates() (ids []string) {
	for id := range n.peers {
		if n.staying(id) {
			ids = append(ids, id)
		}
	}
	slices.SortFunc(ids, func(a, b string) int { return compareRank(n.peers[a].report, a, n.peers[b].report, b) })
	return ids
}

func (n *Node) sendingSnapshot() (yes bool) {
	n.raft.WithProgress(func(_ uint64, _ raft.ProgressType, p tracker.Progress) {
		yes = yes || p.State == tracker.StateSnapshot
	})
	return yes
}

// form acts while there is no leader: the node with the most recent log campaigns or founds a group. It reports whether
// it did.
func (n *Node) form() bool {
	s := &n.self
	if s.Leader != "" {
		return false
	}
	// Once a peer reports that it has no leader either, its position is final.
	agreed := !n.anyPeer(func(_ string, r *report) bool { return r.Leader != "" || r.Group != s.Group })
	outranked := func(id string, r *report) bool { return compareRank(r, id, s, n.cfg.ID) < 0 }
	if n.orphaned != 0 && (agreed || n.now > n.orphaned+campaignWait) {
		n.orphaned = 0
		if !n.anyPeer(func(id string, r *report) bool { return slices.Contains(s.Voters, id) && outranked(id, r) }) {
			return n.raft.Campaign() == nil
		}
	}
	why := n.recovery()
	if why == "" || n.retired || !agreed || n.anyPeer(outranked) {
		return false
	}
	candidates := n.candidates()
	if s.Leaving && len(candidates) == 0 { // the whole cluster stops
		return false
	}
	voters := spread(append([]string{n.cfg.ID}, candidates...), n.sites)
	slices.Sort(voters)
	if n.raft != nil {
		n.cfg.Log.Warn("recovering the lobby without a quorum", "why", why, "old_voters", s.Voters, "voters", voters)
	} else {
		n.cfg.Log.Info("starting the lobby: no other reachable node has one", "voters", voters)
	}
	n.join(groupID{s.Group.Generation + 1, s.Started, raftID(n.cfg.ID)}, s.Position, voters)
	n.store.found(voters)
	n.start(n.store)
	s.Position = position{s.Group, 1, 1}
	return n.failed == nil && n.raft.Campaign() == nil
}

// recovery is rule 2. It says why a group without a leader may be replaced now, or returns "".
func (n *Node) recovery() string {
	voters, waited := n.self.Voters, n.now-n.led
	reachable, silent, undecided := n.census()
	here, exited := count(voters, n.reachable), count(voters, n.exited)
	missing := len(voters) - here - exited
	// The founder exited before any other node had the log, so no voter can campaign.
	stillborn := exited > 0 && missing == 0 && n.self.Position.Group != n.self.Group
	switch {
	case undecided > 0:
		return ""
	case n.raft == nil:
		if reachable > silent &&
			(n.self.Bootstrap || n.anyPeer(func(_ string, r *report) bool { return r.Bootstrap })) {
			return "there is no lobby yet"
		}
	case (silent > 0 || waited > 2*second) && n.now-n.unsteady < steadyFor:
		// This node may be back from an absence in which the group has moved on to nodes that it is about to hear.
	case (2*exited >= len(voters) || stillborn) && (here > missing || missing == 0) && reachable >= silent:
		return "the missing voters have exited"
	// non-voters count too, or both sides of a partition might recover
	case waited > replaceAfter && reachable > silent:
		return "a majority of the nodes is reachable"
	case waited > replaceAfter && reachable == silent && 2*here == len(voters) && exited == 0 && n.reachable(voters[0]):
		return "half of the nodes are reachable, including the first voter" // either half has every committed entry
	case waited > n.forceTicks():
		return "the other nodes have been unreachable for " + n.cfg.ForceAfter.String()
	}
	return ""
}

// join is rule 3: it abandons this node's group for one with precedence, whose founder had the log up to origin. The
// machine keeps its state until a snapshot of the new group replaces it, in case that group fails first.
func (n *Node) join(g groupID, origin position, voters []string) {
	s := &n.self
	n.setLeading(false)
	if n.store != nil {
		n.store.applyTail()
	}
	if origin.compare(s.Position) < 0 ||
		s.Position.Index > 0 && s.Position.Group == s.Group && origin.Group != s.Group {
		n.cfg.Log.Warn("another lobby takes precedence: merging this node's state into it", "generation", g.Generation)
		n.Import(n.cfg.Machine.Export())
	}
	s.Group, s.Origin, s.Voters, s.Leader = g, origin, voters, ""
	n.led, n.orphaned, n.importResend = n.now, 0, 0
	n.start(newStorage(n.cfg.Machine))
}
