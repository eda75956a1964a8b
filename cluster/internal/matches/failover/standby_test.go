package failover

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/matches/guard"
	"github.com/overtime-server/overtime/cluster/internal/matches/replica"
	"github.com/overtime-server/overtime/game/journal"
)

func TestTheIntroductionIsCutOnlyIfTheFormatNeedsIt(t *testing.T) {
	f := newFailover(t, true)
	g := f.newGroup("m")
	g.config = g.config.WithToken()
	g.rollback, g.mode = 3, replica.Forced
	g.config.Spec.Settings = []byte(`""`)
	rest, _ := json.Marshal(g.config)
	g.config.Spec.Settings = []byte(`"` + strings.Repeat("x", replica.MaxConfig-len(rest)) + `"`)
	for format, isWhole := range map[journal.Format]bool{journal.Format9: false, journal.Latest(): true} {
		header := journal.Header{Game: "g", Hz: 30, Every: 1, Seats: 2, Format: format}
		if err := g.newSource(header, guard.List{Epoch: 1, Since: 1}, true, nil); err != nil {
			t.Fatal(err)
		}
		var got introduction
		b := g.encodeOrigin()
		if err := json.Unmarshal(b, &got); err != nil {
			t.Fatal(err)
		}
		if isWhole != (got.Rollback == 3 && got.Mode == replica.Forced) || !isWhole && len(b) != replica.MaxConfig {
			t.Errorf("format %d: %d bytes, rollback %d, mode %v", format, len(b), got.Rollback, got.Mode)
		}
	}
}
