package journal

import (
	"encoding/json"
	"math"
	"testing"
)

func TestMarkedSaves(t *testing.T) {
	const hero = `{"Gold":1}`
	for _, data := range []string{hero, `[1] `, MarkSave(hero, 5)} {
		for _, later := range []uint32{0, 1, 2, math.MaxUint32} {
			marked := MarkSave(data, later)
			if got, version := SplitSave(marked); got != data || version != later || !json.Valid([]byte(marked)) {
				t.Errorf("%q of version %d becomes %q of version %d", data, later, got, version)
			}
		}
	}
	for _, data := range []string{"", "7", "{\x00", "{\r\r", "{\r\r\r\r", "x\r\r\t\r\r"} {
		if got, _ := SplitSave(data); got != data || MarkSave(data, 2) != data {
			t.Errorf("%q is changed", data)
		}
	}
	save, version := hero, uint32(3)
	for _, step := range []struct{ to, later uint32 }{{4, 0}, {2, 4}, {1, 4}, {3, 4}, {4, 0}} {
		if save, version = RemarkSave(save, version, step.to), step.to; save != MarkSave(hero, step.later) {
			t.Errorf("under version %d the save is %q", version, save)
		}
	}
	if save != hero {
		t.Errorf("without a mark the save is %q", save)
	}
}
