package lobby

import (
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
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

func TestRefusingAMatchWithoutStrangersIsNoOffence(t *testing.T) {
	bot := add("bot", 4, "bot")
	bot.Add.Members[0].Bot = true
	for name, c := range map[string]struct {
		tickets  []Command
		backfill bool
		offence  bool
	}{
		"alone":           {tickets: []Command{add("own", 4, "ann")}},
		"party":           {tickets: []Command{add("own", 4, "ann", "bob")}},
		"a backend's bot": {tickets: []Command{add("own", 4, "ann"), bot}},
		"stranger":        {tickets: []Command{add("own", 4, "ann"), add("cy", 4, "cy")}, offence: true},
		"replacement":     {tickets: []Command{add("own", 4, "ann")}, backfill: true, offence: true},
	} {
		for _, declines := range []bool{true, false} {
			l, rules := newLab(t), matchmaker.DefaultRules()
			m := l.matcher
			rules.ReadyCheck, rules.BotsAfter, rules.LeaverWait = time.Second, time.Second, []time.Duration{time.Minute}
			m.SetRules(l.clock, matchmaker.Rules{Queues: map[string]matchmaker.QueueRules{"q": rules}})
			for _, cmd := range c.tickets {
				for i, x := range cmd.Add.Members {
					cmd.Add.Members[i].CanAccept = !x.Bot
				}
				l.want(cmd, nil)
			}
			if c.backfill {
				b := matchmaker.Backfill{Match: "running", Game: "tag", Layout: []int{4}, Open: []int{1}}
				m.Fill(l.clock, Fill{Queue: "q", Matches: []matchmaker.Backfill{b}})
			}
			l.clock = l.clock.Add(rules.BotsAfter)
			p := l.cycle()[0]
			m.Ask(l.clock, &p)
			var ends []Command
			if declines {
				ends = append(ends, *m.Decline(l.clock, id("own"), []string{"ann"}))
			}
			for i := 0; ends == nil && i < 100; i++ {
				l.clock = l.clock.Add(CycleEvery)
				ends, _ = m.Settle(l.clock)
			}
			l.want(ends[0], nil)
			if offence := l.Marks("ann") != nil; offence != c.offence || l.state("own") != matchmaker.Expired {
				t.Errorf("%s, declines: %t: offence: %t; the ticket is %v", name, declines, offence, l.state("own"))
			}
		}
	}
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
