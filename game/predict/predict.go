package predict

import (
	"errors"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/binding"
	"github.com/overtime-server/overtime/game/internal/hosting"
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
	WithOthers bool          // Play also returns the rows that See passes to game.Sight.Predict, and sets Row.Lag

	Clock game.Clock // of a game with Def.Clock; Hz need not be set

	// Unchanged says that only the samples differ from the Player's last call. Play then continues from where it
	// stopped, or from a copy of an earlier tick, if the buttons and axes up to there are the same.
	Unchanged bool
}

// Row is one of the player's rows as the rules foresee it.
type Row struct {
	ID   uint32 // from Made on: the rules made it on the way, and the server will give it another one
	Kind uint8
	Is   []int32 // after the tick that Play was asked for; nil: it has gone since the state, or comes with the next tick
	Next []int32 // a tick later; nil: it is gone then

	Other bool // it is another player's

	// Lag says where to draw Is and Next, in a game that predicts only near the player: from 0, where they are, to 1,
	// where interpolation has the row.
	Lag [2]float32
}

// Made is the first id of rows that prediction makes. The same row has the same id every time.
const Made = 1 << 31

// Player plays one match ahead. It has one owner.
type Player struct {
	match   game.Match
	typed   binding.Predictor // the same match; nil in a game on rows
	seer    game.Seer
	tick    game.Tick
	rand    game.Rand
	me      uint32
	inputs  []game.Input // of the tick
	ids     madeIDs
	presses [8]press // the latest that have made rows
	made    bool     // any rows since the state
	is      *game.Rows
	next    *game.Rows
	sight   game.Sight // of what was foreseen
	moved   []int32
	rows    []Row

	plan, played []Sample   // of this call and the last, each with the tick that applies it
	answered     game.Input // before the plan
	kept         resumption

	hz       uint32
	others   []game.LastInput   // of the state
	stalled  bool               // the state is over a second old, so their input is a worse guess than none
	team     uint32             // the player's
	messages [][]byte           // see Messages
	marks    []mark             // ascending by id
	lags     map[uint32]float32 // see lagger

	create  func(game.Setup) (game.Match, error)
	setup   game.Setup
	damaged bool             // by a panic
	binding *binding.Binding // nil unless the server runs another version of the game
}

// mark is a row that See has marked as predicted.
type mark struct {
	id    uint32
	other bool
	lag   [2]float32
}

// New returns a player of a match with the setup that the server's has, but for the seed. Errors: ErrSight, and those of Def.New.
func New(def game.Def, s game.Setup) (*Player, error) {
	p := &Player{create: def.New, setup: s, hz: uint32(s.Hz), ids: madeIDs{}, moved: make([]int32, game.MaxFields)}
	if err := p.newMatch(); err != nil {
		return nil, err
	}
	p.is, p.next = game.NewRows(def.Kinds), game.NewRows(def.Kinds)
	p.is.AllowLargeTexts() // the server decides, whose version may be another
	p.next.AllowLargeTexts()
	if p.hz == 0 {
		p.hz = uint32(def.WithDefaults().Hz)
	}
	return p, nil
}

func (p *Player) newMatch() error {
	m, err := p.create(p.setup)
	if err != nil {
		return err
	}
	seer, ok := m.(game.Seer)
	if !ok {
		return ErrSight
	}
	if p.binding != nil {
		p.binding.Prepare(m)
	}
	p.match, p.seer, p.plan = m, seer, nil
	p.typed, _ = m.(binding.Predictor)
	p.kept = resumption{possible: p.typed != nil && p.typed.CanKeep()}
	return nil
}

// Play returns the player's rows after a tick, and after the next one with the controls now, ascending by id. They are valid until the next call.
func (p *Player) Play(s *State, to uint32, now game.Input) []Row {
	to = max(to, s.Tick)
	p.plan, p.played = p.played[:0], p.plan
	p.schedule(s, to, now)
	p.goBack(s, to)
	p.run(s, to)
	if p.typed != nil && p.made && s.WithOthers && len(s.Inputs) > 0 && p.ids.settle(p.typed.MadeOwners()) {
		p.restart(s)
		p.run(s, to)
	}
	return p.own()
}

// restart takes the match back to the state.
func (p *Player) restart(s *State) {
	s.Own, s.Others, s.Inputs = s.Own[:0], s.Others[:0], s.Inputs[:0]
	p.seer.See(&s.Sight)
	p.me, p.made = s.Me, false
	p.ids.restart(s.Tick)
	p.tick = game.Tick{N: s.Tick, Players: s.Players, Rand: &p.rand, Host: host{p}, Predicting: true}
	p.tick.Clock = game.Clock{Tick: s.Clock.Tick, Time: s.Clock.Time, Hz: int(p.hz)}
	p.team, p.messages = p.tick.Player(s.Me).Team, p.messages[:0]
	p.noteMarks(s)
	p.kept.valid = false
	p.kept.marks, p.kept.own = append(p.kept.marks[:0], p.marks...), len(s.Own)
}

// run plays up to a tick and the next one, and collects the rows of both.
func (p *Player) run(s *State, to uint32) {
	for p.tick.N < to {
		p.step(s)
		p.keep(s, to)
	}
	p.collect(p.is)
	p.noteLags(p.is, 0)
	p.step(s)
	p.collect(p.next)
	if p.made {
		p.claim(s)
	}
}

// schedule plans the player's samples for each tick, as the server will apply them.
func (p *Player) schedule(s *State, to uint32, now game.Input) {
	last, waiting := s.Done, s.Waiting
	p.answered = last.Input
	for len(waiting) > 0 && waiting[0].Tick+game.MaxLateness*p.hz/1000 <= s.Tick {
		waiting = waiting[1:]
	}
	for tick := s.Tick + 1; tick <= to; tick++ {
		n, held := 0, last.Buttons
		for ; len(waiting) > 0 && waiting[0].Tick <= tick && n < game.MaxInputsTick; n++ {
			if n > 0 && !hosting.SharesTick(held, last.Buttons, waiting[0].Buttons, tick-waiting[0].Tick, p.hz) {
				break
			}
			last, waiting = waiting[0], waiting[1:]
			p.plan = append(p.plan, Sample{last.Input, tick})
		}
		if n == 0 && last.Seq > 0 && tick <= last.Tick+hosting.RepeatTicks(p.hz) {
			again := last.Input
			again.Repeated = true
			p.plan = append(p.plan, Sample{again, tick})
		}
	}
	p.plan = append(p.plan, Sample{now, to + 1})
}

// Messages returns what the last call of Play would have sent the player as predicted messages, oldest first. They are
// valid until the next call.
func (p *Player) Messages() [][]byte {
	if p.damaged {
		return nil
	}
	return p.messages
}

func (p *Player) step(s *State) {
	tick := p.tick.N + 1
	p.tick.N, p.rand, p.inputs = tick, *game.NewRand(uint64(tick)), p.inputs[:0]
	for _, planned := range p.plan {
		if planned.Tick == tick {
			p.inputs = append(p.inputs, planned.Input)
		}
	}
	p.others, p.stalled = s.Inputs, tick > s.Tick+p.hz
	p.match.Step(&p.tick)
}

func (p *Player) collect(r *game.Rows) {
	r.Reset()
	if p.typed != nil {
		p.typed.PredictedRows(r)
	} else {
		p.match.Rows(r)
	}
	r.Sort()
}

// noteMarks notes the rows that See has marked. Those that are gone by the end keep the lag that they have now.
func (p *Player) noteMarks(s *State) {
	p.marks, p.lags = p.marks[:0], nil
	p.add(s, &s.Sight, 0)
	if p.typed != nil && s.WithOthers {
		p.lags = p.typed.Lags()
	}
	if p.lags != nil || p.binding != nil {
		p.collect(p.is)
		p.noteLags(p.is, 0)
	}
	if p.binding != nil { // a row to which this version of the game gives another id would seem to be removed
		kept := p.marks[:0]
		for _, m := range p.marks {
			if find(p.is, m.id) != nil {
				kept = append(kept, m)
			}
		}
		p.marks = kept
	}
}

// add notes the marked rows of a sight from an id on.
func (p *Player) add(s *State, marked *game.Sight, from uint32) {
	insert := func(id uint32, other bool) { // they come nearly in order; package slices would enlarge the module
		at := len(p.marks)
		for at > 0 && p.marks[at-1].id > id {
			at--
		}
		if id >= from && (at == 0 || p.marks[at-1].id != id) {
			p.marks = append(p.marks, mark{})
			copy(p.marks[at+1:], p.marks[at:])
			p.marks[at] = mark{id: id, other: other}
		}
	}
	for _, id := range marked.Own {
		insert(id, false)
	}
	for i := 0; i < len(marked.Others) && s.WithOthers; i++ {
		insert(marked.Others[i], true)
	}
}

// noteLags sets the lags of the rows that were just collected, from one of the two ticks on.
func (p *Player) noteLags(rows *game.Rows, from int) {
	if p.lags == nil {
		return
	}
	for i := range p.marks {
		l := &p.marks[i]
		for k := from; k < len(l.lag) && find(rows, l.id) != nil; k++ {
			l.lag[k] = p.lags[l.id]
		}
	}
}

// claim has the rules say which of the rows that they made are predicted.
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
	p.add(s, &p.sight, Made)
}

// own picks the marked rows out of what was foreseen.
func (p *Player) own() []Row {
	p.noteLags(p.next, 1)
	p.rows = p.rows[:0]
	for _, l := range p.marks {
		row := Row{ID: l.id, Other: l.other, Lag: l.lag}
		if l.id >= Made { // it was marked only now
			row.Lag[0] = l.lag[1]
		}
		if r := find(p.is, l.id); r != nil {
			row.Kind, row.Is = r.Kind, p.is.Values(*r)
		}
		if r := find(p.next, l.id); r != nil {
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
