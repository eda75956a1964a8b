package upgrade

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
)

const (
	stageFile = "format.json"
	// usedFile is created by every release at its start.
	usedFile = "results.jsonl"
)

// readFolder returns the state of a data folder, and whether a file says so.
func readFolder(dir string) (s state, stored bool, err error) {
	path := filepath.Join(dir, stageFile)
	content, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		for _, name := range []string{usedFile, usedFile + disk.NewSuffix, "matches"} {
			if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
				return untracked, false, nil
			}
		}
		return undecided, false, nil
	}
	if err == nil {
		err = json.Unmarshal(content, &s)
	}
	if err != nil {
		return untracked, false, fmt.Errorf("%s: %w", path, err)
	}
	return s, true, nil
}

func writeFolder(dir string, s state) error {
	content, _ := json.Marshal(s) // plain data
	return disk.ReplaceBytes(filepath.Join(dir, stageFile), append(content, '\n'))
}
