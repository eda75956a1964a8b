package gametest

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
)

// This file sorts the entities that a player does not predict by how they behave. The player's own need all their
// fields shown, like predicted ones. Actors, such as enemies, may hide anything. The rest are fixtures, such as doors:
// they may hide what they count or decide, but not a property that the player's movement reads.

// maxStates is how many values a field of a fixture takes at most, such as closed, opening, open and closing.
const maxStates = 4

// anyRow stands for the column of a kind that has no column with the player's number, and no rows but the players'.
const anyRow = -1

// personalKinds returns the kinds of which each player gets one row when they join, with the column that holds their
// number. A row without such a column must disappear when they leave.
func personalKinds(def game.Def, setup game.Setup) map[uint8]int {
	const other = 5 // a second player number
	probe := func(number uint32) (joined, left map[uint8]map[uint32][]int32) {
		defer func() { _ = recover() }() // verifyRun judges panics; a server never steps some games without players
		s, err := New(def, setup)
		if err != nil {
			return nil, nil
		}
		if number != 0 {
			s.harness.Continue(0, number-1)
			s.Join(game.Player{Name: "player"})
		}
		s.Step()
		if joined = rowsByKind(s.Rows); number != 0 {
			s.remove(number)
			s.Step()
		}
		return joined, rowsByKind(s.Rows)
	}
	nobody, _ := probe(0)
	first, left := probe(1)
	second, _ := probe(other)
	kinds := map[uint8]int{}
	for kind, rows := range first {
		if len(rows) != len(nobody[kind])+1 {
			continue
		}
		if len(rows) == 1 && left != nil && len(left[kind]) == 0 {
			kinds[kind] = anyRow
		}
		for column := range def.Kinds[kind].Fields {
			count := func(rows map[uint32][]int32, number int32) (n int) {
				for _, values := range rows {
					if values[column] == number {
						n++
					}
				}
				return n
			}
			if count(rows, 1) == 1 && count(rows, other) == 0 &&
				count(second[kind], other) == 1 && count(second[kind], 1) == 0 {
				kinds[kind] = column
				break
			}
		}
	}
	return kinds
}

func rowsByKind(rows *game.Rows) map[uint8]map[uint32][]int32 {
	kinds := map[uint8]map[uint32][]int32{}
	for _, r := range rows.All() {
		if kinds[r.Kind] == nil {
			kinds[r.Kind] = map[uint32][]int32{}
		}
		kinds[r.Kind][r.ID] = slices.Clone(rows.Values(r))
	}
	return kinds
}

// isEntity reports whether a row is not one of the state itself, which a game on structs has.
func (f *foresight) isEntity(r game.SightRow) bool {
	return f.def.TypeInfo == "" || strings.Contains(f.def.Kinds[r.Kind].Name, "/")
}

// isOwn reports whether a row is the player's, predicted or not.
func (q *inquiry) isOwn(r game.SightRow) bool {
	if column, ok := q.personal[r.Kind]; ok && (column == anyRow && q.alone ||
		column != anyRow && uint32(r.Values[column]) == q.me) {
		return true
	}
	return slices.Contains(q.own, r.ID)
}

// census tells actors from fixtures.
type census struct {
	actors   map[uint8]bool   // kinds of which a row has moved, or has been in more than maxStates states
	states   map[cell][]int32 // the values of the cells that have changed
	suspects []suspect
}

// maxSuspects bounds census.suspects. Further ones are not looked for.
const maxSuspects = 32

// suspect is a hidden property that is a mistake, unless its entity acts later in the run.
type suspect struct {
	*inquiry
	at  statePath
	err error
}

type cell struct {
	id    uint32
	field int
}

// observe compares all rows of two ticks, which are ascending by id.
func (c *census) observe(kinds []game.Kind, old, now []game.SightRow) {
	for _, r := range now {
		for len(old) > 0 && old[0].ID < r.ID {
			old = old[1:]
		}
		if len(old) == 0 || old[0].ID != r.ID {
			continue
		}
		was := old[0]
		if old = old[1:]; was.Kind != r.Kind || was.Channel != r.Channel || c.actors[r.Kind] {
			continue
		}
		for i, v := range r.Values {
			at := cell{r.ID, i}
			if v == was.Values[i] || slices.Contains(c.states[at], v) {
				continue
			}
			if c.states[at] = append(c.states[at], v); kinds[r.Kind].Fields[i].Linear || len(c.states[at]) > maxStates {
				c.actors[r.Kind] = true
				c.dropActors()
				break
			}
		}
	}
}

// dropActors forgets the suspects whose entities have turned out to be actors.
func (c *census) dropActors() {
	c.suspects = slices.DeleteFunc(c.suspects, func(s suspect) bool { return s.inActor(s.at) })
}

// inActor reports whether a hidden part of the state is in an actor. An entity can consist of rows of several kinds.
func (q *inquiry) inActor(at statePath) bool {
	return !reflect.DeepEqual(at.in(q.blindTo(true)), at.in(q.docs.server))
}

// blindTo returns documents.informed without what is hidden in the visible actors, or else in the visible fixtures.
func (q *inquiry) blindTo(actors bool) any {
	sight := q.past[0].sights[q.me]
	return q.informed(q.docs.views, func(r game.SightRow) bool {
		return q.isOwn(r) || q.isEntity(r) && q.actors[r.Kind] == actors && sightRow(&sight, r.ID) != nil
	})
}

// suspectFixtures looks for a hidden property of a fixture that explains a mismatch: a field that keeps its value while
// the prediction runs, with the server's value as well as with the client's. A countdown or a deadline does not.
func (q *inquiry) suspectFixtures(m mismatch) {
	if len(q.suspects) == maxSuspects {
		return
	}
	d, blind := q.documents(), q.blindTo(false)
	if reflect.DeepEqual(blind, d.informed) {
		return
	}
	at := needed(d.server, blind, func(doc any) bool { return q.disagree(m, d.ideal, &experiment{state: encode(doc)}) })
	switch {
	case len(at) == 0, len(keys(at.in(d.server))) > 0: // no single field, such as an element that is out of sight
	case slices.ContainsFunc(q.suspects, func(s suspect) bool { return slices.Equal(s.at, at) }):
	case q.keeps(d.server, at) && q.keeps(at.set(d.server, at.in(blind)), at) && !q.inActor(at):
		then := *q.foresight // whose past and sim change
		then.past = slices.Clone(q.past[:1])
		q.suspects = append(q.suspects, suspect{&inquiry{foresight: &then, me: q.me, own: q.own, docs: d}, at,
			fmt.Errorf("%s: %s", q.describe(m), q.adviceAbout(at))})
	}
}

// keeps reports whether a part of a state is the same after a prediction from that state.
func (q *inquiry) keeps(doc any, at statePath) bool {
	o := q.run(&experiment{state: encode(doc), secret: true})
	var after any
	return o != nil && decode(o.match.Save(nil), &after) && reflect.DeepEqual(at.in(doc), at.in(after))
}
