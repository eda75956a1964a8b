package local

import (
	"encoding/json"
	"errors"
	"os"
	"testing"
)

// Ada has dug once in a match that is set aside, and twice in the stored one.
func TestReleasedEntries(t *testing.T) {
	var entries map[string][]byte
	file, err := os.ReadFile("testdata/0d35825c/entries.json")
	if err := errors.Join(err, json.Unmarshal(file, &entries)); err != nil {
		t.Fatal(err)
	}
	for fresh, dug := range map[bool]int32{false: 2, true: 0} {
		onDevice(t, func(t *testing.T, d *device) {
			d.store(entries)
			m := d.open(mineGame(3, 2), Options{Fresh: fresh})
			defer m.Close()
			d.enter(m, "Ada")
			state := look(t, m)
			if m.Continued == fresh || state.Dug != dug || len(state.Miners) != 1 || state.Miners[0].Purse.Gold != 3 {
				t.Errorf("fresh: %t, continued: %t, state %+v", fresh, m.Continued, state)
			}
		})
	}
}
