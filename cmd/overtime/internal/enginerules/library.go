package enginerules

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/cil"
)

// assemblyPrefix and a game's name are the name that the C# client looks for.
const assemblyPrefix = "Overtime.Rules."

// LibraryPath returns the file of a game's managed library, given that of its generated types.
func LibraryPath(types, game string) string {
	return filepath.Join(filepath.Dir(types), "OvertimeRules", assemblyPrefix+game+".dll")
}

// HasLibrary reports whether a file of generated types has a game's managed library beside it.
func HasLibrary(types, game string) bool { return exists(LibraryPath(types, game)) }

// WriteLibrary writes the managed library that belongs to a file of generated types, unless it is up to date.
func (r *Rules) WriteLibrary(types string) (changed bool, err error) {
	file := LibraryPath(types, r.Game)
	if err := r.checkPrivate(file); err != nil {
		return false, err
	}
	library, err := cil.Library(r.Program, assemblyPrefix+r.Game)
	if err != nil {
		return false, err
	}
	if changed, err = replace(file, library); err != nil {
		return false, err
	}
	return changed, preserveLibraries(filepath.Dir(file))
}

// RemoveLibrary removes the managed library of a game that no longer predicts, if there is one.
func RemoveLibrary(types, game string) error {
	file := LibraryPath(types, game)
	if err := os.Remove(file); errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	_ = os.Remove(file + ".meta") // which only Unity writes
	return preserveLibraries(filepath.Dir(file))
}

// preserveLibraries keeps Unity from stripping the libraries in a folder, to which no script refers.
func preserveLibraries(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	text := []byte("<!-- Written by overtime client. Do not edit. -->\n<linker>\n")
	for _, e := range entries {
		if name, ok := strings.CutSuffix(e.Name(), ".dll"); ok && strings.HasPrefix(name, assemblyPrefix) {
			text = fmt.Appendf(text, "  <assembly fullname=%q preserve=\"all\" />\n", name)
		}
	}
	_, err = replace(filepath.Join(dir, "link.xml"), append(text, "</linker>\n"...))
	return err
}
