package store

import (
	"errors"
	"net/http/httptest"
	"path/filepath"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
)

// usedFolder returns a data folder whose default store has players.
func usedFolder(t *testing.T) (data string, s *Store) {
	data = t.TempDir()
	s = open(t, filepath.Join(data, DefaultFile))
	check(t, s.Apply(t.Context(), duel("m", "a", "b")))
	return data, s
}

func wantChoice(t *testing.T, address, data string, lacking bool, want error) {
	t.Helper()
	if got, err := CheckChoice(t.Context(), address, data); got != lacking || !errors.Is(err, want) {
		t.Errorf("%v, %v; want %v, %v", got, err, lacking, want)
	}
}

func TestAnEmptyStoreIsRefusedUntilItHasACopy(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		data, from := usedFolder(t)
		wantChoice(t, address, data, false, ErrLeftBehind)
		to := open(t, address)
		check(t, to.Ping(t.Context())) // another node creates the tables
		wantChoice(t, address, data, false, ErrLeftBehind)
		_, err := Copy(t.Context(), from, to)
		check(t, err)
		wantChoice(t, address, data, false, nil)
	})
}

func TestPlayersOfOtherNodesDoNotEndARefusal(t *testing.T) {
	refused, _ := usedFolder(t)
	address := storetest.SQLite(t)
	wantChoice(t, address, refused, false, ErrLeftBehind)
	check(t, open(t, address).SetName(t.Context(), "new", "New"))
	wantChoice(t, address, refused, false, ErrLeftBehind)
	data, _ := usedFolder(t)
	wantChoice(t, address, data, true, nil)
}

func TestChoicesThatLeaveNothingBehind(t *testing.T) {
	server := httptest.NewServer(nil)
	server.Close()
	down := "postgres://" + server.Listener.Addr().String() + "/game"
	data, _ := usedFolder(t)
	if _, err := CheckChoice(t.Context(), down, data); err == nil || errors.Is(err, ErrLeftBehind) {
		t.Errorf("a database that is down: %v", err)
	}
	same := data + "/./" + DefaultFile
	wantChoice(t, same, data, false, nil)
	if check(t, NoteChoice(same, data)); IsElsewhere(data) {
		t.Error("another path of the default store counts as another store")
	}
	check(t, NoteChoice(down, data)) // as v0.4.0 did
	wantChoice(t, down, data, false, nil)

	unused := t.TempDir()
	wantChoice(t, down, unused, false, nil)
	check(t, open(t, filepath.Join(unused, DefaultFile)).Ping(t.Context()))
	wantChoice(t, down, unused, false, nil)
}
