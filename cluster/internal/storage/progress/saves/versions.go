package saves

import (
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// The store notes which versions have written a save. A match knows only whether a later or an earlier one has, by
// its mark. This file converts between the two.

func (s *Service) versions(name string) store.Versions { return s.host.Games().SaveVersions(name) }

// marked returns a stored save as a match holds it.
func (s *Service) marked(i *loop.Info, x store.Stored) string {
	return x.Marked(s.versions(s.saveName(i)), i.Game)
}

// unmarked returns a save of a match as the store takes it.
func (s *Service) unmarked(i *loop.Info, save string) store.Stored {
	data, later := journal.SplitSave(save)
	versions := s.versions(s.saveName(i))
	if later > versions[i.Game] { // the match may have gone back before the store had what that version wrote
		versions[i.Game] = later
	} else if later != 0 {
		versions = nil
	} else if journal.IsEarlier(save) && versions[i.Game] > 0 { // it has not changed since the release
		versions[i.Game]--
	}
	return store.Stored{Data: []byte(data), Versions: versions}
}
