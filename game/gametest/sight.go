package gametest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/predict"
	"github.com/overtime-server/overtime/game/structs"
)

const rulePrediction = "prediction"

// What See is proven with.
const (
	aheadMS     = 200
	aloneTicks  = 2_000
	foresights  = 10_000 // in company
	companySize = 16

	// In a game with commands, predictions also start from states of the random matches: from the end of each, from
	// its middle, from its first quarter and so on.
	reachedStates = 6
	reachedTicks  = 20 // that start a prediction, after each

	// Those predictions are few, and begin in the midst of random play. So their shares need a sample and a margin.
	leastReached           = 100
	maxReachedContactShare = 0.2

	// In company, a player who is sent n times so many rows predicts only in every nth tick.
	rowsPerTurn = 100

	// With more rows than this, a prediction starts only where the last one has ended. Each tick is still in one.
	largeRows = 1_000
)

// verifySight checks that a match's See is the inverse of Rows: what a player's client foresees with it comes true. It is played as
// clients do.
func verifySight(def game.Def, setup game.Setup, o Options, in *inspection) error {
	m, err := def.New(withStatic(def, setup))
	if err != nil {
		return err
	}
	if _, ok := m.(game.Seer); !ok {
		return nil
	}
	personal := personalKinds(def.WithDefaults(), setup)
	typed, onStructs := structs.Inspect(m)
	commands := o.Commands != nil || onStructs && len(typed.CommandNames()) > 0
	var compared, whole, strays bool // whole: in every field
	for _, players := range slices.Compact([]int{1, min(companySize, setup.Seats)}) {
		if players > 1 && o.Contact && (compared || !commands) {
			continue
		}
		f := &foresight{def: def.WithDefaults(), alone: players == 1, ticks: max(1, aheadMS*setup.Hz/1000)}
		f.tolerance, f.tallies, f.rows = int64(o.Tolerance), map[column]*tally{}, map[uint8]int{}
		f.players, f.bystanders = players, !f.alone && o.Contact
		f.personal, f.census = personal, census{actors: map[uint8]bool{}, states: map[cell][]int32{}}
		var err error
		if f.alone || !o.Contact {
			err = f.run(setup, players, in)
		}
		compared = compared || len(f.rows) > 0
		if err == nil {
			err = f.runFurther(o, commands, in)
		}
		if err != nil {
			return f.failure(err)
		}
		compared, strays = compared || len(f.rows) > 0 || f.reported, strays || f.strays
		whole = whole || compared && f.alone
	}
	predicted := def.Language.Choose("a field tagged predict", "a field with .show('predict')")
	switch {
	case compared && !whole:
		in.skip("prediction is checked only for movement, because no player who is alone has anything to predict")
		return nil
	case compared:
		return nil
	case def.TypeInfo == "":
		return errors.New("client-side prediction: the match's See never marks the player's own row (Sight.Mine), " +
			"so nothing is predicted")
	case strays || !commands:
		return errors.New("client-side prediction: no player ever has an element of their own in " + predicted +
			", so nothing is predicted: add one, and set its field that is tagged player or owner to their number")
	}
	in.skip("prediction is not checked, because no random match got an element in " + predicted + "; " +
		def.Language.Choose("generate commands that get further in Options.Commands",
			"let a bot send commands that get further"))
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
	seer   game.Seer          // only says which rows are a player's own
	before map[rowKey][]int32 // the rows of the tick before that can move
	past   []moment
	rows   map[uint8]int // that were compared, by kind
	seen   int           // foresights

	compared int // of those; see rowsPerTurn
	tallies  map[column]*tally
	empty    any    // the state that See makes without entities, as JSON; nil until it is needed
	examined int    // bytes; see seriesBytes
	stride   uint32 // ticks between two predictions; see largeRows

	repeats, stores bool // See has called Sight.Repeat, and has done so with an input that is not zero

	strays     bool // a predicted list has had elements, while no player had one
	bystanders bool // all players but the first give no input
	reported   bool // a failure has become a finding
	players    int  // in a new match

	personal map[uint8]int // see personalKinds
	census
}

type rowKey struct {
	channel game.Channel
	id      uint32
}

// moment is one tick of a match. It has only inputs unless a prediction starts or ends with it.
type moment struct {
	sights map[uint32]game.Sight
	inputs map[uint32][]game.Input // that led to it
	people []game.Player
	clock  game.Clock
	rows   []game.SightRow // of all channels
	state  []byte
}

func (f *foresight) run(setup game.Setup, players int, in *inspection) error {
	for tick := 0; f.alone && tick < aloneTicks || !f.alone && f.seen < foresights; tick++ {
		if f.alone {
			in.begin("prediction with one player, %d%%", 100*tick/aloneTicks)
		} else {
			in.begin("prediction with %d players, %d%%", players, 100*f.seen/foresights)
		}
		if f.sim == nil || f.sim.Ended {
			if tick > 20*foresights {
				break // its rounds are too short to see anything
			}
			if err := f.begin(setup, players); err != nil {
				return err
			}
			setup.Seed++
		}
		if err := f.advance(); err != nil {
			return err
		}
	}
	return f.checkTallies(1, maxContactShare)
}

// failure says with whom a prediction has failed.
func (f *foresight) failure(err error) error {
	if f.alone {
		return fmt.Errorf("client-side prediction with one player: %w", err)
	}
	return fmt.Errorf("client-side prediction with %d players: %w", f.players, err)
}

// runFurther follows run. For an inspection, what only the reached states show is a finding, even a panic: games have
// passed Check without them.
func (f *foresight) runFurther(o Options, commands bool, in *inspection) error {
	unstored := f.checkStored()
	if !commands {
		return unstored
	}
	if in == nil {
		return cmp.Or(f.runReached(o), f.checkStored())
	}
	in.begin("prediction after random commands")
	err := cmp.Or(f.tryReached(o), f.checkStored())
	if unstored != nil && !f.stores {
		return unstored
	}
	if err != nil {
		f.reported = true
		in.add([]finding.Finding{{
			Rule: rulePrediction, Problem: fmt.Sprintf("game %s: %v", f.def.Name, f.failure(err)),
			Consequence: "players who get that far in a match may see corrections, or a failure",
			Fix:         "correct the cause; docs/logic/prediction.md lists the differences that are accepted",
		}})
	}
	return nil
}

// checkStored fails if a player alone has input to repeat, and has never stored any.
func (f *foresight) checkStored() error {
	if f.alone && f.def.TypeInfo != "" && f.repeats && !f.stores {
		return errors.New("the field that is tagged input is always zero, so no input is repeated: store the " +
			"input in it at the start of the input handler")
	}
	return nil
}

// tryReached is runReached with a panic as an error.
func (f *foresight) tryReached(o Options) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf(f.def.Language.Choose("after random commands, the game panics with %q; Verify shows where",
				"after random commands, the game fails with %q"), fmt.Sprint(p))
		}
	}()
	return f.runReached(o)
}

// runReached predicts from states that the random matches have reached with their commands. It counts afresh, or the
// many right predictions in a lobby would outweigh them.
func (f *foresight) runReached(o Options) error {
	clear(f.tallies)
	clear(f.rows)
	for i := range o.Runs * reachedStates {
		setup := runSetup(f.def, o, i/reachedStates)
		if err := f.beginReached(setup, o, o.Ticks>>(i%reachedStates)); err != nil {
			return err
		}
		for end := f.sim.Tick + uint32(f.ticks+reachedTicks); f.sim.Tick < end && !f.sim.Ended; {
			if err := f.advance(); err != nil {
				return fmt.Errorf("after random commands, seed %d: %w", setup.Seed, err)
			}
		}
	}
	return f.checkTallies(leastReached, maxReachedContactShare)
}

// advance runs a tick, and compares it with the predictions that end there.
func (f *foresight) advance() error {
	f.step()
	if len(f.past) <= f.ticks {
		return nil
	}
	for i, p := range f.sim.Players {
		if f.bystanders && i > 0 {
			break // they cannot foresee that the first pushes them
		}
		if err := f.compare(p.Number); err != nil {
			return fmt.Errorf("tick %d: %w", f.sim.Tick, err)
		}
	}
	if f.past[0].sights != nil {
		f.observe(f.def.Kinds, f.past[0].rows, f.past[f.ticks].rows)
	}
	f.past = f.past[1:]
	if m, ok := structs.Inspect(f.sim.Match); ok && len(f.rows) == 0 {
		f.strays = f.strays || m.HasPredicted()
	}
	return nil
}

// follow makes a match the one that is predicted.
func (f *foresight) follow(s *Sim) (err error) {
	f.sim, f.past = s, nil
	f.before, f.empty = map[rowKey][]int32{}, nil
	f.stride = 0
	clear(f.states)
	if f.player, err = predict.New(f.def, f.publicSetup()); err != nil {
		return fmt.Errorf("with the settings that players are sent%s: %w",
			f.def.Language.Choose(" (Def.PublicSettings)", ""), err)
	}
	m, err := f.def.New(f.publicSetup())
	f.seer, _ = m.(game.Seer) // predict.New has got one
	return err
}

// beginReached repeats some ticks of a random match. Then its players only give input. For a check of one player, all
// but the first leave, because a game may need several to start. With Options.Contact, they stand still otherwise.
func (f *foresight) beginReached(setup game.Setup, o Options, ticks int) error {
	s, err := New(f.def, setup)
	if err != nil {
		return err
	}
	d := newDriver(setup.Seed, o)
	for range ticks {
		d.drive(s)
		s.Step()
	}
	playing := 0
	for _, p := range slices.Clone(s.Players) {
		if p.Spectator || !p.Online || f.alone && playing > 0 {
			s.Leave(p.Number)
			continue
		}
		playing++
		if playing > 1 && f.bystanders {
			continue
		}
		random := &presser{rand: d.rand, axes: s.axes()}
		random.press()
		s.Drive(p.Number, random)
		if !f.alone && d.brains[p.Number] != nil {
			s.Drive(p.Number, d.brains[p.Number])
		}
	}
	if err := f.follow(s); err != nil {
		return err
	}
	for !s.Ended && (f.stride == 0 || s.Tick%f.stride != 0) { // until the rows' motion is known
		f.step()
	}
	f.past = nil
	return nil
}

func (f *foresight) begin(setup game.Setup, players int) error {
	s, err := New(f.def, setup)
	if err != nil {
		return err
	}
	if err := f.follow(s); err != nil {
		return err
	}
	for i := range players {
		if f.def.Brain != nil && !f.alone {
			f.sim.Bot(50, 0)
		} else {
			f.sim.Drive(f.sim.Join(game.Player{Name: "player"}),
				&presser{rand: game.NewRand(setup.Seed + uint64(i)), axes: f.sim.axes()})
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
	m := moment{inputs: map[uint32][]game.Input{}}
	for _, p := range s.Players {
		m.inputs[p.Number] = slices.Clone(s.Pending(p.Number))
	}
	if s.Step(); f.stride == 0 {
		if f.stride = 1; len(s.Rows.All()) > largeRows {
			f.stride = uint32(f.ticks)
		}
	}
	if (s.Tick-1)%f.stride == 0 {
		rows := s.sightRows(f.before)
		m.sights, m.rows, m.state = map[uint32]game.Sight{}, make([]game.SightRow, len(rows)), s.Match.Save(nil)
		m.clock = s.gameClock()
		for i, r := range rows {
			m.rows[i] = r.SightRow
		}
		for _, p := range s.Players {
			m.sights[p.Number] = s.sight(p, rows)
			m.people = append(m.people, game.Player{Number: p.Number, Team: p.Team, Name: p.Name, Online: p.Online,
				Bot: p.Bot, Spectator: p.Spectator})
		}
	}
	if s.Tick%f.stride == 0 {
		clear(f.before)
		for _, r := range s.Rows.All() {
			if slices.ContainsFunc(f.def.Kinds[r.Kind].Fields, func(x game.Field) bool { return x.Linear }) {
				f.before[rowKey{r.Channel, r.ID}] = slices.Clone(s.Rows.Values(r))
			}
		}
	}
	f.past = append(f.past, m)
}

// sentRow is a row as clients get it.
type sentRow struct {
	game.SightRow
	source game.Row
}

// sightRows returns all rows of the last tick, ascending by id. The sights of all players share their values.
func (s *Sim) sightRows(before map[rowKey][]int32) []sentRow {
	rows := make([]sentRow, 0, len(s.Rows.All()))
	for _, r := range s.Rows.All() {
		row := game.SightRow{Channel: r.Channel, ID: r.ID, Kind: r.Kind, Values: slices.Clone(s.Rows.Values(r))}
		old := before[rowKey{r.Channel, r.ID}]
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
		rows = append(rows, sentRow{row, r})
	}
	slices.SortStableFunc(rows, func(a, b sentRow) int { return cmp.Compare(a.ID, b.ID) })
	return rows
}

// sight returns what a player's client has after the last tick.
func (s *Sim) sight(p game.Player, rows []sentRow) game.Sight {
	v := game.Sight{Tick: s.Tick, Me: p.Number, Texts: s.Rows.TextOf}
	v.Rows = slices.Grow(v.Rows, len(s.Rows.Channel(game.All)))
	for i := range rows {
		r := &rows[i]
		c := r.Channel
		near := (c == game.Near || c == game.NearTeam(p.Team)) && s.Rows.Placed()
		if c == game.All || c == game.Own(p.Number) || p.Team != 0 && c == game.Team(p.Team) ||
			near && s.Rows.Sees(s.Def.Near, p.Number, p.Team, r.source) {
			v.Rows = append(v.Rows, r.SightRow)
		}
	}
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
	state := predict.State{Sight: then.sights[me], Players: f.roster(then.people, me), Clock: then.clock}
	for i := range f.past[1:] {
		for _, in := range f.past[i+1].inputs[me] {
			state.Waiting = append(state.Waiting, predict.Sample{Input: in, Tick: state.Tick + uint32(i) + 1})
		}
	}
	now := game.Input{}
	if n := len(state.Waiting); n > 0 && state.Waiting[n-1].Tick == f.sim.Tick {
		now = state.Waiting[n-1].Input
	}
	rows = p.Play(&state, f.sim.Tick, now)
	for _, last := range state.Inputs {
		f.repeats = true
		f.stores = f.stores || last.Input.Buttons != 0 || last.Input.Axes != [game.NumAxes]int16{} ||
			last.Input.Extra != game.Input{}.Extra
	}
	return rows, state.Own
}

// roster returns the players as one of them knows them.
func (f *foresight) roster(people []game.Player, me uint32) []game.Player {
	i := slices.IndexFunc(people, func(p game.Player) bool { return p.Number == me })
	if !f.def.SecretTeams || i < 0 {
		return people
	}
	known := slices.Clone(people)
	for k := range known {
		if known[k].Team != people[i].Team {
			known[k].Team = 0
		}
	}
	return known
}

// compare holds a player's rows against what was foreseen: alone all of them and every field, in company where they are.
func (f *foresight) compare(me uint32) error {
	f.seen++
	then, ok := f.past[0].sights[me]
	if !ok {
		return nil
	}
	turns := max(1, uint32(len(then.Rows)/rowsPerTurn)/f.stride)
	if !f.alone && (f.sim.Tick/f.stride+me)%turns != 0 {
		return nil
	}
	if f.compared++; f.compared%64 == 0 {
		if err := f.drift(me); err != nil {
			return err
		}
	}
	predicted, own := f.play(f.player, me)
	own = slices.DeleteFunc(own, func(id uint32) bool { return sightRow(&then, id) == nil }) // made on the way
	slices.Sort(own)
	own = slices.Compact(own)
	now := f.past[len(f.past)-1].sights[me]
	var actual []predict.Row
	for _, id := range own {
		f.rows[sightRow(&then, id).Kind]++
		if r := sightRow(&now, id); r != nil {
			actual = append(actual, predict.Row{ID: id, Kind: r.Kind, Is: r.Values})
		}
	}
	wrong := append(f.mismatches(own, actual, predicted), f.miscounts(&then, now, predicted)...)
	if len(wrong) > 0 {
		return f.judge(&inquiry{foresight: f, me: me, own: own, predicted: predicted}, wrong)
	}
	return nil
}

func sightRow(s *game.Sight, id uint32) *game.SightRow {
	i, found := slices.BinarySearchFunc(s.Rows, id, func(r game.SightRow, id uint32) int {
		return cmp.Compare(r.ID, id)
	})
	if !found {
		return nil
	}
	return &s.Rows[i]
}

// drift gives See what a client on a slow line has: rows that went on as they moved last.
func (f *foresight) drift(me uint32) (err error) {
	then := &f.past[0]
	was := then.sights[me]
	defer func() {
		then.sights[me] = was
		if p := recover(); p != nil {
			err = fmt.Errorf("extrapolated positions, as a player on a slow connection sees them, cause %s: %v",
				f.def.Language.Choose("a panic", "an exception"), p)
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
			r.Values[j] += int32(f.compared/64%40) * r.Moved[k]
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

// mismatch is a difference between two outcomes for one of the player's rows.
type mismatch struct {
	id uint32
	column
	want, got int32 // for the field exists: 1 or 0; for created: how many
}

// column is a field of a kind of row.
type column struct {
	kind  uint8
	field int
}

// exists is the column.field that stands for the row itself.
const exists = -1

// created is the column.field that stands for the number of new rows, whose ids prediction cannot know.
const created = -2

// miscounts compares how many rows of each kind the player has gained between two sights with how many were predicted.
func (f *foresight) miscounts(then *game.Sight, now game.Sight, predicted []predict.Row) (list []mismatch) {
	want, got := map[uint8]int32{}, createdRows(predicted)
	isNew := func(r game.SightRow) bool { return sightRow(then, r.ID) == nil }
	if slices.ContainsFunc(now.Rows, isNew) {
		f.seer.See(&now)
		slices.Sort(now.Own)
		for _, id := range slices.Compact(now.Own) {
			if r := sightRow(&now, id); r != nil && isNew(*r) {
				want[r.Kind]++
			}
		}
	}
	for i := range f.def.Kinds {
		if kind := uint8(i); want[kind] != got[kind] {
			list = append(list, mismatch{0, column{kind, created}, want[kind], got[kind]})
		}
	}
	return list
}

// createdRows counts the rows that a prediction has made, by kind.
func createdRows(rows []predict.Row) map[uint8]int32 {
	counts := map[uint8]int32{}
	for _, r := range rows {
		if r.ID >= predict.Made && r.Is != nil {
			counts[r.Kind]++
		}
	}
	return counts
}

// mismatches compares outcomes: alone in every field, and in company in those that move.
func (f *foresight) mismatches(ids []uint32, want, got []predict.Row) (list []mismatch) {
	for _, id := range ids {
		a, b := rowWith(want, id), rowWith(got, id)
		switch {
		case a == nil && b == nil || !f.alone && (a == nil || b == nil): // who is hit in company cannot foresee it
		case a == nil:
			list = append(list, mismatch{id, column{b.Kind, exists}, 0, 1})
		case b == nil:
			list = append(list, mismatch{id, column{a.Kind, exists}, 1, 0})
		default:
			for k, x := range f.def.Kinds[a.Kind].Fields {
				off := int64(change(x, a.Is[k], b.Is[k]))
				if !x.Text && (f.alone || x.Linear) && max(off, -off) > f.tolerance {
					list = append(list, mismatch{id, column{a.Kind, k}, a.Is[k], b.Is[k]})
				}
			}
		}
	}
	return list
}

func rowWith(rows []predict.Row, id uint32) *predict.Row {
	if i := slices.IndexFunc(rows, func(r predict.Row) bool { return r.ID == id && r.Is != nil }); i >= 0 {
		return &rows[i]
	}
	return nil
}

// presser holds random controls for a while.
type presser struct {
	rand *game.Rand
	axes int
	in   game.Input
}

func (p *presser) Think(game.View, uint32) game.Input {
	if p.rand.Chance(1, 10) {
		p.press()
	}
	return p.in
}

func (p *presser) press() {
	p.in = game.Input{Buttons: uint16(p.rand.IntN(1 << 16))}
	for i := range p.axes {
		*p.in.Axis(i) = int16(p.rand.Range(-32768, 32767))
	}
	if p.rand.Chance(1, 4) {
		p.in.Buttons = 0
	}
}
