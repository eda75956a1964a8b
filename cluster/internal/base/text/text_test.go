package text

import (
	"bytes"
	"crypto/sha256"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"
)

// saved returns a text as editors and shells save it.
func saved(s string) map[string][]byte {
	wide := func(big bool) (b []byte) {
		for _, u := range utf16.Encode([]rune(s)) {
			if big {
				b = append(b, byte(u>>8), byte(u))
			} else {
				b = append(b, byte(u), byte(u>>8))
			}
		}
		return b
	}
	return map[string][]byte{
		"as it is":              []byte(s),
		"with a mark":           []byte("\xef\xbb\xbf" + s),
		"with CRLF":             []byte(strings.ReplaceAll(s, "\n", "\r\n")),
		"with CR":               []byte(strings.ReplaceAll(s, "\n", "\r")),
		"UTF-16 of PowerShell":  append([]byte("\xff\xfe"), wide(false)...),
		"UTF-16, the other way": append([]byte("\xfe\xff"), wide(true)...),
	}
}

func write(t *testing.T, b []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestRead(t *testing.T) {
	const s = "first line\nzweite Zeile: äöü 猫 😀\n"
	for how, b := range saved(s) {
		if got, err := Read(write(t, b)); err != nil || string(got) != s {
			t.Errorf("%s: %q, %v", how, got, err)
		}
	}
	for how, b := range map[string][]byte{"Latin-1": []byte("one\ntwo \xe4\n"), "bytes": {1, 2, 0, 3}} {
		if got, err := Read(write(t, b)); err == nil || !strings.Contains(err.Error(), "UTF-8") {
			t.Errorf("%s: %q, %v", how, got, err)
		}
	}
	if _, err := Read(write(t, make([]byte, maxFile+1))); err == nil {
		t.Error("a file of any size is read")
	}
}

// A secret is the same however it was saved, and random bytes can be a signing key.
func TestSecret(t *testing.T) {
	for how, b := range saved(" ein Geheimnis, länger als nötig \n") {
		if got, err := Secret(write(t, b)); err != nil || string(got) != "ein Geheimnis, länger als nötig" {
			t.Errorf("%s: %q, %v", how, got, err)
		}
	}
	for how, b := range saved("a secret of the webhook\n") {
		if got, err := SigningKey(write(t, b)); err != nil || string(got) != "a secret of the webhook" {
			t.Errorf("%s: %q, %v", how, got, err)
		}
	}
	if got, err := SigningKey(write(t, []byte("a\x00b\x00"))); err == nil || !strings.Contains(err.Error(), "UTF-8") {
		t.Errorf("UTF-16 without a mark: %q, %v", got, err)
	}
	for i := range 500 {
		sum := sha256.Sum256([]byte{byte(i), byte(i >> 8)})
		b := sum[:]
		if got, err := SigningKey(write(t, b)); err != nil || !bytes.Equal(got, bytes.TrimSpace(b)) {
			t.Fatalf("% x is read as % x, %v", b, got, err)
		}
	}
}

func TestVariableInPlaceOfAFile(t *testing.T) {
	t.Setenv("GAME_KEY", "\"a\r\nb\"\n")
	if b, err := Read("env:GAME_KEY"); string(b) != "a\nb" {
		t.Errorf("%q, %v", b, err)
	}
	_, err := Secret("env:GAME_KYE")
	if err == nil || !strings.Contains(err.Error(), `"GAME_KYE" is empty or not set`) {
		t.Errorf("a mistyped variable: %v", err)
	}
	key := strings.Repeat("c2VjcmV0", 4)
	for _, slip := range []string{"env:" + key, key, "/" + key + "/a=", `{"key": "` + key + `"}`} {
		if _, err := Secret(slip); err == nil || strings.Contains(err.Error(), key) {
			t.Errorf("a secret in place of a name: %v", err)
		}
	}
}

func TestValue(t *testing.T) {
	for given, want := range map[string]string{
		"eu": "eu", "eu\r\n": "eu", ` "eu" `: "eu", "'eu'": "eu", "\ufeffeu": "eu", `"`: `"`, `"eu'`: `"eu'`, "": "", "new york": "new york", `""`: "",
	} {
		if got := Value(given); got != want {
			t.Errorf("%q is read as %q, want %q", given, got, want)
		}
	}
}

func TestPath(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)
	t.Chdir(t.TempDir())
	for given, want := range map[string]string{
		"~/data": filepath.Join(home, "data"), `"~/mit ä/x"`: filepath.Join(home, "mit ä", "x"), "/a b/c\n": "/a b/c", "~other": "~other", "a/~/b": "a/~/b", "": "",
	} {
		if got := Path(given); got != want {
			t.Errorf("%q is read as %q, want %q", given, got, want)
		}
	}
	if err := os.Mkdir("~", 0o700); err != nil {
		t.Fatal(err)
	}
	if got := Path("~/data"); got != "~/data" {
		t.Errorf("what an earlier version has made is not found: %q", got)
	}
}

func TestLinesAndJSON(t *testing.T) {
	if got, want := string(Lines([]byte("# old\n'a' # first\n\n b\n"))), "\na\n\nb\n"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if got, want := strings.Fields(string(JSON([]byte("{ // a queue\n \"a\": [1, 2,], /* b */\n}")))), `{"a":[1,2]}`; strings.Join(got, "") != want {
		t.Errorf("%q, want %q", got, want)
	}
	if got := string(JSON([]byte("{ nonsense"))); got != "{ nonsense" {
		t.Errorf("what is no JSON is read as %q", got)
	}
}
