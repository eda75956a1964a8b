package member_test

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
)

func oldBuild(cfg *member.Config) { cfg.Meta.Build = "old" }

func refusesOld(log *lines) func(*member.Config) {
	return func(cfg *member.Config) {
		cfg.Log = slog.New(slog.NewTextHandler(log, nil))
		cfg.Admit = func(m member.Meta) error {
			if m.Build == "old" {
				return errors.New("upgrade it")
			}
			return nil
		}
	}
}

func TestRefusedNodeStaysOutThroughAnySeed(t *testing.T) {
	for _, seed := range []string{"new", "between"} {
		simulate(t, 16, func(t *testing.T, c *cluster) {
			log := &lines{}
			n := c.add("new", nil, refusesOld(log))
			c.agree(5*time.Second, n, c.add("between", []string{"new"}))
			c.add("old", []string{seed}, oldBuild)
			time.Sleep(10 * time.Second)
			log.mu.Lock()
			defer log.mu.Unlock()
			if n.View().Alive() != 2 || strings.Count(log.b.String(), "upgrade it") != 1 {
				t.Errorf("through %s: the view is %v, and the log:\n%s", seed, living(n.View()), &log.b)
			}
		})
	}
}

// The node in between accepts both, and gossips to the new one.
func TestNodeJoinsNoPartOfAClusterThatItRefuses(t *testing.T) {
	simulate(t, 16, func(t *testing.T, c *cluster) {
		between, old := c.add("between", nil), c.add("old", []string{"between"}, oldBuild)
		c.agree(5*time.Second, between, old)
		n := c.add("new", []string{"between"}, refusesOld(&lines{}))
		time.Sleep(2 * time.Minute)
		if n.Joined() || n.View().Alive() > 1 || !strings.Contains(n.Trouble(), "upgrade it") {
			t.Fatalf("joined %t, with %v: %s", n.Joined(), living(n.View()), n.Trouble())
		}
		old.host.Kill()
		c.agree(time.Minute, between, n)
	})
}
