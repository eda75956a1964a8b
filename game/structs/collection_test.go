package structs_test

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/internal/inspect"
	"github.com/overtime-server/overtime/game/structs"
)

type stones = structs.Collection[uint32, stone]

// realm has collections of every shape, which its Step changes at random.
type realm struct {
	Lords   []lord                              `show:"predict"`
	Stones  stones                              `show:"all"`
	Trees   stones                              `show:"near"`
	Coffers structs.Collection[int64, coffer]   `show:"all"`
	Letters structs.Collection[int64, coffer]   `show:"own"`
	Heights structs.Collection[string, float32] `show:"scale=10"`
	Wagons  structs.Collection[int8, wagon]     `show:"all"`
	Keeps   map[uint8]keep                      `show:"all"`
	Yards   [40]holder[stones]                  `show:"all"`
	Hidden  stones
}

type lord struct {
	Number uint32 `show:"player"`
	X, Y   int32  `show:"all"`
}

type coffer struct {
	ID    int64  `show:"id"`
	Owner uint32 `show:"owner"`
	Gold  int32  `show:"own"`
	Motto string `show:"team"`
}

type wagon struct {
	Speeds []float64 `show:"scale=4"`
	Load   stones    `show:"all"`
}

type keep struct {
	Owner uint32 `show:"owner"`
	Walls stones `show:"team"`
}

// rewrite sets or deletes an element.
func rewrite[K structs.Key, V any](r *game.Rand, c *structs.Collection[K, V], key K, value V) {
	if r.Chance(1, 4) {
		c.Delete(key)
	} else {
		c.Set(key, value)
	}
}

// write makes one change. A few keys are 0, or collide in rows.
func (m *realm) write(r *game.Rand) {
	n := r.IntN(3000) + r.IntN(400)/399<<26
	s := stone{ID: uint32(n), X: int32(r.IntN(100)), Name: strconv.Itoa(r.IntN(5000))}
	c := coffer{int64(n - 100), uint32(r.IntN(4)), s.X, s.Name}
	switch r.IntN(12) {
	case 0:
		rewrite(r, &m.Trees, s.ID, s)
	case 1:
		rewrite(r, &m.Coffers, c.ID, c)
	case 2:
		rewrite(r, &m.Letters, c.ID, c)
	case 3:
		rewrite(r, &m.Heights, strconv.Itoa(n), float32(s.X)/7)
	case 4:
		key := int8(max(0, n%70-35)) // the first is about as large as is kept whole
		w, _ := m.Wagons.Get(key)
		w.Speeds = append(w.Speeds, float64(s.X)/7)
		rewrite(r, &w.Load, s.ID, s)
		if rewrite(r, &m.Wagons, key, w); key == 0 {
			m.Wagons.Set(key, w)
		}
	case 5:
		k := m.Keeps[uint8(n%3)]
		if rewrite(r, &k.Walls, s.ID, s); r.Chance(1, 3) {
			k.Owner = c.Owner
		}
		m.Keeps[uint8(n%3)] = k
	case 6:
		if r.Chance(1, 20) {
			m.Hidden, m.Stones = m.Stones, m.Hidden
		} else if r.Chance(1, 5) {
			m.Hidden = m.Stones
		}
	case 7:
		rewrite(r, &m.Yards[n%40].Objects, s.ID, s)
	default:
		rewrite(r, &m.Stones, s.ID, s)
	}
}

func realmRules(writes int) structs.Rules[realm] {
	return structs.Rules[realm]{
		Def: game.Def{Near: game.Interest{Cell: 1000, Reach: 1000}, Unattended: true},
		Start: func(m *realm, s game.Setup) error {
			r := game.NewRand(s.Seed)
			m.Keeps = map[uint8]keep{}
			for range writes {
				m.write(r)
			}
			return nil
		},
		Join: func(m *realm, _ *structs.Tick, p game.Player) { m.Lords = append(m.Lords, lord{Number: p.Number}) },
		Step: func(m *realm, t *structs.Tick) {
			for range t.Rand.IntN(3) * t.Rand.IntN(6) {
				m.write(t.Rand)
			}
		},
	}
}

func TestCollectionsPassCheck(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	gametest.Check(t, define(t, realmRules(400)), gametest.Options{Runs: 1, Ticks: 100})
}

func TestCollectionIsOrderedAndAValue(t *testing.T) {
	var c structs.Collection[int, string]
	empty := c
	for _, key := range []int{3, -5, 9, 0} {
		c.Set(key, strconv.Itoa(key))
	}
	before := c
	var seen []string
	for key, value := range c.All() {
		seen = append(seen, value)
		c.Delete(9)
		c.Set(key+100, value)
	}
	if !slices.Equal(seen, []string{"-5", "0", "3", "9"}) || empty.Len() != 0 || before.Len() != 4 || c.Len() != 7 {
		t.Errorf("saw %v; the lengths are %d, %d and %d", seen, empty.Len(), before.Len(), c.Len())
	}
	if got := maps.Collect(before.From(1)); !maps.Equal(got, map[int]string{3: "3", 9: "9"}) {
		t.Errorf("from 1 on: %v", got)
	}
	if got := fmt.Sprint(before); got != "map[-5:-5 0:0 3:3 9:9]" {
		t.Errorf("it prints as %s", got)
	}
	if c.Delete(9) || c.Update(9, nil) || !c.Update(3, func(*string) { c.Delete(3) }) || c.Has(3) {
		t.Error("a deleted element is there")
	}
	if c.Clear(); c.Len() != 0 || !before.Has(0) {
		t.Error("Clear has missed an element, or reached a copy")
	}
}

func TestUpdateAllowsAnInnerWriteOfTheSameValue(t *testing.T) {
	c := collectionOf(map[int][]string{1: {"idle"}})
	c.Update(1, func(s *[]string) {
		c.Set(1, []string{strings.Clone("idle")})
		*s = nil
	})
	if s, _ := c.Get(1); s != nil {
		t.Errorf("got %v", s)
	}
}

func TestNoReferenceLeadsIntoACollection(t *testing.T) {
	type sack struct {
		List  []int
		Count map[string]int
		One   *int
	}
	fresh := func() sack { return sack{[]int{1}, map[string]int{"a": 1}, new(1)} }
	var c structs.Collection[int, sack]
	given, kept := fresh(), new(sack)
	c.Set(1, given)
	c.Set(2, given)
	c.Update(2, func(s *sack) { kept = s })
	got, _ := c.Get(1)
	for _, s := range []sack{given, got, *kept, maps.Collect(c.All())[1]} {
		s.List[0], s.Count["a"], *s.One = 7, 7, 7
	}
	for key, s := range c.All() {
		if !reflect.DeepEqual(s, fresh()) {
			t.Errorf("element %d has become %+v", key, s)
		}
	}
}

func TestMistakesWithCollections(t *testing.T) {
	panics := func(f func(c *stones)) (err error) {
		defer func() { err = fmt.Errorf("%v", recover()) }()
		var c stones
		c.Set(1, stone{ID: 1})
		f(&c)
		return nil
	}
	timer := structs.Timer(func(*cell, *structs.Tick, keep) {})
	for _, c := range []struct {
		want string
		err  error
	}{
		{"differs from stone.ID", panics(func(c *stones) { c.Set(2, stone{}) })},
		{"differs from stone.ID", panics(func(c *stones) { c.Update(1, func(s *stone) { s.ID++ }) })},
		{"during its own Update", panics(func(c *stones) {
			c.Update(1, func(*stone) { c.Set(1, stone{ID: 1, X: 1}) })
		})},
		{"Objects: a Collection copies its elements", stateError[holder[structs.Collection[int, *stone]]]()},
		{"Objects[]: an interface cannot be saved", stateError[holder[structs.Collection[int, any]]]()},
		{"Objects[].Index: a Collection saves all", stateError[holder[structs.Collection[int, []unsaved]]]()},
		{"cannot be embedded", stateError[holder[struct{ stones }]]()},
		{"the state must be a struct", stateError[stones]()},
		{"only be part of a match's state", commandError[holder[*stones]]("a")},
		{"only be part of a match's state", rulesError(structs.Rules[cell]{Handlers: []structs.Handler[cell]{timer}})},
	} {
		if c.err == nil || !strings.Contains(c.err.Error(), c.want) {
			t.Errorf("got %v, want %q", c.err, c.want)
		}
	}
}

// clientsView returns all that clients learn of a state with one container.
func clientsView[C any](t *testing.T, objects C) string {
	def := define(t, structs.Rules[holder[C]]{
		Start: func(s *holder[C], _ game.Setup) error { s.Objects = objects; return nil },
	})
	sim := play(t, def, 0)
	_, shape, _ := strings.Cut(string(sim.Match.(inspect.Match).StateShape()), "Members")
	return fmt.Sprint(def.Kinds, def.TypeInfo, string(def.TypeScript()), def.ClientTypes(), shape, sightOf(sim, 1).Rows)
}

func collectionOf[K structs.Key, V any](m map[K]V) (c structs.Collection[K, V]) {
	for key, value := range m {
		c.Set(key, value)
	}
	return c
}

func TestClientsSeeAListOrAMap(t *testing.T) {
	type slot uint32
	a, b := stone{ID: 0, Name: "a"}, stone{ID: 7, Name: "b"}
	bySlot, byName := map[slot]stone{5: a, 2: b}, map[string]int{"y": 1, "x": 2}
	for _, views := range [][2]string{
		{clientsView(t, collectionOf(map[uint32]stone{0: a, 7: b})), clientsView(t, []stone{a, b})},
		{clientsView(t, collectionOf(bySlot)), clientsView(t, bySlot)},
		{clientsView(t, collectionOf(byName)), clientsView(t, byName)},
	} {
		if views[0] != views[1] {
			t.Errorf("got\n%s\nwant\n%s", views[0], views[1])
		}
	}
}

func TestSeesAndSawOnACollection(t *testing.T) {
	type hunt struct {
		Deer stones `show:"past"`
		Seen int32
	}
	sim := play(t, define(t, structs.Rules[hunt]{
		Handlers: []structs.Handler[hunt]{structs.Sees(func(_ *hunt, _ uint32, s *stone) bool { return s.ID%2 == 0 })},
		Step: func(h *hunt, t *structs.Tick) {
			for id := uint32(1); id <= 100; id++ {
				h.Deer.Set(id, stone{ID: id, X: int32(t.N)})
			}
			deer, _ := h.Deer.Get(100)
			h.Seen = structs.Saw(t, 1, deer).X
		},
	}), 0)
	sim.Run(9)
	sim.Input(1, game.Input{Seen: 7})
	sim.Step()
	if rows, seen := len(sightOf(sim, 1).Rows), structs.State[hunt](sim.Match).Seen; rows != 1+50 || seen != 7 {
		t.Errorf("%d rows, and the deer was seen at %d", rows, seen)
	}
}
