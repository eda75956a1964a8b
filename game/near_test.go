package game

import (
	"slices"
	"strings"
	"testing"
)

// Rows with a place have it beside their values; who looks from where is found by player, the last call counts, and player 0 stands for the others.
func TestRowsWithAPlace(t *testing.T) {
	r := NewRows(twoKinds)
	for range 2 {
		r.Reset()
		if r.Placed() || r.Looked() {
			t.Error("rows are left after Reset")
		}
		copy(r.PutAt(10, -20, 7, 1), []int32{1, 2, 3})
		r.PutTeamAt(2, 500, 0, 8, 0)[0] = 5
		r.Put(All, 7, 0)[0] = 6
		r.Look(3, 1, 1)
		r.Look(2, 30, 0)
		r.Look(3, 400, 0)
		r.Sort()
		if err := r.Check(); err != nil {
			t.Fatal(err)
		}
		row := r.Channel(Near)[0]
		if x, y := r.Place(row); x != 10 || y != -20 || !slices.Equal(r.Values(row), []int32{1, 2, 3}) {
			t.Errorf("row %v at %d, %d", r.Values(row), x, y)
		}
		if x, _, ok := r.Eye(3); !ok || x != 400 {
			t.Errorf("player 3 looks from %d, %t", x, ok)
		}
		if _, _, ok := r.Eye(1); ok {
			t.Error("player 1 looks from somewhere")
		}
		near, team := Interest{Cell: 10, Reach: 100}, r.Channel(NearTeam(2))[0]
		for _, c := range []struct {
			player, team uint32
			row          Row
			want         bool
		}{{2, 0, row, true}, {3, 2, row, false}, {3, 2, team, true}, {3, 1, team, false}, {2, 2, team, false}, {1, 2, team, false}} {
			if got := r.Sees(near, c.player, c.team, c.row); got != c.want {
				t.Errorf("player %d of team %d sees row %d: %t", c.player, c.team, c.row.ID, got)
			}
		}
		r.Look(0, 500, 0)
		r.Sort()
		if x, _, ok := r.Eye(1); !ok || x != 500 {
			t.Errorf("player 1 looks from %d, %t, not from where those without a place do", x, ok)
		}
	}
	r.PutAt(0, 0, 8, 0)
	r.Sort()
	if err := r.Check(); err == nil ||
		!strings.Contains(err.Error(), "channel NearTeam(2) has a row with id 8, which is also used in channel Near") {
		t.Errorf("%v", err)
	}
	for want, f := range map[string]func(){
		"use PutAt":                    func() { r.Put(Near, 1, 0) },
		"exceeds the maximum of 53687": func() { r.PutTeamAt(1<<29, 0, 0, 1, 0) },
	} {
		func() {
			defer func() {
				if p, _ := recover().(string); !strings.Contains(p, want) {
					t.Errorf("panic %q, want %q", p, want)
				}
			}()
			f()
		}()
	}
}

func TestInterestIsChecked(t *testing.T) {
	def := Def{Name: "a", Kinds: twoKinds, New: func(Setup) (Match, error) { return nil, nil }}.WithDefaults()
	for want, near := range map[string]Interest{
		"": {Cell: 1}, "Cell is 0, must be 1 to": {Reach: 5}, "Reach is -1": {Cell: 1, Reach: -1},
		"Most is 70000": {Cell: 1, Most: 70000},
	} {
		def.Near = near
		if err := def.Validate(); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v", near, err)
		}
	}
}
