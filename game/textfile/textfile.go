// Package textfile turns the bytes of a file, or of a request's body, into text. It is for the server and its tools,
// and is no part of the API for authors. Game logic does not import it, which keeps it out of the prediction module.
package textfile

import (
	"bytes"
	"fmt"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Decode returns b in UTF-8, without a byte order mark. b is UTF-8, or UTF-16 that begins with its mark, as Windows
// PowerShell writes it. For anything else, the error names the line and the encoding as the cause; the text is then
// returned too, as far as it could be converted.
func Decode(b []byte) ([]byte, error) {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), b) // it replaces what is invalid, and never fails
	replaced := !bytes.Contains(b, []byte(string(utf8.RuneError)))
	for i := 0; i < len(text); {
		r, size := utf8.DecodeRune(text[i:])
		if r == 0 || r == utf8.RuneError && (size == 1 || replaced) {
			return text, fmt.Errorf("line %d has an unsupported encoding: save the text as UTF-8",
				1+bytes.Count(text[:i], []byte("\n")))
		}
		i += size
	}
	return text, nil
}
