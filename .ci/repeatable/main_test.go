package main

import (
	"strings"
	"testing"
	"testing/fstest"
)

func TestPatchesApplyExactlyOrFail(t *testing.T) {
	source := fstest.MapFS{"a.go": {Data: []byte("one two two")}}
	files, err := apply(source, []patch{after("a.go", "one", "more"), {"a.go", "two", "2", true}})
	if want := "one\nmore 2 2"; err != nil || files["a.go"] != want {
		t.Errorf("got %q, %v; want %q", files["a.go"], err, want)
	}
	for want, p := range map[string]patch{
		`"three" 0 times`: replace("a.go", "three", ""),
		`"four" 0 times`:  {"a.go", "four", "", true},
		`"two" 2 times`:   before("a.go", "two", ""),
		"b.go":            replace("b.go", "one", ""),
	} {
		if _, err := apply(source, []patch{p}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %s", err, want)
		}
	}
}

func TestOnlyTheInstalledReleaseIsPatched(t *testing.T) {
	for _, test := range []struct {
		version, source string
		patched         bool
	}{
		{release + ".8", "/usr/local/go/src", true},
		{release + ".8", "/go/pkg/mod/golang.org/toolchain@v0.0.1/src", false},
		{"go1.99.0", "/usr/local/go/src", false},
	} {
		if reason := obstacle(test.version, test.source); (reason == "") != test.patched {
			t.Errorf("%s in %s: got %q", test.version, test.source, reason)
		}
	}
}
