package folder

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
)

// Names within the data folder.
const (
	matchFolder = "matches"
	matchSuffix = ".match"
)

func matchPath(data, match string) string { return filepath.Join(data, matchFolder, match+matchSuffix) }

func (s *Store) path(match string) string { return matchPath(s.cfg.Data, match) }

// IDs returns the matches that have files in a data folder.
func IDs(data string) (ids []string, err error) {
	entries, err := os.ReadDir(filepath.Join(data, matchFolder))
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		if id, ok := strings.CutSuffix(strings.TrimSuffix(e.Name(), disk.NewSuffix), matchSuffix); ok && validID(id) {
			ids = append(ids, id)
		}
	}
	return slices.Compact(ids), err
}

// validID tells match files from those that people and tools leave beside them, such as "._m1" or "m1 copy".
func validID(id string) bool {
	const allowed = "abcdefghijklmnopqrstuvwxyz0123456789-_"
	return id != "" && len(id) <= 64 && strings.Trim(strings.ToLower(id), allowed) == ""
}

// Peek reads the file of a match in a data folder that a server may be using. f is never nil, and file is nil if the
// error is that of the disk.
func Peek(data, id string) (f *matchfile.File, file []byte, err error) {
	for _, suffix := range []string{disk.NewSuffix, ""} {
		f = &matchfile.File{}
		if file, err = os.ReadFile(matchPath(data, id) + suffix); err != nil {
			file = nil
		} else if f, err = matchfile.Decode(file); err == nil {
			break
		}
	}
	return f, file, err
}

// Peek is the function Peek for this node's folder.
func (s *Store) Peek(id string) (*matchfile.File, []byte, error) { return Peek(s.cfg.Data, id) }

// Exists reports whether a match has a file.
func (s *Store) Exists(id string) bool {
	if s.cfg.Data == "" {
		return false
	}
	_, err := os.Stat(s.path(id))
	return err == nil
}

// SetAside logs why the file of a match is about to be removed or replaced, and keeps a copy for an operator to look
// at.
func (s *Store) SetAside(id string, file []byte, why error) {
	attrs := []any{"match", id, "err", why}
	if len(file) > 0 && s.cfg.Data != "" {
		attrs = append(attrs, "copy", disk.KeepDamaged(s.cfg.Data, id+matchSuffix, file))
	}
	s.cfg.Log.Error("damaged or unusable match file set aside", attrs...)
}

// removeEnded removes the file of a match that has a result, once the disk has that. Until then a crash would leave
// no trace of the match.
func (s *Store) removeEnded(id string) {
	s.keepHistory(id)
	if s.cfg.Results.Saved() {
		s.Remove(id)
		return
	}
	s.release(id)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended = append(s.ended, id)
}

// Sweep removes the files of ended matches whose results the disk has taken at last. It does not block.
func (s *Store) Sweep() {
	s.mu.Lock()
	ids := s.ended
	s.mu.Unlock()
	if len(ids) == 0 || !s.cfg.Results.Saved() { // asked afterwards, so that it covers all of them
		return
	}
	s.mu.Lock()
	s.ended = s.ended[len(ids):]
	s.mu.Unlock()
	s.cfg.Peers.Go(func() { storage.InParallel(1, ids, s.Remove) })
}

// release notes that this folder no longer answers for a match.
func (s *Store) release(id string) {
	s.cfg.Inquiry.Pass(id, s.FileOf(id).Term)
	s.forgetUnsaved(id)
}

// Replace writes the whole file of a match.
func (s *Store) Replace(id string, file []byte) error {
	if s.cfg.Data == "" {
		return errors.New("the node has no data folder")
	}
	return save(disk.NewLog(disk.LogConfig{Path: s.path(id), Create: s.cfg.Create}), file)
}

// Remove removes the file of a match, and the history of a world that has not ended here.
func (s *Store) Remove(id string) {
	s.release(id)
	_ = os.Remove(s.path(id) + attemptSuffix) // there rarely is one
	if err := disk.RemoveLog(s.path(id)); err != nil {
		s.cfg.Log.Error("cannot remove match file", "match", id, "err", err)
		return
	}
	s.removeHistory(id)
}
