package progress

import (
	"regexp"

	"github.com/overtime-server/overtime/game/loop"
)

// loadTestID matches the ids that package bots gives its players, in every release.
var loadTestID = regexp.MustCompile(`^bot-[0-9a-f]{12}(-[0-9]+){1,2}$`)

// IsSynthetic reports whether an id is that of a bot which exists for only one match, and so belongs on no leaderboard.
// It goes by the id, because a game may write points long after the bot's seat is gone.
func IsSynthetic(player string) bool { return loop.IsStandIn(player) || loadTestID.MatchString(player) }
