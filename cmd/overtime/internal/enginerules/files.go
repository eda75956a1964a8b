package enginerules

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"
)

// checkPrivate fails if the server would embed a file, as it does its page. Players must never download native or
// managed code from a server.
func (r *Rules) checkPrivate(file string) error {
	file, err := filepath.Abs(file)
	if err != nil {
		return err
	}
	for _, pkg := range r.Server {
		for _, pattern := range pkg.EmbedPatterns {
			rel, err := filepath.Rel(resolve(pkg.Dir), resolve(file))
			for ; err == nil && rel != "." && filepath.IsLocal(rel); rel = filepath.Dir(rel) {
				if ok, _ := path.Match(strings.TrimPrefix(pattern, "all:"), filepath.ToSlash(rel)); ok {
					return fmt.Errorf("the server would embed %s (go:embed %s), and might serve it to players: "+
						"move the engine's project out of that folder", file, pattern)
				}
			}
		}
	}
	return nil
}

// resolve follows the symbolic links in the part of an absolute path that exists.
func resolve(file string) string {
	if resolved, err := filepath.EvalSymlinks(file); err == nil {
		return resolved
	}
	if dir := filepath.Dir(file); dir != file {
		return filepath.Join(resolve(dir), filepath.Base(file))
	}
	return file
}

// replace gives a file its content in one step, unless it has it already. A program that has loaded the old file keeps
// it. Both editors ignore the temporary files, whose names begin with a dot.
func replace(file string, content []byte) (changed bool, err error) {
	if old, err := os.ReadFile(file); err == nil && bytes.Equal(old, content) {
		return false, nil
	}
	dir, prefix := filepath.Dir(file), "."+filepath.Base(file)+"."
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return false, err
	}
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), prefix) && strings.HasSuffix(e.Name(), ".old") {
			_ = os.Remove(filepath.Join(dir, e.Name())) // fails while it is loaded
		}
	}
	tmp := filepath.Join(dir, prefix+rand.Text())
	defer os.Remove(tmp)
	if err := os.WriteFile(tmp, content, 0o644); err != nil {
		return false, err
	}
	err = os.Rename(tmp, file)
	// On Windows, a loaded library cannot be replaced, but it can be moved.
	if err != nil && runtime.GOOS == "windows" && os.Rename(file, tmp+".old") == nil {
		err = os.Rename(tmp, file)
	}
	return err == nil, err
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}
