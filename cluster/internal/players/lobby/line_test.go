package lobby

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

// wait reports a player who wants a match of some sort.
func (l *lab) wait(player, sort string, since int64) *Spot {
	return l.matcher.Wait(l.clock, "n", Waiter{Need: NewNeed(sort, "tag", nil), Player: player, Since: since})
}

// pass goes through the line, and returns who has had a turn. The turns end with some outcomes, and then with Full.
func (l *lab) pass(outcomes ...Outcome) string {
	var names []string
	m := l.matcher
	for p := m.BeginPass(l.clock); p != nil; {
		turns := m.NextTurns(l.clock, p)
		if turns == nil {
			break
		}
		for _, turn := range turns {
			name, outcome := turn.Player, Full
			if len(names) < len(outcomes) {
				outcome = outcomes[len(names)]
			}
			if x := turn.Proposal; x != nil {
				name = x.Seats[0].Player + x.Seats[1].Player
				if outcome == Served {
					l.want(l.assign(*x), nil)
				}
				m.Park(l.clock, x, outcome)
			}
			m.EndTurn(l.clock, p, turn, outcome)
			if err := m.CheckLine(l.clock); err != nil {
				l.t.Error(err)
			}
			names = append(names, name)
		}
	}
	return fmt.Sprint(names)
}

func (l *lab) wantTurns(want string, outcomes ...Outcome) {
	l.t.Helper()
	if got := l.pass(outcomes...); got != want {
		l.t.Errorf("turns %s, want %s", got, want)
	}
}

// park lets players queue for duels that have no room, 5 s after each other.
func (l *lab) park(players ...string) {
	for _, name := range players {
		l.clock = l.clock.Add(5 * time.Second)
		l.want(add(name, 2, name), nil)
		for _, p := range l.cycle() {
			l.matcher.Park(l.clock, &p, Full)
		}
	}
}

func TestParkedTicketsRestAndCloseUp(t *testing.T) {
	l := newLab(t)
	l.park("a", "b", "c", "d", "e", "f", "g")
	l.want(Command{Cancel: id("b")}, nil)
	l.clock = l.clock.Add(time.Hour)
	list := l.cycle()
	if len(list) != 1 || !slices.Contains(list[0].Tickets, id("g")) {
		t.Fatalf("only g, whose opponents are all parked, needs a match now: %+v", list)
	}
	l.matcher.Park(l.clock, &list[0], "")
	l.want(Command{Cancel: id("g")}, nil)
	l.wantTurns("[ac]")
	l.wantTurns("[ac de]", Served, Served)
	l.cycle()
	if l.state("f") != matchmaker.Waiting || l.matcher.Spot(l.clock, id("f")) != nil {
		t.Errorf("f must search again, and is %v", l.state("f"))
	}
	if s := l.matcher.LineStatus(); len(s.Closed) > 0 {
		t.Errorf("an empty line closes %v", s.Closed)
	}
}

func TestRunningMatchesTakeTheOldestParkedTicket(t *testing.T) {
	l := newLab(t)
	l.park("a", "b", "c")
	b := matchmaker.Backfill{Match: "m", Game: "tag", Layout: []int{2}, Open: []int{1}}
	l.matcher.Fill(l.clock, Fill{Queue: "q", Matches: []matchmaker.Backfill{b}})
	if list := l.cycle(); len(list) != 1 || !slices.Equal(list[0].Tickets, []string{id("a")}) {
		t.Errorf("proposals: %+v", list)
	}
}

func TestLineWaitsOnlyBrieflyForAMissingPlayer(t *testing.T) {
	l := newLab(t)
	l.wait("a", "room", 0)
	l.clock = l.clock.Add(3 * time.Second)
	l.wait("b", "room", 0)
	for _, step := range []struct {
		after time.Duration
		turns string
	}{
		{0, "[a]"},
		{missFor + time.Second, "[a]"}, // they have had no turn meanwhile
		{missFor, "[a]"},
		{time.Second, "[a b]"},
		{missFor + time.Second, "[a b]"},
	} {
		l.clock = l.clock.Add(step.after)
		l.wait("a", "room", 0)
		l.wait("b", "room", 0)
		l.wantTurns(step.turns, NotFound)
	}
}

// A backend pauses between its requests. Two pauses do not add up if it has had no turn between them.
func TestMissedTurnsAddUpOnlyWhileTheLineWaits(t *testing.T) {
	for name, x := range map[string]struct {
		skipped bool
		want    string
	}{"a pass has skipped it": {true, "[backend]"}, "its turn was slow": {false, "[backend late]"}} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			after := func(d time.Duration, players ...string) {
				l.clock = l.clock.Add(d)
				for _, player := range players {
					l.wait(player, "room", 0)
				}
			}
			after(0, "early")
			l.matcher.Wait(l.clock, "n", Waiter{Player: "early", Outcome: Gone})
			after(3*time.Second, "backend")
			after(3*time.Second, "backend", "late")
			l.wantTurns("[backend]", NotFound)
			after(time.Second, "backend", "late")
			if x.skipped {
				after(0, "early")
				l.wantTurns("[early]")
			}
			after(1500*time.Millisecond, "backend", "late")
			l.matcher.Wait(l.clock, "n", Waiter{Player: "early", Outcome: Gone})
			l.wantTurns("[backend]", NotFound)
			after(time.Second, "backend", "late")
			l.wantTurns(x.want, NotFound)
			after(2500*time.Millisecond, "backend", "late")
			l.wantTurns("[backend late]", NotFound) // the new wait has its limit too
		})
	}
}

func TestTicketsOfOneCycleAreNumberedByArrival(t *testing.T) {
	l := newLab(t)
	l.wait("host", "room", 0)
	players := []string{"a", "b", "c", "d", "e", "f"}
	for _, name := range players {
		l.clock = l.clock.Add(time.Millisecond)
		l.want(add(name, 2, name), nil)
	}
	var list []*Proposal
	for _, p := range slices.Backward(l.cycle()) {
		list = append(list, &p)
	}
	if left := l.matcher.ParkBehind(l.clock, list); len(left) != 3 {
		t.Fatalf("%d proposals may use an open lane, want 3", len(left))
	}
	l.wantTurns("[host]")
	if left := l.matcher.ParkBehind(l.clock, list); len(left) != 0 {
		t.Fatalf("%d proposals may pass the line", len(left))
	}
	for i, name := range players {
		if s := l.matcher.Spot(l.clock, id(name)); s == nil || s.Position != i+2 {
			t.Errorf("%s has %+v, want position %d", name, s, i+2)
		}
	}
}

func TestOneKindDoesNotBlockForEver(t *testing.T) {
	l := newLab(t)
	for _, want := range []string{"[a]", "[a b]"} {
		l.wait("a", "large", 0)
		l.wait("b", "small", 0)
		l.wantTurns(want)
		l.wantTurns("[a b]", Limited)
		l.clock = l.clock.Add(blockFor + time.Second)
	}
}

func TestNewLeaderWaitsForTheLine(t *testing.T) {
	old, l := newLab(t), newLab(t)
	since := old.wait("a", "room", 0).Since
	old.pass()
	l.clock = l.clock.Add(time.Minute)
	l.matcher.Inherit(l.clock, old.matcher.LineStatus(), false)
	if s := l.wait("b", "room", 0); s.Position != 0 {
		t.Errorf("before the others are back: %+v", s)
	}
	l.wantTurns("[]")
	l.clock = l.clock.Add(regatherIn)
	l.wait("a", "room", since)
	l.wantTurns("[a b]", Served)
	if s := l.wait("a", "room", since); s != nil {
		t.Errorf("a used place: %+v", s)
	}
}

func TestEstimateNeedsASteadyLine(t *testing.T) {
	p, now := new(pace), time.Unix(0, 0)
	for _, step := range []struct {
		seconds, served int
		want            time.Duration
	}{{3, 2, 0}, {200, 2, 50 * time.Second}, {15, 0, 0}, {240, 1, 100 * time.Second}} {
		for range step.seconds {
			p.served, now = p.served+step.served, now.Add(time.Second)
			p.sample(now)
		}
		p.count(99, 0)
		if got := p.count(1, 0); got != step.want {
			t.Errorf("after %+v: %v", step, got)
		}
	}
}

func TestPositionNeverRises(t *testing.T) {
	l := newLab(t)
	l.want(add("early", 2, "early"), nil)
	l.clock = l.clock.Add(time.Second)
	l.wait("a", "room", 0)
	want := func(position int, when string) {
		l.wait("b", "room", 0)
		l.matcher.Recount(l.clock)
		if got := l.wait("b", "room", 0).Position; got != position {
			t.Errorf("%s: position %d, want %d", when, got, position)
		}
	}
	want(2, "at first")
	l.matcher.Wait(l.clock, "n", Waiter{Player: "a", Outcome: Gone})
	want(1, "during a reload ahead")
	l.wait("a", "room", 0)
	want(1, "after it")
	l.park("opponent")
	want(1, "when an older ticket has found its match")
}

func TestPositionsOutlastAnOutage(t *testing.T) {
	l := newLab(t)
	for _, step := range []struct{ away, want int }{{0, 50}, {50, 50}, {0, 50}, {49, 1}, {0, 50}} {
		l.clock = l.clock.Add(presentFor)
		for i := step.away; i < 50; i++ {
			l.wait(fmt.Sprint(i), "room", 0)
		}
		l.matcher.Recount(l.clock)
		if got := l.wait("49", "room", 0).Position; got != step.want {
			t.Errorf("%+v: position %d", step, got)
		}
	}
}

func TestUnwelcomePlayerLeavesFreeSeatsToOthers(t *testing.T) {
	l := newLab(t)
	for _, player := range []string{"a", "b", "c"} {
		need := Need{Kind: "quickplay tag", Regions: []string{""}, Fills: true}
		l.matcher.Wait(l.clock, "n", Waiter{Need: need, Player: player})
	}
	l.wantTurns("[a b]", Unwelcome)
}

func TestPlaceFollowsASignIn(t *testing.T) {
	l := newLab(t)
	since := l.wait("guest", "room", 0).Since
	l.clock = l.clock.Add(time.Second)
	in := Waiter{Need: NewNeed("room", "tag", nil), Player: "account", Aliases: []string{"guest"}}
	if s := l.matcher.Wait(l.clock, "n", in); s.Since != since || l.wait("guest", "room", since) != nil {
		t.Errorf("the account has %+v, or the guest still has a place", s)
	}
}

func TestSearchHasNoEstimateWhileTheServersAreFull(t *testing.T) {
	l := newLab(t)
	l.want(add("a", 2, "a"), nil)
	l.clock = l.clock.Add(5 * time.Second)
	l.want(add("b", 2, "b"), nil)
	l.play()
	l.want(add("c", 2, "c"), nil)
	before := l.matcher.Reason(l.clock, l.Ticket(id("c")))
	l.wait("host", "room", 0)
	l.pass()
	if after := l.matcher.Reason(l.clock, l.Ticket(id("c"))); before.EstimateS == nil || after.EstimateS != nil {
		t.Errorf("with room: %+v; without: %+v", before, after)
	}
}

// parkParty lets two friends queue from their room, behind a player who waits for one.
func (l *lab) parkParty(ticket string) {
	l.wait("host", "room", 0)
	l.clock = l.clock.Add(3 * time.Second)
	c := add(ticket, 2, "a", "b")
	c.Add.PartyRoom = "room"
	l.want(c, nil)
	for _, p := range l.cycle() {
		l.matcher.Park(l.clock, &p, Full)
	}
	l.matcher.SetStanding(l.Ticket(id(ticket)), Standing{Credit: time.Millisecond})
}

func TestPartyLeadsOnceForEachRoom(t *testing.T) {
	l := newLab(t)
	l.parkParty("first")
	l.wantTurns("[ab host]", Served)
	l.parkParty("second")
	l.wantTurns("[host]", NoSeats)
	for _, c := range []struct {
		why    Outcome
		seated int
		turns  string
	}{
		{Full, 2, "[host]"},    // only seats can be locked in the rooms of parties
		{NoSeats, 4, "[host]"}, // as many can become free without them
		{NoSeats, 3, "[host ab]"},
	} {
		l.matcher.SetSeated(map[string]int{"": c.seated})
		l.matcher.Recount(l.clock)
		l.clock = l.clock.Add(stallFor + time.Second)
		l.wait("host", "room", 0)
		l.wantTurns(c.turns, c.why, Served)
	}
	l.parkParty("third")
	l.wantTurns("[host]", NoSeats)
}
