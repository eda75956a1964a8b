package web

import "testing"

func TestMarkupHasThePagesEncoding(t *testing.T) {
	for page, want := range map[string]string{
		"": "<p>", "gr\xfcn": "<p>", "\xef\xbb\xbf": "<p>",
		"\xff\xfe": "<\x00p\x00>\x00", "\xfe\xff\x00a": "\x00<\x00p\x00>",
	} {
		if got := MarkupFor([]byte(page), "<p>"); string(got) != want {
			t.Errorf("after %q: got %q, want %q", page, got, want)
		}
	}
}
