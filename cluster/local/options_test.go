package local

import (
	"fmt"
	"testing"
)

func TestOptionsNameTheirMistake(t *testing.T) {
	for text, want := range map[string]string{
		`{"seats": 2, "settings": {"any": 1}, "bots": null}`: "<nil>",
		`{"seets": 2}`:   `a local match has no option "seets"`,
		`{"seats": 1.5}`: "the option seats must be of type int",
		`{"fresh": 1}`:   "the option fresh must be of type bool",
	} {
		if got := fmt.Sprint(decode(text, new(Options))); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}
