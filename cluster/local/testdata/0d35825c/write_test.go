package local

import (
	"encoding/json"
	"os"
	"testing"
)

// TestWriteSamples wrote entries.json at commit 0d35825c. Never change or regenerate it.
func TestWriteSamples(t *testing.T) {
	onDevice(t, func(t *testing.T, d *device) {
		m := d.open(mineGame(1), Options{})
		d.enter(m, "Ada").command("dig")
		m.Close()
		m = d.open(mineGame(2), Options{}) // which sets that match aside
		m.Close()
		m = d.open(mineGame(3, 2), Options{})
		d.enter(m, "Ada").command("dig", "dig")
		m.Close()
		file, _ := json.MarshalIndent(d.entries(), "", "  ")
		if err := os.WriteFile("testdata/0d35825c/entries.json", append(file, '\n'), 0o644); err != nil {
			t.Fatal(err)
		}
	})
}
