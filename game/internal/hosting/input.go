package hosting

import "github.com/overtime-server/overtime/game"

// This file has the rules for input and lag compensation on which the server, prediction and tests must agree.

// RepeatTicks returns for how many ticks a player's last sample is repeated when none arrives.
func RepeatTicks(hz uint32) uint32 { return max(game.MaxRepeat, game.MaxRepeat*hz/game.DefaultHz) }

// DelayTicks converts a positive input delay from ms.
func DelayTicks(ms, hz int) int { return max(1, (ms*hz+500)/1000) }

// SharesTick reports whether a second sample, which is some ticks late, joins the first one of a tick. held has the
// buttons before both. game.MergeInputs would move a press in the first to the aim of the second, and hide a release,
// so such a sample waits for up to half of game.MaxLateness.
func SharesTick(held, first, second uint16, late, hz uint32) bool {
	return first == held && first&^second == 0 || late > game.MaxLateness*hz/2000
}

// CanTeleport reports whether some change of a field is a teleport.
func CanTeleport(f game.Field) bool { return f.Jump != 0 && !f.Wrap }

// IsTeleport reports whether a change of a field within one state frame puts its row in another place. A sudden turn
// does not.
func IsTeleport(f *game.Field, from, to int32) bool {
	return CanTeleport(*f) && (to-from > f.Jump || to-from < -f.Jump)
}
