package contract

import (
	"slices"
	"testing"
)

func TestRenumbered(t *testing.T) {
	was := map[string]string{"Wheat": "0", "Corn": "1", "Rye": "2", "Oat": "3"}
	current := Contract{Enums: map[string]map[string]string{
		"main.Crop": {"Spelt": "0", "Barley": "1", "Corn": "4", "Rye": "5", "Oat": "3"},
	}}
	want := []string{
		"the constant Corn of main.Crop changed from 1 to 4: stored values are read as Barley",
		"the constant Rye of main.Crop changed from 2 to 5: stored values match no constant",
	}
	for _, old := range []Contract{
		{Enums: map[string]map[string]string{"main.Crop": was}},
		{Named: map[string]Named{"state.crop": {GoType: "main.Crop", Enum: true, Constants: was}}}, // of v0.4.0
	} {
		if lines, known := Renumbered(old, current); !known || !slices.Equal(lines, want) {
			t.Errorf("%q, %v", lines, known)
		}
		if _, known := Renumbered(old, Contract{}); known {
			t.Error("a program knows its own constants")
		}
	}
}
