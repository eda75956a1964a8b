package static

import (
	"net/http"
	"testing"
	"testing/fstest"
)

func TestFilesKeepTheirEncoding(t *testing.T) {
	const utf8 = "; charset=utf-8"
	for _, c := range []struct{ name, body, want string }{
		{"a.html", "<p>grün", "text/html" + utf8},
		{"a.html", "<p>green", "text/html" + utf8},
		{"a.html", `<meta charset="UTF-8"><p>green`, "text/html" + utf8},
		{"a.html", `<meta charset="windows-1252"><p>grün`, "text/html" + utf8}, // saved again, as UTF-8
		{"a.html", "<meta charset=\"windows-1252\"><p>gr\xfcn", "text/html"},
		{"a.html", `<META http-equiv=Content-Type content="text/html; charset=ISO-2022-JP">`, "text/html"},
		{"a.html", "\xff\xfe<\x00p\x00>\x00", "text/html"},
		{"a.css", "@charset \"windows-1252\"; p::after { content: '\xfc' }", "text/css"},
		{"a.js", `write('<meta charset="windows-1252">')`, "text/javascript" + utf8},
	} {
		w := get(Handler(fstest.MapFS{c.name: {Data: []byte(c.body)}}, http.NotFoundHandler()), "/"+c.name)
		if got := w.Header().Get("Content-Type"); got != c.want || w.Body.String() != c.body {
			t.Errorf("%q: sent as %s with %q, want %s", c.body, got, w.Body, c.want)
		}
	}
}
