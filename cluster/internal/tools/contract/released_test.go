package contract

import (
	"os"
	"reflect"
	"testing"
)

// "overtime types --lang json" of commit b0b1f30e wrote the file, for a game with a hidden enum and a shown constant.
func TestReleasedEnumsAndConstants(t *testing.T) {
	file, err := os.ReadFile("testdata/b0b1f30e/types.json")
	if err != nil {
		t.Fatal(err)
	}
	want := Contract{
		Format: 1, Game: "farm", Version: 1, Types: map[string]string{"state": "struct", "state.gold": "int32"},
		Enums:     map[string]map[string]string{"main.Crop": {"Wheat": "0", "Corn": "1"}},
		Constants: map[string]string{"width": "24"},
	}
	if got, err := Parse(file); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, error %v", got, err)
	}
}

// Commit 4e77b4b4 encoded the file from the contract of a pinned game that predicts.
func TestReleasedChecksums(t *testing.T) {
	file, err := os.ReadFile("testdata/4e77b4b4/types.json")
	if err != nil {
		t.Fatal(err)
	}
	want := Contract{
		Format: 1, Game: "farm", Version: 3, MinClient: 2, Pinned: []uint32{2, 3}, Static: "5f2b8c1d", Predicts: true,
		Sources: map[string]string{"game.go": "9a41c07e"},
		Types:   map[string]string{"state": "struct", "state.gold": "int32"},
	}
	if got, err := Parse(file); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, error %v", got, err)
	}
}
