//go:build linux && !386

package rawio

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"syscall"
	"testing"
	"time"
)

func tcpPair(t *testing.T) (a, b net.Conn) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	dialed, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	accepted, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	a, b = dialed, accepted
	t.Cleanup(func() { _, _ = a.Close(), b.Close() })
	if Wrap(a) == io.ReadWriter(a) {
		t.Fatal("a TCP connection has no raw calls")
	}
	return a, b
}

func TestSocketCarriesMoreThanTheKernelBuffers(t *testing.T) {
	a, b := tcpPair(t)
	sent := make([]byte, 16<<20)
	_, _ = rand.NewChaCha8([32]byte{1}).Read(sent)
	go func() {
		_, _ = Wrap(a).Write(sent)
		_ = a.Close()
	}()
	if got, err := io.ReadAll(Wrap(b)); err != nil || !bytes.Equal(got, sent) {
		t.Errorf("read %d of %d bytes: %v", len(got), len(sent), err)
	}
}

func TestSocketErrorsAreThoseOfPackageNet(t *testing.T) {
	a, b := tcpPair(t)
	_ = a.SetDeadline(time.Now().Add(time.Millisecond))
	_, err := Wrap(a).Read(make([]byte, 1))
	op, ok := errors.AsType[*net.OpError](err)
	if !ok || op.Op != "read" || !op.Timeout() || !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("read after the deadline: %v", err)
	}
	_ = a.SetDeadline(time.Time{})
	_ = b.(*net.TCPConn).SetLinger(0)
	_ = b.Close()
	if _, err := Wrap(a).Read(make([]byte, 1)); !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("read after a reset: %v", err)
	}
	if _, err := Wrap(b).Write([]byte{1}); !errors.Is(err, net.ErrClosed) {
		t.Errorf("write after Close: %v", err)
	}
}
