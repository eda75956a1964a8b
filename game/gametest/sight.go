package gametest

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/predict"
)

// What See is proven with.
const (
	aheadMS     = 200
	aloneTicks  = 2_000
	foresights  = 10_000 // in company
	companySize = 16
)

// verifySight checks that a match's See is the inverse of Rows: what a player's client foresees with it comes true. It is played as
// clients do.
func verifySight(def game.Def, setup game.Setup, o Options) error {
	m, err := def.New(withStatic(def, setup))
	if err != nil {
		return err
	}
	if _, ok := m.(game.Seer); !ok {
		return nil
	}
	for _, players := range []int{1, min(companySize, setup.Seats)} {
		if players > 1 && o.Contact {
			continue
		}
		f := &foresight{def: def.WithDefaults(), alone: players == 1, ticks: max(1, aheadMS*setup.Hz/1000)}
		f.tolerance = int64(o.Tolerance)
		if err := f.run(setup, players); err != nil {
			return fmt.Errorf("See, %d players: %w", players, err)
		}
	}
	return nil
}

func withStatic(def game.Def, s game.Setup) game.Setup {
	if def.Static != nil {
		s.Static = def.Static(s)
	}
	return s
}

// foresight plays a match and foresees, at every tick, what its players have some ticks later.
type foresight struct {
	def   game.Def
	alone bool
	ticks int // ahead

	tolerance int64

	sim    *Sim
	player *predict.Player
	before map[rowKey][]int32 // the rows of the tick before
	past   []moment
	rows   int // that were compared
	seen   int // foresights
}

type rowKey struct {
	channel game.Channel
	id      uint32
}

// moment is one tick of a match.
type moment struct {
	sights map[uint32]game.Sight
	inputs map[uint32][]game.Input // that led to it
	people []game.Player
	state  []byte
}

func (f *foresight) run(setup game.Setup, players int) error {
	for tick := 0; f.alone && tick < aloneTicks || !f.alone && f.seen < foresights; tick++ {
		if f.sim == nil || f.sim.Ended {
			if tick > 20*foresights {
				break // its rounds are too short to see anything
			}
			if err := f.begin(setup, players); err != nil {
				return err
			}
			setup.Seed++
		}
		f.step()
		if len(f.past) <= f.ticks {
			continue
		}
		for _, p := range f.sim.Players {
			if err := f.compare(p.Number); err != nil {
				return fmt.Errorf("tick %d: %w", f.sim.Tick, err)
			}
		}
		f.past = f.past[1:]
	}
	if f.rows == 0 {
		return errors.New("it never marks the player's own row (Sight.Mine), so nothing is predicted")
	}
	return nil
}

func (f *foresight) begin(setup game.Setup, players int) (err error) {
	if f.sim, err = New(f.def, setup); err != nil {
		return err
	}
	f.past, f.before = nil, nil
	if f.player, err = predict.New(f.def, f.publicSetup()); err != nil {
		return fmt.Errorf("with the settings that players are sent (Def.PublicSettings): %w", err)
	}
	for i := range players {
		if f.def.Brain != nil && !f.alone {
			f.sim.Bot(50, 0)
		} else {
			f.sim.Drive(f.sim.Join(game.Player{Name: "player"}), &presser{rand: game.NewRand(setup.Seed + uint64(i))})
		}
	}
	return nil
}

// publicSetup is the setup that a player's client has.
func (f *foresight) publicSetup() game.Setup {
	s := f.sim.Setup
	s.Settings = f.def.SettingsForPlayers(s.Settings)
	return s
}

func (f *foresight) step() {
	s := f.sim
	s.Think()
	m := moment{sights: map[uint32]game.Sight{}, inputs: map[uint32][]game.Input{}}
	for _, p := range s.Players {
		m.inputs[p.Number] = slices.Clone(s.Pending(p.Number))
	}
	s.Step()
	for _, p := range s.Players {
		m.sights[p.Number] = s.sight(p, f.before)
		m.people = append(m.people, game.Player{Number: p.Number, Team: p.Team, Name: p.Name, Online: p.Online, Bot: p.Bot, Spectator: p.Spectator})
	}
	if f.alone {
		m.state = s.Match.Save(nil)
	}
	f.past = append(f.past, m)
	f.before = map[rowKey][]int32{}
	for _, r := range s.Rows.All() {
		f.before[rowKey{r.Channel, r.ID}] = slices.Clone(s.Rows.Values(r))
	}
}

// sight returns what a player's client has after the last tick.
func (s *Sim) sight(p game.Player, before map[rowKey][]int32) game.Sight {
	v := game.Sight{Tick: s.Tick, Me: p.Number, Texts: s.Rows.TextOf}
	channels := []game.Channel{game.All, game.Own(p.Number)}
	if p.Team != 0 {
		channels = append(channels, game.Team(p.Team))
	}
	if s.Rows.Placed() {
		channels = append(channels, game.Near, game.NearTeam(p.Team))
	}
	for _, c := range channels {
		for _, r := range s.Rows.Channel(c) {
			if c.IsNear() && !s.Rows.Sees(s.Def.Near, p.Number, p.Team, r) {
				continue
			}
			row := game.SightRow{Channel: c, ID: r.ID, Kind: r.Kind, Values: slices.Clone(s.Rows.Values(r))}
			old := before[rowKey{c, r.ID}]
			for i, x := range s.Def.Kinds[r.Kind].Fields {
				if !x.Linear {
					continue
				}
				d := int32(0)
				if len(old) == len(row.Values) {
					d = change(x, old[i], row.Values[i])
				}
				if x.Jump != 0 && max(d, -d) > x.Jump {
					d = 0
				}
				row.Moved = append(row.Moved, d)
			}
			v.Rows = append(v.Rows, row)
		}
	}
	slices.SortStableFunc(v.Rows, func(a, b game.SightRow) int { return int(int64(a.ID) - int64(b.ID)) })
	return v
}

// change is the way from one value of a field to another: the short one on a circle.
func change(f game.Field, from, to int32) int32 {
	if f.Wrap {
		return (to - from) << (32 - f.Bits) >> (32 - f.Bits)
	}
	return to - from
}

// play foresees the present from the oldest moment that is remembered.
func (f *foresight) play(p *predict.Player, me uint32) (rows []predict.Row, own []uint32) {
	then := &f.past[0]
	state := predict.State{Sight: then.sights[me], Players: then.people}
	for i := range f.past[1:] {
		for _, in := range f.past[i+1].inputs[me] {
			state.Waiting = append(state.Waiting, predict.Sample{Input: in, Tick: state.Tick + uint32(i) + 1})
		}
	}
	now := game.Input{}
	if n := len(state.Waiting); n > 0 && state.Waiting[n-1].Tick == f.sim.Tick {
		now = state.Waiting[n-1].Input
	}
	return p.Play(&state, f.sim.Tick, now), state.Own
}

// compare holds a player's rows against what was foreseen: alone all of them and every field, in company where they are.
func (f *foresight) compare(me uint32) error {
	then, ok := f.past[0].sights[me]
	if !ok {
		return nil
	}
	f.seen++
	if f.seen%64 == 0 {
		if err := f.drift(me); err != nil {
			return err
		}
	}
	rows, own := f.play(f.player, me)
	for _, id := range own {
		if !slices.ContainsFunc(then.Rows, func(r game.SightRow) bool { return r.ID == id }) {
			continue // the rules made it on the way
		}
		f.rows++
		wrong := f.wrong(me, id, rows)
		if wrong == "" {
			continue
		}
		missing := ""
		if f.alone {
			missing = f.missing(me, id)
		}
		if missing == "" {
			missing = "probably Step uses a field of the state that Rows does not show to the player, " +
				"or that See does not restore"
		}
		return fmt.Errorf("%d ticks ahead, %s: %s (to allow rounding errors, set Options.Tolerance)",
			f.ticks, wrong, missing)
	}
	return nil
}

// drift gives See what a client on a slow line has: rows that went on as they moved last.
func (f *foresight) drift(me uint32) (err error) {
	then := &f.past[0]
	was := then.sights[me]
	defer func() {
		then.sights[me] = was
		if p := recover(); p != nil {
			err = fmt.Errorf("extrapolated rows, as a player on a slow connection sees them, cause a panic: %v", p)
			f.player, _ = predict.New(f.def, f.publicSetup())
		}
	}()
	now := was
	now.Rows = slices.Clone(was.Rows)
	for i := range now.Rows {
		r := &now.Rows[i]
		r.Values = slices.Clone(r.Values)
		k := 0
		for j, x := range f.def.Kinds[r.Kind].Fields {
			if !x.Linear {
				continue
			}
			r.Values[j] += int32(f.seen/64%40) * r.Moved[k]
			if x.Wrap {
				r.Values[j] = change(x, 0, r.Values[j])
				if !x.Signed {
					r.Values[j] = int32(uint32(r.Values[j]) << (32 - x.Bits) >> (32 - x.Bits))
				}
			}
			k++
		}
	}
	then.sights[me] = now
	f.play(f.player, me)
	return nil
}

// wrong says in what a row differs from what was foreseen; "" if in nothing that counts.
func (f *foresight) wrong(me, id uint32, rows []predict.Row) string {
	var is *game.SightRow
	now := f.past[len(f.past)-1].sights[me].Rows
	if i := slices.IndexFunc(now, func(r game.SightRow) bool { return r.ID == id }); i >= 0 {
		is = &now[i]
	}
	i := slices.IndexFunc(rows, func(r predict.Row) bool { return r.ID == id && r.Is != nil })
	switch {
	case is == nil && i < 0 || !f.alone && (is == nil || i < 0): // who is hit in company cannot foresee it
		return ""
	case is == nil:
		return fmt.Sprintf("row %d of kind %s was removed, but was predicted to remain",
			id, f.def.Kinds[rows[i].Kind].Name)
	case i < 0:
		return fmt.Sprintf("row %d of kind %s remains, but was predicted to be removed", id, f.def.Kinds[is.Kind].Name)
	}
	for k, x := range f.def.Kinds[is.Kind].Fields {
		want, got := is.Values[k], rows[i].Is[k]
		if off := int64(change(x, want, got)); !x.Text && (f.alone || x.Linear) && max(off, -off) > f.tolerance {
			return fmt.Sprintf("%s.%s of the player's own row %d is %d, but was predicted as %d",
				f.def.Kinds[is.Kind].Name, x.Name, id, want, got)
		}
	}
	return ""
}

// missing finds the field of a state in JSON without which the row cannot be foreseen: with it taken from the server's state all is right.
func (f *foresight) missing(me, id uint32) string {
	m, err := f.def.New(f.publicSetup())
	if err != nil {
		return ""
	}
	then := f.past[0].sights[me]
	m.(game.Seer).See(&then)
	var want any
	seen := m.Save(nil)
	if !decode(f.past[0].state, &want) {
		return ""
	}
	for at := range leaves(want, nil) {
		var state any
		decode(seen, &state)
		if !graft(state, want, at) {
			continue
		}
		b, _ := json.Marshal(state)
		def := f.def
		def.New = func(s game.Setup) (game.Match, error) {
			m, err := f.def.New(s)
			return &grafted{Match: m, state: b}, err
		}
		p, err := predict.New(def, f.publicSetup())
		if err != nil {
			return ""
		}
		if rows, _ := f.play(p, me); f.wrong(me, id, rows) == "" {
			return fmt.Sprintf("Step needs %s of the state, which See does not restore from the rows", pathOf(at))
		}
	}
	return ""
}

// grafted is a match that sees a state with one field more.
type grafted struct {
	game.Match
	state []byte
}

func (g *grafted) See(s *game.Sight) {
	g.Match.(game.Seer).See(s)
	_ = g.Match.Load(g.state) // if it cannot, nothing is found
}

// presser holds random controls for a while.
type presser struct {
	rand *game.Rand
	in   game.Input
}

func (p *presser) Think(game.View, uint32) game.Input {
	if p.rand.Chance(1, 10) {
		p.in = game.Input{Buttons: uint16(p.rand.IntN(1 << 16))}
		for i := range p.in.Axes {
			p.in.Axes[i] = int16(p.rand.Range(-32768, 32767))
		}
		if p.rand.Chance(1, 4) {
			p.in.Buttons = 0
		}
	}
	return p.in
}
