package matchmaker

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// idFault returns why a text cannot be an id, as the rest of a sentence about it, or "". An id has 1 to maxText
// printable ASCII characters, and no space.
func idFault(s string) string {
	for _, c := range s {
		switch {
		case c == ' ':
			return "must not contain spaces"
		case c < ' ' || c > '~':
			return fmt.Sprintf("must be printable ASCII, but contains %#U", c)
		}
	}
	return lengthFault(s)
}

func validID(s string) bool { return idFault(s) == "" }

// valueFault is idFault for the value of a choice, such as the name of a map. It may be in any script, and have spaces
// between its words. Its length counts in NFC, unless it is short enough as it is.
func valueFault(s string) string {
	if !utf8.ValidString(s) {
		return "is not valid UTF-8"
	}
	for _, c := range s {
		if !printable(c) {
			return fmt.Sprintf("must be printable, but contains %#U", c)
		}
	}
	if strings.TrimSpace(s) != s {
		return "must not begin or end with a space"
	}
	const growth = 3 // of a text in UTF-8, at most, from NFC to NFD
	if len(s) > maxText && len(s) <= growth*maxText {
		s = norm.NFC.String(s)
	}
	return lengthFault(s)
}

// printable reports whether a value may have a character. An unassigned one passes, because a later Go may know it.
func printable(c rune) bool {
	const nonJoiner, joiner = 0x200c, 0x200d
	const firstTag, lastTag = 0xe0020, 0xe007f
	if c == nonJoiner || c == joiner || c >= firstTag && c <= lastTag { // as in Persian, emoji and flags
		return true
	}
	return !unicode.In(c, unicode.Cc, unicode.Cf, unicode.Co, unicode.Zl, unicode.Zp, unicode.Noncharacter_Code_Point)
}

func lengthFault(s string) string {
	switch {
	case s == "":
		return "must not be empty"
	case len(s) > maxText:
		return fmt.Sprintf("has %d bytes, the maximum is %d", len(s), maxText)
	}
	return ""
}

// checkNames checks a list of different names. fault is one of the functions above.
func checkNames(field string, names []string, most int, fault func(string) string) error {
	if len(names) > most {
		return wrong(field, "has %d entries, the maximum is %d", len(names), most)
	}
	for i, n := range names {
		if why := fault(n); why != "" {
			return wrong(field, "%.64q %s", n, why)
		}
		if slices.Contains(names[:i], n) {
			return wrong(field, "%q is listed twice", n)
		}
	}
	return nil
}
