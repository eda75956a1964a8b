package engines

import (
	"encoding/json"
	"io/fs"
	"path"
	"regexp"
)

// LibraryDir is the folder of a game in TypeScript that holds the package overtime, as PackageDir holds the client. It
// is for tsc and editors: a build takes the library from the overtime command.
const LibraryDir = "overtime-game"

// libraryMark is the description of such a package.
const libraryMark = "A copy of the library for games in TypeScript. The overtime command rewrites it."

// relativeImport matches the name of a module with its extension, which tsc accepts only with an option.
var relativeImport = regexp.MustCompile(`(from '\.\.?/[^']+)\.ts'`)

// InstallLibrary is InstallPackage for the source of the library. Each of its folders with an index.ts is a module.
func InstallLibrary(source fs.FS, dir string) (changed bool, err error) {
	modules, _ := fs.Glob(source, "*/index.ts") // the pattern is valid
	files, exports := fileSet{}, map[string]string{}
	for _, index := range modules {
		exports["./"+path.Dir(index)] = "./" + index
		names, _ := fs.Glob(source, path.Dir(index)+"/*.ts")
		for _, name := range names {
			text, err := fs.ReadFile(source, name)
			if err != nil {
				return false, err
			}
			files[name] = relativeImport.ReplaceAll(text, []byte("$1.js'"))
		}
	}
	manifest, _ := json.MarshalIndent(map[string]any{ // strings always encode
		"name": "overtime", "version": "0.0.0", "description": libraryMark, "type": "module", "exports": exports,
	}, "", "  ")
	files["package.json"] = append(manifest, '\n')
	return installFiles(files, dir, libraryMark, "*/*.ts")
}

// IsLibrary reports whether InstallLibrary has written a folder.
func IsLibrary(dir string) bool { return hasMark(dir, libraryMark) }
