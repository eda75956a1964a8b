package files

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// A node's own key stays the same when somebody has opened and saved its file.
func TestOwnKeySavedByAnEditor(t *testing.T) {
	data := filepath.Join(t.TempDir(), "data")
	keys, err := Keys("", data)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(data, SecretName)
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte("\xef\xbb\xbf"+strings.ReplaceAll(string(b), "\n", "\r\n")), 0o600); err != nil {
		t.Fatal(err)
	}
	if again, err := Keys("", data); err != nil || !slices.Equal(again, keys) {
		t.Errorf("%d keys, %v", len(again), err)
	}
}
