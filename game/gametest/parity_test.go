package gametest_test

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// One script runs against a Sim and a server's match, and the game must see the same in both. The script stays clear of
// what the documentation of Sim leaves to the test: every online player sends input, and the first tick has only joins.
func TestSimIsLikeAServer(t *testing.T) {
	seeds := uint64(60)
	if testing.Short() {
		seeds = 12
	}
	for seed := uint64(1); seed <= seeds && !t.Failed(); seed++ {
		synctest.Test(t, func(t *testing.T) {
			p := newPair(t, seed)
			p.join(game.Player{})
			for range 120 {
				p.step()
				p.connectTravelers()
				p.act()
				p.act()
				p.answer()
				p.sendInput()
			}
		})
	}
}

// pair is a Sim and a server's match that are told the same.
type pair struct {
	t      *testing.T
	seed   uint64
	rand   *game.Rand
	sim    *gametest.Sim
	server *loop.Match

	simSaw, serverSaw []string
	clients           map[uint32]*client // by player number
	travelers         []uint32           // who have yet to connect
	settle            func()             // tells the Sim of a transfer's outcome, after the tick's other events
}

type client struct {
	lag             uint32 // ticks
	frac            uint8
	who             journal.Join
	link            *int
	sample, command uint32
}

type nowhere struct{}

func (nowhere) Joined(loop.Link, loop.Seat)            {}
func (nowhere) Refused(loop.Link, loop.Refusal)        {}
func (nowhere) Gone(loop.Link, loop.Departure, string) {}
func (nowhere) Frame(*loop.Frame)                      {}
func (nowhere) Over(loop.Outcome, string)              {}

const tickTime = time.Second / 20

func newPair(t *testing.T, seed uint64) *pair {
	p := &pair{t: t, seed: seed, rand: game.NewRand(^seed), clients: map[uint32]*client{}}
	every, intermission, awaits := int(1+seed%3), seed%2 == 0, seed%4 < 2
	var err error
	p.sim, err = gametest.New(witnessDef(&p.simSaw, every, intermission, awaits), game.Setup{Seed: seed})
	p.ok(err)
	p.sim.Saves, p.sim.LaterSaves = map[uint32][]byte{}, map[uint32]bool{}
	p.sim.SetTime(game.Time(time.Now().Add(-tickTime / 2).UnixMilli()))
	var lineup game.Lineup
	if seed%3 == 0 {
		lineup = game.Lineup{{ID: "p0", Role: "tank"}, {ID: "p2", Party: 1}, {ID: "absent", Party: 1}}
	}
	p.sim.Expect(lineup...)
	p.server, err = loop.Start(loop.Config{
		ID: "m", Game: witnessDef(&p.serverSaw, every, intermission, awaits), Seed: seed,
		Rounds: loop.RoundsEndless,
		Pause:  3 * tickTime, SeatHold: time.Hour, Lineup: lineup, Progress: true, Dispatch: func() {},
		Phase: 0.5, Log: slog.New(slog.DiscardHandler),
	}, nowhere{})
	p.ok(err)
	t.Cleanup(func() {
		p.server.Retire(loop.OverShutdown, "")
		<-p.server.Done()
	})
	return p
}

func (p *pair) ok(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatalf("seed %d: %v", p.seed, err)
	}
}

// step runs a tick of both, and compares them.
func (p *pair) step() {
	if p.settle != nil {
		p.settle()
		p.settle = nil
	}
	var reply <-chan loop.Reply
	if !p.sim.Ended && p.rand.Chance(1, 10) {
		reply, _ = p.server.Invoke("ask", []byte("1"))
	}
	p.stepServer()
	for p.sim.Ended && !p.sim.Def.Intermission && p.server.Info().Round == p.sim.Setup.Round {
		p.sim.SkipTick()
		p.sendInput()
		p.stepServer()
	}
	if p.server.Info().Round > p.sim.Setup.Round {
		p.ok(p.sim.NextRound())
	}
	if reply == nil {
		p.sim.Step()
	} else {
		data, err := p.sim.Invoke("ask", []byte("1"))
		r := <-reply
		p.simSaw = append(p.simSaw, fmt.Sprint("reply ", len(data), err))
		p.serverSaw = append(p.serverSaw, fmt.Sprint("reply ", len(r.Data), r.Err))
	}
	p.compare()
}

func (p *pair) stepServer() {
	p.server.Refresh(p.server.Tick() + 1)
	time.Sleep(tickTime)
	synctest.Wait()
}

func (p *pair) compare() {
	p.simSaw = append(p.simSaw, fmt.Sprint("emitted ", len(p.sim.Emitted)))
	p.serverSaw = append(p.serverSaw, fmt.Sprint("emitted ", len(p.server.Info().Pending.Events)))
	for i, got := range p.simSaw { // the last lines differ if the lengths do
		if want := p.serverSaw[i]; got != want {
			p.t.Fatalf("seed %d, tick %d:\n   Sim: %.3000s\nserver: %.3000s", p.seed, p.sim.Tick, got, want)
		}
	}
	p.ok(p.server.Look(func(uint32, game.Match) { p.simSaw, p.serverSaw = nil, nil })) // ordered before the next tick
}

// newClient gives the player of the Sim with a number a save, as a node would.
func (p *pair) newClient(number uint32) *client {
	x := p.sim.Player(number)
	c := &client{who: journal.Join{
		ID: x.ID, Name: x.Name, Team: x.Team, Bot: x.Bot, Spectator: x.Spectator, Claims: x.Claims,
	}}
	if !x.Bot && !x.Spectator {
		later := uint32(2 * p.rand.IntN(2))
		c.who.Lease, c.who.Save = uint64(number), journal.MarkSave("[0]", later)
		p.sim.Saves[number], p.sim.LaterSaves[number] = []byte("[0]"), later != 0
	}
	p.clients[number] = c
	return c
}

func (p *pair) connect(c *client) {
	c.link = new(int)
	p.ok(p.server.Attach(c.link, loop.Attach{Who: c.who}))
}

func (p *pair) join(x game.Player) {
	x.ID, x.Name, x.Claims = fmt.Sprint("p", len(p.clients)), "name", "{}"
	p.connect(p.newClient(p.sim.Join(x)))
}

func (p *pair) connectTravelers() {
	for _, number := range p.travelers {
		if p.sim.Player(number) != nil {
			p.connect(p.clients[number])
		}
	}
	p.travelers = nil
}

// pausing reports whether ticks follow in which a server does not run the game, and which a Sim does not have.
func (p *pair) pausing() bool { return p.sim.Ended && !p.sim.Def.Intermission }

// act does one thing that a player, an operator or another match does.
func (p *pair) act() {
	if p.pausing() {
		return
	}
	x := p.sim.Players[p.rand.IntN(len(p.sim.Players))]
	c := p.clients[x.Number]
	settled := slices.Contains(p.server.Info().Playing, x.ID) && x.Online
	switch n := p.rand.IntN(12); {
	case n <= 1:
		p.join(game.Player{Team: uint32(p.rand.IntN(3)), Bot: p.rand.Chance(1, 4), Spectator: p.rand.Chance(1, 6)})
	case n == 2:
		p.sim.Admin([]byte("admin"))
		p.ok(p.server.Admin([]byte("admin")))
	case n == 3 && p.rand.Chance(1, 2):
		key := fmt.Sprint("t", p.rand.Uint64())
		_, err := p.server.Offer(&loop.Transfer{
			Stage: loop.StageOffer, Kind: "door", Data: []byte("1"), From: game.Origin{Match: "other"},
			Players: []loop.Traveler{{ID: key}}, Target: loop.Target{Key: key},
		})
		p.ok(err)
	case n == 4 && !x.Online:
		p.sim.Reload(x.Number)
		p.connect(c)
	case !settled:
	case n == 5:
		p.sim.Drop(x.Number)
		p.server.Detach(c.link)
	case n <= 9:
		c.command++
		p.sim.Command(x.Number, []byte("buy"))
		p.ok(p.server.Command(c.link, c.command, []byte("buy")))
		if n == 9 && x.Number > 1 {
			p.sim.Leave(x.Number)
			p.ok(p.server.Leave(c.link))
		}
	}
}

// answer does a node's work for some pending calls and transfers, the newest first.
func (p *pair) answer() {
	calls := len(p.sim.Calls)
	for _, call := range slices.Backward(p.server.Info().Pending.Calls) {
		if call.Service == "shop" {
			calls--
		}
		if p.pausing() || p.rand.Chance(2, 3) {
			continue
		}
		err := []error{nil, nil, game.ErrCallRefused, game.ErrCallUnknown, errors.New("failed")}[p.rand.IntN(5)]
		if call.Service != "shop" {
			p.advanceTransfer(call, err)
			continue
		}
		reply := make([]byte, []int{0, 1, game.MaxCallData + 1}[p.rand.IntN(3)])
		p.sim.Answer(calls, reply, err)
		p.ok(p.server.Resolve(call.Number, reply, err))
	}
}

func (p *pair) advanceTransfer(call loop.Call, outcome error) {
	x, err := loop.ParseTransfer(call.Request)
	p.ok(err)
	switch {
	case x.Stage == loop.StageFind:
		p.ok(p.server.Resolve(call.Number, loop.Target{Match: "other", Key: "k"}.Reply(), nil))
	case x.Stage == loop.StageSettle:
		p.ok(p.server.Resolve(call.Number, nil, nil))
	case x.Stage == loop.StageOffer && p.settle == nil:
		i := slices.IndexFunc(p.sim.Transfers, func(t game.Transfer) bool { return t.Players[0] == x.Players[0].Number })
		p.settle = func() { p.sim.Settle(i, outcome) }
		p.ok(p.server.Resolve(call.Number, nil, outcome))
	case x.Stage == loop.StageArrive && p.travelers == nil:
		arrival := game.Arrival{Kind: x.Kind, Data: x.Data, From: x.From}
		p.travelers = p.sim.Arrive(arrival, game.Player{ID: x.Players[0].ID})
		_, err := p.server.Arrive(call.Number, []journal.Join{p.newClient(p.travelers[0]).who})
		p.ok(err)
	}
}

func (p *pair) sendInput() {
	for _, x := range p.sim.Players {
		c := p.clients[x.Number]
		if !x.Online || x.Spectator || c.link == nil {
			continue
		}
		if c.sample++; c.sample == 1 { // a Sim believes any screen, but a server only one that runs steadily
			c.lag, c.frac = min(uint32(p.rand.IntN(10)), max(p.sim.Tick, 1)-1), uint8(p.rand.IntN(256))
		}
		in := game.Input{Seq: c.sample, Buttons: uint16(p.rand.IntN(4)), Seen: p.sim.Tick - c.lag, Frac: c.frac}
		p.sim.Input(x.Number, in)
		p.ok(p.server.Sample(c.link, loop.Sample{Input: in, Ack: in.Seen}))
	}
}
