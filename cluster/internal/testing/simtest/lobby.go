package simtest

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/players/lobby/controller"
)

// members returns the live nodes, without those that were given another cluster name.
func (w *World) members() []*Node {
	alive := w.Alive()
	return slices.DeleteFunc(slices.Clone(alive),
		func(n *Node) bool { return n.Config.ClusterName != alive[0].Config.ClusterName })
}

// OneLobby says why not all nodes are served by one and the same lobby.
func (w *World) OneLobby() error {
	alive := w.members()
	for _, n := range alive {
		s, first := n.Lobby.Status(), alive[0].Lobby.Status()
		if !s.Serving || s.Leader != first.Leader || s.Generation != first.Generation {
			return fmt.Errorf("%s has %+v, %s has %+v", n.Name, s, alive[0].Name, first)
		}
	}
	return nil
}

// LobbyBack is how soon after the last fault exactly one lobby must serve.
const LobbyBack = 30 * time.Second

// watchLobby returns the check that ends every simulation: from lobbyBack after the last fault on, one lobby serves all
// nodes. Faults that are still in force are ended first.
func (w *World) watchLobby() (check func()) {
	deadline := func() (at time.Time, faulty bool) {
		at, faulty = w.Net.Faults()
		w.Mu.Lock()
		defer w.Mu.Unlock()
		if w.resized.After(at) {
			at = w.resized
		}
		return at.Add(LobbyBack), faulty
	}
	go func() { // ends with the test
		for {
			select {
			case <-w.T.Context().Done():
				return
			case <-time.After(time.Second):
			}
			if at, faulty := deadline(); !faulty && time.Now().After(at) && w.OneLobby() != nil {
				w.Fail("%v after the last fault: %v", LobbyBack, w.OneLobby())
				return
			}
		}
	}()
	return func() {
		if _, faulty := deadline(); faulty {
			w.Net.Loss(0)
			w.Net.Heal()
			for _, n := range w.Alive() {
				w.Pause(n, false)
			}
		}
		at, _ := deadline()
		serves := func() bool {
			return w.OneLobby() == nil && !slices.ContainsFunc(w.members(), func(n *Node) bool {
				ctx, cancel := context.WithTimeout(context.Background(), time.Second)
				defer cancel()
				_, err := n.Lobby.List(ctx, controller.List{})
				return err != nil
			})
		}
		if !w.Eventually(time.Until(at), serves) {
			w.Fail("no lobby answers all nodes %v after the last fault: %v", LobbyBack, w.OneLobby())
		}
	}
}

// FreshFor is how long a node that has just started may need to learn what the others know.
const FreshFor = 3 * time.Second
