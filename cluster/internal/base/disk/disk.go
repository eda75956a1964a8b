// Package disk has what the files of a node have in common. A folder belongs to one process at a time (Lock). A file that
// Replace has written is there whole, or as it was before, whenever the process or the machine stops: its bytes reach the disk
// before it gets its name, and the name does before Replace returns. Full tells a disk that has no room, which passes, from
// what an operator has to mend. Free says how much room there is.
//
// Log is the append-only file of matches, the lobby and results. Spool is the folder of pending deliveries to the
// webhook and the store.
package disk

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
)

// ErrTaken says that another process has a lock.
var ErrTaken = errors.New("in use")

// Lock makes a folder if there is none, and keeps it for this process until the returned function is called, or the process ends. name is the
// file in it that is locked, and stays. It fails with ErrTaken where another process has it, and names that one.
// Where there are no locks, or no room for the file, everybody gets it.
func Lock(dir, name string) (unlock func(), err error) {
	if err := MakeFolder(dir); err != nil {
		return nil, explainDenial(err)
	}
	f, err := os.OpenFile(filepath.Join(dir, name), os.O_RDWR|os.O_CREATE, 0o600)
	if Full(err) {
		return func() {}, nil // which must keep nobody from starting
	}
	if err != nil {
		return nil, explainDenial(err)
	}
	if err := lock(f); errors.Is(err, ErrTaken) {
		who, _ := io.ReadAll(io.LimitReader(f, 80)) // there may be nothing in it yet
		_ = f.Close()
		return nil, fmt.Errorf("%s is %w by another node%s: each node needs its own folder",
			dir, ErrTaken, process(string(who)))
	}
	if err := f.Truncate(0); err == nil { // what it says is for people: on a full disk it says nothing
		_, _ = fmt.Fprintf(f, "process %d\n", os.Getpid())
	}
	return func() { release(f) }, nil
}

// explainDenial adds to a permission error who the process runs as, and who owns the file or the folder above it.
func explainDenial(err error) error {
	var denied *os.PathError
	if !errors.As(err, &denied) || !errors.Is(err, os.ErrPermission) {
		return err
	}
	path := denied.Path
	info, statErr := os.Stat(path)
	for statErr != nil && filepath.Dir(path) != path {
		path = filepath.Dir(path)
		info, statErr = os.Stat(path)
	}
	if statErr != nil {
		return err
	}
	uid, ok := owner(info)
	if !ok || uid == os.Geteuid() {
		return err
	}
	return fmt.Errorf("%w: the server runs as user %d, but %s belongs to user %d; change its owner, or run as that "+
		"user (on Railway: RAILWAY_RUN_UID=%[4]d)", err, os.Geteuid(), path, uid)
}

// MakeFolder makes a folder that only its owner may use, and those above it, if there is none.
func MakeFolder(dir string) error {
	err := os.MkdirAll(dir, 0o700)
	if to, e := os.Readlink(dir); errors.Is(err, os.ErrExist) && e == nil {
		return fmt.Errorf("%s is a symbolic link to %s, which does not exist (is a disk not mounted?)", dir, to)
	}
	return err
}

// TempDir returns the folder for temporary files: the system's, or else fallback. A container may have nothing but its
// data folder to write to.
func TempDir(fallback string) string {
	f, err := os.CreateTemp("", ".overtime-")
	if err != nil {
		return fallback
	}
	_, _ = f.Close(), os.Remove(f.Name()) // it is empty
	return os.TempDir()
}

func process(who string) string {
	if who = strings.TrimSpace(who); who == "" {
		return ""
	}
	return " (" + who + ")"
}

// Replace writes a file with what write gives, readable by its owner only, in place of one that may be there.
func Replace(path string, write func(io.Writer) error) error {
	dir, name := filepath.Split(path)
	f, err := os.CreateTemp(filepath.Clean(dir), "."+name+"-*") // mode 0600
	if err != nil {
		return err
	}
	if err = write(f); err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err == nil {
		err = os.Rename(f.Name(), path)
	}
	if err != nil {
		_ = os.Remove(f.Name()) // the first error counts
		return err
	}
	return SyncFolder(dir)
}

// ReplaceBytes is Replace for content that is at hand.
func ReplaceBytes(path string, content []byte) error {
	return Replace(path, func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	})
}

// SyncFolder returns when the names in a folder are on the disk.
func SyncFolder(dir string) error {
	if runtime.GOOS == "windows" { // where a folder cannot be synced, and names are journaled
		return nil
	}
	d, err := os.Open(filepath.Clean(dir))
	if err != nil {
		return err
	}
	err = d.Sync()
	if errors.Is(err, syscall.EINVAL) || errors.Is(err, syscall.ENOTSUP) { // of network file systems that do it by themselves
		err = nil
	}
	return errors.Join(err, d.Close())
}

// Identity returns a text that stays the same for a file that is never written, and differs for its copies. A snapshot
// of the whole file system keeps it, and so may a copy with the same time on Windows.
func Identity(path string) (string, error) {
	info, err := os.Stat(path)
	if err != nil {
		return "", err
	}
	return fmt.Sprint(inode(info), "-", info.ModTime().UnixNano()), nil
}

// Full reports whether an error says that there is no room, which may pass.
func Full(err error) bool { return errors.Is(err, syscall.ENOSPC) || isFull(err) }
