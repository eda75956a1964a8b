package replays

import (
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/schema"
)

func TestOnlyALaterClientGetsLaterNames(t *testing.T) {
	s := Service{cfg: Config{Games: host.Games{{
		Name: "g", Version: 3, TypeInfo: `{"saved":{"state.side":"Role"}}`,
		Kinds: []game.Kind{{Name: "state", Fields: []game.Field{{Name: "side:s"}}}},
	}}}}
	for version, want := range []string{"role:s", "role:s", "side:s", "side:s"} {
		track := &segment.Track{Welcome: schema.Welcome{
			Match: "m", Game: "g", GameVersion: 1, Description: "{}",
			Kinds: []schema.Kind{{Name: "state", Fields: []schema.Field{{Name: "role:s"}}}},
		}}
		err := s.adapt(track, edition{"alias", uint32(version)})
		if w := &track.Welcome; err != nil || w.Kinds[0].Fields[0].Name != want || w.Match != "alias" {
			t.Errorf("version %d gets %+v, %v, want %s", version, w, err, want)
		}
	}
}
