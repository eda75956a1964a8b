package marks

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/guard"
)

var alone = guard.Value{Base: 7, Owner: "o"}

func open(data, node string) *Store { return Open(data, node, slog.New(slog.DiscardHandler)) }

// put stores the mark of an epoch, and reports whether the owner may act on it.
func put(s *Store, standby, match string, epoch uint32) (done bool) {
	s.Put(standby, match, Mark{epoch, alone}, func() { done = true })
	s.flush()
	return done
}

func wantAfter(t *testing.T, s *Store, standby, match string, epoch uint32, want guard.Value, wantKnown bool) {
	t.Helper()
	if next, known := s.After("o", standby, match, epoch); next != want || known != wantKnown {
		t.Errorf("%s, %s, epoch %d: %+v, %v; want %+v, %v", standby, match, epoch, next, known, want, wantKnown)
	}
}

func TestLaterProcessesTellWhatWasDecided(t *testing.T) {
	data := t.TempDir()
	if !put(open(data, "o"), "s", "m", 5) {
		t.Fatal("the mark is not stored")
	}
	open(data, "crashes at once")
	s := open(data, "p")
	wantAfter(t, s, "s", "m", 4, guard.Value{}, false)
	wantAfter(t, s, "s", "m", 5, alone, true)
	wantAfter(t, s, "s", "m", 6, guard.Value{}, true)
	wantAfter(t, s, "s", "other", 2, guard.Value{}, true)
	if _, known := s.After("stranger", "s", "m", 6); known || s.Succeeds("stranger") || !s.Succeeds("o") {
		t.Error("speaks for a node that has never used the folder")
	}
}

func TestAMarkStaysUntilItsStandbyKnowsALaterEpoch(t *testing.T) {
	data := t.TempDir()
	s := open(data, "o")
	put(s, "s", "kept", 5)
	put(s, "s", "dropped", 5)
	s.Confirm("s", "kept", 5)
	s.Confirm("another", "kept", 6)
	s.Confirm("s", "dropped", 6)
	s.flush()
	if s = open(data, "p"); len(s.earlier["o"].Marks["s"]) != 1 {
		t.Errorf("the file has %v", s.earlier["o"].Marks)
	}
	wantAfter(t, s, "s", "kept", 5, alone, true)
}

func TestCopiesAndDamagedFilesTellNothing(t *testing.T) {
	data, duplicate := t.TempDir(), t.TempDir()
	s := open(data, "o")
	if err := os.CopyFS(duplicate, os.DirFS(data)); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(s.path, []byte(`{"anchor":`), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{data, duplicate} {
		wantAfter(t, open(dir, "p"), "s", "m", 2, guard.Value{}, false)
	}
}

func TestAStandbyWithTooManyMarksIsBarred(t *testing.T) {
	data := t.TempDir()
	s := open(data, "o")
	for i := range maxMarks {
		s.Put("crashed", fmt.Sprint("m", i), Mark{2, alone}, func() {})
	}
	if !put(s, "s", "m", 2) || !put(s, "crashed", "late", 2) || s.count != 1 || s.Barred() != 1 {
		t.Fatalf("%d marks, %d standbys are barred", s.count, s.Barred())
	}
	s = open(data, "p")
	wantAfter(t, s, "crashed", "m0", 2, guard.Value{}, false)
	wantAfter(t, s, "s", "m", 2, alone, true)
}

// A folder in the file's place makes writes fail, and its content keeps it from being removed.
func TestAnOwnerWaitsWhileItsFileCanNeitherBeWrittenNorRemoved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		data := t.TempDir()
		s := open(data, "o")
		content := filepath.Join(s.path, "content")
		if err := os.Remove(s.path); err != nil {
			t.Fatal(err)
		}
		if err := os.MkdirAll(content, 0o700); err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go s.Run(ctx)
		done := make(chan struct{}, 1)
		s.Put("s", "m", Mark{2, alone}, func() { done <- struct{}{} })
		time.Sleep(5*retryAfter + retryAfter/2)
		if len(done) > 0 {
			t.Fatal("the owner acts without its mark")
		}
		if err := os.Remove(content); err != nil {
			t.Fatal(err)
		}
		<-done
		wantAfter(t, open(data, "p"), "s", "m", 2, guard.Value{}, false)
		time.Sleep(retryAfter + retryAfter/2)
		wantAfter(t, open(data, "q"), "s", "m", 2, alone, true)
	})
}

func TestFilesOfEarlierProcessesAreRemoved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		data := t.TempDir()
		open(data, "o")
		ctx, stop := context.WithTimeout(t.Context(), 2*Patience+time.Second)
		defer stop()
		open(data, "p").Run(ctx)
		if s := open(data, "q"); s.Succeeds("o") || !s.Succeeds("p") {
			t.Errorf("the folder has the files of %v", s.earlier)
		}
	})
}
