// Package dynamic is the seam between package structs and a front end whose types are made at run time, and whose
// handlers run outside of Go. The state is still a Go value, so all that structs does with it stays as it is.
package dynamic

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// Rules is structs.Rules without generic types. T is *structs.Tick, and B is *structs.Bot.
type Rules[T, B any] struct {
	Def        game.Def
	State      reflect.Type
	Handlers   []Handler
	Messages   []any
	Reveal     []any
	Result     any
	InputDelay int

	// NewScript is called for each match. tick is valid while a handler with a tick runs.
	NewScript func(state unsafe.Pointer, tick T, host Host) Script

	// Bot is structs.Rules.Bot, or nil.
	Bot func(view unsafe.Pointer, b B)
}

// A Role says when a handler runs. Most are named after a field of structs.Rules, or a function that makes a handler.
type Role string

// The roles, with the fields of a Call that each gets, and its result.
const (
	Settings     Role = "settings"     // Argument; may refuse
	Start        Role = "start"        // Subject is a game.Setup; may refuse
	Loaded       Role = "loaded"       //
	Door         Role = "door"         // Subject is a game.Visitor, and Argument their options, if any; may refuse
	Join         Role = "join"         // Subject is a game.Player, and Argument likewise
	Joined       Role = "joined"       // likewise
	Renamed      Role = "renamed"      // Subject is a game.Player
	Options      Role = "options"      // is never run; see Handler.Defaults
	Listing      Role = "listing"      // a []byte of JSON
	Leave        Role = "leave"        // Number
	Command      Role = "command"      // Number, Argument; may refuse; a Reply, or the request for its Service
	Method       Role = "handle"       // Argument; may refuse; a Reply
	Timer        Role = "timer"        // Argument
	Answer       Role = "answer"       // Argument, and Reply or Err; may refuse
	Outcome      Role = "outcome"      // Argument; Subject is a game.TransferResult
	Arrival      Role = "arrival"      // Argument; Subject is a game.Arrival
	Receive      Role = "receive"      // Number, Argument; may refuse
	GrantOutcome Role = "grantOutcome" // Argument and Err; Subject is the recipient's id
	Published    Role = "published"    // Argument; Subject is the key
	Topics       Role = "topics"       // a []game.TopicKey
	Migration    Role = "migration"    // Subject is a game.Migration
	Input        Role = "input"        // Number, Argument
	Step         Role = "step"         //
	Postpone     Role = "postpone"     // Number
	NextDeadline Role = "nextDeadline" // a uint32
	Scores       Role = "scores"       // a []game.Score
	Bots         Role = "bots"         // a uint32
	Viewpoint    Role = "viewpoint"    // Subject is a Viewer; a game.Viewpoint
	Sees         Role = "sees"         // see Script.Sees
	PlayerSave   Role = "playerSave"   // is never run; see Handler.NewLocator
)

// A Handler describes one function of a game.
type Handler struct {
	Role     Role
	Name     string       // of a command, a method, a transfer, a grant, a topic, Sees, or the service of an Answer
	Argument reflect.Type // nil if the role has none; for Sees and PlayerSave, the struct
	Reply    reflect.Type // of a Command, a Method or an Answer; may be nil
	File     string       // that declares it; may be empty
	Line     int

	Spectators, DuringPause bool     // of a Command
	Service                 *Service // that a Command leaves its reply to, or nil
	Version                 uint32   // of a Migration

	HoldsJSON bool // the Argument is as a field with JSONTag

	Choose Chooser // for the Argument, or for the Reply of an Answer

	Defaults unsafe.Pointer                      // of Settings and Options; an Argument that is never changed
	Check    func(argument unsafe.Pointer) error // of Options: whether it has the type that the game has declared

	// Of PlayerSave: NewLocator is called for each match. Convert is structs.SaveConverter, or nil.
	NewLocator func() Locator
	Convert    func(save unsafe.Pointer)
}

// JSONTag is the key of a tag that marks a field whose strings have the texts of JSON values.
const JSONTag = "holdsjson"

// A Locator returns a player's save within a value, or nil. It belongs to one goroutine.
type Locator func(value unsafe.Pointer, player uint32) unsafe.Pointer

// Service is a structs.Service.
type Service struct {
	Name     string
	Timeout  float64
	ReadOnly bool
	Request  reflect.Type
	Choose   Chooser // for its reply
}

// A Chooser corrects the JSON of a random value, which has its Go type, so that it has the type that the game has
// declared. It may be nil.
type Chooser func(json []byte, r *game.Rand) []byte

// A Call has the arguments of a handler. They are not used after Script.Run.
type Call struct {
	Number          uint32 // a player, or ticks
	Argument, Reply unsafe.Pointer
	Subject         any
	Err             error
}

// A Viewer has the arguments of game.Def.Viewpoint.
type Viewer struct {
	game.Player
	Granted game.Viewpoint
}

// Malformed is the refusal of an argument that has its Go type, but not the type that the game has declared.
type Malformed struct{ Cause error }

func (e Malformed) Error() string { return e.Cause.Error() }

// A Script runs the handlers of one match, on a copy of its state. Its methods panic as the handlers would. It belongs
// to the match's goroutine.
//
// Between Begin and End, the copy outlasts a handler, and the state in Go may be stale. At other times, Run leaves it
// up to date. A game can tell where its copy ends, since two references to one object then become two objects. So
// Settle must be called at the same points on every node, whereas Sync may be called anywhere.
type Script interface {
	// Run runs a handler, by its index in Rules.Handlers. It may only queue one with the role Input. The result is a
	// pointer, or nil.
	Run(handler int, c Call) (result any, refusal error)

	// Sees reports whether a player sees an element of the state. players has all who may be asked about.
	Sees(handler int, players []uint32, player uint32, element unsafe.Pointer) bool

	Begin()   // a Step begins
	Sync()    // runs the queued handlers, and brings the state in Go up to date
	Settle()  // does the same and ends the copy, before Go writes to the state
	End()     // discards the copy, after Settle or a panic
	Changed() // Go has replaced the state

	// Waited returns for how long the match has waited for its turn since the last call. That is no cost of the game.
	Waited() (nanoseconds int64)
	// DoorTime returns the CPU time of the Door handler since the last call. It leaves out runs that were stopped.
	DoorTime() (nanoseconds int64)
}

// A Failure is the value with which a Script panics for a mistake in the game.
type Failure struct {
	Text string
	At   string // positions in the game's source, innermost first; may be empty

	// Runaway says that a handler was stopped for its time or its memory. It is too expensive to run again.
	Runaway bool
}

// Scripted tells package sandbox that the stack of Go says nothing about the cause.
func (*Failure) Scripted() {}

func (f *Failure) Error() string {
	if f.At == "" {
		return f.Text
	}
	return f.Text + " at " + f.At
}

// Host is what a Script needs of its match, besides the tick.
type Host interface {
	// During makes the queued input of a player the event in progress. With player 0, no event is. If restore is not
	// called, a panic is blamed accordingly.
	During(player uint32) (restore func())

	// Misfit reports a value that is not kept as a handler has had it.
	Misfit(problem string)

	// SetTimerEvent replaces the event of a timer by another of its type, if that timer is still running.
	SetTimerEvent(id uint32, event any)

	// SaveRemoved reports that a player's element has left the state, with its last save. The host keeps that memory.
	SaveRemoved(player uint32, save unsafe.Pointer)
	// SaveAdded reports that a player has a new element, in which their stored save belongs.
	SaveAdded(player uint32)

	// Rewind is structs.Saw for the element at an address, which it changes.
	Rewind(t reflect.Type, player uint32, element unsafe.Pointer)
	// RewindReadsState reports whether the state in Go must be up to date for the next Rewind.
	RewindReadsState(player uint32) bool
}

// NameField is the first field of a struct that is made at run time. It gives that type a name.
func NameField(name string) reflect.StructField {
	return reflect.StructField{
		Name: "_", PkgPath: "dynamic", Type: reflect.TypeFor[struct{}](),
		Tag: reflect.StructTag(namePrefix + name + `"`),
	}
}

const namePrefix = `type:"`

// NameOf is reflect.Type.Name, also for a struct that begins with a NameField.
func NameOf(t reflect.Type) string {
	if t.Name() != "" || t.Kind() != reflect.Struct || t.NumField() == 0 {
		return t.Name()
	}
	if f := t.Field(0); f.Name == "_" && f.PkgPath == "dynamic" {
		return string(f.Tag[len(namePrefix) : len(f.Tag)-1])
	}
	return ""
}

// IsEmpty reports whether a struct has no field but its NameField.
func IsEmpty(t reflect.Type) bool { return t.NumField() == 1 && NameOf(t) != t.Name() }
