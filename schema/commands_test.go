package schema

import (
	"bytes"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/schema/wire"
)

func readCommands(t *testing.T, b []byte) ([][]byte, error) {
	t.Helper()
	m, err := VerifyClient(b)
	if err != nil {
		return nil, err
	}
	return AppendCommands(nil, &m)
}

func TestCommandBatches(t *testing.T) {
	var w ClientWriter
	long := bytes.Repeat([]byte{7}, MaxCommand)
	for _, batch := range [][][]byte{{{1}}, {{}, {}, {2, 3}}, {long, long}, make([][]byte, 1+MaxMoreCommands)} {
		if got, err := readCommands(t, w.Commands(5, batch)); err != nil || !slices.EqualFunc(got, batch, bytes.Equal) {
			t.Errorf("%d commands come back as %d: %v", len(batch), len(got), err)
		}
	}
	for _, batch := range [][][]byte{make([][]byte, 2+MaxMoreCommands), {{}, append(long, 7)}, {{}, long, long}} {
		if _, err := readCommands(t, w.Commands(5, batch)); err != ErrMalformed {
			t.Errorf("%d commands beyond a limit: %v", len(batch), err)
		}
	}
}

func TestLargeCommands(t *testing.T) {
	var w ClientWriter
	for size, want := range map[int]error{MaxCommand + 1: nil, MaxLargePayload: nil, MaxLargePayload + 1: ErrMalformed} {
		b := w.Commands(1, [][]byte{make([]byte, size), make([]byte, MaxCommand)})
		if _, err := VerifyLargeClient(b); err != want {
			t.Errorf("%d bytes: %v", size, err)
		}
		if _, err := VerifyClient(b); err != ErrMalformed {
			t.Errorf("%d bytes without large payloads: %v", size, err)
		}
	}
}

// FuzzMoreCommands checks that a list which is accepted is the one that the writer makes of its commands.
func FuzzMoreCommands(f *testing.F) {
	for _, seed := range [][]byte{{1}, {1, 0}, {1, 0, 9}, {0, 0, 2, 0, 8, 9}, {255, 255, 1}} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, list []byte) {
		var w ClientWriter
		b := start(&w.b)
		more := octets(b, list)
		wire.ClientMessageStart(b)
		wire.ClientMessageAddCommandNumber(b, 1)
		wire.ClientMessageAddMoreCommands(b, more)
		commands, err := readCommands(t, w.finish())
		if err != nil {
			return
		}
		m, err := VerifyClient(new(ClientWriter).Commands(1, commands))
		if err != nil || !bytes.Equal(m.MoreCommandsBytes(), list) {
			t.Errorf("%x was read as %x: %v", list, commands, err)
		}
	})
}
