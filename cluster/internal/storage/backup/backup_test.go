package backup

import (
	"archive/zip"
	"bytes"
	"context"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("%v; want %q", err, text)
	}
}

func contents(t *testing.T, folder fs.FS) map[string]string {
	files := map[string]string{}
	check(t, fs.WalkDir(folder, ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && name != lockName {
			b, e := fs.ReadFile(folder, name)
			files[name], err = string(b), e
		}
		return err
	}))
	return files
}

func write(t *testing.T, n Node) (file string) {
	var b bytes.Buffer
	_, err := Write(t.Context(), &b, n, "test")
	check(t, err)
	file = filepath.Join(t.TempDir(), "backup.zip")
	check(t, os.WriteFile(file, b.Bytes(), 0o600))
	return file
}

func restore(t *testing.T, file string, n Node) error {
	a, err := Open(file)
	check(t, err)
	defer a.Close()
	_, err = a.Restore(t.Context(), n)
	return err
}

func openStore(t *testing.T, address string) *store.Store {
	s, err := store.Open(address)
	check(t, err)
	t.Cleanup(func() { check(t, s.Close()) })
	return s
}

// thirdRelease returns a copy of a data folder that v0.3.0 wrote.
func thirdRelease(t *testing.T) Node {
	data := t.TempDir()
	check(t, os.CopyFS(data, os.DirFS("../../../testdata/474c762/data")))
	return Node{data, filepath.Join(data, store.DefaultFile)}
}

func TestBackupBeforeAnUpgrade(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		from, to := thirdRelease(t), Node{t.TempDir(), address}
		want := contents(t, os.DirFS(from.Data))
		file := write(t, from)
		if !maps.Equal(contents(t, os.DirFS(from.Data)), want) {
			t.Error("the backup has changed the data folder")
		}
		check(t, restore(t, file, to))
		if delete(want, store.DefaultFile); !maps.Equal(contents(t, os.DirFS(to.Data)), want) {
			t.Error("the restored files differ")
		}
		ada, err := openStore(t, address).Profile(t.Context(), "ada")
		if err != nil || ada.Scores["tally"] != 101 || string(ada.Saves["tally"]) != "+3+5+1+0" {
			t.Errorf("profile %+v, %v", ada, err)
		}
	})
}

// The first version of the format must stay readable.
func TestFormat1(t *testing.T) {
	to := Node{t.TempDir(), storetest.SQLite(t)}
	check(t, restore(t, "testdata/format1.zip", to))
	ada, err := openStore(t, to.Store).Profile(t.Context(), "ada")
	if err != nil || ada.Scores["tally"] != 101 || string(ada.Saves["tally"]) != "+3+5+1+0" {
		t.Errorf("profile %+v, %v", ada, err)
	}
	if files := contents(t, os.DirFS(to.Data)); !maps.Equal(files, map[string]string{"webhook/example.json": "{}\n"}) {
		t.Errorf("files %v", files)
	}
}

func TestStoreInASubfolder(t *testing.T) {
	data := t.TempDir()
	to := Node{data, filepath.Join(data, "webhook", "players.db")} // which the archive has a file for
	check(t, restore(t, "testdata/format1.zip", to))
	_, err := os.Stat(filepath.Join(data, "webhook", "example.json"))
	check(t, err)
	if ada, err := openStore(t, to.Store).Profile(t.Context(), "ada"); err != nil || ada.Scores["tally"] != 101 {
		t.Errorf("profile %+v, %v", ada, err)
	}
}

func TestRestoreOverwritesNothing(t *testing.T) {
	used := thirdRelease(t)
	file, empty := write(t, used), t.TempDir()
	wantError(t, restore(t, file, Node{used.Data, storetest.SQLite(t)}), "not empty")
	wantError(t, restore(t, file, Node{empty, used.Store}), "not empty")
	unlock, err := disk.Lock(empty, lockName)
	check(t, err)
	wantError(t, restore(t, file, Node{Data: empty}), "stop the node")
	unlock()
	check(t, restore(t, file, Node{empty, filepath.Join(empty, store.DefaultFile)})) // the failures have left nothing
}

func TestDamageIsFound(t *testing.T) {
	file := write(t, thirdRelease(t))
	intact, err := os.ReadFile(file)
	check(t, err)
	z, err := zip.NewReader(bytes.NewReader(intact), int64(len(intact)))
	check(t, err)
	damaged := func(b []byte, cause string) {
		t.Helper()
		check(t, os.WriteFile(file, b, 0o600))
		_, err := Open(file)
		wantError(t, err, cause)
	}
	damaged(intact[:len(intact)-30], "truncated")
	for _, f := range z.File {
		at, err := f.DataOffset()
		if check(t, err); f.UncompressedSize64 > 0 {
			b := bytes.Clone(intact)
			b[at+int64(f.CompressedSize64)/2] ^= 0x55
			damaged(b, "damaged")
		}
	}
	for cause, change := range map[string]func(map[string]string){
		"is missing":       func(files map[string]string) { delete(files, storeName) },
		"checksum":         func(files map[string]string) { files[storeName] += "\n" },
		"unexpected entry": func(files map[string]string) { files["data/../outside"] = "" },
		"format 2":         func(files map[string]string) { files[manifestName] = `{"format":2}` },
	} {
		var b bytes.Buffer
		files, out := contents(t, z), zip.NewWriter(&b)
		change(files)
		for name, text := range files {
			w, err := out.Create(name)
			check(t, err)
			fmt.Fprint(w, text)
		}
		check(t, out.Close())
		damaged(b.Bytes(), cause)
	}
}

// Every result writes to three tables, so a backup that is not of one instant has different counts in them.
func TestStoreIsOfOneInstant(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		s, written, stop := openStore(t, address), make(chan struct{}), make(chan struct{})
		var writer sync.WaitGroup
		defer writer.Wait()
		defer close(stop)
		writer.Go(func() {
			for i := 0; ; i++ {
				id := fmt.Sprint("p", i)
				r := &store.Result{Match: id, Scores: []store.Score{{Board: "b", Player: id}}}
				if err := s.Apply(t.Context(), r); err != nil {
					t.Error(err)
				}
				select {
				case <-stop:
					return
				case written <- struct{}{}:
				default:
				}
			}
		})
		for range 10 {
			<-written
			a, err := Open(write(t, Node{Store: address}))
			check(t, err)
			var counts []int
			for _, table := range strings.Split(contents(t, a.zip)[storeName], `{"table":`) {
				if rows := strings.Count(table, `{"row":`); rows > 0 {
					counts = append(counts, rows)
				}
			}
			if check(t, a.Close()); len(counts) < 3 || counts[0] != counts[1] || counts[1] != counts[2] {
				t.Errorf("rows in the tables: %v", counts)
			}
		}
	})
}

// changingWriter changes files at its first write.
type changingWriter struct {
	bytes.Buffer
	change func()
}

func (w *changingWriter) Write(b []byte) (int, error) {
	if w.Len() == 0 {
		w.change()
	}
	return w.Buffer.Write(b)
}

// A slow destination neither holds the node up, nor lets later data into the archive.
func TestEverythingIsTakenBeforeTheFirstWrite(t *testing.T) {
	from := thirdRelease(t)
	barrier, last := disk.NewBarrier(from.Data), filepath.Join(from.Data, "zz")
	check(t, os.WriteFile(last, []byte("before"), 0o600))
	w := &changingWriter{change: func() {
		if barrier.Closed() {
			t.Error("the node waits for the destination")
		}
		check(t, disk.ReplaceBytes(last, []byte("after")))
		db := openStore(t, from.Store)
		_, _, err := db.Migrate(t.Context(), "", 0)
		check(t, err)
		check(t, db.SetName(t.Context(), "latecomer", "Late"))
	}}
	_, err := Write(t.Context(), w, from, "test")
	check(t, err)
	z, err := zip.NewReader(bytes.NewReader(w.Bytes()), int64(w.Len()))
	check(t, err)
	if files := contents(t, z); files["data/zz"] != "before" || strings.Contains(files[storeName], "latecomer") {
		t.Errorf("the archive has the file %q, or a later store", files["data/zz"])
	}
}

func TestFilesBeyondTheOpenOnes(t *testing.T) {
	dir, want := t.TempDir(), map[string]string{}
	for _, name := range []string{"a", "b", "c", "d", "e"} {
		check(t, os.WriteFile(filepath.Join(dir, name), []byte(name), 0o600))
		want[dataPrefix+name] = name
	}
	var b bytes.Buffer
	a := &writer{ctx: t.Context(), zip: zip.NewWriter(&b), sums: map[string]string{}}
	s := &snapshot{archive: a, maxOpen: 1, maxBytes: 1}
	defer s.close()
	check(t, s.take(dir))
	if a.Files != 3 || len(s.files) != 2 || s.files[0].file == nil || s.files[1].file != nil {
		t.Errorf("%d files are written, and these are kept: %v", a.Files, s.files)
	}
	check(t, s.flush())
	check(t, a.zip.Close())
	z, err := zip.NewReader(bytes.NewReader(b.Bytes()), int64(b.Len()))
	check(t, err)
	if got := contents(t, z); !maps.Equal(got, want) {
		t.Errorf("the archive has %v", got)
	}
}

func TestHistoriesDoNotHoldTheNodeUp(t *testing.T) {
	n := Node{Data: t.TempDir()}
	check(t, os.Mkdir(filepath.Join(n.Data, historyFolder), 0o700))
	check(t, os.WriteFile(filepath.Join(n.Data, historyFolder, "w.history"), []byte("earlier"), 0o600))
	s := &snapshot{maxOpen: 10}
	defer s.close()
	if check(t, s.take(n.Data)); len(s.files) > 0 {
		t.Errorf("the node waits for %v", s.files)
	}
	a, err := Open(write(t, n))
	check(t, err)
	defer a.Close()
	if files := contents(t, a.zip); files["data/history/w.history"] != "earlier" {
		t.Errorf("the archive has %v", files)
	}
}

// Another backup has the barrier, so Write would wait there until its context ends.
func TestTheStoreIsConnectedBeforeTheBarrier(t *testing.T) {
	n := Node{t.TempDir(), filepath.Join(t.TempDir(), "players.db")}
	check(t, os.Mkdir(n.Store, 0o700)) // which cannot be opened as a database
	disk.NewBarrier(n.Data)
	open, err := disk.CloseBarrier(t.Context(), n.Data)
	check(t, err)
	defer open()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err := Write(ctx, io.Discard, n, "test")
		wantError(t, err, "store: ")
	})
}
