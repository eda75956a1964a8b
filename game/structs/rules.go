package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// Rules defines a game whose state is the struct S. Every field except Def is optional. The functions are usually
// method expressions, such as (*Match).step. They are never called concurrently for the same state.
//
// In each tick, Join, Renamed, Leave and the command handlers run first, in the order of their events. The handlers of
// answers, transfers, methods, topics and timers follow, then Input for each player, and then Step. Finally, floats are
// rounded as their tags specify. All of these functions must be deterministic; see package game.
//
// Each round starts from a new state, except for the fields of S that have the tag round:"keep". A game with such a
// field, or with a command marked [Handler.DuringPause], also runs between its rounds, but without timers, Input and
// Step.
//
// If *S implements [game.Scorer], its scores are used for the admin API, leaderboards and ratings.
type Rules[S any] struct {
	// Def holds the game's name, version, tick rate and other properties. Kinds and New must be nil.
	Def game.Def

	// Settings applies the match's settings before Start; see [Settings].
	Settings SettingsHandler[S]

	// Start initializes the state for a round. It receives the zero state, apart from what Settings has set and the
	// fields kept from the previous round. Start also runs before a saved state is loaded, and in each predicting
	// client, where the seed differs. In those two cases no fields are kept. Loading overwrites the saved fields that
	// Start has set, also with the values of an earlier version; see Loaded.
	Start func(s *S, setup game.Setup) error

	// Loaded brings a saved state up to date, for example with this version's map or prices. It runs before everything
	// else after a load. Nodes load states at any time, and standbys at different ticks, so Loaded must not change a
	// state that is already up to date. With Def.Exact, gametest.Check verifies that. See also [Migration].
	Loaded func(s *S)

	// Options declares what players may bring with their request for a seat; see [Options].
	Options OptionsHandler[S]

	// Listing returns a struct or a map that the list of public rooms shows to anybody, such as the map and the phase;
	// see game.Def.Listing. It is encoded as a result is. It must not change s.
	Listing func(s *S) any

	// Door decides who gets a seat or may watch; see game.Def.Door. It must not change s.
	Door func(s *S, v game.Visitor) error

	// Join is called when a player takes a seat, and for everybody at the start of a round. Spectators do not join.
	Join func(s *S, t *Tick, p game.Player)

	// Joined is called right after Join, once the player's stored save has replaced the struct of [PlayerSave]. Use it
	// for what depends on the save, such as a daily bonus. It is not called for a player whose save does not fit.
	Joined func(s *S, t *Tick, p game.Player)

	// Renamed is called when a player who has joined changes their name; see game.Def.Renames. p has the new name. A
	// game that copies names into its state needs it.
	Renamed func(s *S, t *Tick, p game.Player)

	// Leave is called when a player who has joined leaves the match. It is not called for a lost connection while the
	// seat is held; see game.Player.Online and Tick.Events.
	Leave func(s *S, t *Tick, player uint32)

	// Commands lists the commands that players can send; see [Command], [Request] and [Await].
	Commands []Handler[S]

	// Handlers lists all other handlers: [Answer] for services, [Timer] for timers, [Handle] for methods, [Outcome] and
	// [Arrival] for transfers, [Receive] and [GrantOutcome] for grants, [Published] for topics, [PlayerSave] for saves,
	// [Sees] for visibility, and [Migration] for a new version.
	Handlers []Handler[S]

	// Topics returns what the match hears: up to [game.MaxHeard] keys of topics that have a [Published] handler. The
	// server asks after a load, after each tick with events, and once a second. It must not change s.
	Topics func(s *S) []game.TopicKey

	// Input applies each player's input; see [Input].
	Input InputHandler[S]

	// Step advances the state by one tick.
	Step func(s *S, t *Tick)

	// NextDeadline lets matches sleep while no player is connected; see [game.Sleeper]. It returns the first tick
	// at which Step would change the state without any event or input, or 0 if there is none. It can ignore timers. A
	// game with neither Input nor Step sleeps without it, if it has timers or holds seats for over ten minutes.
	NextDeadline func(s *S) uint32

	// Postpone moves the deadlines that the state holds as values of Tick.N, while an operator has paused the match;
	// see [game.Postponer]. The timers of Tick.After stand still without it.
	Postpone func(s *S, ticks uint32)

	// Messages holds one value of each named type that the game passes to Tick.Send. Clients identify a message by the
	// name of its type in lower camel case.
	Messages []any

	// Result is a value of the type that the game passes to Tick.End and Tick.Finish. It is used to generate the
	// clients' types.
	Result any

	// Look sets the players' viewpoints for lists tagged near or predict=N, by calling from for each. By default, a
	// player's viewpoint is the shown element that has a position and their number in its player field. Of several, one
	// in a near list counts, or else the first in the state. For near, player 0 sets the viewpoint of everybody who has
	// none, such as spectators. Look must not change s.
	Look func(s *S, from func(player uint32, x, y float64))

	// Viewpoint decides whose view a player or spectator is sent, such as a teammate's while they are dead. Return
	// granted to leave it as it is; see game.Def.Viewpoint. It must not change s.
	Viewpoint func(s *S, p game.Player, granted game.Viewpoint) game.Viewpoint

	// Reveal holds one value of each struct type whose own and team fields the overview shows; see game.Def.Overview.
	// The types are S, or the elements of shown slices, arrays, maps and pointers.
	Reveal []any

	// Bot controls a bot. It is called once per state frame, with the part of the state that the bot's player receives.
	// If it is nil, bots send random input.
	Bot func(view *S, b *Bot)

	// Bots returns how many bots the server should keep in the match; see game.Def.Bots. It must not change s.
	// Setting it also makes the bots of --bots give their seats to people.
	Bots func(s *S) int

	// InputDelay is the time in ms, up to 200, after which a predicting client shows the effect of its player's input.
	// It predicts that much less far, which makes corrections smaller. The delay is rounded to whole ticks, and is never
	// more than a round trip and a tick. The default is none.
	InputDelay int
}

// Game returns the definition of the game. If the structs, tags or handlers are invalid, the definition's Err field
// names the problem and how to fix it. Servers and package gametest refuse such a definition.
func (r Rules[S]) Game() game.Def {
	u := &rules{
		Def: r.Def, Settings: r.Settings.settingsCallback, Input: r.Input.inputCallback, InputDelay: r.InputDelay,
		state: reflect.TypeFor[S](), extrasOffset: unsafe.Offsetof(world[S]{}.extras),
		newWorld: func() (any, unsafe.Pointer, *extras) {
			w := new(world[S])
			return &w.state, unsafe.Pointer(w), &w.extras
		},
	}
	if f := r.Start; f != nil {
		u.Start = func(s unsafe.Pointer, setup game.Setup) error { return f((*S)(s), setup) }
	}
	if f := r.Step; f != nil {
		u.Step = func(s unsafe.Pointer, t *Tick) { f((*S)(s), t) }
	}
	if f := r.Look; f != nil {
		u.Look = func(s unsafe.Pointer, from func(uint32, float64, float64)) { f((*S)(s), from) }
	}
	if inBrowser { // prediction uses nothing else
		return u.game()
	}
	u.Messages, u.Result, u.Reveal = r.Messages, r.Result, r.Reveal
	for i := range r.Commands {
		u.Commands = append(u.Commands, r.Commands[i].callback)
	}
	for i := range r.Handlers {
		u.Handlers = append(u.Handlers, r.Handlers[i].callback)
	}
	u.Options = r.Options.optionsCallback
	if f := r.Listing; f != nil {
		u.Listing = func(s unsafe.Pointer) any { return f((*S)(s)) }
	}
	if f := r.Loaded; f != nil {
		u.Loaded = func(s unsafe.Pointer) { f((*S)(s)) }
	}
	if f := r.Topics; f != nil {
		u.Topics = func(s unsafe.Pointer) []game.TopicKey { return f((*S)(s)) }
	}
	if f := r.Door; f != nil {
		u.Door = func(s unsafe.Pointer, v game.Visitor) error { return f((*S)(s), v) }
	}
	if f := r.Join; f != nil {
		u.Join = func(s unsafe.Pointer, t *Tick, p game.Player) { f((*S)(s), t, p) }
	}
	if f := r.Joined; f != nil {
		u.Joined = func(s unsafe.Pointer, t *Tick, p game.Player) { f((*S)(s), t, p) }
	}
	if f := r.Renamed; f != nil {
		u.Renamed = func(s unsafe.Pointer, t *Tick, p game.Player) { f((*S)(s), t, p) }
	}
	if f := r.Leave; f != nil {
		u.Leave = func(s unsafe.Pointer, t *Tick, player uint32) { f((*S)(s), t, player) }
	}
	if f := r.NextDeadline; f != nil {
		u.NextDeadline = func(s unsafe.Pointer) uint32 { return f((*S)(s)) }
	}
	if f := r.Postpone; f != nil {
		u.Postpone = func(s unsafe.Pointer, ticks uint32) { f((*S)(s), ticks) }
	}
	if f := r.Bots; f != nil {
		u.Def.Bots = func(m game.Match) int { return f(State[S](m)) }
	}
	if f := r.Viewpoint; f != nil {
		u.Def.Viewpoint = func(m game.Match, p game.Player, granted game.Viewpoint) game.Viewpoint {
			return f(State[S](m), p, granted)
		}
	}
	if f := r.Bot; f != nil {
		u.Bot = func(view unsafe.Pointer, b *Bot) { f((*S)(view), b) }
	}
	return u.game()
}

// world is what a match saves. The state comes first, so a pointer to one is a pointer to the other.
type world[S any] struct {
	state  S
	extras extras
}

// State returns a pointer to the state of m, or nil if m is not a match of a game built by Rules[S]. It is meant for
// tests, which pass it the Match field of a gametest.Sim.
//
// The pointer is valid for the whole round. Pointers, maps and slices that a test has taken from the state are valid
// only until a tick is undone, as for a refusal that has changed something: read them again after each Step.
func State[S any](m game.Match) *S {
	if own := matchOf(m); own != nil {
		s, _ := own.typed.(*S)
		return s
	}
	return nil
}
