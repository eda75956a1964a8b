package lobby

import (
	"bytes"
	"os"
	"testing"
	"time"
)

// A State of commit 4e77b4b4 applied the commands, and then wrote the snapshot. It has the wait that is left of a
// deleted player, the tombstone of another, and the ticket of a party that has gathered in a room.
func TestReleasedDeletionsAndParties(t *testing.T) {
	read := func(name string) []byte {
		content, err := os.ReadFile("testdata/4e77b4b4/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return content
	}
	restored, replayed := newLab(t), newLab(t)
	if err := restored.Restore(read("snapshot")); err != nil {
		t.Fatal(err)
	}
	for command := range bytes.Lines(read("commands.jsonl")) {
		if err, failed := replayed.Apply(command).(error); failed {
			t.Fatalf("%s: %v", command, err)
		}
	}
	for _, l := range []*lab{restored, replayed} {
		l.clock = l.clock.Add(5 * time.Minute)
		l.wantStanding(Standing{Delay: 2 * time.Minute}, "q", []string{"early"})
		l.wantStanding(Standing{Delay: time.Minute}, "q", []string{"late"})
		if x := l.Waiting(); len(x) != 1 || x[0].PartyRoom != "mroom" || x[0].MinClient != 3 {
			t.Errorf("the waiting tickets are %+v", x)
		}
	}
}
