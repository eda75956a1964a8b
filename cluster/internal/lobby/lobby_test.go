package lobby

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/matchmaker"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

func TestGame(t *testing.T) { gametest.Check(t, Game(DefaultHz), gametest.Options{}) }

// TestCopy: a lobby that was saved and loaded at any tick goes on byte for byte like the first, whatever it is told.
func TestCopy(t *testing.T) {
	for seed := range uint64(3) {
		rng := rand.New(rand.NewPCG(seed, 1))
		a, b := newWorld(60), newWorld(60)
		made := 0
		var x, y []byte // states
		for n := uint32(1); n < 2000; n++ {
			var evs []game.Event
			for range rng.IntN(3) {
				evs = append(evs, event(t, chance(rng, a, &made)))
			}
			a.Step(&game.Tick{N: n, Events: evs})
			b.Step(&game.Tick{N: n, Events: evs})
			if rng.IntN(7) == 0 {
				saved := b.Save(nil)
				b = newWorld(60)
				if err := b.Load(saved); err != nil {
					t.Fatalf("seed %d, tick %d: %v", seed, n, err)
				}
			}
			if x, y = a.Save(x[:0]), b.Save(y[:0]); !bytes.Equal(x, y) {
				t.Fatalf("seed %d, tick %d: %d and %d bytes differ", seed, n, len(x), len(y))
			}
		}
		if c := a.Events(); c.Matches < 20 || c.Fills == 0 || c.Expired == 0 || c.Removed == 0 || c.Failed == 0 || len(a.OpenMatches()) == 0 {
			t.Errorf("seed %d tried too little: %+v", seed, c)
		}
	}
}

// chance is any order that a node may give, most of them sensible.
func chance(rng *rand.Rand, w *World, made *int) Order {
	queue, games := number("q", rng.IntN(4)), []string{"tag", "arena"}
	if list := w.Pending(); len(list) > 0 && rng.IntN(2) == 0 {
		p := list[rng.IntN(len(list))]
		switch rng.IntN(8) {
		case 0:
			return Order{Reject: &Reject{Queue: p.Queue, Proposal: p.ID, Why: "no room", Match: p.Match}}
		case 1:
			return Order{Reject: &Reject{Queue: p.Queue, Proposal: p.ID, Busy: p.Tickets[:1]}}
		default:
			*made++
			return Order{Made: &Made{Queue: p.Queue, Proposal: p.ID, Match: number("m", *made)}}
		}
	}
	if list := w.Wanted(); len(list) > 0 && rng.IntN(2) == 0 {
		*made++
		o := &Opened{Number: list[0].Number, Match: number("m", *made)}
		if rng.IntN(5) == 0 {
			o.Match, o.Code = "", CodeFull
		}
		return Order{Opened: o}
	}
	switch rng.IntN(14) {
	case 0:
		return Order{Remove: TicketID(queue, number("", rng.IntN(400)), "")}
	case 1:
		b := matchmaker.Backfill{Match: number("m", rng.IntN(40)), Game: "tag", Layout: []int{2}, Open: []int{rng.IntN(3)}, Region: []string{"", "eu", "us"}[rng.IntN(3)]}
		return Order{Fill: &Fill{Queue: queue, Matches: []matchmaker.Backfill{b}, Gone: []string{number("m", rng.IntN(40))}}}
	case 2, 3:
		return Order{Ref: rng.Uint64(), Seat: &Seat{Game: games[rng.IntN(2)], Seats: 4, Player: number("u", rng.IntN(50))}}
	case 4:
		m := OpenMatch{Match: number("m", rng.IntN(*made+1)), Game: games[rng.IntN(2)], Seats: 4, Taken: rng.IntN(5), Fading: rng.IntN(9) == 0}
		return Order{Open: &Open{Matches: []OpenMatch{m}, Gone: []string{number("m", rng.IntN(*made+1))}}}
	case 5:
		if rng.IntN(5) == 0 {
			file := fmt.Sprintf(`{"queues":{"q1":{"size":%d,"timeout":"5s","equal":["mode"]},"*":{"timeout":"%ds"}}}`, 1+rng.IntN(3), 2+rng.IntN(5))
			return Order{Rules: &Rules{Part: []byte(file), First: true, Last: true}}
		}
		return Order{Regions: &Regions{Names: []string{"eu", "us", "as"}[:rng.IntN(4)]}}
	case 6:
		return Order{Keep: &Keep{Tickets: []string{TicketID(queue, number("", rng.IntN(400)), "")}}}
	}
	i := rng.IntN(400)
	p := matchmaker.Player{ID: number("p", i), Skill: float64(rng.IntN(2000)), Attributes: map[string]string{"mode": number("", rng.IntN(2))}}
	if rng.IntN(2) == 0 {
		p.Latency = map[string]int{"eu": rng.IntN(200), number("r", rng.IntN(20)): rng.IntN(100)}
	}
	return Order{Ref: rng.Uint64(), Add: &Add{Queue: queue, Ticket: TicketID(queue, number("", i), ""), Request: matchmaker.Request{Game: "tag", Size: 1 + rng.IntN(3), Players: []matchmaker.Player{p}}}}
}

// A ticket's life, in which every order comes twice, as it does when a node dies before it has answered.
func TestTicket(t *testing.T) {
	l := newLab(t)
	for range 2 {
		l.want(l.do(ticket("q", "a", 2, "ann")), "")
		l.want(l.do(ticket("q", "b", 2, "bob")), "")
	}
	l.want(l.do(ticket("q", "a", 2, "carl")), CodeReused)
	busy := l.do(ticket("other", "c", 2, "ann"))
	if l.want(busy, CodeBusy); busy.Player != "ann" || busy.Ticket != TicketID("q", "a", "") || busy.Queue != "q" {
		t.Errorf("%+v", busy)
	}
	l.wait(60)
	list := l.Pending()
	if len(list) != 1 || len(list[0].Seats) != 2 {
		t.Fatalf("proposals %+v", list)
	}
	made := Made{Queue: "q", Proposal: list[0].ID, Ticket: list[0].Tickets[0], Match: "m0"}
	for range 2 { // the second time because the answer got lost
		l.want(l.do(Order{Made: &made}), "")
	}
	made.Match = "m1"
	l.want(l.do(Order{Made: &made}), CodeUnknown)
	a, ok := l.Ticket(TicketID("q", "a", ""))
	if !ok || a.State != matchmaker.Assigned || a.Assignment.Match != "m0" || len(l.Pending()) > 0 {
		t.Errorf("%+v", a)
	}
	if ends, _, all := l.Finals(0); len(ends) != 2 || !all {
		t.Errorf("tickets that ended: %v", ends)
	}
	l.wait(600)
	if b, _ := l.Ticket(a.ID); b.Waited != a.Waited || a.Waited > 2*time.Second {
		t.Errorf("it waited %v, and later %v", a.Waited, b.Waited)
	}
	l.want(l.do(Order{Remove: a.ID}), CodeAssigned)
	l.want(l.do(ticket("other", "c", 2, "ann")), "")
	l.want(l.do(Order{Remove: TicketID("other", "c", "")}), "")
	l.want(l.do(Order{Remove: TicketID("other", "c", "")}), CodeUnknown)
}

// A ticket's key counts as long as its match runs, which whoever owns the lobby says now and then; without a key a ticket is forgotten.
func TestKeyCountsWhileTheMatchRuns(t *testing.T) {
	l := newLab(t)
	a, b := ticket("q", "a", 1, "ann"), ticket("q", "", 1, "bob")
	b.Add.Ticket = TicketID("q", "", "abcdefghijklmnop")
	l.step(a, b)
	l.wait(60)
	for i, p := range l.Pending() {
		l.step(Order{Made: &Made{Queue: "q", Proposal: p.ID, Match: number("m", i)}})
	}
	for range 20 * 60 {
		l.wait(60)
		for _, x := range l.Ending() {
			l.step(Order{Keep: &Keep{Tickets: []string{x.Ticket}}})
		}
	}
	if x, ok := l.Ticket(a.Add.Ticket); !ok || x.State != matchmaker.Assigned {
		t.Errorf("after 20 min: %+v", x)
	}
	if x, ok := l.Ticket(b.Add.Ticket); ok {
		t.Errorf("it is still there: %+v", x)
	}
	l.wait(60 * 60 * 6)
	if _, ok := l.Ticket(a.Add.Ticket); ok || len(l.queues) > 0 {
		t.Error("a ticket outlives its match for good")
	}
}

// A queue whose matches cannot be made tries again less often, and says why.
func TestNoRoom(t *testing.T) {
	l := newLab(t)
	l.step(ticket("q", "a", 1, "ann"))
	tries := 0
	for range 60 * 30 {
		l.step()
		for _, p := range l.Pending() {
			if e, _ := l.Explain(TicketID("q", "a", "")); tries > 0 && !strings.Contains(e.Text, "no node has room") {
				t.Errorf("during another try: %s", e.Text)
			}
			tries++
			l.step(Order{Reject: &Reject{Queue: "q", Proposal: p.ID, Why: "no node has room"}})
		}
	}
	e, _ := l.Explain(TicketID("q", "a", ""))
	if tries < 5 || tries > 12 || !strings.Contains(e.Text, "no node has room") {
		t.Errorf("%d tries in 30 s; %s", tries, e.Text)
	}
}

// What a lobby exports another one takes over, once: states, ages and assignments.
func TestAdopt(t *testing.T) {
	old, l := newLab(t), newLab(t)
	old.step(ticket("q", "a", 1, "ann"), ticket("q", "b", 3, "bob", "bea"), ticket("r", "c", 3, "carl"))
	old.wait(60)
	old.step(Order{Made: &Made{Queue: "q", Proposal: old.Pending()[0].ID, Match: "m1"}})
	l.want(l.do(ticket("q", "d", 3, "carl")), "") // came back meanwhile
	for range 2 {
		for _, o := range old.Export() {
			l.do(o)
		}
	}
	for key, want := range map[string]matchmaker.State{"a": matchmaker.Assigned, "b": matchmaker.Waiting} {
		x, ok := l.Ticket(TicketID("q", key, ""))
		if !ok || x.State != want || x.Waited < 200*time.Millisecond || want == matchmaker.Assigned && x.Assignment.Match != "m1" {
			t.Errorf("ticket %s: %+v", key, x)
		}
	}
	if _, ok := l.Ticket(TicketID("r", "c", "")); ok {
		t.Error("carl waits twice")
	}
	l.want(l.do(ticket("r", "e", 2, "bea")), CodeBusy)
	l.wait(30)
	if list := l.Pending(); len(list) != 1 || len(list[0].Seats) != 3 {
		t.Errorf("proposals %+v", list)
	}
}

// A ticket that came again under its key, while the lobby was away that had assigned it a match, gets that match and no other.
func TestAdoptAnAssignment(t *testing.T) {
	for _, proposed := range []bool{false, true} {
		old, l := newLab(t), newLab(t)
		old.step(ticket("q", "a", 1, "ann"))
		old.wait(60)
		old.step(Order{Made: &Made{Queue: "q", Proposal: old.Pending()[0].ID, Match: "m1"}})
		l.want(l.do(ticket("q", "a", 1, "ann")), "")
		if proposed {
			l.wait(60)
		}
		pending := l.Pending()
		if len(pending) == 1 != proposed {
			t.Fatalf("proposals %+v", pending)
		}
		state, id := old.Save(nil), TicketID("q", "a", "")
		orders, err := Export(state)
		if err != nil || len(orders) != 1 {
			t.Fatal(orders, err)
		}
		l.want(l.do(orders[0]), "")
		if proposed {
			l.want(l.do(Order{Made: &Made{Queue: "q", Proposal: pending[0].ID, Ticket: id, Match: "m2"}}), CodeUnknown)
		}
		l.wait(60)
		if x, _ := l.Ticket(id); x.Assignment.Match != "m1" || len(l.Pending()) > 0 {
			t.Errorf("ticket %+v, proposals %+v", x, l.Pending())
		}
		l.want(l.do(ticket("q", "b", 1, "ann")), "") // who waits no more
		if err := newLab(t).Load(l.Save(nil)); err != nil {
			t.Error(err)
		}
	}
}

// The match of a proposal is not taken for that of another one with the same name, which an older lobby has made.
func TestMadeForAnOlderLobby(t *testing.T) {
	old, l := newLab(t), newLab(t)
	old.step(ticket("q", "a", 1, "ann"))
	l.step(ticket("q", "b", 1, "bob"))
	old.wait(60)
	l.wait(60)
	was, is := old.Pending()[0], l.Pending()[0]
	if was.ID != is.ID {
		t.Fatalf("proposals %s and %s", was.ID, is.ID)
	}
	l.want(l.do(Order{Made: &Made{Queue: "q", Proposal: was.ID, Ticket: was.Tickets[0], Match: "m1"}}), CodeUnknown)
	l.want(l.do(Order{Made: &Made{Queue: "q", Proposal: is.ID, Ticket: is.Tickets[0], Match: "m2"}}), "")
}

// A match is not needed when no ticket has it, and its proposal none to come.
func TestUnassigned(t *testing.T) {
	l := newLab(t)
	l.step(ticket("q", "a", 1, "ann"))
	l.wait(60)
	p := l.Pending()[0].ID
	first, second := Unused{Match: "m1", Queue: "q", Proposal: p}, Unused{Match: "m2", Queue: "q", Proposal: p}
	if got := l.Unassigned([]Unused{first, second}); len(got) != 0 {
		t.Errorf("while the proposal waits for its match: %v", got)
	}
	l.want(l.do(Order{Made: &Made{Queue: "q", Proposal: p, Match: "m2"}}), "")
	if got := l.Unassigned([]Unused{first, second}); len(got) != 1 || got[0] != first {
		t.Errorf("the tickets have got m2: %v", got)
	}
}

// A party of the largest size that names the most regions fits into an order.
func TestLargestParty(t *testing.T) {
	o := ticket("q", "a", 255)
	for i := range matchmaker.MaxParty {
		p := matchmaker.Player{ID: fmt.Sprintf("player-with-a-long-name-%d", i), Skill: float64(i) * 1.001, Latency: map[string]int{}, Attributes: map[string]string{}}
		for r := range matchmaker.MaxRegions {
			p.Latency[fmt.Sprintf("region-%d.europe.example", r)] = (i*r*7919 + i) % 1000
		}
		for a := range matchmaker.MaxAttributes {
			p.Attributes[fmt.Sprintf("attribute-%d", a)] = fmt.Sprintf("value-%d", a)
		}
		o.Add.Request.Players = append(o.Add.Request.Players, p)
	}
	l := newLab(t)
	l.want(l.do(o), "")
	if b, _ := o.Encode(); len(b) > MaxOrder/2 {
		t.Errorf("%d bytes", len(b))
	}
}

// Queues of which most tickets cannot be matched do not hold the others up, and no tick looks at all of them.
func TestCyclesAreSpread(t *testing.T) {
	l := newLab(t)
	for q := range 20 {
		var orders []Order
		for i := range 500 {
			orders = append(orders, ticket(fmt.Sprintf("%02d", q), number("", q*1000+i), 255, number("p", q*1000+i)))
		}
		l.step(orders...)
	}
	l.wait(60)
	most, before := uint64(0), l.counts.Cycles
	for range 60 {
		was := l.counts.Cycles
		l.step()
		most = max(most, l.counts.Cycles-was)
	}
	if sum := l.counts.Cycles - before; most > cycleWork/500 || sum < 60 || sum > 100 {
		t.Errorf("%d cycles a second, %d in one tick", sum, most)
	}
}

// Queues and who waits in them can be read page by page.
func TestLists(t *testing.T) {
	l := newLab(t)
	for i, queue := range []string{"b", "a", "b", "b", "c"} {
		l.do(ticket(queue, fmt.Sprint(i), 200, fmt.Sprint("p", i), fmt.Sprint("q", i)))
		l.wait(10 * 60)
	}
	var names []string
	for after, more := "", true; more; {
		var list []Summary
		list, more = l.Summaries(after, 1)
		if len(list) != 1 {
			t.Fatalf("after %q: %+v", after, list)
		}
		after = list[0].Queue
		names = append(names, after)
		if after == "b" && (list[0].Waiting != 3 || list[0].Players != 6 || list[0].Longest.Round(time.Second) != 50*time.Second) {
			t.Errorf("%+v", list[0])
		}
	}
	if !slices.Equal(names, []string{"a", "b", "c"}) {
		t.Errorf("queues %v", names)
	}
	var first []string
	for place := uint64(0); ; {
		var list []Ticket
		list, place = l.Live("b", place, 2)
		for _, x := range list {
			first = append(first, x.Players[0])
		}
		if place == 0 {
			break
		}
	}
	if !slices.Equal(first, []string{"p0", "p2", "p3"}) {
		t.Errorf("tickets of %v", first)
	}
	if list, place := l.Live("none", 0, 2); len(list) != 0 || place != 0 {
		t.Errorf("a queue that is not there has %v", list)
	}
}
