package archive

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
)

// PutMap stores the static data of a match under its hash, which is hexadecimal.
func (a *Archive) PutMap(match, hash string, stored []byte) error {
	if err := a.makeRoom(len(stored)); err != nil {
		return err
	}
	r, n := a.lock(match, true), name{hash, kindMap}
	defer a.unlock(r)
	if r.marks.Deleted != 0 {
		return nil
	}
	if err := disk.MakeFolder(a.cfg.Dir); err != nil {
		return err
	}
	if err := disk.ReplaceBytes(a.path(match, n), stored); err != nil {
		return err
	}
	a.note(r, n, file{int64(len(stored)), a.cfg.Now().UnixMilli()})
	return nil
}

// Map returns what PutMap has stored for any match, also decompressed, or ErrMissing. It deletes damaged copies.
func (a *Archive) Map(hash string) (stored, plain []byte, err error) {
	a.mu.Lock()
	users := slices.Collect(maps.Keys(a.maps[hash]))
	a.mu.Unlock()
	for _, r := range users {
		n := name{hash, kindMap}
		if stored, err = os.ReadFile(a.path(r.match, n)); err != nil {
			continue
		}
		if plain, err = segment.Decompress(stored); err == nil {
			return stored, plain, nil
		}
		if r = a.lock(r.match, false); r != nil {
			a.cfg.Damaged(fmt.Errorf("%s: %w", a.path(r.match, n), errors.Join(err, a.remove(r, n))))
			a.unlock(r)
		}
	}
	return nil, nil, ErrMissing
}

// HasMap reports whether any replay has a map.
func (a *Archive) HasMap(hash string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return len(a.maps[hash]) > 0
}

// LacksMap reports whether PutMap would add a map to a replay.
func (a *Archive) LacksMap(match, hash string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	r := a.replays[match]
	return r == nil || r.marks.Deleted == 0 && !a.maps[hash][r]
}

// MapsOf returns the hashes of a replay's maps.
func (a *Archive) MapsOf(match string) (hashes []string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if r := a.replays[match]; r != nil {
		for n := range r.files {
			if n.kind == kindMap {
				hashes = append(hashes, n.part)
			}
		}
	}
	return hashes
}
