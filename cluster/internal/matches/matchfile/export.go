package matchfile

import (
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/base/sandbox"
	"github.com/overtime-server/overtime/game/loop"
)

// Export is Standalone without the diagnostics, which no deletion of a player could reach in the copy. A state that is
// malformed, or of a later release, stays as it is.
func (f *File) Export(games Games) []byte {
	bare := *f
	bare.State, _ = loop.WithoutDiagnostics(f.Header, f.State)
	bare.Records = slices.Clone(f.Records)
	changed := len(bare.State) != len(f.State)
	for i := range bare.Records {
		changed = changed || bare.Records[i].Diagnostics != ""
		bare.Records[i].Diagnostics = ""
	}
	if changed && len(bare.Records) > 0 {
		bare.rehash(games)
	}
	return bare.Standalone()
}

// rehash corrects the hash of the last record, which is the one that Rebuild checks, if the games can replay it.
func (f *File) rehash(games Games) {
	core, err := f.Rebuild(games, nil)
	if err != nil || core.Header().Version != f.Header.Version {
		return
	}
	var hash uint64
	if sandbox.Run(LoadTime, func() error { hash = core.Hash(); return nil }) == nil {
		f.Records[len(f.Records)-1].Hash = hash
	}
}
