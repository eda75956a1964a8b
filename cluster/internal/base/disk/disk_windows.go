package disk

import (
	"errors"
	"os"

	"golang.org/x/sys/windows"
)

// lock takes a byte far behind the text, which others may read so.
func lock(f *os.File) error {
	at := &windows.Overlapped{OffsetHigh: 1}
	err := windows.LockFileEx(windows.Handle(f.Fd()), windows.LOCKFILE_EXCLUSIVE_LOCK|windows.LOCKFILE_FAIL_IMMEDIATELY, 0, 1, 0, at)
	if errors.Is(err, windows.ERROR_LOCK_VIOLATION) || errors.Is(err, windows.ERROR_IO_PENDING) {
		return ErrTaken
	}
	return err
}

func isFull(err error) bool {
	return errors.Is(err, windows.ERROR_DISK_FULL) || errors.Is(err, windows.ERROR_HANDLE_DISK_FULL)
}

// Free returns the bytes that may still be written to the disk of a folder, and how many it has in all.
func Free(dir string) (free, size uint64, err error) {
	name, err := windows.UTF16PtrFromString(dir)
	if err != nil {
		return 0, 0, err
	}
	err = windows.GetDiskFreeSpaceEx(name, &free, &size, nil)
	return free, size, err
}

// release closes a file, which unlocks it.
func release(f *os.File) { _ = f.Close() }

func owner(os.FileInfo) (uid int, ok bool) { return 0, false }

func inode(os.FileInfo) uint64 { return 0 }

func keepOwner(*os.File, os.FileInfo) {}

// MaxOpen is 0 here, because a node cannot replace a file that another process has open.
func MaxOpen() int { return 0 }
