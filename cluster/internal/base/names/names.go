// Package names derives the ids of named matches from their names.
//
// Such an id has a letter, a hash of the game and the name, and a random suffix. The first two are its prefix, by which
// the directory and the store find the match. The suffix makes a later match of the same name another match.
package names

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/game"
)

// The letters and sizes are stored.
const (
	worldLetter = "w"
	matchLetter = "x"
	suffixSize  = 10
)

// Normalize returns the form in which names are compared: Unicode NFC, without surrounding white space. The error may
// be shown to players.
func Normalize(name string) (string, error) {
	switch name = norm.NFC.String(strings.TrimSpace(name)); {
	case name == "":
		return "", errors.New("the name of the match is empty")
	case len(name) > game.MaxMatchName:
		return "", fmt.Errorf("the name of the match has %d bytes, the maximum is %d", len(name), game.MaxMatchName)
	case !utf8.ValidString(name) || strings.ContainsFunc(name, unicode.IsControl):
		return "", errors.New("the name of the match must be one line of text")
	}
	return name, nil
}

// CheckNew returns why players and transfers may not create a match with a normalized name: it would mislead those who
// read it. They can enter one that exists. The error may be shown to players.
func CheckNew(name string) error {
	switch {
	case strings.ContainsFunc(name, breaksLayout):
		return errors.New("the name of the match must be one line of text, without overrides of its direction")
	case !strings.ContainsFunc(name, isVisible):
		return errors.New("the name of the match has no visible character")
	}
	return nil
}

// breaksLayout is true for the separators of lines and paragraphs, and for bidi embeddings, overrides and isolates.
func breaksLayout(r rune) bool {
	return r >= '\u2028' && r <= '\u202e' || r >= '\u2066' && r <= '\u2069'
}

func isVisible(r rune) bool {
	const blankBraille = '\u2800'
	return r != blankBraille && !unicode.In(r, unicode.Z, unicode.M, unicode.Cf,
		unicode.Other_Default_Ignorable_Code_Point)
}

// Prefix returns how the ids of a game's matches with a normalized name begin.
func Prefix(def game.Def, name string) string {
	sum := sha256.Sum256([]byte(def.Name + "\x00" + name))
	hash := strings.ToLower(base32.StdEncoding.EncodeToString(sum[:]))[:directory.NamePrefix-1]
	if def.Worlds {
		return worldLetter + hash
	}
	return matchLetter + hash
}

// NewID returns the id of a new match with a prefix.
func NewID(prefix string) string { return prefix + strings.ToLower(rand.Text()[:suffixSize]) }

// NewAnonymousID returns the id of a match that a transfer creates without a name. It counts towards the limit of named
// matches.
func NewAnonymousID() string {
	return NewID(matchLetter + strings.ToLower(rand.Text()[:directory.NamePrefix-1]))
}

// PrefixOf returns the prefix of an id that this package has made, and "" for any other.
func PrefixOf(match string) string {
	if len(match) == directory.NamePrefix+suffixSize && (match[:1] == worldLetter || match[:1] == matchLetter) &&
		!strings.ContainsFunc(match, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return match[:directory.NamePrefix]
	}
	return ""
}

// IsWorld reports whether an id is that of a world.
func IsWorld(match string) bool { return strings.HasPrefix(PrefixOf(match), worldLetter) }

// IsPlainPrefix reports whether a text is the prefix of named matches that are no worlds.
func IsPlainPrefix(key string) bool { return directory.IsPrefix(key) && key[:1] == matchLetter }
