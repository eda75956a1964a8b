package store

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// DefaultFile is the SQLite store of a single node, in its data folder.
const DefaultFile = "players.db"

// Empty files in a data folder.
const (
	elsewhereFile = ".store-elsewhere" // its node uses another store than DefaultFile
	refusedFile   = ".store-refused"   // its node has not started because of ErrLeftBehind
)

// Choose returns the address that a node uses, or "" if it has no store.
func Choose(address, data string, clustered bool) string {
	switch {
	case strings.EqualFold(address, "off"):
		return ""
	case address == "" && !clustered && data != "" && HasSQLite():
		return filepath.Join(data, DefaultFile)
	}
	return address
}

// isDefault reports whether an address names DefaultFile, by whichever path.
func isDefault(address, data string) bool {
	file := filepath.Join(data, DefaultFile)
	a, _ := os.Stat(address)
	b, _ := os.Stat(file)
	return address == file || a != nil && b != nil && os.SameFile(a, b)
}

// NoteChoice records in a data folder whether its node uses the default store, so that a backup cannot miss another
// one, and CheckChoice asks only once.
func NoteChoice(address, data string) error {
	_ = os.Remove(filepath.Join(data, refusedFile)) // there rarely is one
	marker := filepath.Join(data, elsewhereFile)
	if !isDefault(address, data) {
		return os.WriteFile(marker, nil, 0o600)
	}
	if err := os.Remove(marker); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

// IsElsewhere reports whether the last store of a data folder's node was not the default one.
func IsElsewhere(data string) bool { return isFile(filepath.Join(data, elsewhereFile)) }

// ErrLeftBehind says that a node would start on an empty database beside a DefaultFile that has players.
var ErrLeftBehind = errors.New("the database has none of the players")

// CheckChoice is for a node that is about to use another store than DefaultFile for the first time. It fails with
// ErrLeftBehind if that store is empty and the file is not, and with another error if it cannot tell. lacking says
// that the store has players, but not those of the file. It changes neither.
//
// Other nodes may admit players while this one is restarted, so after ErrLeftBehind only a copy passes.
func CheckChoice(ctx context.Context, address, data string) (lacking bool, err error) {
	file := filepath.Join(data, DefaultFile)
	if info, err := os.Stat(file); err != nil || info.Size() == 0 || IsElsewhere(data) || isDefault(address, data) {
		return false, nil
	}
	sample, unreadable := oldestPlayers(ctx, file, nil) // as without the driver; it may then have any players
	if len(sample) == 0 && unreadable == nil {
		return false, nil
	}
	found, err := oldestPlayers(ctx, address, sample)
	if err != nil || 2*len(found) > len(sample) {
		return false, err
	}
	marker := filepath.Join(data, refusedFile)
	if others, err := oldestPlayers(ctx, address, nil); err != nil || len(others) > 0 && !isFile(marker) {
		return err == nil, err
	}
	_ = os.WriteFile(marker, nil, 0o600) // without it, the next start still finds out whether the store is empty
	return false, fmt.Errorf("%w in %s", ErrLeftBehind, file)
}

// oldestPlayers returns some players of a store who were seen longest ago, and if among is not empty, only of those.
func oldestPlayers(ctx context.Context, address string, among []string) (ids []string, err error) {
	s, err := OpenAsIs(address)
	if errors.Is(err, os.ErrNotExist) && !IsPostgres(address) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	defer s.Close()
	var id, where string
	if len(among) > 0 {
		where = `WHERE id IN (` + parameters(1, len(among)) + `)`
	}
	err = s.view(ctx, func(c *conn) {
		if c.schema > 0 {
			c.each(`SELECT id FROM overtime_players `+where+` ORDER BY seen LIMIT 20`, values(among), []any{&id},
				func() { ids = append(ids, id) })
		}
	})
	return ids, err
}
