package upgrade

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/overtime-server/overtime/cluster/internal/disk"
	"github.com/overtime-server/overtime/game/journal"
)

const (
	stageFile = "format.json"
	// usedFile is created by every release at its start.
	usedFile = "results.jsonl"
)

// readFolder returns the stage of a data folder, and whether a file says so.
func readFolder(dir string) (s Stage, stored bool, err error) {
	path := filepath.Join(dir, stageFile)
	content, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		for _, name := range []string{usedFile, usedFile + disk.NewSuffix, "matches"} {
			if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
				return Unconfirmed, false, nil
			}
		}
		return Unknown, false, nil
	}
	var r record
	if err == nil {
		err = json.Unmarshal(content, &r)
	}
	if err != nil {
		return Unconfirmed, false, fmt.Errorf("%s: %w", path, err)
	}
	return r.stage(), true, nil
}

func writeFolder(dir string, s Stage) error {
	content, _ := json.Marshal(record{journal.Latest(), s}) // plain data
	return disk.ReplaceBytes(filepath.Join(dir, stageFile), append(content, '\n'))
}
