package gametest

import (
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

// act is one thing that a driver did to a Sim before a tick. A list of them replays into another Sim.
type act struct {
	kind   actKind
	player uint32
	join   game.Player
	data   []byte
	input  game.Input
	call   int // index into Sim.Calls, or Sim.Transfers
	err    error
	time   game.Time // that is skipped
	method string    // or the kind of an arrival

	delivery *loop.Delivery
}

type actKind uint8

const (
	actJoin actKind = iota
	actLeave
	actDrop
	actReturn
	actReload
	actCommand
	actAdmin
	actInput
	actAnswer
	actInvoke
	actNextRound
	actSettle
	actArrive
	actSkipTime
	actRename
	actDeliver
)

func (a act) apply(s *Sim) {
	switch a.kind {
	case actJoin:
		s.join(a.join, string(a.data))
	case actLeave:
		s.Leave(a.player)
	case actDrop:
		s.Drop(a.player)
	case actReturn:
		s.Return(a.player)
	case actReload:
		s.Reload(a.player)
	case actRename:
		s.Rename(a.player, string(a.data))
	case actCommand:
		if !s.harness.Yielded(a.player) { // else they play elsewhere
			s.Command(a.player, a.data)
		}
	case actAdmin:
		s.Admin(a.data)
	case actInput:
		s.Input(a.player, a.input)
	case actAnswer:
		if a.call < len(s.Calls) { // else this run differs from the first, which the saved bytes will show
			s.Answer(a.call, a.data, a.err)
		}
	case actInvoke:
		s.harness.Invoke(a.method, a.data)
	case actDeliver:
		s.Hears()
		_ = s.harness.Deliver(a.delivery) // else this run differs from the first
	case actSettle:
		if a.call < len(s.Transfers) {
			s.Settle(a.call, a.err)
		}
	case actArrive:
		arrival := game.Arrival{Kind: a.method, From: game.Origin{Match: "m1", Game: s.Def.Name}, Data: a.data}
		if a.join.ID == "" {
			s.Arrive(arrival)
		} else {
			s.Arrive(arrival, a.join)
		}
	case actSkipTime:
		s.SetTime(s.Now() + a.time)
	case actNextRound:
		if err := s.NextRound(); err != nil {
			panic(err) // as in a match: the same settings made the first round
		}
	}
}

// driver makes up what players do: some think with the game's brain, some press anything.
type driver struct {
	rand   *game.Rand
	brains map[uint32]game.Brain
	want   int                                      // players whom it tries to keep in the match
	say    func(r *game.Rand, player uint32) []byte // makes commands; nil: garbage only
	acts   []act

	services map[string]Service
	noBots   bool
}

func newDriver(seed uint64, o Options) *driver {
	return &driver{rand: game.NewRand(seed ^ 0xd41e), brains: map[uint32]game.Brain{}, want: o.Players, say: o.Commands,
		services: o.Services}
}

// renameEvery is the number of ticks between two changes of a player's name, in a game with Def.Renames.
const renameEvery = 211

// drive does one tick's worth of things to s and returns the list of them.
func (d *driver) drive(s *Sim) []act {
	d.acts = nil
	d.rounds(s)
	d.answer(s)
	d.transfer(s)
	d.people(s)
	d.grant(s)
	d.publish(s)
	d.skipTime(s)
	for _, p := range append([]game.Player(nil), s.Players...) {
		if p.Online && !p.Spectator {
			d.play(s, p.Number)
		}
		d.talk(s, p.Number)
		if s.Def.Renames && !p.Bot && (s.Tick+renameEvery/5*p.Number)%renameEvery == 0 {
			d.do(s, act{kind: actRename, player: p.Number, data: fmt.Append(nil, "renamed ", s.Tick)})
		}
	}
	if d.rand.Chance(1, 200) {
		d.do(s, act{kind: actAdmin, data: d.garbage(200)})
	}
	return d.acts
}

// talk lets a player say something now and then: what the game can be told, as it is or damaged, and garbage.
func (d *driver) talk(s *Sim, number uint32) {
	if data := d.command(s, number); data != nil {
		if len(data) > 0 && d.rand.Chance(1, 8) {
			data[d.rand.IntN(len(data))] ^= 1 << d.rand.IntN(8)
		}
		d.do(s, act{kind: actCommand, player: number, data: data[:min(len(data), s.Def.CommandLimit())]})
	}
	if d.rand.Chance(1, 60) {
		d.do(s, act{kind: actCommand, player: number, data: d.garbage(s.Def.CommandLimit())})
	}
}

// command returns now and then a command that the game understands. Games of package structs make their own.
func (d *driver) command(s *Sim, number uint32) []byte {
	typed, ok := structs.Inspect(s.Match)
	switch {
	case d.say == nil && !ok || !d.rand.Chance(1, 8):
		return nil
	case d.say != nil:
		return append([]byte{}, d.say(d.rand, number)...)
	}
	return typed.RandomCommand(d.rand)
}

func (d *driver) do(s *Sim, a act) {
	a.apply(s)
	d.acts = append(d.acts, a)
}

// people lets players come and go.
func (d *driver) people(s *Sim) {
	seated := 0
	for _, p := range s.Players {
		if !p.Spectator {
			seated++
		}
	}
	if seated < d.want && d.rand.Chance(1, 3) || len(s.Players) == 0 {
		d.join(s, game.Player{Name: "player", ID: fmt.Sprint("player-", s.nextNumber()), Bot: d.rand.Chance(1, 2), Team: uint32(d.rand.IntN(3))})
	} else if len(s.Players) < d.want+3 && d.rand.Chance(1, 200) {
		d.join(s, game.Player{Name: "watcher", Spectator: true})
	}
	if len(s.Players) == 0 || !d.rand.Chance(1, 40) {
		return
	}
	p := s.Players[d.rand.IntN(len(s.Players))]
	switch {
	case d.rand.Chance(1, 4):
		d.do(s, act{kind: actLeave, player: p.Number})
		delete(d.brains, p.Number)
	case d.rand.Chance(1, 4):
		d.do(s, act{kind: actReload, player: p.Number})
	case p.Online:
		d.do(s, act{kind: actDrop, player: p.Number})
	default:
		d.do(s, act{kind: actReturn, player: p.Number})
	}
}

func (d *driver) join(s *Sim, p game.Player) {
	p.Bot = p.Bot && !d.noBots
	d.do(s, act{kind: actJoin, join: p, data: d.options(s, p)})
	number := s.Players[len(s.Players)-1].Number
	if s.Def.Brain != nil && !p.Spectator && d.rand.Chance(2, 3) {
		d.brains[number] = s.Def.Brain(game.BrainSetup{
			Seed: d.rand.Uint64(), Hz: s.Setup.Hz, Static: s.Setup.Static, Skill: d.rand.IntN(101),
		})
	}
}

// options returns random ones that a server would let the player in with, or none.
func (d *driver) options(s *Sim, p game.Player) []byte {
	typed, ok := structs.Inspect(s.Match)
	if !ok || s.Def.Options == nil || d.rand.Chance(1, 4) {
		return nil
	}
	options, err := s.admit(p, string(typed.RandomOptions(d.rand)))
	if err != nil {
		return nil
	}
	return []byte(options)
}

// play gives one player their samples: usually one, sometimes none or two.
func (d *driver) play(s *Sim, number uint32) {
	if b := d.brains[number]; b != nil {
		d.do(s, act{kind: actInput, player: number, input: b.Think(s.ViewOf(number), number)})
		if c, ok := b.(game.Commander); ok {
			for _, data := range c.Commands(s.ViewOf(number), number) {
				d.do(s, act{kind: actCommand, player: number, data: data})
			}
		}
		return
	}
	for range [...]int{0, 1, 1, 1, 1, 1, 1, 2}[d.rand.IntN(8)] {
		bits := d.rand.Uint64()
		in := game.Input{Buttons: uint16(bits), Frac: uint8(bits >> 16), Repeated: bits>>24&7 == 0}
		bits = d.rand.Uint64()
		for i := range in.Axes {
			in.Axes[i] = int16(bits >> (16 * i))
		}
		for i := game.NumAxes; i < s.axes(); i++ {
			*in.Axis(i) = int16(d.rand.Uint64())
		}
		d.do(s, act{kind: actInput, player: number, input: in})
	}
}

func (d *driver) garbage(limit int) []byte {
	b := make([]byte, d.rand.IntN(d.rand.IntN(limit)+1))
	for i := range b {
		b[i] = byte(d.rand.Uint64())
	}
	return b
}
