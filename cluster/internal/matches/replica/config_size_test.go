package replica

import (
	"bytes"
	"testing"

	"github.com/overtime-server/overtime/game/journal"
)

// A config has the match's settings as JSON.
func TestLargeSettingsReachTheStandby(t *testing.T) {
	config := bytes.Repeat([]byte(`\u003c`), journal.MaxSettings)
	cfg := SourceConfig{
		Match: "m", Epoch: 1, Since: 1, Config: config,
		Header: journal.Header{Game: "g", Hz: 30, Every: 1, Seats: 2, Format: journal.Latest()},
		Out:    func(string, []byte) bool { return true }, Bulk: func(string, []byte) {},
	}
	if _, err := NewSource(cfg); err != nil {
		t.Fatal(err)
	}
	begin := Message{Kind: KindBegin, Match: []byte("m"), Epoch: 1, Since: 1, Config: config}
	if got, err := Parse(begin.Append(nil)); err != nil || !bytes.Equal(got.Config, config) {
		t.Errorf("parsed %d of %d bytes: %v", len(got.Config), len(config), err)
	}
}
