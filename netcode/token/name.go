package token

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/rivo/uniseg"
	"golang.org/x/text/unicode/rangetable"
)

// Bounds.
const (
	maxName = 24 // characters of a name
	MaxID   = 64 // bytes of an id

	maxNameBytes = 256
	maxClaims    = 256 // bytes
)

// ValidID says whether s may be the id of a match or a player: 1 to 64 bytes of printable ASCII without spaces.
func ValidID(s string) bool {
	if len(s) == 0 || len(s) > MaxID {
		return false
	}
	for i := range len(s) {
		if s[i] <= ' ' || s[i] > '~' {
			return false
		}
	}
	return true
}

// validName says whether s may be a player's name: at most 24 characters as people count them and 256 bytes of UTF-8, nothing invisible that
// changes how text around it looks (controls, direction marks, line separators) or makes two names that look alike, at most four marks on a letter, no
// white space but single spaces between words.
// It may be empty.
func validName(s string) bool { return len(s) <= maxNameBytes && CleanName(s) == s }

// CleanName makes a valid name of anything: what a name must not hold is dropped, runs of white space become one space, and it is cut
// after 24 characters. A character is what people take for one (a grapheme cluster, Unicode UAX 29): a Hindi syllable, a family of emoji.
func CleanName(s string) string { return cut(printed(s, hidden)) }

// cut ends a name after 24 characters.
func cut(s string) string {
	end, state := 0, -1
	for n := 0; n < maxName && end < len(s); n++ {
		var c string
		if c, _, _, state = uniseg.FirstGraphemeClusterInString(s[end:], state); end+len(c) > maxNameBytes {
			break
		}
		end += len(c)
	}
	return strings.TrimRight(s[:end], " \u200c\u200d")
}

// unicode15 has the characters that every release knows, whichever Go has built it.
var unicode15 = rangetable.Assigned("15.0.0")

func afterUnicode15(r rune) bool { return !unicode.Is(unicode15, r) }

// signedName returns what a token gets of a name, or false for an invalid one. A name with later characters may be
// valid for another Go, so it is cleaned instead of refused.
func signedName(s string) (string, bool) {
	if !strings.ContainsFunc(s, afterUnicode15) {
		return s, validName(s)
	}
	return CleanName(s), true
}

const maxMarks = 4 // on a letter: Tibetan and Hebrew need so many

// printed drops what must not be in a name, and leaves single spaces. hidden is asked about a rune and the one before.
func printed(s string, hidden func(r, last rune) bool) string {
	var b strings.Builder
	marks := 0
	var last, between rune // written last; to be written if something follows: a space or a joiner
	for _, r := range s {
		switch {
		case unicode.IsSpace(r):
			between = ' '
		case joins(r):
			if between == 0 {
				between = r
			}
		case hidden(r, last) || r == utf8.RuneError:
		case unicode.Is(unicode.M, r) && marks >= maxMarks:
		default:
			if marks++; !unicode.Is(unicode.M, r) {
				marks = 0
			}
			if between == ' ' && last != 0 || joins(between) && last >= joined && r >= joined {
				b.WriteRune(between)
			}
			b.WriteRune(r)
			last, between = r, 0
		}
	}
	return b.String()
}

// joined is the first letter beside which a joiner means something (Hebrew, Arabic, Indic scripts, emoji). Elsewhere it would only make two
// names that look alike.
const joined = 0x590

// joins: the zero-width joiner and non-joiner, which Persian, Hindi and emoji are written with.
func joins(r rune) bool { return r == 0x200c || r == 0x200d }

// hidden: controls (Cc), formats (Cf: direction marks, zero-width), private use, surrogates, what is not assigned; and what shows nothing though it counts as
// printable. Variation selectors mean something after a symbol, and in Mongolian.
func hidden(r, last rune) bool {
	switch {
	case !unicode.IsPrint(r), r == brailleBlank, unicode.Is(unicode.Other_Default_Ignorable_Code_Point, r):
		return true
	case unicode.Is(unicode.Variation_Selector, r):
		return !unicode.IsSymbol(last) && !unicode.Is(unicode.Mongolian, last)
	}
	return false
}

const brailleBlank = 0x2800
