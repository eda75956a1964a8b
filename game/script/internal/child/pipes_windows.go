package child

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"

	"golang.org/x/sys/windows"
)

const (
	bufferSize    = 64 << 10
	connectWithin = 60_000 // ms
)

// start passes the names of two named pipes, since Go can give a child only three descriptors here. One would not do:
// Windows lets a synchronous write wait for a read of the same handle.
func start(cmd *exec.Cmd) (_ Channel, err error) {
	var pipes []windows.Handle
	defer func() {
		if err != nil {
			for _, pipe := range pipes {
				_ = windows.CloseHandle(pipe)
			}
		}
	}()
	for range 2 {
		name := `\\.\pipe\overtime-` + rand.Text()
		pipe, err := windows.CreateNamedPipe(windows.StringToUTF16Ptr(name),
			windows.PIPE_ACCESS_DUPLEX|windows.FILE_FLAG_FIRST_PIPE_INSTANCE|windows.FILE_FLAG_OVERLAPPED,
			windows.PIPE_TYPE_BYTE|windows.PIPE_REJECT_REMOTE_CLIENTS, 1, bufferSize, bufferSize, 0, nil)
		if err != nil {
			return Channel{}, os.NewSyscallError("CreateNamedPipe", err)
		}
		pipes, cmd.Args = append(pipes, pipe), append(cmd.Args, name)
	}
	if err := cmd.Start(); err != nil {
		return Channel{}, err
	}
	for _, pipe := range pipes {
		if err := accept(pipe, uint32(cmd.Process.Pid)); err != nil {
			_ = cmd.Process.Kill() // it may have exited
			return Channel{}, fmt.Errorf("connecting to Node.js: %w (%v)", err, cmd.Wait())
		}
	}
	return Channel{To: os.NewFile(uintptr(pipes[0]), "to"), From: os.NewFile(uintptr(pipes[1]), "from")}, nil
}

// accept waits until the process with an id has opened a pipe.
func accept(pipe windows.Handle, pid uint32) error {
	process, err := windows.OpenProcess(windows.SYNCHRONIZE, false, pid)
	if err != nil {
		return err
	}
	defer windows.CloseHandle(process)
	connected, err := windows.CreateEvent(nil, 1, 0, nil)
	if err != nil {
		return err
	}
	defer windows.CloseHandle(connected)
	pending := &windows.Overlapped{HEvent: connected}
	var pinner runtime.Pinner // the system writes to it after the call has returned
	pinner.Pin(pending)
	defer pinner.Unpin()
	err = windows.ConnectNamedPipe(pipe, pending)
	if errors.Is(err, windows.ERROR_IO_PENDING) {
		_, _ = windows.WaitForMultipleObjects([]windows.Handle{connected, process}, false, connectWithin)
		_ = windows.CancelIoEx(pipe, pending) // fails if it has connected
		err = windows.GetOverlappedResult(pipe, pending, new(uint32), true)
	}
	if err != nil && !errors.Is(err, windows.ERROR_PIPE_CONNECTED) && !errors.Is(err, windows.ERROR_NO_DATA) {
		return err
	}
	var client uint32
	if err := windows.GetNamedPipeClientProcessId(pipe, &client); err != nil {
		return err
	}
	if client != pid {
		return fmt.Errorf("process %d has opened its pipe", client)
	}
	return nil
}
