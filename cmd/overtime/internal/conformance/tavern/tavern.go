// Package tavern is the game on which clients with generated types are tested. Its state has every shape that package
// structs can show, and follows a script, so that a test knows what a client must have.
package tavern

import (
	"encoding/hex"
	"encoding/json"
	"errors"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

const (
	// Version is that of the game from which the clients' types are generated.
	Version = 3
	// Moves is the length of the script, in ticks.
	Moves = 120
	// Me is the number of the player who is tested: the first to join.
	Me = 1
	// Speed is the distance that a full axis moves that player in a tick.
	Speed = 10
)

// These are for the compilers of C# and GDScript: generated types have a constant of each kind, and awkward names.
//
//overtime:show
const (
	Width, Tiny, Huge               = 24.0, 1e-7, 1e21
	Drag                    float32 = 0.1
	Least, Most                     = -1 << 63, 1<<64 - 1
	Sign                            = "the \"Größe\"\n"
	Class, OS, Equals               = true, 1, 2
	Constants, GameName, Pi         = 3, 4, 3.14
)

// Phase becomes an enum.
type Phase int32

// The phases.
const (
	PhaseLobby Phase = iota
	PhasePlaying
	PhaseOver
)

// Mood becomes a class of string constants.
type Mood string

// The moods.
const (
	Calm  Mood = "calm"
	Rowdy Mood = "rowdy"
)

// Match is the state.
type Match struct {
	Common
	Players []Player `show:"predict"`
	Board   [9]int32 `show:"all"`
	Boss    *Boss    `show:"all"`
}

// Common is the part of the state that all versions of the game share.
type Common struct {
	Moves   int32            `show:"all"`
	Phase   Phase            `show:"all"`
	Mood    Mood             `show:"all"`
	Heard   Heard            `show:"all"`
	Prices  map[string]int32 `show:"all"`
	Log     []string         `show:"all"`
	Path    []int32          `show:"all"`
	Grid    [][]Phase        `show:"all"`
	Corner  [2]int16         `show:"all"`
	Stools  [3]*Item         `show:"all"`
	Shelves map[int32][]Item `show:"all"`
	Spare   *[]int32         `show:"all"`
	Tally   *int64           `show:"all"`
	Props   []Prop           `show:"all"`
	Bench   []Player         `show:"predict"` // empty, except in the version "benched"

	Walked float64 // by the player Me
}

// Heard is the last input that the game has received, with its numbers in percent.
type Heard struct {
	X, Y int32 `show:"all"`
	Run  bool  `show:"all"`
}

// Player is a guest of the tavern. Only the one with the number Me belongs to a client.
type Player struct {
	Person
	Pos Vec `show:"all"`
}

// Person is the part of a player that all versions of the game share.
type Person struct {
	Number    uint32           `show:"player"`
	Name      string           `show:"all"`
	Gold      int32            `show:"all"`
	Inventory []Item           `show:"all"`
	Stats     map[string]int32 `show:"all"`
	Weapon    *Item            `show:"all"`
	Hand      []int32          `show:"own"`
	Secret    string           `show:"own"`
	Purse     Purse            `show:"own"`
}

// Vec is a position.
type Vec struct {
	X, Y float64 `show:"linear,scale=10"`
}

// Purse is a struct that other players do not have. Walking costs money.
type Purse struct {
	Spent float64 `show:"linear,scale=10"`
}

// Item is an element with an id.
type Item struct {
	ID    uint32 `show:"id"`
	Name  string `show:"all"`
	Count int32  `show:"all"`
}

// Boss is a struct that may be absent.
type Boss struct {
	Name string `show:"all"`
	HP   int32  `show:"all"`
}

// Prop is an element that may move.
type Prop struct {
	ID   uint32  `show:"id"`
	X, Y float64 `show:"linear,scale=10"`
}

// Input is what a client sends in every tick.
type Input struct {
	X, Y float64
	Run  bool
}

// Buy is the argument of the command buy, whose reply is twice the count. A negative count is refused.
type Buy struct{ Count int32 }

// Line is the argument of the command say, whose reply is the UTF-8 of the text in hexadecimal.
type Line struct{ Text string }

// Toast is a message, which is declared but never sent.
type Toast struct{ Text string }

// Refusal is the game's own error for a negative count. It reads like that for a command which the game does not have.
const Refusal = "unknown command: buy"

func (c *Common) common() *Common { return c }
func (in Input) input() Input     { return in }
func (b Buy) count() int32        { return b.Count }

// Game returns the game as the clients' types know it.
func Game() game.Def { return define[Match, Input, Buy](Version).Game() }

// define makes a version of the game with its own types of the state, the input and the command's argument. It accepts
// only clients that state a version.
func define[S any, I interface{ input() Input }, B interface{ count() int32 }](version uint32) structs.Rules[S] {
	common := func(s *S) *Common { return any(s).(interface{ common() *Common }).common() }
	return structs.Rules[S]{
		Def: game.Def{Name: "tavern", Version: version, MinClient: min(version, Version), Exact: true},
		Input: structs.Input(func(s *S, _ *structs.Tick, _ uint32, sent I) {
			c, in := common(s), sent.input()
			if c.Walked += in.X * Speed; in != (Input{}) {
				c.Heard = Heard{X: int32(in.X * 100), Y: int32(in.Y * 100), Run: in.Run}
			}
		}),
		Commands: []structs.Handler[S]{
			structs.Request("buy", func(_ *S, _ *structs.Tick, _ uint32, b B) (int32, error) {
				if b.count() < 0 {
					return 0, errors.New(Refusal)
				}
				return 2 * b.count(), nil
			}),
			structs.Request("say", func(_ *S, _ *structs.Tick, _ uint32, line Line) (string, error) {
				return hex.EncodeToString([]byte(line.Text)), nil
			}),
		},
		Messages: []any{Toast{}},
		Step: func(s *S, t *structs.Tick) {
			c := common(s)
			next := At(min(int(c.Moves)+min(len(t.Players), 1), Moves))
			next.Heard, next.Walked = c.Heard, c.Walked
			me := next.me()
			me.Pos.X, me.Purse.Spent = c.Walked, c.Walked
			text, _ := json.Marshal(next) // it has only finite numbers
			*s = *new(S)
			_ = json.Unmarshal(text, s) // a field of another type stays empty
		},
	}
}

// Crowd returns a game with the same types for benchmarks. Some props move, and one of those that rest changes in each
// second.
func Crowd(player uint32, moving, resting int) game.Def {
	return structs.Rules[Match]{
		Def:   game.Def{Name: "tavern", Version: Version},
		Input: structs.Input(func(*Match, *structs.Tick, uint32, Input) {}),
		Start: func(m *Match, _ game.Setup) error {
			m.Players = []Player{{Person: Person{Number: player}}}
			for i := range resting + moving {
				m.Props = append(m.Props, Prop{ID: uint32(i + 1), X: float64(i), Y: float64(i)})
			}
			return nil
		},
		Step: func(m *Match, t *structs.Tick) {
			m.Moves++
			m.Board[m.Moves%9]++
			m.Players[0].Gold++
			for i := range m.Props[resting:] {
				p := &m.Props[resting+i]
				p.X, p.Y = p.X+float64(3+(int(m.Moves)+i)%10/9), p.Y+2
			}
			if m.Moves%30 == 0 {
				m.Props[t.Rand.IntN(resting)].Y++
			}
		},
	}.Game()
}
