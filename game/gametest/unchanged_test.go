package gametest_test

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"testing"
)

// unchangedTests has the checksum of each file with games and tests that were written for a release, and pass with it.
var unchangedTests = map[string]string{
	"unchanged_v070_test.go": "c6a7858c11c9abb2",
}

func TestUnchangedTestsAreNotEdited(t *testing.T) {
	sums := map[string]string{}
	files, _ := filepath.Glob("unchanged_v*_test.go") // the pattern is valid
	for _, name := range files {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		sums[name] = fmt.Sprintf("%.8x", sha256.Sum256(text))
	}
	if !maps.Equal(sums, unchangedTests) {
		t.Errorf("the checksums are %v instead of %v. Undo the edit: these files stand for tests that nobody can "+
			"change. A new check must be a finding, which fails only a test that is Strict.", sums, unchangedTests)
	}
}
