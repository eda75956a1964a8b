package lobbylog

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"time"
)

// markName is stored.
const markName = "line"

// renewMark is how often a mark that stays set is written again.
const renewMark = time.Minute

// LineMark is an empty file that exists while players wait in line, also on a node that is not durable. Only its
// modification time is read. It is not safe for concurrent use.
type LineMark struct {
	path    string
	log     *slog.Logger
	written time.Time // zero if this process has not set it
	removed bool
	failed  bool // that has been logged
}

// NewLineMark returns the mark of a data folder.
func NewLineMark(data string, log *slog.Logger) *LineMark {
	return &LineMark{path: filepath.Join(data, markName), log: log}
}

// Age returns how long ago the mark was last set, to within a minute, and false if it is not set.
func (m *LineMark) Age() (time.Duration, bool) {
	info, err := os.Stat(m.path)
	if err != nil {
		return 0, false
	}
	return time.Since(info.ModTime()), true
}

// Set sets or removes the mark. Most calls do not touch the disk. It logs the first failure.
func (m *LineMark) Set(waiting bool) {
	var err error
	switch now := time.Now(); {
	case waiting && now.Sub(m.written) >= renewMark:
		m.written, m.removed = now, false
		if err = os.WriteFile(m.path, nil, 0o600); err == nil {
			err = os.Chtimes(m.path, now, now)
		}
	case !waiting && !m.removed:
		m.written, m.removed = time.Time{}, true
		if err = os.Remove(m.path); errors.Is(err, os.ErrNotExist) {
			err = nil
		}
	}
	if err != nil && !m.failed {
		m.failed = true
		m.log.Warn("cannot record whether players wait in line: after a restart, newcomers may pass them", "err", err)
	}
}
