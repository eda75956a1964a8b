package loop

import (
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/journal"
)

// The formats that features of a game.Def wait for. Unlike those of MinFormat, they do not raise a match's format.
const (
	FormatForPinning    = journal.Format(behavior.PinnedLevels)   // Def.Pinned
	FormatForLockouts   = journal.Format(behavior.ClientLockouts) // excusing those whom Def.MinClient locks out
	FormatForViewpoints = journal.Format(behavior.Viewpoints)     // what a spectator's token grants

	FormatForOpenRounds = journal.Format(behavior.RoundsInReplays) // Def.OpenRounds
	FormatForSightView  = journal.Format(behavior.SightInReplays)  // recording Def.SightView
	FormatForKnownTeams = journal.Format(behavior.TeamsInReplays)  // recording a viewpoint's own secret team

	FormatForRenames = journal.Format(behavior.Renames) // Def.Renames
)
