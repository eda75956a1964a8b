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
		info, err := os.Stat(path)
		if path == "" || err != nil || !disk.HasModes(path) || !reachable(path) {
			continue
		}
		switch mode := info.Mode().Perm(); {
		case mode&0o002 != 0:
			return fmt.Errorf("%s is world-writable (mode %04o): chmod 600 it, "+
				"and replace the secret if others use this machine", path, mode)
		case mode&0o004 != 0:
			log.Warn("secret file is world-readable: chmod 600 it", "file", path, "mode", fmt.Sprintf("%04o", mode))
		}
	}
	return nil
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
