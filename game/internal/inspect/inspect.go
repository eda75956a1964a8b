// Package inspect declares what package gametest and the server's tools can ask of a match of package structs. See
// hosting.Find for the other things that a host may ask.
package inspect

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/finding"
	"reflect"
)

// Match is a match of package structs. Its methods belong to the goroutine that steps it, and change no state.
type Match interface {
	// StateSymbol returns the type of the state.
	StateSymbol() finding.Symbol
	// TypeFindings returns the mistakes in the game's types and tags. It knows the types of saves that have been used.
	TypeFindings() []finding.Finding
	// ConversionFindings tries each ConvertOldSave on made-up saves. Unless varied is set, all their numbers are 1, and
	// they have no texts or lists, which a game may not survive. Any goroutine may call it.
	ConversionFindings(varied bool) []finding.Finding
	// StateFindings returns the mistakes that the present state shows.
	StateFindings() []finding.Finding
	// OwnerFindings returns the mistake that a player has two own elements in one container now.
	OwnerFindings() []finding.Finding

	// Observe has the match call o during its later Steps.
	Observe(o Observer)
	// VisitRounded reports the floats that are rounded after each tick, in steps of their scale. element tells a
	// field's elements apart from tick to tick. Of a long list, it reports only the first elements.
	VisitRounded(visit func(f *Rounded, element uint64, steps, rounded float64))
	// HasPredicted reports whether a field that is tagged predict has an element.
	HasPredicted() bool
	// Position returns where the element of a player is. ok is false if they have none with a position.
	Position(player uint32) (x, y float64, ok bool)

	// Shapes describes each type that the game stores as JSON. The keys are like "timer Explode".
	Shapes() map[string]*Shape
	// Changes compares the game's types with a saved state and the Shapes of another build. Either may be nil.
	Changes(state []byte, shapes map[string]*Shape) []Change
	// NamedScalars returns the named integer and string types among all that the game stores.
	NamedScalars() []finding.Symbol

	// RulesPackage returns the import path of the game, from which its prediction module is built.
	RulesPackage() string
	// DescribeColumn returns the Go field behind a field of a kind, and a value of it as text.
	DescribeColumn(kind uint8, field int, value int32) (goPath, text string)
	// LastTimerDue returns the tick by which all timers that count ticks have fired, or 0.
	LastTimerDue() uint32
	// RowsWriter returns a function like Rows with a cache of its own.
	RowsWriter() func(*game.Rows)

	// These return well-formed events with random values.
	RandomCommand(r *game.Rand) []byte
	RandomOptions(r *game.Rand) []byte
	RandomReply(service string, r *game.Rand) []byte
	RandomInvocation(r *game.Rand) (method string, argument []byte)
	RandomGrant(kind string, r *game.Rand) []byte
	RandomArrival(kind string, r *game.Rand) []byte
	RandomPublication(topic string, r *game.Rand) []byte

	// CommandNames returns the names of the game's commands.
	CommandNames() []string
	// VisitDeclared reports the types that are sent as JSON.
	VisitDeclared(visit func(role, name string, t reflect.Type))
	// VisitFields reports the fields of such a struct that are sent, with their names in JSON.
	VisitFields(t reflect.Type, visit func(name string, t reflect.Type))
	// StateShape describes the state as clients see it, in JSON.
	StateShape() []byte

	// Losses describes what this version has dropped of the stored state that it has loaded.
	Losses(stored []byte) []string
	// RollbackLosses describes what would not survive a rollback to the version that has stored a state.
	RollbackLosses(stored []byte) ([]string, error)
	// EventLosses describes what the game would drop of an answer, an arrival, an outcome or a grant.
	EventLosses(event any) []string
	// SaveLosses describes what it would drop of a save. checked is false if it has not shown the type of its saves.
	SaveLosses(save []byte) (lines []string, checked bool, err error)
	// SaveType returns the type of structs.PlayerSave, or nil.
	SaveType() reflect.Type
	// SaveLacks returns the fields of another game's SaveType for which this game's has no place.
	SaveLacks(other reflect.Type) []string
	// CheckSavePlace returns an error if the structs of structs.PlayerSave are where changes to them would be lost. No
	// node or test may run such a game, but its recordings can be replayed.
	CheckSavePlace() error
	// FirstSave returns the save of a new player, or nil.
	FirstSave() []byte
}

// An Observer is told what happens within a Step.
type Observer interface {
	// Found reports a mistake, as often as it happens.
	Found(f finding.Finding)
	// Succeeded follows the handler of a command that has returned no error.
	Succeeded(command string)
	// Saw reports a call of structs.Saw for an element that the player's client interpolates. pressed says whether
	// their input has any button down.
	Saw(player uint32, pressed bool)
	// BeforeRounding follows the last handler of a Step, and says whether the floats are to be rounded.
	BeforeRounding() bool
}

// Rounded is a float field with a scale.
type Rounded struct {
	Path   string // from the state, such as Match.Players[].X
	Symbol finding.Symbol
	Scale  float64 // steps per unit
}

// A Shape describes a type as JSON has it. Shapes and their keys are stored in games' test data.
type Shape struct {
	Name    string   `json:",omitempty"` // of a field
	SavedAs string   `json:",omitempty"` // its former name, from a save tag
	Kind    string   `json:",omitempty"` // as package reflect names it; "" if any value may occur
	Quoted  bool     `json:",omitempty"` // by the option "string" of its json tag
	Length  int      `json:",omitempty"` // of an array
	Fields  []*Shape `json:",omitempty"`
	Key     *Shape   `json:",omitempty"`
	Elem    *Shape   `json:",omitempty"`
}

// A Change is a difference between the stored types of two builds.
type Change struct {
	Kind   ChangeKind
	Name   string         // a field as Type.Field, or a key of Shapes
	Holder string         // what has the field: State, or a key of Shapes
	Symbol finding.Symbol // the nearest declaration that is left
	Tag    string         // for FieldRemoved: the key of the tag that keeps the name
	Detail string         // for another type: like "from int8 to int32"
}

// ChangeKind says what has become of a field or a handler.
type ChangeKind uint8

// The kinds of changes.
const (
	Added ChangeKind = iota
	FieldRemoved
	HandlerRemoved
	Widened  // to a type that holds all values of the old one
	Narrowed // to any other
)

// Holders of fields.
const (
	State       = "state"
	SavePrefix  = "save " // followed by the name of the type
	GrantPrefix = "grant "
)
