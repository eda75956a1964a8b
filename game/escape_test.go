package game

import (
	"bytes"
	"encoding/json"
	"reflect"
	"testing"
	"unicode/utf8"
)

type chatLine struct{ Text string }

type chatState struct {
	chatLine
	Lines  []chatLine
	Last   *chatLine
	Pair   [2]string
	ByName map[string]string
	Any    any
	Raw    json.RawMessage
}

func newChatState(a, b string) *chatState {
	return &chatState{chatLine{a}, []chatLine{{a}, {b}}, &chatLine{b}, [2]string{b, a}, map[string]string{a: b, b: a},
		a,
		json.RawMessage(`"\ud83d\udc80"`)}
}

func FuzzSaveJSONKeepsStrings(f *testing.F) {
	f.Add("grü"[:3], "grÃ"[:3]+"\xff")
	f.Add("\ufffd", `\ufffd`)
	f.Add("\U0010fe80", "\x80")
	f.Add("\U0010fe80", "valid")
	f.Fuzz(func(t *testing.T, a, b string) {
		state := newChatState(a, b)
		saved := SaveJSON(nil, state)
		if !reflect.DeepEqual(state, newChatState(a, b)) {
			t.Fatalf("SaveJSON changed the state: %+v", state)
		}
		var loaded chatState
		if err := LoadJSON(saved, &loaded); err != nil || !reflect.DeepEqual(&loaded, state) {
			t.Fatalf("loaded %#v, %v; want %#v", loaded, err, *state)
		}
		if again := SaveJSON(nil, &loaded); !bytes.Equal(again, saved) {
			t.Fatalf("saved %q, then %q", saved, again)
		}
		if plain, _ := json.Marshal(state); utf8.ValidString(a) && utf8.ValidString(b) && !bytes.Equal(saved, plain) {
			t.Fatalf("valid text is saved as %q, want %q", saved, plain)
		}
	})
}

func TestCutText(t *testing.T) {
	for _, c := range []struct {
		text string
		n    int
		want string
	}{
		{"grün", 3, "gr"}, {"grün", 4, "grü"}, {"grün", 9, "grün"}, {"😀", 3, ""}, {"abc", -1, ""},
		{"\x80\x80\x80\x80\x80\x80", 5, "\x80\x80\x80\x80\x80"},
	} {
		if got := CutText(c.text, c.n); got != c.want {
			t.Errorf("CutText(%q, %d) = %q, want %q", c.text, c.n, got, c.want)
		}
	}
}

func TestOnlySettings(t *testing.T) {
	def := Def{PublicSettings: OnlySettings("size")}
	for settings, want := range map[string]string{
		`{"Size": [1, 2], "answer": "giraffe"}`: `{"Size":[1,2]}`,
		`["giraffe"]`:                           ``,
		``:                                      ``,
	} {
		if got := def.SettingsForPlayers([]byte(settings)); string(got) != want {
			t.Errorf("of %s players get %s, want %s", settings, got, want)
		}
	}
}
