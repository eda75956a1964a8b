package files

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
)

// Private checks who may use files with secrets. One that everybody on this machine may write is refused, since they may have put their own there;
// the log warns of one that everybody may read. Files without a name, or that are not there, are left to those who read them.
func Private(log *slog.Logger, paths ...string) error {
	for _, path := range paths {
		switch mode := exposedMode(path); {
		case mode&0o002 != 0:
			return fmt.Errorf("%s is world-writable (mode %04o): chmod 600 it, "+
				"and replace the secret if others use this machine", path, mode)
		case mode&0o004 != 0:
			log.Warn("secret file is world-readable: chmod 600 it", "file", path, "mode", fmt.Sprintf("%04o", mode))
		}
	}
	return nil
}

// Protected refuses a file that everybody on this machine may write. It is Private for a file that has no secret.
func Protected(path string) error {
	if mode := exposedMode(path); mode&0o002 != 0 {
		return fmt.Errorf("%s is world-writable (mode %04o): chmod 644 it, and check its content", path, mode)
	}
	return nil
}

// exposedMode returns the permissions of a file, or 0 if they do not decide whether others can use it.
func exposedMode(path string) os.FileMode {
	info, err := os.Stat(path)
	if path == "" || err != nil || !disk.HasModes(path) || !reachable(path) {
		return 0
	}
	return info.Mode().Perm()
}

// reachable reports whether everybody may enter all folders above a file.
func reachable(path string) bool {
	if real, err := filepath.EvalSymlinks(path); err == nil {
		path = real
	}
	path, err := filepath.Abs(path)
	for err == nil && filepath.Dir(path) != path {
		path = filepath.Dir(path)
		if info, err := os.Stat(path); err == nil && info.Mode().Perm()&0o001 == 0 {
			return false
		}
	}
	return true
}
