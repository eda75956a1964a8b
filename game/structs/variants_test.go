package structs_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type (
	creature struct {
		ID    uint32  `show:"id"`
		Owner uint32  `show:"owner"`
		X, Y  int32   `show:"all"`
		Tamer *tamer  `show:"player"`
		Beast *hunger `show:"all"`
	}
	tamer  struct{ Whips int32 }
	hunger struct {
		Level int32 `show:"all"`
	}
	circus struct {
		Creatures []creature `show:"near,predict"`
	}
)

// Players 1 and 2 each have a beast before and after their own element. One beast is wild.
func circusOf(t *testing.T) *gametest.Sim {
	return play(t, define(t, structs.Rules[circus]{
		Def: game.Def{Near: game.Interest{Cell: 100, Reach: 100}},
		Start: func(m *circus, _ game.Setup) error {
			m.Creatures = []creature{{ID: 1, Beast: &hunger{}}}
			return nil
		},
		Join: func(m *circus, _ *structs.Tick, p game.Player) {
			n := p.Number
			m.Creatures = append(m.Creatures, creature{10 * n, n, 1, 1, nil, &hunger{}},
				creature{10*n + 1, n, 20 * int32(n), 7, &tamer{3}, nil}, creature{10*n + 2, n, 2, 2, nil, &hunger{}})
		},
	}), 0, 0)
}

func TestPlayersLookFromTheirVariant(t *testing.T) {
	s := circusOf(t)
	for player := uint32(1); player <= 2; player++ {
		if x, y, _ := s.Rows.Eye(player); x != 20*int32(player) || y != 7 {
			t.Errorf("player %d looks from %d, %d", player, x, y)
		}
	}
}

func TestPlayersPredictWhatTheyOwnAmongOtherThings(t *testing.T) {
	s := circusOf(t)
	view, own := seenBy[circus](t, s, 2)
	if len(view.Creatures) != 7 || view.Creatures[5].Tamer == nil || view.Creatures[5].Tamer.Whips != 0 {
		t.Fatalf("player 2 has %+v", view.Creatures)
	}
	var kinds []string
	var ids []uint32
	for _, row := range own {
		name := s.Def.Kinds[row>>26].Name
		kinds = append(kinds, name)
		if name == "state/creatures[]" {
			ids = append(ids, row&(1<<26-1))
		}
	}
	if len(own) != 6 || ids[0] != 21 || !slices.Equal(slices.Sorted(slices.Values(ids)), []uint32{20, 21, 22}) {
		t.Errorf("player 2 predicts %d rows, of the elements %v", len(own), ids)
	}
	if want := []string{"state/creatures[]/tamer?", "state/creatures[]"}; !slices.Equal(kinds[:2], want) {
		t.Errorf("the first predicted rows are of %q, want %q", kinds[:2], want)
	}
}

func TestAPlayersVariantNeedsAnOwner(t *testing.T) {
	type stray struct {
		Tamer *tamer `show:"player"`
	}
	err := rulesError(structs.Rules[struct {
		Strays []stray `show:"all"`
	}]{})
	if err == nil || !strings.Contains(err.Error(), "Strays[].Tamer: player on a pointer needs a field like Owner") {
		t.Errorf("got %v", err)
	}
}
