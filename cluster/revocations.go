package cluster

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// This file compares the nodes' lists of named operators, and ends what a revoked one was given.

const (
	// revocationsEvery is how often a node looks for the spectators of revoked operators, and how long it trusts an
	// answer about one.
	revocationsEvery = 2 * time.Second

	revokedText = "the operator who let you watch has been revoked"
)

// operatorList says whom one node admits.
type operatorList struct {
	Node   string            `json:"node"`
	People map[string]string `json:"people"` // names and roles, by admin.Person.Mark; nil without --operators
}

// reportOperators reads the file first, so that nodes with equal files never seem to differ.
func (n *Node) reportOperators(context.Context, string, peers.Nothing) (operatorList, error) {
	if n.roster == nil {
		return operatorList{}, nil
	}
	n.roster.Refresh()
	return operatorList{n.id, n.roster.People()}, nil
}

// operatorLists returns those of the nodes that have one and respond.
func (n *Node) operatorLists(ctx context.Context) []operatorList {
	lists, _ := peers.CallAll(ctx, n.peers, operatorsMethod, peers.Nothing{})
	return slices.DeleteFunc(lists, func(l operatorList) bool { return l.People == nil })
}

// operatorProblems names each person whom some nodes admit, and others do not.
func operatorProblems(lists []operatorList) (problems []reportedProblem) {
	people := map[string]string{}
	for _, l := range lists {
		maps.Copy(people, l.People)
	}
	for mark, person := range people {
		var with, without []string
		for _, l := range lists {
			if l.People[mark] != "" {
				with = append(with, l.Node)
			} else {
				without = append(without, l.Node)
			}
		}
		if len(without) == 0 {
			continue
		}
		slices.Sort(with)
		slices.Sort(without)
		text := fmt.Sprintf("the files of operators differ: an entry of %s holds on %s, but not on %s", person,
			strings.Join(with, ", "), strings.Join(without, ", "))
		problems = append(problems, reportedProblem{nodeProblem: nodeProblem{with[0], "operators", text}})
	}
	return problems
}

// revocations has the recent answers of Node.revoked. It locks itself.
type revocations struct {
	mu     sync.Mutex // guards the following
	since  time.Time
	byMark map[string]func() bool
}

// revoked reports whether the operator with a mark is gone from the list of any node, or no node has a list. It is
// false for "". Any goroutine may call it, and may have to wait for the other nodes.
func (n *Node) revoked(mark string) bool {
	if mark == "" {
		return false
	}
	r := &n.revocations
	r.mu.Lock()
	if time.Since(r.since) >= revocationsEvery {
		r.since, r.byMark = time.Now(), map[string]func() bool{}
	}
	if r.byMark[mark] == nil {
		r.byMark[mark] = sync.OnceValue(func() bool {
			lists := n.operatorLists(context.Background()) // each call has its own limit
			return len(lists) == 0 || slices.ContainsFunc(lists, func(l operatorList) bool { return l.People[mark] == "" })
		})
	}
	answer := r.byMark[mark]
	r.mu.Unlock()
	return answer()
}

// removeRevoked is the goroutine that removes the spectators of revoked operators from this node's matches.
func (n *Node) removeRevoked() {
	t := time.NewTicker(revocationsEvery)
	defer t.Stop()
	for life := n.peers.Life(); ; {
		select {
		case <-life.Done():
			return
		case <-t.C:
		}
		for _, m := range n.host.All() {
			for _, id := range m.Info().Present {
				if n.revoked(admin.IssuerOf(id)) {
					_ = m.Submit(life, func() error { return m.Remove(id, revokedText) }) // or else the next time
				}
			}
		}
	}
}
