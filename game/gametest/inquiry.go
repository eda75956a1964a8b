package gametest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/binding"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/predict"
	"github.com/overtime-server/overtime/game/structs"
)

// A wrong prediction is not always a mistake: no client knows the server's random numbers, its timers or what enemies
// intend. This file finds the reason by predicting again with more knowledge.

// reason is why a prediction was wrong.
type reason uint8

const (
	unforeseeable reason = iota // chance, or anything that only the server runs unless it is movement
	serverOnly                  // movement by timers, commands, saves, or code that prediction skips
	hiddenEntity                // what the player is not sent of entities that are not their own
	otherPlayers                // their input
	mistake                     // the client lacks something about the player's own entities or the world
	reasons
)

const (
	// Inquiries are slow, so a column's mismatches get fewer and fewer: after n, the next n/thinning are skipped.
	// Twice as many are for a state of largeState bytes or more.
	thinning   = 4
	largeState = 8 << 10

	// That would lose a rare mistake among frequent chance. So for a player alone, nothing is skipped in a series of
	// predictions that covers each tick once, until its inquiries have looked at states of so many bytes in all.
	seriesBytes = 8 << 20

	// Movement that is wrong in more than these shares of the predictions is a failure although it has a reason.
	maxHiddenShare  = 0.5
	maxContactShare = 0.02

	reseeds = 4 // other generators with which a value is tested for chance
)

// tally counts the mismatches of a column.
type tally struct {
	total    int
	next     int // total at which the next inquiry is due
	inquired int
	by       [reasons]int // of those inquired into
	example  [reasons]string
}

// judge returns an error if one of the mismatches is a mistake in the game.
func (f *foresight) judge(q *inquiry, wrong []mismatch) error {
	inSeries := f.alone && (f.sim.Tick-1)%uint32(f.ticks) == 0 && f.examined < seriesBytes
	if inSeries {
		f.examined += len(f.past[0].state)
	}
	for _, m := range wrong {
		t := f.tallies[m.column]
		if t == nil {
			t = new(tally)
			f.tallies[m.column] = t
		}
		if t.total++; t.total < t.next && !inSeries {
			continue
		}
		if t.next = t.total + 1 + t.total/thinning; len(f.past[0].state) >= largeState {
			t.next += t.total / thinning
		}
		why := q.reason(m)
		if why == mistake && m.field == created {
			return fmt.Errorf("%s: %s", f.describe(m), q.advice(m))
		}
		if why == mistake {
			return fmt.Errorf("%s: %s (to allow rounding errors, set %s)",
				f.describe(m), q.advice(m), f.def.Language.Name("Options.Tolerance"))
		}
		if why == hiddenEntity && f.moves(m.column) {
			q.suspectFixtures(m)
		}
		t.inquired++
		t.by[why]++
		t.example[why] = f.describe(m)
	}
	return nil
}

// checkTallies fails for movement that is wrong too often, or because of a fixture. It judges the kinds of which at
// least a sample of rows was compared.
func (f *foresight) checkTallies(sample int, contactShare float64) error {
	l := f.def.Language
	if len(f.suspects) > 0 {
		return f.suspects[0].err
	}
	for _, c := range slices.SortedFunc(maps.Keys(f.tallies), func(a, b column) int {
		return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.field, b.field))
	}) {
		t := f.tallies[c]
		share := func(r reason) float64 {
			return float64(t.total) * float64(t.by[r]) / float64(t.inquired) / float64(max(1, f.rows[c.kind]))
		}
		switch {
		case !f.moves(c), f.rows[c.kind] < sample:
		case share(hiddenEntity) > maxHiddenShare:
			return fmt.Errorf("%s: most of the time, the movement depends on fields of other entities that the "+
				"player is not sent; show them only if they are no secret", t.example[hiddenEntity])
		case share(serverOnly) > maxHiddenShare:
			return fmt.Errorf("%s: most of the time, the movement depends on what prediction lacks, such as "+
				"%s, a timer, or code that %s skips; keep what it needs in shown fields",
				t.example[serverOnly], l.Choose("Tick.Saved", "a save"), l.Name("Tick.Predicting"))
		case share(otherPlayers) > contactShare:
			return fmt.Errorf("%s: it depends on other players' input; if players are meant to push or block each "+
				"other, set %s", t.example[otherPlayers], l.Name("Options.Contact"))
		}
	}
	return nil
}

func (f *foresight) moves(c column) bool {
	return c.field != exists && c.field != created && f.def.Kinds[c.kind].Fields[c.field].Linear
}

// describe words a mismatch, for a game on structs with the names of its Go fields.
func (f *foresight) describe(m mismatch) string {
	kind := f.def.Kinds[m.kind]
	if m.field == created {
		list := "kind " + kind.Name
		if d, ok := structs.Inspect(f.sim.Match); ok {
			list, _ = d.DescribeColumn(m.kind, exists, 0)
			list = f.def.Language.Path(list)
		}
		return fmt.Sprintf("%d ticks ahead, the number of new elements of %s is %d, but was predicted as %d",
			f.ticks, list, m.want, m.got)
	}
	name, want, got := fmt.Sprintf("row %d of kind %s", m.id, kind.Name), fmt.Sprint(m.want), fmt.Sprint(m.got)
	if d, ok := structs.Inspect(f.sim.Match); ok {
		_, got = d.DescribeColumn(m.kind, m.field, m.got)
		name, want = d.DescribeColumn(m.kind, m.field, m.want)
		name = f.def.Language.Path(name)
		if m.field == exists {
			name = "an element of " + name
		}
	} else if m.field != exists {
		name = fmt.Sprintf("%s.%s of the player's own row %d", kind.Name, kind.Fields[m.field].Name, m.id)
	}
	what := fmt.Sprintf("is %s, but was predicted as %s", want, got)
	if m.field == exists && m.want == 0 {
		what = "was removed, but was predicted to remain"
	} else if m.field == exists {
		what = "remains, but was predicted to be removed"
	}
	return fmt.Sprintf("%d ticks ahead, %s %s", f.ticks, name, what)
}

// inquiry examines one player's prediction from the oldest moment that is remembered.
type inquiry struct {
	*foresight
	me        uint32
	own       []uint32
	predicted []predict.Row

	outcomes map[trial]*outcome

	// Made when they are first needed.
	omniscient, withInputs *experiment
	docs                   *documents
}

// experiment is a prediction under other conditions.
type experiment struct {
	state  []byte // loaded after See
	secret bool   // with the settings that players are not sent
	inputs bool   // with the other players' input
}

// trial is one run of an experiment.
type trial struct {
	*experiment
	reseed uint64 // if not 0, with other random numbers
}

type outcome struct {
	rows  []predict.Row
	draws []game.Rand // the generator after each tick
	match game.Match  // after the last tick
}

// documents are an inquiry's states as JSON.
type documents struct {
	views
	informed      any         // what the client has, with all about other entities
	ideal, client *experiment // start from server and informed
}

func (q *inquiry) reason(m mismatch) reason {
	if q.omniscient == nil {
		q.omniscient = &experiment{state: q.past[0].state, secret: true}
		q.withInputs = &experiment{state: q.past[0].state, secret: true, inputs: true}
	}
	if q.run(q.omniscient) == nil {
		return mistake
	}
	if !q.differ(m, q.run(q.omniscient).rows, q.predicted) { // knowing the whole state would not have helped
		if !q.alone && q.disagree(m, q.withInputs, q.omniscient) {
			return otherPlayers
		}
		if q.moves(m.column) && !q.random(m, q.omniscient) {
			return serverOnly
		}
		return unforeseeable
	}
	d := q.documents()
	switch {
	case d.client == nil && q.random(m, q.omniscient), d.client == nil && q.random(m, &experiment{}):
		return unforeseeable
	case d.client == nil || q.disagree(m, d.ideal, d.client):
		return mistake
	case !q.differ(m, q.run(d.ideal).rows, q.predicted),
		q.moves(m.column) && q.variations(m, d.ideal) > reseeds/2:
		return unforeseeable
	}
	return hiddenEntity
}

// differ reports whether two outcomes differ in the place of a mismatch.
func (q *inquiry) differ(m mismatch, a, b []predict.Row) bool {
	if m.field == created {
		return createdRows(a)[m.kind] != createdRows(b)[m.kind]
	}
	return slices.ContainsFunc(q.mismatches([]uint32{m.id}, a, b), func(x mismatch) bool {
		return x.field == m.field || x.field == exists
	})
}

// disagree is differ for experiments, except if they only draw their random numbers in another order.
func (q *inquiry) disagree(m mismatch, a, b *experiment) bool {
	x, y := q.run(a), q.run(b)
	if x == nil || y == nil {
		return true
	}
	return q.differ(m, x.rows, y.rows) && (slices.Equal(x.draws, y.draws) || !q.random(m, a) && !q.random(m, b))
}

// random reports whether other random numbers change an experiment's outcome in the place of a mismatch.
func (q *inquiry) random(m mismatch, e *experiment) bool { return q.variations(m, e) > 0 }

// variations counts the generators that do so.
func (q *inquiry) variations(m mismatch, e *experiment) (n int) {
	for first, seed := q.run(e), uint64(1); first != nil && seed <= reseeds; seed++ {
		if o := q.once(trial{e, seed}); o != nil && q.differ(m, first.rows, o.rows) {
			n++
		}
	}
	return n
}

func (q *inquiry) run(e *experiment) *outcome { return q.once(trial{e, 0}) }

// once is try, once for each trial.
func (q *inquiry) once(e trial) *outcome {
	o, done := q.outcomes[e]
	if !done {
		if q.outcomes == nil {
			q.outcomes = map[trial]*outcome{}
		}
		o = q.try(e)
		q.outcomes[e] = o
	}
	return o
}

// try returns the outcome of an experiment, or nil if the game cannot load or play its state.
func (q *inquiry) try(e trial) (o *outcome) {
	defer func() {
		if recover() != nil { // the state may be one that the game itself never reaches
			o = nil
		}
	}()
	subject := &subject{trial: e, inquiry: q}
	def, setup := q.def, q.publicSetup()
	if e.secret {
		setup = q.sim.Setup
	}
	def.New = func(s game.Setup) (_ game.Match, err error) {
		subject.Match, err = q.def.New(s) //overtime:ignore global
		if typed, ok := subject.Match.(binding.Predictor); ok {
			return typedSubject{subject, typed}, err
		}
		return subject, err
	}
	p, err := predict.New(def, setup)
	if err != nil {
		return nil
	}
	rows, _ := q.play(p, q.me)
	if subject.err != nil {
		return nil
	}
	return &outcome{rows, subject.draws, subject.Match}
}

// subject is a predicting match under the conditions of an experiment.
type subject struct {
	game.Match
	trial
	inquiry *inquiry
	draws   []game.Rand
	err     error
}

// typedSubject is a subject on package structs.
type typedSubject struct {
	*subject
	binding.Predictor
}

// See implements game.Seer.
func (s *subject) See(sight *game.Sight) {
	if s.Match.(game.Seer).See(sight); s.state != nil && s.draws == nil {
		s.err = s.Match.Load(s.state)
	}
}

// Step implements game.Match.
func (s *subject) Step(t *game.Tick) {
	own, q := *t, s.inquiry
	if s.reseed != 0 {
		own.Rand = game.NewRand(s.reseed<<32 | uint64(t.N))
	}
	if i := len(s.draws) + 1; s.inputs && i < len(q.past) {
		own.Host = everybody{t.Host, hosting.Of(t.Host), q.past[i].inputs}
	}
	s.Match.Step(&own)
	s.draws = append(s.draws, *own.Rand)
}

// everybody is a host that has the input of all players.
type everybody struct {
	game.Host
	hosting.Extras
	inputs map[uint32][]game.Input
}

func (h everybody) Inputs(player uint32) []game.Input { return h.inputs[player] }

// seen returns the state that See makes of rows, as JSON, without those that omit selects if it is not nil. It is nil
// if there is no such form.
func (q *inquiry) seen(rows []game.SightRow, omit func(game.SightRow) bool) (doc any) {
	defer func() { _ = recover() }() // See need not cope with rows that no client has
	m, err := q.def.New(q.publicSetup())
	if err != nil {
		return nil
	}
	sight := q.past[0].sights[q.me]
	sight.Rows, sight.Own = slices.DeleteFunc(slices.Clone(rows), func(r game.SightRow) bool {
		return omit != nil && omit(r)
	}), nil
	m.(game.Seer).See(&sight)
	decode(m.Save(nil), &doc)
	return doc
}

// documents has no experiments if the state has no form in JSON that the game loads.
func (q *inquiry) documents() *documents {
	if q.docs != nil {
		return q.docs
	}
	d, then := new(documents), &q.past[0]
	q.docs = d
	rows := then.sights[q.me].Rows
	d.views.client = q.seen(rows, nil)
	if d.views.client == nil || !decode(then.state, &d.server) {
		return d
	}
	if q.empty == nil {
		// Package structs leaves the lists as Start has made them unless it gets the rows of the state itself.
		q.empty = q.seen(rows, q.isEntity)
	}
	d.informed = q.informed(d.views, q.isOwn)
	if ideal := (&experiment{state: encode(d.server), secret: true}); q.run(ideal) != nil {
		d.ideal, d.client = ideal, &experiment{state: encode(d.informed)}
	}
	return d
}

// informed returns the client's state with the server's version of every entity whose rows own does not select.
func (q *inquiry) informed(v views, own func(game.SightRow) bool) any {
	then := &q.past[0]
	v.withoutOwn, v.others, v.empty = q.seen(then.sights[q.me].Rows, own), q.seen(then.rows, own), q.empty
	if v.withoutOwn == nil || v.others == nil || v.empty == nil {
		return v.client
	}
	return v.withOthers()
}

func encode(doc any) []byte {
	b, _ := json.Marshal(doc) // it was decoded from JSON
	return b
}

// advice says what the client lacks for a mismatch that is a mistake.
func (q *inquiry) advice(m mismatch) string {
	var at statePath
	if d := q.documents(); d.client != nil {
		fails := func(doc any) bool { return q.disagree(m, d.ideal, &experiment{state: encode(doc)}) }
		if fails(d.server) {
			return "it depends on settings that players are not sent; make them public only if they are no secret, " +
				"and otherwise skip the code that uses them if " + q.def.Language.Name("Tick.Predicting") + " is set"
		}
		at = needed(d.server, d.informed, fails)
	}
	return q.adviceAbout(at)
}

// adviceAbout says that the client lacks a part of the state, which is nil if it is unknown.
func (q *inquiry) adviceAbout(at statePath) string {
	_, onStructs := structs.Inspect(q.sim.Match)
	l := q.def.Language
	path := l.Path(at.String())
	switch {
	case onStructs && path != "":
		return fmt.Sprintf(`it depends on the field %s, which the player is not sent, or not exactly; if it is a `+
			`secret, skip the code that uses it if %s is set, and otherwise give it %s`,
			path[1:], l.Name("Tick.Predicting"), l.Choose("a show tag (own is enough)", ".show('own')"))
	case onStructs:
		return "probably it depends on a field without " + l.Choose("a show tag", ".show()")
	case path != "":
		return fmt.Sprintf("Step needs %s of the state, which See does not restore from the rows", path)
	}
	return "probably Step uses a field of the state that Rows does not show to the player, or that See does not restore"
}
