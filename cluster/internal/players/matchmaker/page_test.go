package matchmaker

import (
	"os"
	"regexp"
	"testing"
)

// The files that the page shows can be read.
func TestPageRules(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/players/matchmaking.md")
	if err != nil {
		t.Fatal(err)
	}
	files := regexp.MustCompile("(?s)```json\n(.*?)```").FindAllSubmatch(page, -1)
	if len(files) < 3 {
		t.Fatalf("%d files", len(files))
	}
	for _, m := range files {
		if r, err := ParseRules(m[1]); err != nil || r.Queues["ranked"].Size != 16 {
			t.Errorf("%s: %+v, error %v", m[1], r, err)
		}
	}
}
