package lobby

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

// duels runs a queue of two. A player whose name begins with "ghost" never connects; others do after a delay.
// The id of a ticket is that of its player, and may continue after a "#".
type duels struct {
	*Matcher
	now      time.Time
	delay    time.Duration
	sources  map[string]string
	opponent map[string]string
	assigned map[string]time.Time
	born     map[string]time.Time // default: at their first ticket
	stay     time.Duration        // of a player whose name begins with "quitter"
}

func newDuels(delay time.Duration) *duels {
	return &duels{NewMatcher("m"), time.Unix(1e9, 0), delay, map[string]string{}, map[string]string{},
		map[string]time.Time{}, map[string]time.Time{}, 0}
}

func (d *duels) add(id, source string) {
	player, _, _ := strings.Cut(id, "#")
	if d.born[player].IsZero() {
		d.born[player] = d.now
	}
	request, _ := json.Marshal(matchmaker.Request{Game: "g", Players: []matchmaker.Player{{ID: player}}})
	d.Observe(&Ticket{ID: id, Queue: "q", State: matchmaker.Waiting, Request: request, Polled: true,
		Members: []Member{{ID: player}}, Since: d.now.UnixNano()})
	d.sources[id], d.opponent[id] = source, ""
}

// run lets time pass. With loop set, a ghost queues from the address "school" in every cycle.
func (d *duels) run(duration time.Duration, loop bool) {
	for range duration / CycleEvery {
		if d.now = d.now.Add(CycleEvery); loop {
			d.add(fmt.Sprint("ghost", len(d.sources)), "school")
		}
		for _, x := range d.Unchecked(d.now) {
			d.Attend(d.now, x.ID, Polling, d.sources[x.ID], d.now.Sub(d.born[x.Members[0].ID]))
		}
		for _, p := range d.Cycle(d.now, "q") {
			for i, id := range p.Tickets {
				d.Observe(&Ticket{ID: id, Queue: "q", State: matchmaker.Assigned, Proposal: p.ID})
				d.opponent[id], d.assigned[id] = p.Tickets[1-i], d.now
			}
			p.Assign.Match = p.ID
			d.Assigned(d.now, &p)
		}
		for _, a := range d.turnout.arrivals {
			id, found := a.ticket.ID, Playing
			switch since := d.now.Sub(d.assigned[id]); {
			case strings.HasPrefix(id, "ghost") || since < d.delay:
				found = Awaited
			case strings.HasPrefix(id, "quitter") && since >= d.stay:
				found = Left
			}
			players := map[string]Presence{a.ticket.Members[0].ID: found}
			d.Report(d.now, new(State), Report{"q", a.seats[0].match, players})
		}
		d.CountArrivals(d.now, 15*time.Second)
	}
}

func (d *duels) meet(t *testing.T, loop bool, a, sourceA, b, sourceB string) {
	t.Helper()
	d.add(a, sourceA)
	d.run(2*time.Second, loop)
	d.add(b, sourceB)
	if d.run(2*time.Second, loop); d.opponent[a] != b {
		t.Fatalf("%s meets %q, and %s meets %q", a, d.opponent[a], b, d.opponent[b])
	}
}

func TestClientThatNeverConnectsIsIsolated(t *testing.T) {
	d := newDuels(0)
	d.meet(t, false, "pupil", "school", "friend", "home")
	d.run(6*time.Second, true)
	for i := range 20 {
		d.meet(t, true, fmt.Sprint("ann", i), "home", fmt.Sprint("bob", i), "")
	}
	d.meet(t, true, "pupil", "school", "friend", "home")
	d.run(7*time.Minute, false) // also, the last ghost's ticket expires
	d.meet(t, false, "newcomer", "school", "friend", "home")
	if n := len(d.turnout.arrivals); n != 2 {
		t.Errorf("%d tickets are still followed", n)
	}
}

func TestCrowdWithSlowAndAbsentPlayersIsMatched(t *testing.T) {
	d := newDuels(8 * time.Second)
	var crowd []string
	for i := range 200 {
		name := fmt.Sprint("pupil", i)
		if i%10 == 0 {
			name = fmt.Sprint("ghost", i)
		}
		d.add(name, "school")
		if crowd = append(crowd, name); i%4 == 3 {
			d.run(CycleEvery, false)
			if i := slices.IndexFunc(crowd, func(id string) bool { return d.opponent[id] == "" }); i >= 0 {
				t.Fatalf("%s waits", crowd[i])
			}
		}
	}
	d.run(20*time.Second, false)
	d.meet(t, false, "latecomer", "school", "friend", "home")
}

func TestPlayerWhoKeepsLeavingIsIsolatedAlone(t *testing.T) {
	for _, player := range []string{"quitter", "ghost"} {
		for _, stay := range []time.Duration{0, 8 * time.Second} {
			d := newDuels(0)
			d.stay = stay
			for i := range isolatePlayerAt {
				d.meet(t, false, fmt.Sprint(player, "#", i), "school", fmt.Sprint("victim", i), "home")
				d.run(10*time.Second, false)
			}
			for i := range 5 { // among their like, and at no cost to their address
				d.add(fmt.Sprint(player, "#again", i), "school")
				d.meet(t, false, fmt.Sprint("pupil", i), "school", fmt.Sprint("friend", i), "home")
				d.Observe(&Ticket{ID: fmt.Sprint(player, "#again", i), Queue: "q", State: Cancelled})
			}
			d.run(forgiveIn, false)
			d.meet(t, false, player+"#later", "school", "friend", "home")
		}
	}
}

func TestPlayersFromBeforeALoopAreCountedApart(t *testing.T) {
	d := newDuels(0)
	d.born["pupil"] = d.now.Add(-time.Second)
	for i := range 20 {
		d.born[fmt.Sprint("ghost-made-before", i)] = d.born["pupil"]
	}
	d.run(6*time.Second, true)
	d.meet(t, true, "pupil", "school", "friend", "home")
	for i := range 20 {
		if d.add(fmt.Sprint("ghost-made-before", i), "school"); i < 10 {
			d.run(time.Second, true)
		} else {
			d.meet(t, true, fmt.Sprint("ann", i), "home", fmt.Sprint("bob", i), "")
		}
	}
}

func TestReplacementsIsolateOnceEachAndAreForgiven(t *testing.T) {
	d := newDuels(0)
	d.SetRules(d.now, matchmaker.Rules{Queues: map[string]matchmaker.QueueRules{
		"q": {Size: 2, LeaverWait: []time.Duration{time.Minute}},
	}})
	d.add("slow", "home")
	for _, step := range []struct {
		match string
		p     Presence
		pause time.Duration
		want  string
	}{
		{"m1", Replaced, 0, ""},
		{"m1", Replaced, 0, ""}, // by the next owner
		{"m2", Replaced, 0, leaversPool},
		{"m3", Playing, 0, ""},
		{"m3", Playing, 0, ""},
		{"m4", Replaced, 0, leaversPool},
		{"m4", Done, forgiveIn, ""},
	} {
		d.now = d.now.Add(step.pause)
		d.Report(d.now, new(State), Report{"q", step.match, map[string]Presence{"slow": step.p}})
		if got := d.pool(d.now, d.tickets["slow"]); got != step.want {
			t.Errorf("after %+v, the pool is %q", step, got)
		}
	}
}
