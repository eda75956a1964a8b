package lobby

import (
	"bytes"
	"os"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

// A durable node stores commands and snapshots. Those of format 1 lead to the same state in every later release.
func TestOpensFormat1(t *testing.T) {
	commands, err := os.ReadFile("testdata/format1/commands.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	snapshot, err := os.ReadFile("testdata/format1/snapshot")
	if err != nil {
		t.Fatal(err)
	}
	var applied, restored State
	for command := range bytes.Lines(commands) {
		if err, failed := applied.Apply(command).(error); failed {
			t.Fatalf("%s: %v", command, err)
		}
	}
	if err := restored.Restore(snapshot); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(applied.Snapshot(), restored.Snapshot()) {
		t.Error("the commands and the snapshot lead to different states")
	}
	for from, s := range map[string]*State{"commands": &applied, "snapshot": &restored} {
		if x := s.Ticket(id("a")); x == nil || x.State != matchmaker.Assigned || x.Match != "m1" {
			t.Errorf("%s: the assigned ticket is %+v", from, x)
		}
		if x := s.Ticket(id("expired")); x == nil || x.Reason != "timeout" {
			t.Errorf("%s: the expired ticket is %+v", from, x)
		}
		want := Member{ID: "p5", Name: "Ann", Claims: `{"vip":true}`, Bot: true}
		if w := s.Waiting(); len(w) != 1 || w[0].Members[0] != want || len(w[0].Request) == 0 {
			t.Errorf("%s: the waiting tickets are %+v", from, w)
		}
		if k, ok := s.Key([]byte("key")); !ok || k.Match != "m2" || string(k.Sum) != "sum" {
			t.Errorf("%s: the key is %+v", from, k)
		}
		if k, ok := s.Key([]byte("merged")); !ok || k.Match != "m4" {
			t.Errorf("%s: the merged key is %+v", from, k)
		}
		if r := s.Reservations(); len(r) != 1 || r[0].Player != "p6" || r[0].Match != "m5" {
			t.Errorf("%s: the reservations are %+v", from, r)
		}
		if r := s.Rules(); r == nil || string(r.File) != `{"queues":{}}` {
			t.Errorf("%s: the queue configuration is %+v", from, r)
		}
	}
}
