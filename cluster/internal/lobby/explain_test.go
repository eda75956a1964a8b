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
		if l.matcher.Reason(l.clock, x).Reason != CauseSearching {
			searches++
		}
	}
	x := l.Ticket(id("0"))
	operator, later := l.matcher.Explain(l.clock, x), l.matcher.Reason(l.clock.Add(time.Second), x)
	if searches != reasonRate/tickets || operator.Reason != CauseStarting || later.Reason != CauseStarting {
		t.Errorf("%d searches; then %q for an operator, and %q a second later", searches, operator.Reason, later.Reason)
	}
}
