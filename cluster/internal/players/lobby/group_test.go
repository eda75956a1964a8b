package lobby

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

// join reports a player who wants a seat in a running match, a moment after the last one.
func (l *lab) join(player, match string, world bool) *Spot {
	l.clock = l.clock.Add(time.Second / 4)
	return l.matcher.Wait(l.clock, "n", Waiter{Need: NeedSeatIn(match, "", world), Player: player})
}

func TestFriendsLeadInGroups(t *testing.T) {
	l := newLab(t)
	l.wait("host", "room", 0)
	l.join("visitor", "town", true)
	for _, name := range []string{"a1", "b1", "a2", "b2"} {
		l.join(name, name[:1], false)
	}
	l.wantTurns("[a1 a2 b1 b2 host visitor]", slices.Repeat([]Outcome{Served}, 6)...)
}

func TestLargeGroupLeadsOnlyInPart(t *testing.T) {
	l := newLab(t)
	l.wait("host", "room", 0)
	var want []string
	for i := range maxGroup {
		want = append(want, fmt.Sprint(i))
		l.join(want[i], "stream", false)
	}
	l.join("late", "stream", false)
	l.wantTurns(fmt.Sprint(append(want, "host", "late")), slices.Repeat([]Outcome{Served}, maxGroup+2)...)
}

func TestRejoiningUsesUpTheLeadOfAGroup(t *testing.T) {
	l := newLab(t)
	for range maxGroup {
		l.join("friend", "a", false)
		l.wantTurns("[friend]", Served)
	}
	l.wait("host", "room", 0)
	l.join("friend", "a", false)
	l.wantTurns("[host friend]", Served, Served)
}

func TestLeadIsOnlyForJoining(t *testing.T) {
	l := newLab(t)
	l.wait("host", "room", 0)
	spot := l.join("friend", "a", false)
	l.wait("friend", "room", spot.Since)
	l.wantTurns("[host friend]", Served, Served)
}

func TestOnePlayerDoesNotUseUpTheLeadOfAGroup(t *testing.T) {
	l := newLab(t)
	l.wait("host", "room", 0)
	for range maxGroup { // in two tabs
		l.wait("first", "room", 0)
		l.matcher.Wait(l.clock, "n", Waiter{Need: NeedSeatIn("a", "", false), Player: "first"})
	}
	l.join("second", "a", false)
	l.wantTurns("[first second host]", Served, Served, Served)
}

func TestNoFurtherNodeIsWantedForTheLimitOfAnAddress(t *testing.T) {
	l := newLab(t)
	own, _ := NewNeed("room", "tag", nil).Apart("school")
	l.matcher.Wait(l.clock, "n", Waiter{Need: own, Player: "pupil"})
	l.wait("host", "room", 0)
	if got := l.matcher.LineStatus().Waiting[""]; got != 1 {
		t.Errorf("%d players wait for a node, want 1", got)
	}
}

func TestWorldsAreNumberedApart(t *testing.T) {
	l := newLab(t)
	got := []int{
		l.join("a", "town", true).Position, l.join("b", "town", true).Position, l.join("c", "farm", true).Position,
		l.wait("host", "room", 0).Position, l.join("d", "town", true).Position,
	}
	if want := []int{1, 2, 1, 1, 3}; !slices.Equal(got, want) {
		t.Errorf("positions %v, want %v", got, want)
	}
}
