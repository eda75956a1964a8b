package delta

import (
	"embed"
	"io/fs"
)

//go:embed testdata/frames.json testdata/mistakes.json
var vectors embed.FS

// Vectors returns the test vectors for decoders, frames.json and mistakes.json. Each file describes its own format.
func Vectors() fs.FS {
	files, _ := fs.Sub(vectors, "testdata") // the name is valid
	return files
}
