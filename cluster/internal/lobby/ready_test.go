package lobby

import (
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/matchmaker"
)

// newCheck begins a ready check of 20 s for the party "duo", of ann and bob, and for cy.
func newCheck(t *testing.T) *lab {
	l, rules := newLab(t), matchmaker.DefaultRules()
	rules.ReadyCheck, rules.LeaverWait = 20*time.Second, []time.Duration{time.Minute}
	l.matcher.SetRules(l.clock, matchmaker.Rules{Queues: map[string]matchmaker.QueueRules{"q": rules}})
	for _, c := range []Command{add("duo", 3, "ann", "bob"), add("cy", 3, "cy")} {
		c.Add.Polled = true
		for i := range c.Add.Members {
			c.Add.Members[i].CanAccept = true
		}
		l.want(c, nil)
		l.matcher.Attend(l.clock, c.Add.ID, Polling, "home", 0)
	}
	p := l.cycle()[0]
	l.matcher.Ask(l.clock, &p)
	l.matcher.Settle(l.clock)
	return l
}

func TestFullClusterNeitherNagsNorBlames(t *testing.T) {
	l := newCheck(t)
	m, began := l.matcher, l.clock
	m.Accept(l.clock, id("duo"), []string{"ann", "bob"})
	m.Reject(l.clock, m.Accept(l.clock, id("cy"), []string{"cy"}), "full", false)
	for m.ReadyCheck(l.clock, id("cy")) == nil && l.clock.Sub(began) < 2*readyFor {
		for _, p := range l.cycle() {
			if p.NeedsReadyCheck() {
				m.Ask(l.clock, &p)
			} else {
				m.Reject(l.clock, &p, "full", false)
			}
		}
	}
	cmd := m.Decline(l.clock, id("cy"), []string{"cy"})
	if after := l.clock.Sub(began); after < readyFor || cmd == nil || cmd.Marks != nil {
		t.Errorf("asked again after %v; declining gives %+v", after, cmd)
	}
}

func TestReadyCheckEndsUnderASlowLeader(t *testing.T) {
	l := newCheck(t)
	for calls := range 100 {
		l.clock = l.clock.Add(2 * stallAfter)
		if lapsed, _ := l.matcher.Settle(l.clock); lapsed != nil {
			if time.Duration(calls+1)*CycleEvery < 20*time.Second {
				t.Errorf("the gaps counted against the players: lapsed after %d calls", calls)
			}
			return
		}
	}
	t.Error("the check never ends")
}

func TestDecliningCountsOnlyForThePlayer(t *testing.T) {
	l := newCheck(t)
	cmd := l.matcher.Decline(l.clock, id("duo"), []string{"bob"})
	debts := &l.matcher.turnout.players
	if ann, bob := debts.get("ann").n, debts.get("bob").n; len(cmd.Marks) != 1 || ann != 0 || bob != 1 {
		t.Errorf("marks %v; ann owes %d, and bob %d", cmd.Marks, ann, bob)
	}
}
