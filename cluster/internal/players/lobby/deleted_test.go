package lobby

import (
	"bytes"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

func (l *lab) deletePlayer(ids ...string) {
	var d Deletion
	for _, id := range ids {
		d.Players = append(d.Players, PlayerKey(id))
	}
	l.want(Command{Delete: &d, Forget: d.Players}, nil)
}

// elapse lets time pass, and commits what a leader then would, with the waits of wantStanding.
func (l *lab) elapse(d time.Duration) {
	l.clock = l.clock.Add(d)
	rules := matchmaker.Rules{Other: &matchmaker.QueueRules{LeaverWait: []time.Duration{0, time.Minute, 5 * time.Minute}}}
	l.want(Command{Waits: l.DueWaits(l.clock.UnixNano(), rules, 100)}, nil)
	if due, _ := l.Overdue(l.clock.UnixNano()); due {
		l.want(Command{Sweep: &Sweep{}}, nil)
	}
}

// wantAbsent checks that a snapshot has none of some texts.
func (l *lab) wantAbsent(texts ...string) {
	l.t.Helper()
	for _, text := range texts {
		if bytes.Contains(l.Snapshot(), []byte(text)) {
			l.t.Errorf("the state has %q", text)
		}
	}
}

func TestWaitOutlastsADeletionAndNothingElseDoes(t *testing.T) {
	l := newLab(t)
	l.note("account", "match-1", Offence, 0)
	l.note("guest", "match-2", Offence, 0)
	l.note("guest", "match-3", KeptPlace, time.Minute)
	for range 2 {
		l.deletePlayer("account", "guest")
		l.wantStanding(Standing{Delay: time.Minute}, "q", []string{"account"})
		l.wantStanding(Standing{Delay: time.Minute}, "q", []string{"guest"})
		l.wantStanding(Standing{Delay: time.Minute}, "q", []string{"account", "guest"}) // linked again
		l.wantStanding(Standing{}, "other", []string{"account"})
	}
	l.wantAbsent("account", "guest", "match-")
	l.elapse(time.Minute)
	l.wantStanding(Standing{}, "q", []string{"account"})
	l.elapse(keepTombstone)
	l.wantAbsent(PlayerKey("account"), PlayerKey("guest"))
}

func TestOffenceThatIsReportedAfterTheDeletion(t *testing.T) {
	l, ann := newLab(t), []string{"account"}
	l.note("account", "m1", Offence, 0)
	l.note("account", "m2", Offence, 0)
	l.deletePlayer("account", "guest")
	l.note("account", "m2", Offence, 0) // repeated by the next owner
	l.wantStanding(Standing{Delay: time.Minute}, "q", ann)
	l.elapse(2 * time.Minute)
	l.note("guest", "m3", Offence, 0)
	l.note("account", "m4", KeptPlace, time.Minute)
	for _, left := range []time.Duration{5 * time.Minute, 2 * time.Minute} { // a tombstone, and then the wait alone
		restored, merged := newLab(t), newLab(t)
		if err := restored.Restore(l.Snapshot()); err != nil {
			t.Fatal(err)
		}
		l.mergeInto(merged)
		for _, x := range []*lab{l, restored, merged} {
			x.clock = l.clock
			x.wantStanding(Standing{Delay: left}, "q", ann)
		}
		l.elapse(min(left, 3*time.Minute))
		l.wantAbsent("offences", "group")
	}
	l.wantStanding(Standing{}, "q", ann)
	l.wantAbsent(PlayerKey("account"), PlayerKey("guest"))
}

func TestOffencesAfterADeletionCountAnew(t *testing.T) {
	l := newLab(t)
	l.note("ann", "earlier", Offence, 0)
	l.deletePlayer("ann")
	l.elapse(time.Second)
	l.want(add("a", 2, "ann"), nil)
	l.want(add("b", 2, "bob"), nil)
	l.play()
	l.note("ann", "m1", Offence, 0)
	l.wantStanding(Standing{}, "q", []string{"ann"})
	l.elapse(time.Hour)
	l.note("ann", "m2", Offence, 0)
	l.wantStanding(Standing{Delay: time.Minute}, "q", []string{"ann"})
}

func TestDeletingALinkedGuestDoesNotShortenTheWait(t *testing.T) {
	l, guest := newLab(t), []string{PlayerKey("guest")}
	l.note("account", "m1", Offence, 0)
	l.note("guest", "m2", Offence, 0)
	l.want(Command{Delete: &Deletion{Players: guest, Related: []string{PlayerKey("account")}}, Forget: guest}, nil)
	l.wantStanding(Standing{Delay: time.Minute}, "q", []string{"account", "guest"})
}
