package static

import (
	"bytes"
	"regexp"
	"strings"
	"unicode/utf8"
)

// prescan is the number of bytes in which a browser looks for a page's meta element.
const prescan = 1024

var metaCharset = regexp.MustCompile(`(?i)<meta\s[^>]*\bcharset\s*=\s*["']?\s*([\w:.-]+)`)

// withTrueCharset removes the charset that package mime gives all text, if a file has another encoding. Browsers would
// prefer the header to the file's own declaration.
func withTrueCharset(contentType string, body []byte) string {
	bare, ok := strings.CutSuffix(contentType, "; charset=utf-8")
	if !ok {
		return contentType
	}
	if !utf8.Valid(body) {
		return bare
	}
	// ASCII fits many encodings, and a page passes its own on to its scripts, styles and forms.
	if bare == "text/html" && utf8.RuneCount(body) == len(body) {
		declared := metaCharset.FindSubmatch(body[:min(len(body), prescan)])
		if declared != nil && !bytes.EqualFold(declared[1], []byte("utf-8")) {
			return bare
		}
	}
	return contentType
}
