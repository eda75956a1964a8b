package structs_test

import (
	"bytes"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

func loadAs[To, From any](from From) (To, error) {
	var to holder[To]
	err := structs.Load(structs.Save(nil, &holder[From]{from}), &to)
	return to.Objects, err
}

// roundTrip loads a plain container into a Collection, also from JSON, and that into the container's type.
func roundTrip[C any, K structs.Key, V any](t *testing.T, plain C, want map[K]V) {
	t.Helper()
	c, err := loadAs[structs.Collection[K, V]](plain)
	if got := maps.Collect(c.All()); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%T loads as %v, %v", plain, got, err)
	}
	if back, err := loadAs[C](c); err != nil || !reflect.DeepEqual(back, plain) {
		t.Errorf("%T comes back as %#v, %v", plain, back, err)
	}
	for _, from := range []any{plain, c} {
		var to holder[structs.Collection[K, V]]
		err := structs.Load(game.SaveJSON(nil, holder[any]{from}), &to)
		if got := maps.Collect(to.Objects.All()); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("the JSON of %T loads as %v, %v", from, got, err)
		}
	}
}

func TestContainersLoadIntoCollectionsAndBack(t *testing.T) {
	type boulder struct {
		Weight int8
		stone
	}
	a, b := stone{ID: 4, Name: "a"}, stone{ID: 300, Name: "b"}
	byID := map[uint32]stone{4: a, 300: b}
	roundTrip(t, []stone{a, b}, byID)
	roundTrip(t, []*stone{&a, &b}, byID)
	roundTrip(t, [2]stone{a, b}, byID)
	roundTrip(t, byID, byID)
	roundTrip(t, map[int16]*stone{4: &a, 300: &b}, byID)
	roundTrip(t, map[string]stone{"x": b, "": a}, map[string]stone{"x": b, "": a})
	roundTrip(t, []boulder{{1, a}}, map[uint32]boulder{4: {1, a}})
	roundTrip(t, []object[string]{{ID: "a"}}, map[string]object[string]{"a": {ID: "a"}})
	roundTrip(t, []int32{7, 8}, map[int]int32{0: 7, 1: 8})
	roundTrip(t, []stone(nil), map[uint32]stone{})
	roundTrip(t, map[uint32]stone{}, map[uint32]stone{})
	if c, err := loadAs[stones]([]*stone{&b, nil, &a}); err != nil || !maps.Equal(maps.Collect(c.All()), byID) {
		t.Errorf("an unsorted list with nil: %v", err)
	}
}

func TestLoadingACollectionLosesNothing(t *testing.T) {
	second := func(_ any, err error) error { return err }
	for want, err := range map[string]error{
		"two saved elements have the key 4": second(loadAs[stones]([]stone{{ID: 4}, {ID: 4}})),
		"the key 5 of a Collection":         second(loadAs[stones](map[int]stone{5: {ID: 4}})),
		"does not fit the key":              second(loadAs[structs.Collection[uint8, stone]]([]stone{{ID: 300}})),
		"the id or index":                   second(loadAs[structs.Collection[string, int]]([]int{1})),
		"a list would lose the keys":        second(loadAs[[]int](collectionOf(map[int]int{0: 1, 2: 1}))),
		"not the elements' ids":             second(loadAs[[]stone](collectionOf(map[int]stone{0: {ID: 4}}))),
		"was saved as a string":             second(loadAs[stones]("")),
	} {
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), ".Objects") {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestSavedCollectionIsStable(t *testing.T) {
	const want = "OTS\x01{\x01\x07Objectschs\x03\xff\xff\x01a\x00\x01\x01b"
	state := holder[structs.Collection[int16, string]]{collectionOf(map[int16]string{256: "b", -1: "a"})}
	doc, err := structs.JSON([]byte(want))
	if got := structs.Save(nil, &state); string(got) != want || string(doc) != `{"Objects":{"-1":"a","256":"b"}}` {
		t.Errorf("saved as %q, which is %s, %v", got, doc, err)
	}
}

func orchardDef[C any](version uint32, crops C) game.Def {
	return structs.Rules[holder[C]]{
		Def:   farmDef(version, 3-version),
		Start: func(o *holder[C], _ game.Setup) error { o.Objects = crops; return nil },
	}.Game()
}

type plot1 struct {
	Kind int8 `show:"all"`
}

type plot2 struct {
	Kind, Water int8 `show:"all"`
}

// The release that brings or removes the Collection also adds a field, whose values outlast a rollback.
func TestRollbackBetweenACollectionAndAPlainContainer(t *testing.T) {
	type (
		bed1 struct{ crop1 }
		bed2 struct {
			Water int8
			crop1
		}
	)
	a, b := crop2{Water: 5, Number: 3}, crop2{Water: 6, Number: 8}
	collection := orchardDef(2, collectionOf(map[uint32]crop2{3: a, 8: b}))
	for i, v := range [][2]game.Def{
		{orchardDef(1, []crop1{}), collection},
		{orchardDef(1, []*crop1{}), collection},
		{orchardDef(1, map[uint32]*crop1{}), collection},
		{orchardDef(1, structs.Collection[uint32, crop1]{}), orchardDef(2, []*crop2{&a, &b})},
		{orchardDef(1, [1]plot1{}), orchardDef(2, collectionOf(map[int]plot2{0: {1, 2}}))},
		{orchardDef(1, []bed1{}), orchardDef(2, collectionOf(map[uint32]bed2{7: {1, crop1{Number: 7}}}))},
	} {
		core, err := loop.NewCore(v[1], journal.Header{Game: "farm", Version: 2, Hz: 10, Format: journal.Latest()})
		var states [][]byte
		var last game.Match
		for n := 0; n < 3 && err == nil; n++ {
			core.Look(func(_ uint32, m game.Match) { states, last = append(states, m.Save(nil)), m })
			core, err = loop.Upgrade(v[n%2], core.Header(), core.Save())
		}
		if err != nil || !bytes.Equal(states[0], states[2]) {
			t.Fatalf("case %d: %v, %q", i, err, states)
		}
		losses, err := last.(rehearser).RollbackLosses(states[1])
		if err != nil || len(losses) > 0 {
			t.Errorf("case %d: the rehearsal says %v, %v", i, losses, err)
		}
	}
}

// rollBack takes a container to an earlier version, which edits it, and returns it after the next upgrade.
func rollBack[Old, New any](t *testing.T, objects New, edit func(*Old)) New {
	v1, v2 := orchardDef(1, *new(Old)), orchardDef(2, objects)
	core, err := loop.NewCore(v2, journal.Header{Game: "farm", Version: 2, Hz: 10, Format: journal.Latest()})
	if err == nil {
		core, err = loop.Upgrade(v1, core.Header(), core.Save())
	}
	if err == nil {
		core.Look(func(_ uint32, m game.Match) { edit(&structs.State[holder[Old]](m).Objects) })
		core, err = loop.Upgrade(v2, core.Header(), core.Save())
	}
	if err != nil {
		t.Fatal(err)
	}
	core.Look(func(_ uint32, m game.Match) { objects = structs.State[holder[New]](m).Objects })
	return objects
}

func TestLaterFieldsReturnToNoOtherElementWithoutID(t *testing.T) {
	c := rollBack(t, collectionOf(map[int]plot2{0: {1, 10}, 1: {2, 20}, 2: {3, 30}}),
		func(list *[]plot1) { *list = slices.Delete(*list, 1, 2) })
	if !maps.Equal(maps.Collect(c.All()), map[int]plot2{0: {1, 10}, 1: {3, 0}}) {
		t.Errorf("got %v", c)
	}
	list := rollBack(t, []plot2{{1, 10}, {2, 20}}, func(c *structs.Collection[int, plot1]) { c.Set(1, plot1{3}) })
	if !slices.Equal(list, []plot2{{1, 10}, {3, 0}}) {
		t.Errorf("got %v", list)
	}
}

type rehearser interface {
	RollbackLosses([]byte) ([]string, error)
}

func TestRehearsalFindsKeysThatARollbackWouldLose(t *testing.T) {
	for want, v := range map[string][2]game.Def{
		"two saved elements": {orchardDef(1, stones{}), orchardDef(2, []stone{{ID: 1}, {ID: 1}})},
		"differs from":       {orchardDef(1, stones{}), orchardDef(2, map[uint32]stone{5: {ID: 4}})},
		"lose the keys":      {orchardDef(1, []int{}), orchardDef(2, collectionOf(map[int]int{5: 1}))},
	} {
		_, err := play(t, v[1]).Match.(rehearser).RollbackLosses(play(t, v[0]).Match.Save(nil))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
