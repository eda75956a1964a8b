package sim

import (
	"context"
	"errors"
	"os"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/netcode/token"
)

// A node that was shut out by a new key can give the others no orders, though its link to them lives on for a while.
func TestSimNodeWithoutTheKey(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Grow(3)
		nodes := w.Alive()
		ask := func() error {
			r, err := nodes[2].Operator.Forward(context.Background(), nodes[0].ID, admin.Request{Method: "GET",
				URI: "/v1/nodes"})
			if err == nil && r.Status != 200 {
				w.Fail("status %d: %s", r.Status, r.Body)
			}
			return err
		}
		if err := ask(); err != nil {
			w.Fail("before: %v", err)
		}
		if err := os.WriteFile(w.Secret, []byte(token.GenerateKey().Line()), 0o600); err != nil {
			t.Fatal(err)
		}
		for _, n := range nodes[:2] {
			if err := n.Reload(); err != nil {
				w.Fail("reload: %v", err)
			}
		}
		if !w.Eventually(20*time.Second, func() bool { return errors.Is(ask(), vocab.ErrUnreachable) }) {
			w.Fail("it may still give orders after 20 s")
		}
	})
}

// While the cluster's key is replaced step by step, and for as long as it takes to declare a node dead, no node loses
// another.
func TestSimGossipThroughKeyRotation(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Grow(3)
		old, err := os.ReadFile(w.Secret)
		if err != nil {
			t.Fatal(err)
		}
		next := token.GenerateKey().Line()
		for _, keys := range []string{string(old) + "\n" + next, next + "\n" + string(old), next} {
			if err := os.WriteFile(w.Secret, []byte(keys), 0o600); err != nil {
				t.Fatal(err)
			}
			for _, n := range w.Nodes {
				if err := n.Reload(); err != nil {
					t.Fatal(err)
				}
				for range 100 {
					time.Sleep(100 * time.Millisecond)
					if err := w.Agree(); err != nil {
						t.Fatal(err)
					}
				}
			}
		}
	})
}
