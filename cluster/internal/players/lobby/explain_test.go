package lobby

import (
	"fmt"
	"testing"
	"time"
)

func TestPollsOfALongQueueHaveABoundedCost(t *testing.T) {
	const tickets = 1000
	l, searches := newLab(t), 0
	for i := range tickets {
		l.want(add(fmt.Sprint(i), 2, fmt.Sprint("p", i)), nil)
	}
	for _, x := range l.Waiting() {
		if l.matcher.Reason(l.clock, x).Candidates > 0 {
			searches++
		}
	}
	x := l.Ticket(id("0"))
	operator, later := l.matcher.Explain(l.clock, x), l.matcher.Reason(l.clock.Add(time.Second), x)
	if searches != reasonRate/tickets || operator.Candidates == 0 || later.Candidates == 0 {
		t.Errorf("%d searches; then %q for an operator, and %q a second later", searches, operator.Text, later.Text)
	}
}

func TestOnlyAProposedMatchIsStarting(t *testing.T) {
	l := newLab(t)
	want := func(key, reason string) {
		t.Helper()
		if e := l.matcher.Reason(l.clock, l.Ticket(id(key))); e.Reason != reason || e.EstimateS != nil {
			t.Errorf("%s: %+v, want %q without an estimate", key, e, reason)
		}
	}
	l.want(add("a", 2, "ann"), nil)
	l.want(add("b", 2, "bob"), nil)
	l.matcher.turnout.away.set("q ann", l.clock.Add(awayFor))
	want("a", CauseInMatch)
	want("b", CauseSearching)
	l.clock = l.clock.Add(awayFor)
	l.cycle()
	want("a", CauseStarting)
}
