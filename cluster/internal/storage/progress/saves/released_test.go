package saves

import (
	"bytes"
	"os"
	"testing"
)

// The spool's encoder of commit 4e77b4b4 wrote the files, with a value in every field.
func TestReleasedSpoolFilesLoseNoField(t *testing.T) {
	for _, name := range []string{"save", "result", "ledger", "guest"} {
		released, err := os.ReadFile("testdata/4e77b4b4/" + name + ".json")
		if err != nil {
			t.Fatal(err)
		}
		w, ok := decodeWrite(released)
		if again, err := w.encode(); !ok || err != nil || !bytes.Equal(again, released) {
			t.Errorf("%s is valid: %t; error %v\n got %s\nwant %s", name, ok, err, again, released)
		}
	}
}
