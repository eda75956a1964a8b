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

// Parse reads a code as people type or paste it, or takes it from an invite link or a room's id, also with words around
// them. It ignores case, spaces, punctuation and invisible characters. It returns "" unless the text has one code.
func Parse(text string) string {
	text = strings.Map(plain, text)
	for word := range strings.FieldsSeq(text) {
		_, query, _ := strings.Cut(word, "?")
		query, _, _ = strings.Cut(query, "#")
		if values, _ := url.ParseQuery(query); values.Has("match") {
			text = values.Get("match")
			break
		}
	}
	if code := squeeze(text); code != "" {
		return code
	}
	found := ""
	for _, word := range append(strings.Fields(text), strings.FieldsFunc(text, ignored)...) {
		if code := squeeze(word); code != "" {
			if found != "" && found != code {
				return ""
			}
			found = code
		}
	}
	return found
}

// plain turns the digits of any script, and the full-width forms of East Asian input methods, into ASCII.
func plain(r rune) rune {
	if r >= '！' && r <= '～' {
		return r - ('！' - '!')
	}
	if !unicode.IsDigit(r) {
		return r
	}
	zero := r // Unicode has decimal digits only in runs from 0 to 9
	for unicode.IsDigit(zero - 1) {
		zero--
	}
	return '0' + (r-zero)%10
}

func ignored(r rune) bool { return !unicode.In(r, unicode.Nd, unicode.Lu, unicode.Ll) }

// squeeze returns the code of a text whose letters and digits are a code or a room's id, or "".
func squeeze(text string) string {
	text = strings.ToUpper(strings.Join(strings.FieldsFunc(text, ignored), ""))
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
