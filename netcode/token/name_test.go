package token

import (
	"strings"
	"testing"
	"unicode"

	"pgregory.net/rapid"
)

func TestNames(t *testing.T) {
	for _, tt := range []struct{ in, clean string }{
		{"", ""},
		{"Ada", "Ada"},
		{"Zoë 日本", "Zoë 日本"},
		{"  a \t\r\n b  ", "a b"},
		{"a\u00a0b", "a b"},
		{"\x1b[31mred\x00\x7f", "[31mred"},
		{"abc\u202ecba", "abccba"},  // right-to-left override
		{"a\u200bb\u2028c", "ab c"}, // zero-width space, line separator
		{"bad\xffutf", "badutf"},    // not UTF-8
		{strings.Repeat("é", 30), strings.Repeat("é", 24)},
		{strings.Repeat("कि", 30), strings.Repeat("कि", 24)},                                         // a syllable is one character
		{"می\u200cخواهم", "می\u200cخواهم"},                                                           // Persian is written with non-joiners
		{strings.Repeat("👨\u200d👩\u200d👧\u200d👦", 30), strings.Repeat("👨\u200d👩\u200d👧\u200d👦", 10)}, // 25 bytes each
		{"A\u200dnn\u200c", "Ann"}, // nothing that only makes two names look alike
		{"\u200dم\u200c \u200cم\u200d", "م م"},
		{strings.Repeat("a", 23) + "éa", strings.Repeat("a", 23) + "é"},
		{strings.Repeat("a", 24) + " b", strings.Repeat("a", 24)},
		{"Ada\u034f", "Ada"}, {"A\ufe0fda", "Ada"}, {"\u3164", ""}, {"\u2800\u115f\uffa0", ""}, // twins, and blank ones
		{"❤\ufe0f", "❤\ufe0f"},
		{"a" + strings.Repeat("\u0301", 100) + "b", "a\u0301\u0301\u0301\u0301b"}, // marks that cover the lines above
		{"Nguye\u0302\u0303n", "Nguye\u0302\u0303n"},
		{"<b>${jndi}", "<b>${jndi}"}, // whoever shows a name escapes it
	} {
		if got := CleanName(tt.in); got != tt.clean {
			t.Errorf("CleanName(%q) = %q, want %q", tt.in, got, tt.clean)
		}
		if got := validName(tt.in); got != (tt.in == tt.clean) {
			t.Errorf("ValidName(%q) = %v", tt.in, got)
		}
	}
	if validName("a\u00a0b") || validName(" a") || validName("a  b") {
		t.Error("spaces that look like others are valid")
	}
}

// A cleaned name is valid, and cleaning it again changes nothing; a valid one is left alone.
func TestCleanName(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := rapid.OneOf(rapid.String(), rapid.StringMatching(`[a-c \x{202e}é\t]{0,30}`), rapid.Map(rapid.SliceOf(rapid.Byte()), func(b []byte) string { return string(b) })).Draw(t, "s")
		c := CleanName(s)
		if !validName(c) || CleanName(c) != c {
			t.Fatalf("CleanName(%q) = %q, which is not clean", s, c)
		}
		if validName(s) && c != s {
			t.Fatalf("CleanName changed the valid name %q to %q", s, c)
		}
	})
}

func TestValidID(t *testing.T) {
	for s, want := range map[string]bool{"a": true, "!~": true, strings.Repeat("x", 64): true,
		"": false, strings.Repeat("x", 65): false, "a b": false, "é": false, "a\n": false, "\x7f": false} {
		if ValidID(s) != want {
			t.Errorf("ValidID(%q) is %v", s, !want)
		}
	}
}

// U+1FAE9 is an emoji of Unicode 16, which Go knows from 1.27 on. U+50000 is in a plane that has no characters.
const laterEmoji, unassigned = "\U0001fae9", "\U00050000"

func TestNoNameInvalidatesASignedToken(t *testing.T) {
	k := newRing(t, GenerateKey())
	for name, want := range map[string]string{
		"Ada " + laterEmoji: CleanName("Ada " + laterEmoji), "A " + unassigned + " da": "A da", unassigned: "",
		"\x1bAda\xff": "Ada", strings.Repeat("a", 300): strings.Repeat("a", maxName),
	} {
		guest, player := writer{}, writer{}
		guest.expiry(later)
		guest.text("g")
		guest.text(name)
		s, _ := k.sign(kindGuest, guest)
		if g, err := k.VerifyGuest(s, now); err != nil || g.ID != "g" || g.Name != want {
			t.Errorf("the guest %+q: %+v, %v", name, g, err)
		}
		player.expiry(later)
		for _, text := range []string{"m", "g", name} {
			player.text(text)
		}
		player.number(0)
		player.number(0)
		s, _ = k.sign(kindPlayer, player)
		if p, err := k.VerifyPlayer(s, now); err != nil || p.ID != "g" || p.Name != want {
			t.Errorf("the player %+q: %+v, %v", name, p, err)
		}
	}
}

// nameInTokens signs a name for a guest and for a player, and returns it as their tokens have it.
func nameInTokens(t rapid.TB, k *Keyring, name string) string {
	guest, _ := k.SignGuest(Guest{ID: "g", Name: name, Expiry: later})
	player, _ := k.SignPlayer(Player{Match: "m", ID: "g", Name: name, Expiry: later})
	g, _ := k.verify(kindGuest, guest, now)
	p, _ := k.verify(kindPlayer, player, now)
	if g == nil || p == nil {
		t.Fatalf("%+q is not signed", name)
	}
	g.id()
	p.id()
	p.id()
	signed := g.text()
	if other := p.text(); other != signed {
		t.Fatalf("%+q is %+q for a guest, and %+q for a player", name, signed, other)
	}
	return signed
}

// A match or a ticket can bring a name from a node with a later Go.
func TestLaterCharactersAreSignedIfTheyAreKnown(t *testing.T) {
	k := newRing(t, GenerateKey())
	name := "Ada " + laterEmoji + " " + unassigned + " L"
	if got := nameInTokens(t, k, name); got != CleanName(name) {
		t.Errorf("by default: %+q", got)
	}
	if got := nameInTokens(t, k, name); strings.Contains(got, laterEmoji) != (unicode.Version >= "16") {
		t.Errorf("with Unicode %s: %+q", unicode.Version, got)
	}
}
