package reports

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/netcode/token"
)

// maxText is in code points.
const maxText = 500

var validReason = regexp.MustCompile(`^[A-Za-z0-9_.-]{1,32}$`)

// Request is a report as a client sends it.
type Request struct {
	Match  string
	Number uint32 // of the reported player's seat
	Reason string
	Text   string
}

// Check returns an *httpapi.Problem that names a malformed field, or nil.
func (r Request) Check() error {
	switch length := utf8.RuneCountInString(r.Text); {
	case !token.ValidID(r.Match):
		return httpapi.Invalid("match_id must be the id of a match")
	case r.Number == 0:
		return httpapi.Invalid("player_number must be the number of a player in the match's roster")
	case !validReason.MatchString(r.Reason):
		return httpapi.Invalid("reason must be a code of 1 to 32 letters, digits and _ . -, such as cheating")
	case length > maxText:
		return httpapi.Invalid("text has %d characters, the maximum is %d", length, maxText)
	}
	return nil
}

// clean replaces what would steer a terminal or reorder the text around it, and what PostgreSQL cannot store. Lines
// stay, and so do the direction marks that right-to-left scripts need.
func clean(text string) string {
	return strings.TrimSpace(strings.Map(func(r rune) rune {
		switch {
		case r == '\n', r == '\r', r == '\u2028', r == '\u2029':
			return '\n'
		case r == '\t':
			return ' '
		case unicode.IsControl(r), r >= '\u202a' && r <= '\u202e', r >= '\u2066' && r <= '\u2069':
			return utf8.RuneError
		}
		return r
	}, strings.ReplaceAll(text, "\r\n", "\n")))
}
