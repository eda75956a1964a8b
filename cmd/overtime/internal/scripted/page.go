package scripted

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/overtime-server/overtime/game/private"
)

// copyPage copies the public files of a web client. Like go:embed it refuses a link, which may lead to anything.
func copyPage(from, to string) error {
	files := private.Without(os.DirFS(from))
	err := fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && !d.Type().IsRegular() {
			return fmt.Errorf("%s is not a regular file: replace it with a copy", filepath.Join(from, name))
		}
		return err
	})
	if err != nil {
		return err
	}
	return os.CopyFS(to, files)
}
