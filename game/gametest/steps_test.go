package gametest_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/tag"
)

func TestSteps(t *testing.T) {
	content, err := gametest.Steps(tag.Game(), "player", "x")
	if err != nil {
		t.Fatal(err)
	}
	var file struct {
		Fields []string
		Steps  []struct{ Row, Input, After []int }
	}
	if err := json.Unmarshal(content, &file); err != nil {
		t.Fatal(err)
	}
	x, moved, blocked := slices.Index(file.Fields, "x"), 0, 0
	for _, s := range file.Steps {
		switch dx := s.After[x] - s.Row[x]; {
		case dx*s.Input[0] < 0 || dx != 0 && s.Input[0] == 0:
			t.Errorf("x moves by %d with the axis at %d: the input is not that of the step", dx, s.Input[0])
		case dx != 0:
			moved++
		case s.Input[0] == 32767 || s.Input[0] == -32767:
			blocked++
		}
	}
	if moved < 20 || blocked == 0 {
		t.Errorf("%d steps move and %d run into a wall; want many, and some", moved, blocked)
	}
	if _, err := gametest.Steps(tag.Game(), "player", "z"); err == nil || !strings.Contains(err.Error(), `"z"`) {
		t.Errorf("an unknown field gives %v", err)
	}
}
