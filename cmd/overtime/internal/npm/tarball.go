package npm

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"slices"
	"strings"
	"time"
)

// Tarball returns the name of the file that has a package. It has no version, so that an update replaces it.
func Tarball(name string) string {
	return strings.NewReplacer("@", "", "/", "-").Replace(name) + ".tgz"
}

// files has the contents of a package by their paths. Those in the folder bin are executable.
type files map[string][]byte

// set changes fields of package.json. A nil value removes one.
func (f files) set(fields map[string]any) error {
	var old map[string]json.RawMessage // which keeps the order of the conditions in exports
	if err := json.Unmarshal(f["package.json"], &old); err != nil {
		return err
	}
	manifest := map[string]any{}
	for name, value := range old {
		manifest[name] = value
	}
	maps.Copy(manifest, fields)
	maps.DeleteFunc(manifest, func(_ string, value any) bool { return value == nil })
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	err := encoder.Encode(manifest)
	f["package.json"] = text.Bytes()
	return err
}

// write writes a tarball whose bytes depend only on the files.
func (f files) write(file string) error {
	var packed bytes.Buffer
	compressor := gzip.NewWriter(&packed)
	archive := tar.NewWriter(compressor)
	for _, name := range slices.Sorted(maps.Keys(f)) {
		header := tar.Header{
			Name: "package/" + name, Size: int64(len(f[name])), Mode: 0o644,
			ModTime: time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC), // zip files, which Yarn makes, begin in 1980
		}
		if strings.HasPrefix(name, "bin/") {
			header.Mode = 0o755
		}
		if err := archive.WriteHeader(&header); err != nil {
			return err
		}
		if _, err := archive.Write(f[name]); err != nil {
			return err
		}
	}
	if err := errors.Join(archive.Close(), compressor.Close()); err != nil {
		return err
	}
	return os.WriteFile(file, packed.Bytes(), 0o644)
}
