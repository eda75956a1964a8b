package lobby

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// crowd lets players come, 3 s after each other, and returns their proofs. All are present.
func (l *lab) crowd(players int) (proofs []int64) {
	for i := range players {
		proofs = append(proofs, l.clock.Add(time.Duration(i-players)*3*time.Second).UnixNano())
		l.wait(fmt.Sprint(i), "room", proofs[i])
	}
	l.matcher.Recount(l.clock)
	return proofs
}

func TestOnlyTheBackOfALineRests(t *testing.T) {
	l := newLab(t)
	l.crowd(2 * restFrom)
	for player, want := range map[string]time.Duration{"0": 0, "149": 0, "150": restFor, "newcomer": restFor} {
		if got := l.wait(player, "room", 0).Rest; got != want {
			t.Errorf("%s rests for %v, want %v", player, got, want)
		}
	}
	if s := l.wait("other", "seat", 0); s.Rest != 0 || s.Position < restFrom {
		t.Errorf("the first with another need: %+v", s)
	}
	l.clock = l.clock.Add(restFor + time.Second)
	l.matcher.Recount(l.clock)
	if got := l.matcher.LineStatus().Waiting[""]; got != 2 {
		t.Errorf("%d are present, want the two who rest", got)
	}
}

func TestNobodyRestsWithinReachOfAWave(t *testing.T) {
	p, now := new(pace), time.Unix(0, 0)
	for second := range 300 {
		now = now.Add(time.Second)
		if second%60 == 5 {
			p.served += 600
		}
		p.sample(now)
	}
	p.count(600, 0)
	if p.beyondReach() {
		t.Errorf("the next wave is not expected: %+v", p.trends)
	}
	p.count(600, 0)
	if !p.beyondReach() {
		t.Errorf("two waves are expected at once: %+v", p.trends)
	}
}

func TestLineWaitsForAPlayerWhoRests(t *testing.T) {
	l := newLab(t)
	l.crowd(restFrom + 3)
	l.wait("150", "room", 0)
	l.wait("151", "room", 0)
	l.pass(append(slices.Repeat([]Outcome{Served}, restFrom), NotFound)...)
	for range restFor / time.Second {
		l.clock = l.clock.Add(time.Second)
		if s := l.wait("152", "room", 0); s.Rest != 0 {
			t.Fatalf("while the line waits: %+v", s)
		}
		l.wantTurns("[150]", NotFound)
	}
	l.clock = l.clock.Add(presentFor)
	l.wait("152", "room", 0)
	l.wantTurns("[152]") // both have gone, and one wait was enough
}

func TestRestingTicketKeepsItsTurn(t *testing.T) {
	l := newLab(t)
	l.park("a", "b")
	m := l.matcher
	m.attendance[id("a")] = &attendance{present: true}
	m.Attend(l.clock, id("a"), Resting, "", 0)
	l.clock = l.clock.Add(3 * time.Second)
	l.wait("c", "room", 0)
	l.wantTurns("[]")
	m.Recount(l.clock)
	if n := m.LineStatus().Waiting[""]; n != 3 {
		t.Errorf("with a ticket that rests, %d are present", n)
	}
	m.Attend(l.clock, id("a"), Polling, "", 0)
	l.wantTurns("[ab]")
}

func TestNewLeaderWaitsForThoseWhoMayRest(t *testing.T) {
	l := newLab(t)
	l.matcher.Inherit(l.clock, AfterRestart(""), true)
	l.clock = l.clock.Add(restartIn)
	l.crowd(restFrom + 1)
	if got := l.pass(slices.Repeat([]Outcome{Served}, restFrom+1)...); !strings.HasSuffix(got, " 149]") ||
		!l.matcher.Access(NewNeed("room", "tag", nil)).None() {
		t.Errorf("turns %s, or newcomers may pass", got)
	}
	l.clock = l.clock.Add(restFor)
	l.wait("150", "room", 0)
	l.wantTurns("[150]")
}
