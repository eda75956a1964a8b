package results

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
)

func TestResultsSurviveARestart(t *testing.T) {
	dir := t.TempDir()
	open := func() (*recent, *file) {
		last := &recent{}
		f, err := openFile(Config{Dir: dir, Log: slog.New(slog.DiscardHandler)}, last)
		if err != nil {
			t.Fatal(err)
		}
		return last, f
	}
	last, r := open()
	const n = 2*keepRecent + 10 // the file is renewed on the way
	for i := range n {
		m := match(fmt.Sprintf("m%05d", i))
		last.put(m)
		r.append(m, false)
	}
	if err := r.close(); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, fileName)
	f, err := os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.WriteString(`{"match_id":"torn","ga`); err != nil { // the process was killed
		t.Fatal(err)
	}
	f.Close()

	for range 2 { // the second start reads what the first wrote anew
		last, r = open()
		if len(last.all()) != keepRecent {
			t.Fatalf("%d results, want %d", len(last.all()), keepRecent)
		}
		if _, ok := last.get("torn"); ok {
			t.Error("half a line was taken for a result")
		}
		m, ok := last.get(fmt.Sprintf("m%05d", n-1))
		if !ok || string(m.Match.Result) != `{"winner":1}` || m.Outcome != "finished" {
			t.Errorf("the last result is %+v", m)
		}
		if _, ok := last.get(fmt.Sprintf("m%05d", n-keepRecent-1)); ok {
			t.Error("a result older than the last ones is still there")
		}
		if err := r.close(); err != nil {
			t.Fatal(err)
		}
	}
	if left, _ := filepath.Glob(filepath.Join(dir, "*"+disk.NewSuffix)); len(left) != 0 {
		t.Errorf("temporary files left: %v", left)
	}
}

// Where the file cannot be written anew, the old one goes on and holds all that was kept.
func TestResultsOutliveAFullDisk(t *testing.T) {
	dir := t.TempDir()
	last := &recent{}
	r, err := openFile(Config{Dir: dir, Log: slog.New(slog.DiscardHandler)}, last)
	if err != nil {
		t.Fatal(err)
	}
	path := r.path
	if err := os.Mkdir(path+disk.NewSuffix, 0o700); err != nil { // writing a new file fails, as on a full disk
		t.Fatal(err)
	}
	for i := range keepRecent + 5 {
		m := match(fmt.Sprintf("m%05d", i))
		last.put(m)
		if i < keepRecent-1 {
			r.append(m, false) // without waiting for a sync each time
		} else {
			r.add(m, added)
		}
	}
	if err := r.close(); err != nil {
		t.Fatal(err)
	}
	b, err := os.ReadFile(path)
	if lines := strings.Count(string(b), "\n"); err != nil || lines != keepRecent+5 {
		t.Errorf("%d results kept, want %d (%v)", lines, keepRecent+5, err)
	}
}

// What the disk does not take for a while is written in its order when it does, and half a line spoils no other. Lines may be long.
func TestResultsCatchUp(t *testing.T) {
	dir := t.TempDir()
	last := &recent{}
	x, err := openFile(Config{Dir: dir, Log: slog.New(slog.DiscardHandler)}, last)
	if err != nil {
		t.Fatal(err)
	}
	add := func(ids ...string) {
		for _, id := range ids {
			m := match(id)
			m.Match.Result = []byte(`"` + strings.Repeat("x", 3<<20) + `"`)
			last.put(m)
			x.add(m, added)
		}
	}
	add("m1")
	path := x.path
	if err := os.Mkdir(path+disk.NewSuffix, 0o700); err != nil { // a compaction fails, and closes the file
		t.Fatal(err)
	}
	x.last = x.out.Start(nil)
	if x.out.Wait(t.Context(), x.last) == nil {
		t.Fatal("the compaction has succeeded")
	}
	if err := errors.Join(os.Rename(path, path+".away"), os.Mkdir(path, 0o700)); err != nil { // nor can it be opened
		t.Fatal(err)
	}
	add("m2", "m3")
	if left, err := x.retry(); left != 2 || err == nil {
		t.Errorf("%d results are not on the disk: %v", left, err)
	}
	if err := errors.Join(os.Remove(path), os.Rename(path+".away", path), os.Remove(path+disk.NewSuffix)); err != nil {
		t.Fatal(err)
	}
	f, err := os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.WriteString(`{"match_id":"to`); err != nil { // what did get through
		t.Fatal(err)
	}
	f.Close()
	if _, err := x.retry(); err != nil {
		t.Fatal(err)
	}
	add("m4")
	if err := x.close(); err != nil {
		t.Fatal(err)
	}
	last = &recent{}
	if x, err = openFile(Config{Dir: dir, Log: slog.New(slog.DiscardHandler)}, last); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, m := range last.all() {
		got = append(got, m.ID)
	}
	if want := []string{"m1", "m2", "m3", "m4"}; !slices.Equal(got, want) {
		t.Errorf("after a restart there are %v, want %v", got, want)
	}
	if err := x.close(); err != nil {
		t.Fatal(err)
	}
}

// A file that an editor has saved is read; lines that are no results are kept under another name, for the file is written anew.
func TestResultsSavedByAnEditor(t *testing.T) {
	dir := t.TempDir()
	open := func() *recent {
		r := &recent{}
		f, err := openFile(Config{Dir: dir, Log: slog.New(slog.DiscardHandler)}, r)
		if err != nil {
			t.Fatal(err)
		}
		if err := f.close(); err != nil {
			t.Fatal(err)
		}
		return r
	}
	aside := func() []string {
		names, err := filepath.Glob(filepath.Join(dir, "unread-*"))
		if err != nil {
			t.Fatal(err)
		}
		return names
	}
	save := func(text string) {
		if err := os.WriteFile(filepath.Join(dir, fileName), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	save("\xef\xbb\xbf{\"match_id\":\"m1\"}\r\n{\"match_id\":\"m2\"}\r\n\r\n{\"match_id\":\"to")
	if got := len(open().all()); got != 2 || len(aside()) != 0 {
		t.Errorf("%d results, %q kept aside", got, aside())
	}
	const spoilt = "{\"match_id\":\"m1\"}\n{\"match_id\":\"m2\n"
	save(spoilt)
	if got := len(open().all()); got != 1 || len(aside()) != 1 {
		t.Fatalf("%d results, %q kept aside", got, aside())
	}
	if b, err := os.ReadFile(aside()[0]); err != nil || string(b) != spoilt {
		t.Errorf("kept is %q, %v", b, err)
	}
	if len(open().all()) != 1 || len(aside()) != 1 {
		t.Errorf("the next start keeps %q", aside())
	}
}
