package textfile

import (
	"strings"
	"testing"
)

func TestDecode(t *testing.T) {
	for given, want := range map[string]string{
		"":                                       "",
		"a":                                      "a",
		"ü\r\n😀\uFFFD":                           "ü\r\n😀\uFFFD",
		"\xef\xbb\xbfü":                          "ü",
		"\xff\xfe\xfc\x00\n\x00\x3d\xd8\x00\xde": "ü\n😀",
		"\xfe\xff\x00\xfc\x00\n\xd8\x3d\xde\x00": "ü\n😀",
	} {
		if got, err := Decode([]byte(given)); err != nil || string(got) != want {
			t.Errorf("%q is read as %q, %v", given, got, err)
		}
	}
}

func TestDecodeNamesTheLineAndTheEncoding(t *testing.T) {
	for name, c := range map[string]struct{ given, line string }{
		"Windows-1252":           {"one\nM\xfchle", "line 2 "},
		"that after a mark":      {"\xef\xbb\xbfM\xfchle", "line 1 "},
		"UTF-16 without a mark":  {"a\x00b\x00", "line 1 "},
		"UTF-16 that is cut off": {"\xff\xfea\x00\n\x00b", "line 2 "},
		"UTF-32":                 {"\xff\xfe\x00\x00a\x00\x00\x00", "line 1 "},
	} {
		_, err := Decode([]byte(c.given))
		if err == nil || !strings.HasPrefix(err.Error(), c.line) || !strings.Contains(err.Error(), "UTF-8") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
