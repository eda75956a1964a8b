package schema

import (
	"bytes"
	"testing"
)

// FuzzCopies checks that the copies that are read from any list are numbered in a row and make up the start of it.
func FuzzCopies(f *testing.F) {
	f.Add(uint32(7), AppendCopy(AppendCopy(nil, []byte("one")), nil))
	f.Add(uint32(1<<32-1), []byte{1, 0, 9, 1, 0, 9, 5, 0, 1})
	f.Fuzz(func(t *testing.T, first uint32, list []byte) {
		m, err := VerifyServer(new(ServerWriter).Copies(first, list))
		if (err != nil) != (len(list) > MaxCopies) {
			t.Fatalf("%d bytes: %v", len(list), err)
		} else if err != nil {
			return
		}
		var again []byte
		for number, message := range ReadCopies(&m) {
			if number != first {
				t.Fatalf("number %d, want %d", number, first)
			}
			again, first = AppendCopy(again, message), first+1
		}
		rest, ok := bytes.CutPrefix(list, again)
		if !ok || len(rest) >= 2 && int(rest[0])+int(rest[1])<<8 <= len(rest)-2 {
			t.Fatalf("%x was read as %x", list, again)
		}
	})
}
