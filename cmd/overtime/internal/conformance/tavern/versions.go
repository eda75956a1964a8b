package tavern

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// Later returns another version of the game, after one of these changes:
//
//	added    new fields before the old ones, one of them for the team, and new input before the old
//	tuned    another scale, a longer array, and a float for an integer
//	benched  the players move between the lists Players and Bench
//	renamed  a list has another name
//	hidden   only its owner sees a position
//	private  only its owner sees a list
//	retyped  a list has strings for numbers
//	input    a field of the input has another name
//	command  a field of a command has another name
//	reply    a reply has another type
//	message  a field of a message has another name
//	older    like renamed, but the version is an earlier one
func Later(change string) game.Def {
	const next = Version + 1
	return map[string]func() game.Def{
		"added":   define[addedMatch, addedInput, Buy](next).Game,
		"tuned":   define[variant[tunedPlayer, [16]int32, tunedBoss], Input, Buy](next).Game,
		"benched": benched(define[Match, Input, Buy](next)).Game,
		"renamed": define[renamedMatch, Input, Buy](next).Game,
		"hidden":  define[variant[hiddenPlayer, [9]int32, Boss], Input, Buy](next).Game,
		"private": define[variant[privatePlayer, [9]int32, Boss], Input, Buy](next).Game,
		"retyped": define[variant[Player, [9]string, Boss], Input, Buy](next).Game,
		"input":   define[Match, renamedInput, Buy](next).Game,
		"command": define[Match, Input, renamedBuy](next).Game,
		"reply":   otherReply(define[Match, Input, Buy](next)).Game,
		"message": otherMessage(define[Match, Input, Buy](next)).Game,
		"older":   define[renamedMatch, Input, Buy](Version - 1).Game,
	}[change]()
}

func benched(r structs.Rules[Match]) structs.Rules[Match] {
	const ticks = 20 // in each list
	step := r.Step
	r.Step = func(m *Match, t *structs.Tick) {
		if step(m, t); t.N/ticks%2 == 1 {
			m.Players, m.Bench = nil, m.Players
		}
	}
	return r
}

func otherReply(r structs.Rules[Match]) structs.Rules[Match] {
	r.Commands[0] = structs.Request("buy", func(*Match, *structs.Tick, uint32, Buy) (Buy, error) { return Buy{}, nil })
	return r
}

func otherMessage(r structs.Rules[Match]) structs.Rules[Match] {
	type Toast struct{ Words string }
	r.Messages = []any{Toast{}}
	return r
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

type privatePlayer struct {
	Number    uint32           `show:"player"`
	Name      string           `show:"all"`
	Gold      int32            `show:"all"`
	Inventory []Item           `show:"own"`
	Stats     map[string]int32 `show:"all"`
	Weapon    *Item            `show:"all"`
	Hand      []int32          `show:"own"`
	Secret    string           `show:"own"`
	Purse     Purse            `show:"own"`
	Pos       Vec              `show:"all"`
}

type renamedInput struct {
	X, Y   float64
	Sprint bool
}

type renamedBuy struct{ Amount int32 }

func (in addedInput) input() Input   { return Input{in.X, in.Y, in.Run} }
func (in renamedInput) input() Input { return Input{in.X, in.Y, in.Sprint} }
func (b renamedBuy) count() int32    { return b.Amount }
