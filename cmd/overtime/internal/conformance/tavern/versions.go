package tavern

import "github.com/overtime-server/overtime/game"

// Later returns a later version of the game, after one of these changes:
//
//	added    new fields before the old ones, one of them for the team, and new input before the old
//	tuned    another scale, a longer array, and a float for an integer
//	renamed  a list has another name
//	hidden   only its owner sees a position
//	retyped  a list has strings for numbers
//	input    a field of the input has another name
//	command  a field of a command has another name
func Later(change string) game.Def {
	return map[string]func(uint32) game.Def{
		"added":   define[addedMatch, addedInput, Buy],
		"tuned":   define[variant[tunedPlayer, [16]int32, tunedBoss], Input, Buy],
		"renamed": define[renamedMatch, Input, Buy],
		"hidden":  define[variant[hiddenPlayer, [9]int32, Boss], Input, Buy],
		"retyped": define[variant[Player, [9]string, Boss], Input, Buy],
		"input":   define[Match, renamedInput, Buy],
		"command": define[Match, Input, renamedBuy],
	}[change](Version + 1)
}

type variant[P, A, B any] struct {
	Common
	Players []P `show:"predict"`
	Board   A   `show:"all"`
	Boss    *B  `show:"all"`
}

type addedMatch struct {
	Weather string  `show:"all"`
	Cellar  []int32 `show:"all"`
	Common
	Players []addedPlayer `show:"predict"`
	Board   [9]int32      `show:"all"`
	Boss    *Boss         `show:"all"`
}

type addedPlayer struct {
	Mark  string `show:"team"`
	Level int32  `show:"all"`
	Player
}

type addedInput struct {
	Aim  float64 `input:"angle"`
	Jump bool
	X, Y float64
	Run  bool
}

type tunedPlayer struct {
	Person
	Pos struct {
		X, Y float64 `show:"linear,scale=100"`
	} `show:"all"`
}

type tunedBoss struct {
	Name string  `show:"all"`
	HP   float32 `show:"all"`
}

type renamedMatch struct {
	Common
	Heroes []Player `show:"predict"`
	Board  [9]int32 `show:"all"`
	Boss   *Boss    `show:"all"`
}

type hiddenPlayer struct {
	Person
	Pos Vec `show:"own"`
}

type renamedInput struct {
	X, Y   float64
	Sprint bool
}

type renamedBuy struct{ Amount int32 }

func (in addedInput) input() Input   { return Input{in.X, in.Y, in.Run} }
func (in renamedInput) input() Input { return Input{in.X, in.Y, in.Sprint} }
func (b renamedBuy) count() int32    { return b.Amount }
