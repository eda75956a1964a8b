package predict

import (
	"errors"

	"github.com/overtime-server/overtime/game"
)

// ErrSight says that the game's matches have no See.
var ErrSight = errors.New("client-side prediction requires a See method on the game's match")

// Sample is one sample of the player's controls, with the tick that it is meant for.
type Sample struct {
	game.Input
	Tick uint32
}

// State is what a client knows.
type State struct {
	game.Sight               // the newest state; Own is filled in by Play
	Players    []game.Player // who is in the match, ascending by number
	Done       Sample        // the last sample that the server has answered; the zero value if there is none
	Waiting    []Sample      // those that it has not, oldest first
}

// Row is one of the player's rows as the rules foresee it.
type Row struct {
	ID   uint32 // from Made on: the rules made it on the way, and the server will give it another one
	Kind uint8
	Is   []int32 // after the tick that Play was asked for; nil: it has gone since the state, or comes with the next tick
	Next []int32 // a tick later; nil: it is gone then
}

// Made is the first id of rows that prediction makes. The same row has the same id every time.
const Made = 1 << 31

// Player plays one match ahead. It has one owner.
type Player struct {
	match  game.Match
	seer   game.Seer
	tick   game.Tick
	rand   game.Rand
	me     uint32
	inputs []game.Input // of the tick
	ids    uint32       // rows made in the tick
	made   bool         // any since the state
	is     *game.Rows
	next   *game.Rows
	sight  game.Sight // of what was foreseen
	moved  []int32
	rows   []Row
}

// New returns a player of a match with the setup that the server's has, but for the seed. Errors: ErrSight, and those of Def.New.
func New(def game.Def, s game.Setup) (*Player, error) {
	m, err := def.New(s)
	if err != nil {
		return nil, err
	}
	seer, ok := m.(game.Seer)
	if !ok {
		return nil, ErrSight
	}
	return &Player{match: m, seer: seer, is: game.NewRows(def.Kinds), next: game.NewRows(def.Kinds), moved: make([]int32, game.MaxFields)}, nil
}

// Play returns the player's rows after a tick, and after the next one with the controls now, ascending by id. They are valid until the next call.
func (p *Player) Play(s *State, to uint32, now game.Input) []Row {
	s.Own = s.Own[:0]
	p.seer.See(&s.Sight)
	p.me, p.made, p.tick = s.Me, false, game.Tick{Players: s.Players, Rand: &p.rand, Host: host{p}, Predicting: true}
	last, waiting := s.Done, s.Waiting
	for tick := s.Tick + 1; tick <= to; tick++ {
		p.inputs = p.inputs[:0]
		for len(waiting) > 0 && waiting[0].Tick <= tick && len(p.inputs) < game.MaxInputsTick {
			last, waiting = waiting[0], waiting[1:]
			p.inputs = append(p.inputs, last.Input)
		}
		if len(p.inputs) == 0 && last.Seq > 0 && tick <= last.Tick+game.MaxRepeat {
			again := last.Input
			again.Repeated = true
			p.inputs = append(p.inputs, again)
		}
		p.step(tick)
	}
	p.collect(p.is)
	p.inputs = append(p.inputs[:0], now)
	p.step(max(to, s.Tick) + 1)
	p.collect(p.next)
	if p.made {
		p.claim(s)
	}
	return p.own(s)
}

func (p *Player) step(tick uint32) {
	p.tick.N, p.rand, p.ids = tick, *game.NewRand(uint64(tick)), 0
	p.match.Step(&p.tick)
}

func (p *Player) collect(r *game.Rows) {
	r.Reset()
	if m, ok := p.match.(interface{ PredictedRows(*game.Rows) }); ok { // of package structs
		m.PredictedRows(r)
	} else {
		p.match.Rows(r)
	}
	r.Sort()
}

// claim has the rules say which of the rows that they made are the player's.
func (p *Player) claim(s *State) {
	p.sight = game.Sight{Tick: s.Tick, Me: s.Me, Rows: p.sight.Rows[:0], Own: p.sight.Own[:0], Texts: p.next.TextOf}
	for _, r := range p.next.All() {
		if n, ok := r.Channel.IsOwn(); !ok || n == s.Me {
			p.sight.Rows = append(p.sight.Rows, game.SightRow{Channel: r.Channel, ID: r.ID, Kind: r.Kind, Values: p.next.Values(r), Moved: p.moved})
			for i := len(p.sight.Rows) - 1; i > 0 && p.sight.Rows[i].ID < p.sight.Rows[i-1].ID; i-- { // they come in a few lists
				p.sight.Rows[i], p.sight.Rows[i-1] = p.sight.Rows[i-1], p.sight.Rows[i]
			}
		}
	}
	p.seer.See(&p.sight)
	for _, id := range p.sight.Own {
		if id >= Made {
			s.Own = append(s.Own, id)
		}
	}
}

// own picks the player's rows out of what was foreseen.
func (p *Player) own(s *State) []Row {
	p.rows = p.rows[:0]
	for i := 1; i < len(s.Own); i++ { // a few; package slices would be more than the rules of a small game
		for k := i; k > 0 && s.Own[k] < s.Own[k-1]; k-- {
			s.Own[k], s.Own[k-1] = s.Own[k-1], s.Own[k]
		}
	}
	for i, id := range s.Own {
		if i > 0 && id == s.Own[i-1] {
			continue
		}
		row := Row{ID: id}
		if r := find(p.is, id); r != nil {
			row.Kind, row.Is = r.Kind, p.is.Values(*r)
		}
		if r := find(p.next, id); r != nil {
			row.Kind, row.Next = r.Kind, p.next.Values(*r)
		}
		p.rows = append(p.rows, row)
	}
	return p.rows
}

// find returns the first row with an id. It searches channel by channel, since rows are sorted by channel and id.
func find(rows *game.Rows, id uint32) *game.Row {
	for all := rows.All(); len(all) > 0; {
		c := all[0].Channel
		if i := search(all, c, uint64(id)); i < len(all) && all[i].Channel == c && all[i].ID == id {
			return &all[i]
		}
		all = all[search(all, c, 1<<32):]
	}
	return nil
}

// search counts the rows at the start of a list that are in a channel and have an id below a limit.
func search(rows []game.Row, c game.Channel, limit uint64) int {
	low, high := 0, len(rows)
	for low < high {
		if middle := (low + high) / 2; rows[middle].Channel == c && uint64(rows[middle].ID) < limit {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return low
}

// host is what the rules can reach: the controls of one player, and nobody to tell anything.
type host struct{ p *Player }

func (h host) Inputs(player uint32) []game.Input {
	if player != h.p.me {
		return nil
	}
	return h.p.inputs
}

func (h host) NewID() uint32 {
	p := h.p
	p.made = true
	p.ids++
	return Made | p.tick.N<<6&(Made-1) | min(p.ids, 64) - 1
}

func (host) Send(game.Channel, []byte) {}
func (host) SetTeam(uint32, uint32)    {}
func (host) Kick(uint32, string)       {}
func (host) End([]byte)                {}
