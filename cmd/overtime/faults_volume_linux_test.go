package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

// From the kernel's header linux/ext4.h.
const (
	ext4Shutdown   = 0x8004587d // EXT4_IOC_SHUTDOWN
	ext4NoLogFlush = 2          // EXT4_GOING_FLAGS_NOLOGFLUSH
)

// volume is an ext4 file system on a loop device, which belongs to one test.
type volume struct{ image, dir string }

func runTool(name string, args ...string) error {
	if out, err := exec.Command(name, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", name, err, out)
	}
	return nil
}

// newVolume returns a mounted volume, or skips the test.
func newVolume(t *testing.T) volume {
	if os.Geteuid() != 0 {
		t.Skip("only root can mount a file system")
	}
	// The image is in memory, because a sync that waits for a busy disk would leave matches unprotected.
	image, err := os.CreateTemp("/dev/shm", "overtime-volume-")
	if err != nil {
		t.Skipf("no place for the image of a file system: %v", err)
	}
	t.Cleanup(func() { _ = os.Remove(image.Name()) })
	if err := errors.Join(image.Truncate(2<<30), image.Close()); err != nil {
		t.Fatal(err)
	}
	v := volume{image.Name(), t.TempDir()}
	if err := runTool("mkfs.ext4", "-q", "-J", "size=8", v.image); err != nil {
		t.Skipf("cannot make a file system: %v", err)
	}
	if err := v.mount(); err != nil {
		t.Skipf("cannot mount a loop device: %v", err)
	}
	t.Cleanup(func() { _ = runTool("umount", "--lazy", v.dir) }) // which frees the device

	unsynced := filepath.Join(v.dir, "unsynced")
	if err := errors.Join(os.WriteFile(unsynced, []byte("lost"), 0o600), v.cut(), v.reboot()); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(unsynced); err == nil {
		t.Fatal("a file that was never synced has survived a power cut")
	}
	return v
}

// mount turns off what ext4 does for programs that do not sync: its periodic commit, and its flush before a rename.
func (v volume) mount() error {
	return runTool("mount", "-t", "ext4", "-o", "loop,commit=600,noauto_da_alloc", v.image, v.dir)
}

// cut stops the file system at once. What is not on its device is lost.
func (v volume) cut() error {
	dir, err := os.Open(v.dir)
	if err != nil {
		return err
	}
	defer dir.Close()
	return unix.IoctlSetPointerInt(int(dir.Fd()), ext4Shutdown, ext4NoLogFlush)
}

// reboot mounts the file system again after a cut, which replays its journal. No process may be using it.
func (v volume) reboot() error {
	if err := runTool("umount", v.dir); err != nil {
		return err
	}
	return v.mount()
}
