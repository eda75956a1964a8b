package saves

import (
	"bytes"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

func TestPartsThatDoNotBelongTogetherAreRefused(t *testing.T) {
	l := &spooledLedger{store.Ledger{Grants: make([]store.LedgerGrant, 1)}, "one"}
	file, err := write{Ledger: l}.encode()
	if err != nil {
		t.Fatal(err)
	}
	end := len(file) - 1
	last := filePart{Offset: end, Data: file[end:], Digest: digestOf(file)}
	for _, first := range [][]byte{file[:end-1], bytes.Replace(file[:end], []byte("one"), []byte("two"), 1)} {
		s, _ := Open(nil, Config{})
		if _, err := s.handleKeepPart(t.Context(), "n", filePart{Data: first}); err != nil {
			t.Fatal(err)
		}
		if _, err := s.handleKeepPart(t.Context(), "n", last); err == nil || s.Spooling() || s.parts.get("n") != nil {
			t.Errorf("%s is kept: %v", first, err)
		}
	}
}
