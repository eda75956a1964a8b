package queuefile

import (
	"log/slog"
	"reflect"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

// The file is the example in the manual of v0.1.0.
func TestReleasedQueueFile(t *testing.T) {
	got, err := ReadQueues("testdata/332c350/queues.json", nil, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	want := matchmaker.DefaultRules()
	want.Game, want.Size, want.Teams, want.MinPlayers, want.ShortAfter = "arena", 16, 2, 8, 20*time.Second
	want.Skill = matchmaker.Window{Start: 100, PerSecond: 20, Max: 800}
	want.Latency = matchmaker.Window{Start: 60, PerSecond: 5, Max: 200}
	want.Equal, want.Backfill, want.Timeout = []string{"mode"}, true, 2*time.Minute
	if !reflect.DeepEqual(got.For("ranked"), want) || got.For("other").Size != 4 {
		t.Errorf("ranked has %+v, and other queues %+v", got.For("ranked"), got.For("other"))
	}
}
