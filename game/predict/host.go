package predict

import (
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

// host is what the rules can reach: the player's controls, and the last ones of others.
type host struct{ p *Player }

var _ hosting.Host = host{}

func (h host) Inputs(player uint32) []game.Input {
	p := h.p
	if player == p.me {
		return p.inputs
	}
	for i := range p.others {
		if other := &p.others[i]; other.Player == player && !p.stalled {
			other.Input.Repeated = true
			return unsafe.Slice(&other.Input, 1)
		}
	}
	return nil
}

// NotePredicted notes a message of structs.Tick.SendPredicted, if the server would send it to the player.
func (h host) NotePredicted(to game.Channel, message []byte) {
	if p := h.p; to == game.All || to == game.Own(p.me) || to == game.Team(p.team) {
		p.messages = append(p.messages, append([]byte(nil), message...))
	}
}

func (h host) NewID() uint32 {
	p := h.p
	p.made = true
	return p.ids.next(p.idTick())
}

// NextID is 0, because provisional ids do not count up.
func (host) NextID() uint32 { return 0 }

func (h host) LastInput(player uint32) (in game.Input) {
	if player != h.p.me {
		for i := range h.p.others {
			if other := &h.p.others[i]; other.Player == player {
				return other.Input
			}
		}
		return in
	}
	in = h.p.answered
	for i := 0; i < len(h.p.plan) && h.p.plan[i].Tick <= h.p.tick.N; i++ {
		in = h.p.plan[i].Input
	}
	return in
}

// Everything else is up to the server.

func (host) Send(game.Channel, []byte)    {}
func (host) SetTeam(uint32, uint32)       {}
func (host) Kick(uint32, string)          {}
func (host) End([]byte)                   {}
func (host) Finish([]byte)                {}
func (host) CallOff([]byte, bool)         {}
func (host) Lineup() game.Lineup          { return nil }
func (host) Lock(bool)                    {}
func (host) Emit(string, []byte)          {}
func (host) FinalScore(uint32, int32)     {}
func (host) SetAbsent(uint32, bool)       {}
func (host) Reseed()                      {}
func (host) Log(string, ...any)           {}
func (host) Save(uint32, []byte)          {}
func (host) Saved(uint32) []byte          { return nil }
func (host) SaveIsEarlier(uint32) bool    { return false }
func (host) SaveIsLater(uint32) bool      { return false }
func (host) Call(game.Call) error         { return nil }
func (host) Transfer(game.Transfer) error { return nil }
func (host) Saw(_, _ uint32) []int32      { return nil }
func (host) SawAt(_, _, _ uint32) []int32 { return nil }
func (host) RevisedInput() bool           { return true }
func (host) Repeats(uint32) uint32        { return 0 }
func (host) SawByKeyOnly() bool           { return false }
func (host) Leaver(uint32) game.Player    { return game.Player{} }
func (host) Options(uint32) string        { return "" }
func (host) Causes() any                  { return nil }

func (host) Publish(game.Publication, hosting.Publisher) error { return nil }
func (host) DropDelivery(string, error)                        {}
