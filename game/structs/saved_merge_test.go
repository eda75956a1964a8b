package structs_test

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game/structs"
)

type olderItem struct {
	Slot int `json:"s" show:"id"`
	Wear int `json:",omitempty"`
}

type olderNote struct{ Text string }

type olderPet struct{ ID, Age int }

type olderSword struct {
	Name       string `json:",omitempty"`
	Kind, Edge int    `json:",omitempty"`
}

func wear(h *olderHero) {
	for i := range h.Swords {
		h.Swords[i].Edge--
	}
	h.Swords = slices.DeleteFunc(h.Swords, func(s olderSword) bool { return s.Edge == 0 })
}

type olderHero struct {
	Swords []olderSword         `json:",omitempty"`
	Gold   int                  `json:",omitempty"`
	Home   *olderNote           `json:",omitempty"`
	Bank   map[string]olderNote `json:",omitempty"`
	Bag    []olderItem          `json:",omitempty"`
	Pets   []*olderPet          `json:",omitempty"`
	Diary  []olderNote          `json:",omitempty"`
	Hands  [2]olderNote         `json:",omitzero"`
	Motto  olderNote            `json:",omitzero"`
}

func TestMergeSave(t *testing.T) {
	for name, c := range map[string]struct {
		stored string
		change func(*olderHero)
		want   string
	}{
		"a member": {`{"Cat":{"a":[1]},"Gold":1} `, func(h *olderHero) { h.Gold++ },
			`{"Gold":2,"Cat":{"a":[1]}}`},
		"a value that is left out now": {`{"gold":1,"Cat":2}`, func(h *olderHero) { h.Gold = 0 }, `{"Cat":2}`},
		"a value that was left out":    {`{"gold":0,"Cat":2}`, func(h *olderHero) { h.Gold = 1 }, `{"Gold":1,"Cat":2}`},
		"a struct": {`{"Home":{"Text":"a","X":1}}`, func(h *olderHero) { h.Home.Text = "b" },
			`{"Home":{"Text":"b","X":1}}`},
		"a struct that has gone": {`{"Home":{"Text":"a","X":1}}`, func(h *olderHero) { h.Home = nil }, `{}`},
		"a struct that is zero now": {`{"Motto":{"Text":"a","X":1}}`, func(h *olderHero) { h.Motto.Text = "" },
			`{"Motto":{"Text":"","X":1}}`},
		"a zero struct with nothing to keep": {`{"Motto":{"Text":"a"},"X":1}`, func(h *olderHero) { h.Motto.Text = "" },
			`{"X":1}`},
		"an array that is zero now": {`{"Hands":[{"Text":"a","X":1},{}]}`, func(h *olderHero) { h.Hands[0].Text = "" },
			`{"Hands":[{"Text":"","X":1},{"Text":""}]}`},
		"an array that was zero": {`{"Hands":[{"X":1},{}]}`, func(h *olderHero) { h.Hands[0].Text = "a" },
			`{"Hands":[{"Text":"a","X":1},{"Text":""}]}`},
		"a map": {`{"Bank":{"a":{"Text":"","X":1},"b":{"Text":"","X":2}}}`,
			func(h *olderHero) { delete(h.Bank, "a"); h.Bank["A"] = olderNote{} },
			`{"Bank":{"A":{"Text":""},"b":{"Text":"","X":2}}}`},
		"a tagged id": {`{"Bag":[{"s":1,"X":1},{"s":2,"X":2}]}`,
			func(h *olderHero) { h.Bag = []olderItem{{3, 0}, {2, 5}} }, `{"Bag":[{"s":3},{"s":2,"Wear":5,"X":2}]}`},
		"equal ids": {`{"Bag":[{"s":1,"Wear":1,"X":1},{"s":1,"Wear":2,"X":2}]}`,
			func(h *olderHero) { h.Bag = []olderItem{{1, 9}, {1, 1}, {1, 1}} },
			`{"Bag":[{"s":1,"Wear":9,"X":2},{"s":1,"Wear":1,"X":1},{"s":1,"Wear":1}]}`},
		"a field named ID": {`{"Pets":[null,{"ID":7,"Age":1,"X":1}]}`, func(h *olderHero) { h.Pets[1].Age++ },
			`{"Pets":[null,{"ID":7,"Age":2,"X":1}]}`},
		"no id": {`{"Diary":[{"Text":"a","X":1},{"Text":"b","X":2}]}`, func(h *olderHero) { h.Diary[0].Text = "c" },
			`{"Diary":[{"Text":"c"},{"Text":"b","X":2}]}`},
		"worn, by name": {`{"Swords":[{"Name":"a","Edge":1,"X":1},{"Name":"b","Edge":2,"X":2}]}`, wear,
			`{"Swords":[{"Name":"b","Edge":1,"X":2}]}`},
		"worn, by kind": {`{"Swords":[{"Kind":1,"Edge":1,"X":1},{"Kind":2,"Edge":9,"X":2}]}`, wear,
			`{"Swords":[{"Kind":2,"Edge":8,"X":2}]}`},
		"worn, by distance": {
			`{"Swords":[{"Name":"a","Edge":1,"X":1},{"Name":"a","Edge":9,"X":2},{"Name":"a","Edge":5,"X":3}]}`, wear,
			`{"Swords":[{"Name":"a","Edge":8,"X":2},{"Name":"a","Edge":4,"X":3}]}`},
		"replaced": {`{"Swords":[{"Name":"a","Edge":5,"X":1},{"Kind":1,"Edge":5,"X":2}]}`,
			func(h *olderHero) { h.Swords = []olderSword{{"b", 0, 5}, {"", 2, 6}} },
			`{"Swords":[{"Name":"b","Edge":5},{"Kind":2,"Edge":6}]}`},
		"a longer array": {`{"Hands":[{"Text":"a","X":1},{"Text":""},{"Text":"c"}]}`,
			func(h *olderHero) { h.Hands[0].Text = "b" }, `{"Hands":[{"Text":"b","X":1},{"Text":""},{"Text":"c"}]}`},
	} {
		var h olderHero
		if err := json.Unmarshal([]byte(c.stored), &h); err != nil {
			t.Fatal(err)
		}
		c.change(&h)
		got, err := structs.MergeSave([]byte(c.stored), h)
		if again, _ := structs.MergeSave(got, h); err != nil || string(got) != c.want || string(again) != c.want {
			t.Errorf("%s: %s, then %s, %v; want %s", name, got, again, err, c.want)
		}
	}
	if _, err := structs.MergeSave([]byte(`{"Gold":"x"}`), olderHero{}); err == nil {
		t.Error("a save that does not fit is replaced")
	}
}
