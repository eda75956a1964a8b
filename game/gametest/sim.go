package gametest

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/internal/past"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

// A Sim runs one match without a server, and acts as its [game.Host]. Create one with [New]. Methods such as Join,
// Input and Command queue something for the next tick, and [Sim.Step] runs that tick.
//
// A Sim runs the server's own code, and the test stands in for the network, the schedule and the store. So a Sim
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

	// Logged holds all lines passed to Tick.Log, each as the message followed by key=value pairs. It also has what a
	// server would log about the game's mistakes, such as a call that is refused.
	Logged []string

	// Transfers holds the pending transfers, oldest first, until Settle is called. A Cluster settles them
	// automatically.
	Transfers []game.Transfer

	// Clock gives the ticks their times, in a game with Def.Clock. It starts at DefaultTime; see Sim.SetTime.
	Clock game.Clock

	// BoardWrites holds all writes to leaderboards so far.
	BoardWrites []game.BoardWrite

	// Published holds all publications of the game so far; see structs.Topic.
	Published []game.Publication

	harness *loop.Harness
	host    hosting.Host // of the harness

	// The network.
	seats    map[uint32]*seat // of those who have had a brain or input
	inputs   []journal.Inputs // of the running tick
	sameTick bool             // the next Step starts a round, in the tick that has ended the intermission

	// The node.
	calls, transfers []loop.Call         // parallel to Calls and Transfers
	answered         bool                // the next tick has an answer
	grants           uint64              // delivered so far
	store            func(player uint32) // is told of each change of Saves
	final            bool                // the match has ended with open calls to its services

	carry            func(p game.Publication) // is told of each; may be nil
	earlierPublished int                      // how many of Published are from before the last tick

	// The running tick.
	stepping     bool
	intermission bool  // as the game was told
	late         bool  // the match has stopped waiting for its services
	undo         noted // as it was before
	writes       []write
	invoked      error // as the game has returned it for the last invocation

	// For Check.
	seed         uint64        // of the match
	unsaved      error         // of a save that was too large in the last tick
	yieldedFault *cause.Notice // of the last attempt to change a save that its seat has given up
	senderless   []string      // see senders.go
	warned       []string      // see payloads.go
	tooLong      []string      // the fields whose strings have been that in the last tick
}

// A Message records a call of Tick.Send.
type Message struct {
	To   game.Channel
	Data []byte
}

// seat is a player's client.
type seat struct {
	brain  game.Brain
	view   View
	inputs []game.Input // for the next tick
	spent  []game.Input // handed to the rules in this tick
	seq    uint32
}

// seat returns the client of a player, or nil.
func (s *Sim) seat(player uint32) *seat {
	if s.Player(player) == nil {
		return nil
	}
	if s.seats[player] == nil {
		s.seats[player] = &seat{view: View{sim: s, player: player}}
	}
	return s.seats[player]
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
	if typed, ok := structs.Inspect(m); ok {
		if err := typed.CheckSavePlace(); err != nil {
			return nil, fmt.Errorf("game %s: %w", def.Name, err)
		}
	}
	s := &Sim{Def: def, Setup: setup, Match: m, Rows: game.NewRows(def.Kinds), seats: map[uint32]*seat{}, seed: setup.Seed}
	if s.harness, err = loop.NewHarness(&s.Def, setup, logic{s}); err != nil {
		return nil, err
	}
	s.host, s.store = s.harness.Host(), func(uint32) {}
	s.harness.LimitTexts(s.Rows)
	s.SetTime(DefaultTime)
	return s, nil
}

// Join adds an online player and returns their number. It ignores p.Number and p.Online, and does not enforce the
// number of seats or a lock.
func (s *Sim) Join(p game.Player) uint32 { return s.join(p, "") }

func (s *Sim) join(p game.Player, options string) uint32 {
	p.Number, p.Online = s.nextNumber(), true
	s.Players = append(s.Players, p)
	s.harness.Join(p, options)
	return p.Number
}

func (s *Sim) nextNumber() uint32 { return s.harness.LastNumber() + 1 }

// Bots adds n bots without a team, as [Sim.Bot] does, and returns the number of the first.
func (s *Sim) Bots(n, skill int) uint32 {
	first := s.nextNumber()
	for range n {
		s.Bot(skill, 0)
	}
	return first
}

// Bot adds a bot with a skill from 0 to 100 and a team, or 0 for none, and returns its player number. It panics if the
// game has no Def.Brain.
func (s *Sim) Bot(skill int, team uint32) uint32 {
	number := s.Join(game.Player{Name: fmt.Sprintf("bot %d", s.nextNumber()), Bot: true, Team: team})
	s.Drive(number, s.Def.Brain(game.BrainSetup{
		Seed: s.Setup.Seed<<16 ^ uint64(number), Hz: s.Setup.Hz, Static: s.Setup.Static, Skill: skill,
	}))
	return number
}

// Drive makes b control a player whenever [Sim.Think] is called. A nil b removes the player's brain.
func (s *Sim) Drive(player uint32, b game.Brain) {
	if seat := s.seat(player); seat != nil {
		seat.brain = b
	}
}

// Expect adds players to the lineup, as a queue does. Of each it reads ID, which must be unique, Name, Team, Party,
// Role and Bot. After the first tick they are replacements. Let them come with [Sim.Join], with the same ID and Team.
func (s *Sim) Expect(players ...game.Entry) {
	for _, e := range players {
		s.edited().Expect(e)
	}
}

// Leave removes a player from the match. As on a server, a player whose command waits for a service, or may be about
// to, is only disconnected at first. They leave in the tick after the answer, or at the limit of [game.Awaiter].
func (s *Sim) Leave(player uint32) {
	s.edited().Leave(player)
	s.showPlayers()
}

// remove takes a player's seat at once.
func (s *Sim) remove(player uint32) {
	s.edited().Remove(player)
	s.showPlayers()
}

// Drop disconnects a player, who keeps their seat.
func (s *Sim) Drop(player uint32) {
	s.edited().Drop(player)
	s.showPlayers()
}

// Return reconnects a disconnected player.
func (s *Sim) Return(player uint32) {
	s.edited().Return(player, false)
	s.showPlayers()
}

// Reload simulates a page reload: the player is disconnected if they were online, and returns with a new client.
func (s *Sim) Reload(player uint32) {
	s.edited().Return(player, true)
	s.showPlayers()
}

// Rename changes a player's name, as when they enter again with another one. As on a server, it does nothing for a
// spectator, or in a game without Def.Renames.
func (s *Sim) Rename(player uint32, name string) {
	s.edited().Rename(player, name)
	s.showPlayers()
}

// Command queues a player's command for the next tick. It does not copy data. For a game built with package structs,
// data is the command's name, a space, and the argument as JSON. A command that is too long for clients to send causes
// a warning. A command of a player who is not in the match is dropped.
func (s *Sim) Command(player uint32, data []byte) {
	s.checkCommand(data)
	s.harness.Command(player, data)
}

// Admin queues a [game.EventAdmin] for the next tick.
func (s *Sim) Admin(data []byte) { s.harness.Admin(data) }

// Input queues a player's input sample for the next tick, and assigns its Seq. If in.Seen is zero or in the future, it
// is set to the last tick. One that is too old is clamped as on a server. Any other stands, whereas a server follows a
// client's claims only gradually. Only the newest [game.MaxInputsTick] samples are kept.
func (s *Sim) Input(player uint32, in game.Input) {
	seat := s.seat(player)
	if seat == nil {
		return
	}
	seat.seq++
	in.Seq = seat.seq
	if in.Seen == 0 || in.Seen > s.Tick { // else the test says what was on the player's screen
		in.Seen = s.Tick
	}
	oldest := uint32(game.MaxLateness * s.Setup.Hz / 1000)
	if s.Def.Remembers() {
		oldest = max(oldest, past.Ticks(s.Def, s.Setup.Hz))
	}
	in.Seen = max(in.Seen, s.Tick-min(s.Tick, oldest))
	if len(seat.inputs) == game.MaxInputsTick {
		seat.inputs = append(seat.inputs[:0], seat.inputs[1:]...)
	}
	if !s.Def.ExtraAxes {
		clear(in.Extra[:])
	}
	seat.inputs = append(seat.inputs, in)
}

// Think queues the input and commands of all online players who have a brain. It is separate from [Sim.Step] so that
// benchmarks can time the two individually.
func (s *Sim) Think() {
	for i := range s.Players {
		p := &s.Players[i]
		seat := s.seats[p.Number]
		if seat == nil || seat.brain == nil || !p.Online {
			continue
		}
		s.Input(p.Number, seat.brain.Think(&seat.view, p.Number))
		if c, ok := seat.brain.(game.Commander); ok {
			for _, data := range c.Commands(&seat.view, p.Number) {
				s.Command(p.Number, data)
			}
		}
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
	i, ok := slices.BinarySearchFunc(s.Players, number, func(p game.Player, n uint32) int { return int(p.Number) - int(n) })
	if !ok {
		return nil
	}
	return &s.Players[i]
}

// Closing reports whether the match has ended with open calls to its services, and still waits for their answers. As on
// a server, it does so for up to 10 s, or longer for a purchase. After such an end, Step gives the game nothing but
// those answers, the outcomes of transfers and grants, and the players who come or go.
func (s *Sim) Closing() bool { return s.harness.Closing() }

// expectsAnswer reports whether the next tick of a closing match has an answer, without the test's help.
func (s *Sim) expectsAnswer() bool {
	faked := func(c Call) bool { return s.Services[c.Service] != nil }
	return s.Closing() && (s.answered || slices.ContainsFunc(s.Calls, faked))
}

// Scores returns the game's score table, or nil. Once the match is closing, that is the table with which it has ended.
func (s *Sim) Scores() []game.Score { return s.harness.Scores() }

// Pending returns the input samples that are queued for a player. The slice is valid until the next Step.
func (s *Sim) Pending(player uint32) []game.Input {
	if seat := s.seat(player); seat != nil {
		return seat.inputs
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
