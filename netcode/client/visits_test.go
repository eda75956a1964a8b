package client

import (
	"fmt"
	"slices"
	"testing"
)

func TestFallbacks(t *testing.T) {
	var v visits
	for i := range maxMatchNodes {
		v.note("old", fmt.Sprint("wss://", i))
	}
	for _, at := range []string{"wss://a/game/v1/play?x=1", "ws://plain:81/v1/play", "wss://first/v1/play", "wss://b/",
		"wss://a/game/v1/play", "", "ftp://c"} {
		v.note("m", at)
	}
	for first, want := range map[string][]string{
		"https://first": {"https://a/game", "https://b"},
		"http://first":  {"https://a/game", "https://b", "https://first", "http://plain:81"},
	} {
		if got := v.fallbacks("m", first); !slices.Equal(got, want) {
			t.Errorf("beside %s: %q, want %q", first, got, want)
		}
	}
	if got := v.fallbacks("old", "https://first"); len(got) != maxMatchNodes-4 || slices.Contains(got, "https://0") {
		t.Errorf("the oldest are not forgotten: %q", got)
	}
}
