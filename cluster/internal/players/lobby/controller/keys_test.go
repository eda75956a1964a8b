package controller

import (
	"bytes"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

var duel = vocab.MatchSpec{Game: "duel"}

func (c *testCluster) create(n *testNode, key string) string {
	c.Helper()
	made, err := n.Create(c.Context(), key, duel)
	if err != nil {
		c.Errorf("key %s: %v", key, err)
	}
	return made.ID
}

func TestKeyCreatesOneMatch(t *testing.T) {
	inCluster(t, "", func(c *testCluster) {
		var all sync.WaitGroup
		ids := make([]string, 9)
		for i := range ids {
			all.Go(func() { ids[i] = c.create([]*testNode{c.leader, c.follower, c.other}[i%3], "key") })
		}
		all.Wait()
		m := c.only()
		for _, id := range append(ids, c.create(c.other, "key")) {
			if id != m.Match || !bytes.Equal(m.Key, keyID("key")) {
				c.Errorf("got %q, but the match is %+v", id, m)
			}
		}
		_, err := c.other.Create(c.Context(), "key", vocab.MatchSpec{Game: "tag"})
		if !errors.Is(err, vocab.ErrKeyReused) {
			c.Errorf("the key with another request: %v", err)
		}
		if id := c.create(c.other, "another"); id == m.Match || len(c.running()) != 2 {
			c.Errorf("another key got %s", id)
		}
	})
}

func TestKeyOfAMatchThatIsOver(t *testing.T) {
	inCluster(t, "", func(c *testCluster) {
		id := c.create(c.other, "key")
		c.with(func() { c.byID[id].state, c.byID[id].result = directory.Ended, true })
		if again := c.create(c.other, "key"); again != id {
			c.Errorf("with a stored result: %s, want %s", again, id)
		}
		for step, forget := range []func(){func() { c.byID[id].result = false }, func() { delete(c.byID, id) }} {
			c.with(forget)
			_, err := c.other.Create(c.Context(), "key", duel)
			if !errors.Is(err, vocab.ErrLost) || c.running() != nil {
				c.Errorf("step %d: %v, and the matches %+v", step, err, c.running())
			}
		}
	})
}

func TestFailedCreationDoesNotUseUpTheKey(t *testing.T) {
	inCluster(t, "", func(c *testCluster) {
		c.with(func() { c.refusal = vocab.ErrGame })
		if _, err := c.other.Create(c.Context(), "key", vocab.MatchSpec{Game: "typo"}); !errors.Is(err, vocab.ErrGame) {
			c.Errorf("got %v", err)
		}
		c.with(func() { c.refusal = nil })
		if id := c.create(c.other, "key"); id != c.only().Match {
			c.Errorf("got %q", id)
		}
	})
}

// The leader dies after the match has started and before the key is confirmed. The caller sees neither.
func TestNewLeaderAdoptsTheMatchOfAPendingKey(t *testing.T) {
	inCluster(t, "", func(c *testCluster) {
		c.with(func() { c.stall = true })
		time.AfterFunc(time.Second, c.leader.kill)
		if id := c.create(c.other, "key"); id != c.only().Match {
			c.Errorf("got %q", id)
		}
	})
}

// A leader that is cut off must not create a match that the others do not know of.
func TestIsolatedLeaderCreatesNothing(t *testing.T) {
	inCluster(t, "", func(c *testCluster) {
		c.leader.machine.Isolate()
		_, err := c.leader.Create(c.Context(), "key", duel)
		const want = "matchmaking is unavailable: no quorum (1 of 3 voters reachable)"
		if !errors.Is(err, vocab.ErrUnreachable) || err.Error() != want || c.running() != nil {
			c.Errorf("got %v, and the matches %+v", err, c.running())
		}
		id := c.create(c.other, "key")
		c.net.Heal()
		time.Sleep(10 * time.Second)
		if again := c.create(c.leader, "key"); again != id || id != c.only().Match {
			c.Errorf("the key made %s, and then %s", id, again)
		}
	})
}
