package gametest

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/internal/past"
)

// A Sim runs one match without a server, and acts as its [game.Host]. Create one with [New]. Methods such as Join,
// Input and Command queue something for the next tick, and [Sim.Step] runs that tick.
//
// The game sees what it would on a server, but the test stands in for the network and the server's schedule. So a Sim
// repeats no missing input, lets no held seat expire, delivers the events before a round's first tick as they were
// queued, and runs Step even if nobody has joined or the round has ended; but see [Sim.Closing].
//
// The exported fields are read-only, except where noted.
type Sim struct {
	Def   game.Def   // with defaults applied
	Setup game.Setup // the setup of the current round
	Match game.Match // the state of the current round

	Tick     uint32        // the last tick that ran
	Players  []game.Player // in ascending order of Number
	Rows     *game.Rows    // the rows after the last tick, sorted
	Result   []byte        // the last result passed to Tick.End or Tick.Finish, or nil
	Ended    bool          // the round has ended
	Messages int           // the number of calls of Tick.Send so far
	Sent     []Message     // the messages of the last tick
	Emitted  []Emitted     // the events passed to Tick.Emit so far
	Locked   bool          // the last value passed to Tick.Lock
	Finished bool          // Tick.Finish has ended the match
	Kicked   []uint32      // the players kicked in the running tick; Step removes them before it returns

	// Saves holds the players' saves, by player number. A test may set a save before the tick in which the player
	// joins.
	Saves map[uint32][]byte

	// LaterSaves may be set by a test of a rollback. It has the players whose saves a later version has written.
	LaterSaves map[uint32]bool

	// EarlierSaves may be set by a test of a release. It has the players whose saves an earlier version has written, so
	// that new fields get their defaults.
	EarlierSaves map[uint32]bool

	CalledOff bool // the game has called this round or the match off

	FinalScores map[uint32]int32 // the points passed to Tick.FinalScore in this round, by player number
	Absent      map[uint32]bool  // the numbers of the players whom Tick.SetAbsent has marked

	// Services holds fake services by name, and may be set by a test. Each Step first answers the pending calls to
	// them.
	Services map[string]Service

	// Calls holds the unanswered calls, oldest first. A call without a fake stays until Answer is called or it times
	// out. That includes the grants that the game has sent; see game.Call.Grant.
	Calls []Call

	// Logged holds all lines passed to Tick.Log, each as the message followed by key=value pairs.
	Logged []string

	// Transfers holds the pending transfers, oldest first, until Settle is called. A Cluster settles them
	// automatically.
	Transfers []game.Transfer

	// Clock gives the ticks their times, in a game with Def.Clock. It starts at DefaultTime; see Sim.SetTime.
	Clock game.Clock

	// BoardWrites holds all writes to leaderboards so far.
	BoardWrites []game.BoardWrite

	arrivals        []game.Arrival
	transferred     []game.TransferResult
	answers         []answer
	invocations     []game.Invocation
	called          int         // calls so far
	callNumbers     []int       // parallel to Calls
	transferNumbers []int       // parallel to Transfers: the calls before each
	writes          []game.Call // to boards, in this tick

	leavers   map[uint32]game.Player // whose leave is in the next or the running tick
	leaving   []uint32               // who have left, and wait for an answer
	travelers []uint32               // who arrive in the next tick, and connect after it
	stepping  bool                   // the game is running
	sameTick  bool                   // the next Step starts a round, in the tick that has ended the intermission
	closing   bool                   // the match was over before the running tick
	finale    finale
	seed      uint64 // of the match
	lineup    hosting.Lineup
	began     uint32 // the first tick of a round after the first

	causes  cause.Tracker
	before  []byte // the match before the running tick, in a game with saves
	unsaved error  // of a save that was too large in the last tick

	senderless []string // all cause.Tracker.Senderless so far
	warned     []string // see payloads.go

	yielded      []uint32      // the players whose seats have given their saves up; see yield.go
	absentYield  bool          // that is everybody who is not connected
	yieldedFault *cause.Notice // the first attempt to change such a save
	dropped      bool          // a game on rows has made one in the running tick

	rand    game.Rand
	lastID  uint32
	events  []game.Event
	seats   []seat // parallel to Players
	handed  game.Tick
	numbers uint32     // last player number given
	past    *past.Past // for Saw; nil if no kind has one
}

// A Message records a call of Tick.Send.
type Message struct {
	To   game.Channel
	Data []byte
}

// seat is what the loop would know of one player.
type seat struct {
	brain  game.Brain
	view   View
	inputs []game.Input // for the next tick
	spent  []game.Input // handed to the rules in this tick
	seq    uint32
	last   game.Input

	connects bool // after this tick, in which they arrive
}

// New returns a Sim with a new match of the game. If the setup's Hz, Seats or Static are unset, they are taken from
// def. New returns an error if def is invalid or def.New fails.
func New(def game.Def, setup game.Setup) (*Sim, error) {
	def = def.WithDefaults()
	if err := def.Validate(); err != nil {
		return nil, err
	}
	if setup.Hz == 0 {
		setup.Hz = def.Hz
	}
	if setup.Seats == 0 {
		setup.Seats = def.Seats
	}
	setup.Round = max(setup.Round, 1)
	if setup.Static == nil && def.Static != nil {
		setup.Static = def.Static(setup)
	}
	m, err := def.New(setup)
	if err != nil {
		return nil, fmt.Errorf("new match: %w", err)
	}
	s := &Sim{Def: def, Setup: setup, Match: m, Rows: game.NewRows(def.Kinds), rand: *game.NewRand(setup.Seed)}
	if def.LargePayloads {
		s.Rows.AllowLargeTexts()
	}
	s.SetTime(DefaultTime)
	s.past = past.New(def, setup.Hz, min(def.Every, setup.Hz))
	s.seed = setup.Seed
	return s, nil
}

// Join adds an online player and returns their number. It ignores p.Number and p.Online, and does not enforce the
// number of seats or a lock.
func (s *Sim) Join(p game.Player) uint32 {
	s.numbers++
	p.Number, p.Online = s.numbers, true
	s.Players = append(s.Players, p)
	s.seats = append(s.seats, seat{})
	s.event(game.EventJoin, p.Number, nil)
	return p.Number
}

// Bots adds n bots without a team, as [Sim.Bot] does, and returns the number of the first.
func (s *Sim) Bots(n, skill int) uint32 {
	first := s.numbers + 1
	for range n {
		s.Bot(skill, 0)
	}
	return first
}

// Bot adds a bot with a skill from 0 to 100 and a team, or 0 for none, and returns its player number. It panics if the
// game has no Def.Brain.
func (s *Sim) Bot(skill int, team uint32) uint32 {
	number := s.Join(game.Player{Name: fmt.Sprintf("bot %d", s.numbers+1), Bot: true, Team: team})
	s.Drive(number, s.Def.Brain(game.BrainSetup{
		Seed: s.Setup.Seed<<16 ^ uint64(number), Hz: s.Setup.Hz, Static: s.Setup.Static, Skill: skill,
	}))
	return number
}

// Drive makes b control a player whenever [Sim.Think] is called. A nil b removes the player's brain.
func (s *Sim) Drive(player uint32, b game.Brain) {
	if i := s.index(player); i >= 0 {
		s.seats[i].brain = b
		s.seats[i].view = View{sim: s, player: player}
	}
}

// remove takes a player's seat at once.
func (s *Sim) remove(player uint32) {
	if i := s.index(player); i >= 0 {
		if s.leavers == nil {
			s.leavers = map[uint32]game.Player{}
		}
		s.leavers[player] = s.Players[i]
		s.Players = slices.Delete(s.Players, i, i+1)
		s.seats = slices.Delete(s.seats, i, i+1)
		s.event(game.EventLeave, player, nil)
	}
}

// Drop disconnects a player, who keeps their seat.
func (s *Sim) Drop(player uint32) { s.setOnline(player, false, game.EventDrop) }

// Return reconnects a disconnected player.
func (s *Sim) Return(player uint32) { s.setOnline(player, true, game.EventReturn) }

// Reload simulates a page reload: the player is disconnected if they were online, and returns with a new client.
func (s *Sim) Reload(player uint32) {
	s.Drop(player)
	if i := s.index(player); i >= 0 {
		s.Players[i].Online = true
		s.event(game.EventReturn, player, []byte("reload"))
	}
}

// Rename changes a player's name, as when they enter again with another one. As on a server, it does nothing for a
// spectator, or in a game without Def.Renames.
func (s *Sim) Rename(player uint32, name string) {
	if i := s.index(player); i >= 0 && s.Def.Renames && !s.Players[i].Spectator && s.Players[i].Name != name {
		s.Players[i].Name = name
		s.event(game.EventRename, player, nil)
	}
}

func (s *Sim) setOnline(player uint32, on bool, kind game.EventKind) {
	if i := s.index(player); i >= 0 && s.Players[i].Online != on {
		s.Players[i].Online = on
		s.event(kind, player, nil)
	}
}

// Command queues a player's command for the next tick. It does not copy data. For a game built with package structs,
// data is the command's name, a space, and the argument as JSON. A command that is too long for clients to send causes
// a warning.
func (s *Sim) Command(player uint32, data []byte) {
	s.checkCommand(data)
	s.event(game.EventCommand, player, data)
}

// Admin queues a [game.EventAdmin] for the next tick.
func (s *Sim) Admin(data []byte) { s.event(game.EventAdmin, 0, data) }

// Input queues a player's input sample for the next tick, and assigns its Seq. If in.Seen is zero or in the future, it
// is set to the last tick. One that is too old is clamped as on a server. Any other stands, whereas a server follows a
// client's claims only gradually. Only the newest [game.MaxInputsTick] samples are kept.
func (s *Sim) Input(player uint32, in game.Input) {
	i := s.index(player)
	if i < 0 {
		return
	}
	seat := &s.seats[i]
	seat.seq++
	in.Seq = seat.seq
	if in.Seen == 0 || in.Seen > s.Tick { // else the test says what was on the player's screen
		in.Seen = s.Tick
	}
	oldest := uint32(game.MaxLateness * s.Setup.Hz / 1000)
	if s.past != nil {
		oldest = max(oldest, past.Ticks(s.Def, s.Setup.Hz))
	}
	in.Seen = max(in.Seen, s.Tick-min(s.Tick, oldest))
	if len(seat.inputs) == game.MaxInputsTick {
		seat.inputs = append(seat.inputs[:0], seat.inputs[1:]...)
	}
	if !s.Def.ExtraAxes {
		clear(in.Extra[:])
	}
	seat.inputs, seat.last = append(seat.inputs, in), in
}

func (s *Sim) event(kind game.EventKind, player uint32, data []byte) {
	s.events = append(s.events, game.Event{Kind: kind, Player: player, Data: data})
	s.noteEvent(kind, s.Leaver(player), s.Tick+1)
}

// Think queues the input and commands of all online players who have a brain. It is separate from [Sim.Step] so that
// benchmarks can time the two individually.
func (s *Sim) Think() {
	for i := range s.seats {
		if b := s.seats[i].brain; b != nil && s.Players[i].Online {
			s.Input(s.Players[i].Number, b.Think(&s.seats[i].view, s.Players[i].Number))
			if c, ok := b.(game.Commander); ok {
				for _, data := range c.Commands(&s.seats[i].view, s.Players[i].Number) {
					s.Command(s.Players[i].Number, data)
				}
			}
		}
	}
}

// Step runs one tick and updates Rows. It does not recover from a panic in the game. As on a server, an event of a
// game on package structs does not happen if its save cannot be written; Logged says why.
func (s *Sim) Step() {
	s.beginTick()
	s.step()
	s.connectTravelers()
}

// beginTick takes the input and the answers of the next tick.
func (s *Sim) beginTick() {
	if !s.sameTick {
		s.finishLeaves()
	}
	s.Tick++
	s.lineup.Expire(s.Tick, s.Setup.Hz)
	s.Sent = s.Sent[:0]
	for i := range s.seats {
		if seat := &s.seats[i]; !s.sameTick || len(seat.inputs) > 0 {
			seat.spent, seat.inputs = seat.inputs, seat.spent[:0]
		}
	}
	if !s.sameTick {
		s.writes = s.writes[:0]
		s.answerCalls()
		s.forgetLeavers()
	}
	s.sameTick = false
	s.seatTravelers()
	s.yieldAbsent()
}

// forgetLeavers keeps only those whose leave the game has yet to get.
func (s *Sim) forgetLeavers() {
	for number := range s.leavers {
		if !s.leaves(number) {
			delete(s.leavers, number)
		}
	}
}

func (s *Sim) leaves(player uint32) bool {
	return slices.ContainsFunc(s.events, func(e game.Event) bool {
		return e.Kind == game.EventLeave && e.Player == player
	})
}

// stepGame calls the game's Step.
func (s *Sim) stepGame(declined []cause.SaveFault) {
	s.handed = game.Tick{
		N: s.Tick, Rand: &s.rand, Players: s.Players, Events: s.events, Host: s, Clock: s.gameClock(),
		Answers: s.takeAnswers(), Invocations: s.invocations, Arrivals: s.arrivals, Transferred: s.transferred,
		Intermission: s.Ended && (s.Def.Intermission || s.finale.on || len(s.transferred)+len(s.arrivals) > 0),
	}
	s.invocations, s.arrivals, s.transferred = nil, nil, nil
	s.stepping, s.closing = true, s.over()
	s.trackEvents(declined)
	s.Match.Step(&s.handed)
	for _, n := range s.causes.Notices {
		s.logNotice(n)
	}
	s.noteSenderless()
}

// step runs the game once.
func (s *Sim) step() {
	if s.finale.on {
		s.drain()
	} else {
		s.stepSaved()
		s.deferEnd()
	}
	s.stepping, s.events = false, s.events[:0]
	for _, number := range s.Kicked {
		s.noteDisconnect(s.Leaver(number), game.StatusKicked, s.Tick)
		s.remove(number)
		if p := s.leavers[number]; !s.sameTick && (p.Bot || p.Spectator || !s.Def.Saves) {
			delete(s.leavers, number) // a server keeps a kicked player for the next tick only to store their save
		}
	}
	s.Kicked = s.Kicked[:0]
	s.Collect()
	s.checkTexts()
	if s.past != nil {
		s.past.Keep(s.Tick, s.Rows)
	}
}

// Collect rebuilds Rows from the match's current state.
func (s *Sim) Collect() {
	s.Rows.Reset()
	s.Match.Rows(s.Rows)
	s.Rows.Sort()
}

// Run calls [Sim.Think] and [Sim.Step] n times, or until the round ends. A match that is closing first gets the
// answers of its fakes.
func (s *Sim) Run(n int) {
	for ; n > 0 && (!s.Ended || s.expectsAnswer()); n-- {
		s.Think()
		s.Step()
	}
}

// Player returns a pointer to the element of Players with the given number, or nil.
func (s *Sim) Player(number uint32) *game.Player {
	if i := s.index(number); i >= 0 {
		return &s.Players[i]
	}
	return nil
}

func (s *Sim) index(number uint32) int {
	i, ok := slices.BinarySearchFunc(s.Players, number, func(p game.Player, n uint32) int { return int(p.Number) - int(n) })
	if !ok {
		return -1
	}
	return i
}

// Pending returns the input samples that are queued for a player. The slice is valid until the next Step.
func (s *Sim) Pending(player uint32) []game.Input {
	if i := s.index(player); i >= 0 {
		return s.seats[i].inputs
	}
	return nil
}

// axes returns how many axes the game's input has.
func (s *Sim) axes() int {
	if s.Def.ExtraAxes {
		return game.MaxAxes
	}
	return game.NumAxes
}
