package bundle

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
)

// relocate makes the paths in a source map relative to the game's folder. So messages name the author's files as they
// know them, wherever the bundle is deployed.
func relocate(file, dir string) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	var all map[string]json.RawMessage
	var sources []string
	if err := json.Unmarshal(text, &all); err != nil {
		return err
	}
	if err := json.Unmarshal(all["sources"], &sources); err != nil {
		return err
	}
	// esbuild follows symbolic links.
	from, fromErr := filepath.EvalSymlinks(filepath.Dir(file))
	to, toErr := filepath.EvalSymlinks(dir)
	for i, source := range sources {
		if _, inPackage, found := strings.Cut(source, "node_modules/"); found {
			sources[i] = "node_modules/" + inPackage
			continue
		}
		if path, err := filepath.Rel(to, filepath.Join(from, source)); err == nil && fromErr == nil && toErr == nil {
			sources[i] = filepath.ToSlash(path)
		}
	}
	all["sources"], _ = json.Marshal(sources) // strings always encode
	text, _ = json.Marshal(all)               // it was decoded
	return os.WriteFile(file, text, 0o644)
}
