package replays

import (
	"net/http"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays/rename"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
)

// An edition is what makes one viewpoint of a segment differ between its viewers.
type edition struct {
	match   string // see shownMatch
	version uint32 // of the game that their client was built for, up to namesVersion; 0: they want the recorded names
}

// namesVersion returns the version of a game whose names this node can give a replay, or 0.
func (s *Service) namesVersion(game string) uint32 {
	if def, err := s.cfg.Games.Find(game); err == nil && def.TypeInfo != "" {
		return def.ClientVersion()
	}
	return 0
}

// adapt makes an edition of a track. A client that is as old as the recording keeps its names.
func (s *Service) adapt(t *segment.Track, e edition) error {
	t.Welcome.Match = e.match
	def, err := s.cfg.Games.Find(t.Welcome.Game)
	if err != nil || e.version == 0 || e.version <= t.Welcome.GameVersion && e.version < def.ClientVersion() {
		return nil
	}
	if err := rename.Apply(&def, t); err != nil {
		return httpapi.NewProblem(http.StatusUnprocessableEntity, "cannot-draw",
			"this version of the game cannot draw the replay: "+err.Error())
	}
	return nil
}
