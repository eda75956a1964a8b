package host

import (
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
)

func TestGamesThatShareSavesShareTheirLimit(t *testing.T) {
	var got []int
	for _, def := range (Games{
		{Name: "cave", Saves: true, SaveName: "town"},
		{Name: "town", Saves: true, MostSeats: 1000},
		{Name: "chess", Saves: true},
	}).WithSharedLimits() {
		got = append(got, def.SaveLimit())
	}
	if want := []int{game.MaxSave, game.MaxSave, game.MaxDefaultSave}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
