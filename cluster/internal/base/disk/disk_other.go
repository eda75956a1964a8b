//go:build !linux && !darwin && !freebsd && !dragonfly && !windows

package disk

import (
	"errors"
	"os"
)

func lock(*os.File) error { return errors.ErrUnsupported }

func isFull(error) bool { return false }

// Free is not known here.
func Free(string) (free, size uint64, err error) { return 0, 0, errors.ErrUnsupported }

// release closes a file, which unlocks it.
func release(f *os.File) { _ = f.Close() }

func owner(os.FileInfo) (uid int, ok bool) { return 0, false }

func inode(os.FileInfo) uint64 { return 0 }

func keepOwner(*os.File, os.FileInfo) {}

// MaxOpen is not known here.
func MaxOpen() int { return 0 }
