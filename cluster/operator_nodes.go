package cluster

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/listener/certificate"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

type nodePath struct {
	ID string `path:"id" min:"1" max:"64" doc:"node id"`
}

// nodeProblem is something that only one node knows of, and that its operator should see.
type nodeProblem struct {
	Node string `json:"node"`
	Kind string `json:"kind" enum:"certificate,clock,game,matches,memory,operators,players,store"`
	Text string `json:"text"`
}

// reportedProblem is a nodeProblem between nodes.
type reportedProblem struct {
	nodeProblem
	Key string `json:"key,omitempty"` // of problems with the same key, only the first node's is listed

	// A full region is listed once: by its line, or else by the sum of its nodes' refusals.
	Line    bool   `json:"line,omitempty"`
	Refused uint64 `json:"refused,omitempty"`
}

type problemList struct {
	Problems []nodeProblem `json:"problems"`
	Missing  []string      `json:"missing,omitempty" doc:"nodes that did not respond"`
}

// nodeRoutes are the operations on nodes that admin.Node lacks.
func (o operator) nodeRoutes() []admin.Route {
	return []admin.Route{
		admin.Op("undrainNode", "DELETE /v1/nodes/{id}/drain", http.StatusNoContent,
			"Undo a drain: the node accepts new matches again", o.undrain).
			Fails(vocab.ErrNoNode, vocab.ErrDraining, vocab.ErrUnreachable),
		admin.Op("listProblems", "GET /v1/problems", http.StatusOK,
			"List what keeps players out, and the other problems of all nodes", o.listProblems),
		o.regionRoute(),
	}
}

func (o operator) undrain(c *admin.Call, in nodePath) (admin.Nothing, error) {
	return admin.Nothing{}, o.callNode(c, in.ID, failover.UndrainMethod)
}

// callNode calls a method without arguments of a node that an operator has named.
func (o operator) callNode(ctx context.Context, node string, method peers.Method[peers.Nothing, peers.Nothing]) error {
	if _, ok := o.peers.Node(node); !ok {
		return vocab.ErrNoNode
	}
	ctx, cancel := context.WithTimeout(ctx, peers.CallTime)
	defer cancel()
	_, err := peers.Call(ctx, o.peers, node, method, peers.Nothing{})
	return err
}

func (o operator) listProblems(c *admin.Call, _ struct{}) (problemList, error) {
	differences := make(chan []reportedProblem, 1) // a silent node is waited for only once
	go func() { differences <- operatorProblems(o.operatorLists(c)) }()
	parts, silent := peers.CallAll(c, o.peers, problemsMethod, peers.Nothing{})
	all := append(slices.Concat(parts...), <-differences...)
	slices.SortFunc(all, func(a, b reportedProblem) int {
		return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.Text, b.Text))
	})
	list, listed := []nodeProblem{}, map[string]bool{}
	refused, lines := map[string]uint64{}, map[string]bool{}
	for _, p := range all {
		refused[p.Key], lines[p.Key] = refused[p.Key]+p.Refused, lines[p.Key] || p.Line
	}
	for _, p := range all {
		if lines[p.Key] && !p.Line {
			continue
		}
		if p.Refused > 0 {
			p.Text = refusalsText(lockout.ServerFull, refused[p.Key])
		}
		if p.Key == "" || !listed[p.Key] {
			list, listed[p.Key] = append(list, p.nodeProblem), true
		}
	}
	return problemList{list, silent}, nil
}

// problems returns those of this node.
func (n *Node) problems(context.Context, string, peers.Nothing) (list []reportedProblem, _ error) {
	add := func(kind, format string, args ...any) {
		list = append(list, reportedProblem{nodeProblem: nodeProblem{n.id, kind, fmt.Sprintf(format, args...)}})
	}
	if !n.serving.Load() {
		return nil, nil
	}
	for name, c := range n.certificates() {
		switch left := time.Until(c.Expires); {
		case c.Problem != "":
			add("certificate", "the certificate for %s cannot be obtained or renewed: %s", name, c.Problem)
		case c.Expires.IsZero():
		case left <= 0:
			add("certificate", "the certificate for %s has expired", name)
		case left < min(certificate.Soon, c.Expires.Sub(c.Issued)/4):
			add("certificate", "the certificate for %s expires on %s", name, c.Expires.UTC().Format(time.DateOnly))
		}
	}
	if text := n.roster.Problem(); text != "" {
		add("operators", "the previous list of operators still holds, because its file cannot be used: %s", text)
	}
	if text := n.trail.Problem(); text != "" {
		add("operators", "%s", text)
	}
	if text := n.upgrade.Problem(); text != "" {
		add("store", "%s", text)
	}
	for _, text := range n.featuresOff() {
		add("store", "%s", text)
		list[len(list)-1].Key = text
	}
	for _, text := range n.progress.Problems() {
		add("store", "%s", text)
	}
	k := vocab.Counters{Unprotected: map[string]int{}}
	n.durable.Tally(&k)
	for state, count := range k.Stored {
		if count > 0 {
			add("matches", "%s matches that wait for other nodes: %d", state, count)
		}
	}
	if k.FoldersAway > 0 {
		add("matches", "stopped nodes that may hold parked matches: %d", k.FoldersAway)
	}
	if s := n.memory.Status(); s.Short {
		add("memory", "short of memory for matches or standbys in the last seconds: %v (add memory or a node)", s)
	}
	for game, text := range n.host.FailedStarts() {
		add("game", "game %s has failed to start a match in the last minute: %.500s", game, text)
		list[len(list)-1].Key = "start of " + game
	}
	for _, x := range n.host.Hangs() {
		cost := ""
		if x.UsesCore() {
			cost = ", and keeps a core busy until the node restarts"
		}
		add("game", "the game logic of match %s has not returned (%s)%s: it was at %.1000s", x.Match, x.In, cost, x.At)
	}
	for game, err := range n.host.FailedChecks() {
		add("game", "Save and Load do not restore the matches of game %s, or it is not deterministic, so a failover "+
			"may change or end them: %.500v", game, err)
		list[len(list)-1].Key = "check of " + game
	}
	for game, err := range n.host.Divergences() {
		add("game", "game %s is not deterministic: the same ticks have led to different states, so what it keeps "+
			"outside its state is lost in a failover or restart (the game's tests help to find it): %.500v", game, err)
		list[len(list)-1].Key = "divergence of " + game
	}
	for game, err := range n.host.Altered() {
		add("game", "another version of game %s has changed the last seconds of matches after a crash, so commands "+
			"and saves may differ from what players saw (the log names all matches): %v", game, err)
	}
	for _, text := range n.players.Problems() {
		add("players", "%s", text)
	}
	for region, text := range n.lobby.Problems() {
		add("players", "%s", text)
		list[len(list)-1].Key, list[len(list)-1].Line = "full "+region, true
	}
	joins := n.recent.Growth("joins", n.edge.Stats().Joined.Load())
	for name, total := range n.entriesRefused() {
		reason, count := lockout.Reason(name), n.recent.Growth(name, total)
		if !reason.IsProblem(count, joins) {
			continue
		}
		add("players", "%s", refusalsText(reason, count))
		if reason == lockout.ServerFull {
			list[len(list)-1].Key, list[len(list)-1].Refused = "full "+n.peers.RegionOf(n.id), count
		}
	}
	n.lockoutProblems(add)
	n.clockProblems(add)
	n.runtimeProblems(add)
	n.regionProblems(add)
	return list, nil
}

// certificates returns the state of the listeners' certificates, by listener.
func (n *Node) certificates() map[string]vocab.Certificate {
	all := map[string]vocab.Certificate{}
	for name, f := range map[string]*certificate.File{"players": n.cert, "admin": n.adminCert} {
		if f != nil {
			all[name] = vocab.Certificate{Issued: f.Since(), Expires: f.Until(), Problem: f.Problem()}
		}
	}
	if n.autoTLS != nil {
		c := vocab.Certificate{Problem: n.autoTLS.Problem()}
		if leaf := n.autoTLS.Leaf(); leaf != nil {
			c.Issued, c.Expires = leaf.NotBefore, leaf.NotAfter
		}
		all["players"] = c
	}
	return all
}

// capacityUsed returns the demand on this node over its capacity.
func (n *Node) capacityUsed() float64 { return n.scheduler.Demand(n.lobby.Waiting()) }
