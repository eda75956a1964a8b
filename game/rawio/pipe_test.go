//go:build unix

package rawio

import (
	"bytes"
	"io"
	"os"
	"testing"
)

func TestPipesWaitAndEnd(t *testing.T) {
	pipe := func() (c struct{ From, To *os.File }) {
		var err error
		if c.From, c.To, err = os.Pipe(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _, _ = c.From.Close(), c.To.Close() })
		return c
	}
	sent := bytes.Repeat([]byte("overtime!"), 1<<18) // no pipe holds that much
	whole := pipe()
	go func() {
		defer whole.To.Close()
		if n, err := Wrap(whole.To).Write(sent); n != len(sent) || err != nil {
			t.Errorf("wrote %d bytes: %v", n, err)
		}
	}()
	if got, err := io.ReadAll(Wrap(whole.From)); !bytes.Equal(got, sent) || err != nil {
		t.Errorf("read %d bytes: %v", len(got), err)
	}

	broken := pipe()
	go broken.From.Close()
	if _, err := Wrap(broken.To).Write(sent); err == nil {
		t.Error("a write without a reader has succeeded")
	}

	closed := pipe()
	from := Wrap(closed.From)
	go closed.From.Close()
	if _, err := from.Read(make([]byte, 1)); err == nil {
		t.Error("a read of a closed pipe has succeeded")
	}
}
