//go:build unix

package child

import (
	"bytes"
	"io"
	"os"
	"testing"
)

func TestDirectPipesWaitAndEnd(t *testing.T) {
	pipe := func() (c Channel) {
		var err error
		if c.From, c.To, err = os.Pipe(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(c.Close)
		return c
	}
	sent := bytes.Repeat([]byte("overtime!"), 1<<18) // no pipe holds that much
	whole := pipe()
	go func() {
		defer whole.To.Close()
		if n, err := Direct(whole.To).Write(sent); n != len(sent) || err != nil {
			t.Errorf("wrote %d bytes: %v", n, err)
		}
	}()
	if got, err := io.ReadAll(Direct(whole.From)); !bytes.Equal(got, sent) || err != nil {
		t.Errorf("read %d bytes: %v", len(got), err)
	}

	broken := pipe()
	go broken.From.Close()
	if _, err := Direct(broken.To).Write(sent); err == nil {
		t.Error("a write without a reader has succeeded")
	}

	closed := pipe()
	from := Direct(closed.From)
	go closed.From.Close()
	if _, err := from.Read(make([]byte, 1)); err == nil {
		t.Error("a read of a closed pipe has succeeded")
	}
}
