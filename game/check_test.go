package game

import (
	"math"
	"slices"
	"strings"
	"testing"
)

// What players do not see as it was put is named by row, channel and field.
func TestRowsCheck(t *testing.T) {
	kinds := []Kind{{Name: "card", Fields: []Field{{Name: "face", Bits: 4}, {Name: "angle", Bits: 8, Wrap: true}}}, {Name: "line", Fields: []Field{{Name: "text", Bits: 32, Text: true}}}}
	for want, put := range map[string]func(r *Rows){
		"": func(r *Rows) {
			r.Add(All, 0, 0, 15, 300)
			r.Add(Own(1), 0, 0, 0, 0)
			r.Add(Own(2), math.MaxUint32, 1, r.Text("hello"))
		},
		"row 7 of channel Own(3): card.face is 16, which does not fit 4 bits": func(r *Rows) { r.Add(Own(3), 7, 0, 16, 0) },
		"channel Team(2) has two rows with id 5: a card and a line":           func(r *Rows) { r.Add(Team(2), 5, 0, 1, 1); r.Add(Team(2), 5, 1, 0) },
		"row 1 of channel All has 3 values: card has 2 fields":                func(r *Rows) { r.Add(All, 1, 0, 1, 2, 3) },
		"a text of 2000 bytes was truncated in line.": func(r *Rows) {
			r.Add(All, 1, 1,
				r.Text(strings.Repeat("é", 1000)))
		},
	} {
		r := NewRows(kinds)
		put(r)
		r.Sort()
		if err := r.Check(); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
		r.Reset()
		if err := r.Check(); err != nil {
			t.Errorf("after Reset: %v", err)
		}
	}
	defer func() {
		if p, _ := recover().(string); !strings.Contains(p, "unknown kind 5: the game has 0 card, 1 line") {
			t.Errorf("panic %q", p)
		}
	}()
	NewRows(kinds).Put(All, 1, 5)
}

// A text keeps its number while rows refer to it, and is forgotten long after.
func TestTextNumbers(t *testing.T) {
	r := NewRows([]Kind{{Name: "line", Fields: []Field{{Name: "text", Bits: 32, Text: true}}}})
	kept, gone := r.Text("kept"), r.Text("gone")
	for range 3 * textLife {
		r.Reset()
		if n := r.Text("kept"); n != kept || r.TextOf(n) != "kept" {
			t.Fatalf("number %d, then %d, %q", kept, n, r.TextOf(n))
		}
	}
	if r.TextOf(gone) != "" || r.Text("") != 0 || r.Text("gone") == gone {
		t.Error("a text that no row has is still known")
	}
}

// The numbers that a player sees tell nothing about the private texts of others.
func TestPrivateTextNumbers(t *testing.T) {
	seen := func(otherRole string) [2]int32 {
		r := NewRows(nil)
		r.PrivateText(otherRole)
		own := r.PrivateText("villager")
		r.PrivateText(otherRole + "'s secret")
		if r.TextOf(own) != "villager" {
			t.Errorf("number %d is %q", own, r.TextOf(own))
		}
		return [2]int32{own, r.Text("villager")}
	}
	if a, b := seen("villager"), seen("werewolf"); a != b {
		t.Errorf("beside a villager %v, beside a werewolf %v", a, b)
	}
	r := NewRows(nil)
	if a, b := r.PrivateText("costarring"), r.PrivateText("liquid"); a == b || r.TextOf(b) != "liquid" { // equal hashes
		t.Errorf("numbers %d and %d", a, b)
	}
}

func TestCheckReportsAKeyframeThatClientsRefuse(t *testing.T) {
	fields := slices.Repeat([]Field{{Name: "n", Bits: 32}}, MaxFields)
	for value, fits := range map[int32]bool{100: true, 1 << 20: false} {
		r := NewRows([]Kind{{Name: "tiles", Fields: fields}})
		for id := range uint32(40_000) {
			r.Add(All, id, 0, slices.Repeat([]int32{value}, MaxFields)...)
		}
		if err := r.Check(); (err == nil) != fits || !fits && !strings.Contains(err.Error(), "keyframe") {
			t.Errorf("values of %d: %v", value, err)
		}
	}
}
