package lobby

import (
	"bytes"
	"fmt"
	"testing"
	"time"
)

func (l *lab) note(player, match string, kind MarkKind, waited time.Duration) {
	l.want(Command{Marks: []Mark{{PlayerKey(player), "q", match, kind, l.clock.UnixNano(), waited, 0}}}, nil)
}

// wantStanding checks the standing of a new ticket, whose players have these ids.
func (l *lab) wantStanding(want Standing, queue string, players ...[]string) {
	l.t.Helper()
	x := &Ticket{Queue: queue, Since: l.clock.UnixNano()}
	got, used := l.Standing(x, players, []time.Duration{0, time.Minute, 5 * time.Minute})
	l.want(Command{Marks: used}, nil)
	if got != want {
		l.t.Errorf("%v in %s: %+v, want %+v", players, queue, got, want)
	}
}

func TestWaitForLeaversGrowsAndDecays(t *testing.T) {
	l, ann := newLab(t), []string{"account", "guest"}
	for i, want := range []time.Duration{0, time.Minute, 5 * time.Minute, 5 * time.Minute} {
		l.clock = l.clock.Add(time.Hour)
		l.note(ann[i%2], fmt.Sprint("m", i), Offence, 0)
		l.wantStanding(Standing{Delay: want}, "q", []string{"friend"}, ann)
	}
	l.wantStanding(Standing{}, "other", ann)
	l.clock = l.clock.Add(time.Minute)
	l.note("guest", "m3", Offence, 0) // repeated by the next owner
	l.wantStanding(Standing{Delay: 4 * time.Minute}, "q", ann)

	l.clock = l.clock.Add(keepOffence - time.Hour) // only m3 is left
	l.note("account", "m4", Offence, 0)
	l.wantStanding(Standing{Delay: time.Minute}, "q", ann)
	l.note("account", "m4", Unmarked, 0)
	l.wantStanding(Standing{}, "q", ann)

	l.clock = l.clock.Add(keepOffence)
	due, _ := l.Overdue(l.clock.UnixNano())
	l.want(Command{Sweep: &Sweep{}}, nil)
	if !due || l.Marked() > 0 {
		t.Errorf("a sweep is due: %v; %d players are still marked", due, l.Marked())
	}
}

func TestKeptPlaceIsForOneTicket(t *testing.T) {
	l, ann := newLab(t), []string{"ann"}
	l.note("ann", "m1", KeptPlace, time.Minute)
	l.wantStanding(Standing{}, "other", ann)
	for range 2 { // the same ticket, as under a new leader
		l.wantStanding(Standing{Credit: time.Minute}, "q", ann)
	}
	l.clock = l.clock.Add(time.Second)
	l.note("ann", "m1", KeptPlace, time.Minute)
	l.wantStanding(Standing{}, "q", ann)
	l.note("ann", "m2", KeptPlace, time.Minute)
	l.clock = l.clock.Add(keepPlace)
	l.wantStanding(Standing{}, "q", ann)
}

func TestMarksAreStoredWithoutIDs(t *testing.T) {
	l := newLab(t)
	for i := range 100 {
		l.note("annabel", fmt.Sprint("m", i), Offence, 0)
	}
	var restored, merged State
	if err := restored.Restore(l.Snapshot()); err != nil {
		t.Fatal(err)
	}
	for _, command := range append(l.Export(), l.Export()...) {
		merged.Apply(command)
	}
	for _, s := range []*State{&l.State, &restored, &merged} {
		list := s.Marks("annabel")
		if len(list) != maxMarks || len(s.marks.order) > 2 || bytes.Contains(s.Snapshot(), []byte("annabel")) {
			t.Errorf("%d marks in %d entries, or the snapshot has the id", len(list), len(s.marks.order))
		}
	}
}

func TestPardonWithdrawsOffencesOfOneMatch(t *testing.T) {
	l := newLab(t)
	for _, player := range []string{"ann", "bob"} {
		for _, match := range []string{"m", "m1", "m2"} {
			l.note(player, match, Offence, 0)
		}
	}
	l.want(Command{Marks: l.Pardons(Pardon{Match: "m", Players: []string{"ann"}})}, nil)
	l.wantStanding(Standing{Delay: time.Minute}, "q", []string{"ann"})
	l.wantStanding(Standing{Delay: 5 * time.Minute}, "q", []string{"bob"})
	l.want(Command{Marks: l.Pardons(Pardon{Match: "m"})}, nil)
	l.wantStanding(Standing{Delay: time.Minute}, "q", []string{"ann"})
	l.wantStanding(Standing{Delay: time.Minute}, "q", []string{"bob"})
}
