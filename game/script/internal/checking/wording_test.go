package checking

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// A phrase that its package has reworded would reach authors in the terms of Go.
func TestPhrasesAreStillSaid(t *testing.T) {
	var code strings.Builder
	for _, pattern := range []string{"gametest/*.go", "structs/inspect*.go", "structs/server.go"} {
		names, _ := filepath.Glob("../../../" + pattern)
		for _, name := range names {
			text, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			if !strings.HasSuffix(name, "_test.go") {
				code.Write(text)
			}
		}
	}
	for i := 0; i < len(phrases); i += 2 {
		quoted := strconv.Quote(phrases[i])
		if !strings.Contains(code.String(), phrases[i]) && !strings.Contains(code.String(), quoted[1:len(quoted)-1]) {
			t.Errorf("no message has %s", quoted)
		}
	}
}
