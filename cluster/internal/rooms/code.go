// Package rooms names rooms. A room is a match whose id begins with its code, so a code needs no registry and lasts
// exactly as long as its match.
package rooms

import (
	"crypto/rand"
	"net/url"
	"strings"
	"unicode"
)

// alphabet has no vowels, so that codes spell no words, and no two characters that look alike.
const alphabet = "23456789CDFGHJKMNPQRTVWX"

const (
	codeSize   = 6
	suffixSize = 10 // codes recur, but match ids must not: results are deduplicated by them
)

// NewID returns the match id of a new room with a random code.
func NewID() string {
	code := make([]byte, 0, codeSize)
	for b := [1]byte{}; len(code) < codeSize; {
		if _, _ = rand.Read(b[:]); int(b[0]%32) < len(alphabet) { // rand.Read never fails
			code = append(code, alphabet[b[0]%32])
		}
	}
	return Prefix(string(code)) + strings.ToLower(rand.Text()[:suffixSize])
}

// Prefix returns how the match ids of a code begin.
func Prefix(code string) string { return "r" + strings.ToLower(code) }

// Code returns the code of a match, or "" if it is not a room.
func Code(match string) string {
	if len(match) != 1+codeSize+suffixSize || match[0] != 'r' {
		return ""
	}
	if code := strings.ToUpper(match[1 : 1+codeSize]); valid(code) {
		return code
	}
	return ""
}

func valid(code string) bool { return len(code) == codeSize && strings.Trim(code, alphabet) == "" }

// lookalikes maps what people misread, and what Cyrillic and Greek keyboards produce, to the alphabet.
var lookalikes = map[rune]rune{
	'S': '5', 'B': '8', 'Z': '2',
	'С': 'C', 'Н': 'H', 'К': 'K', 'М': 'M', 'Р': 'P', 'Т': 'T', 'Х': 'X', 'В': '8', 'З': '3',
	'Η': 'H', 'Κ': 'K', 'Μ': 'M', 'Ν': 'N', 'Ρ': 'P', 'Τ': 'T', 'Χ': 'X', 'Β': '8', 'Ζ': '2',
}

// Parse reads a code as people type or paste it, or takes it from an invite link or a room's id. It ignores case,
// spaces, punctuation and invisible characters. It returns "" if the text cannot be a code.
func Parse(text string) string {
	if _, query, isLink := strings.Cut(text, "?"); isLink {
		query, _, _ = strings.Cut(query, "#")
		if values, _ := url.ParseQuery(query); values.Has("match") {
			text = values.Get("match")
		}
	}
	text = strings.Map(func(r rune) rune {
		if r >= '！' && r <= '～' { // full-width forms, as East Asian input methods type them
			r -= '！' - '!'
		}
		if !unicode.IsDigit(r) && !unicode.In(r, unicode.Lu, unicode.Ll) {
			return -1
		}
		return unicode.ToUpper(r)
	}, text)
	if code := Code(strings.ToLower(text)); code != "" {
		return code
	}
	code := strings.Map(func(r rune) rune {
		if same, ok := lookalikes[r]; ok {
			return same
		}
		return r
	}, text)
	if !valid(code) {
		return ""
	}
	return code
}
