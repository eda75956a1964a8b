// Package backup writes a node's data folder and store into one archive while the node runs, and restores them.
// docs/contributing/failover.md describes the format.
//
// Matches are not paused. Each of the node's files is replaced atomically or only appended to, so any read of one is
// what a crash could have left. Between files, data moves in one direction, and leaves a place only when the next one
// has it: from a match to the results, the webhook's spool and the store's spool, and from there to the store. Write
// takes them in that order, so it may see something twice, which the node recognizes, but misses nothing.
//
// Meanwhile a disk.Barrier keeps saves and transfers from leaving the matches. So nothing in the archive follows from a
// tick that the archive lacks. The matches that last in a cluster are in the store, whose export is one transaction.
package backup

import (
	"archive/zip"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

const (
	format = 1

	// Entries of an archive.
	manifestName = "backup.json"
	storeName    = "store.jsonl"
	dataPrefix   = "data/"

	// Names in a data folder.
	lockName      = "lock"
	matchFolder   = "matches"
	historyFolder = "history"
	lostFound     = "lost+found" // of the file system, at the root of a volume
)

// manifest is the last entry of an archive.
type manifest struct {
	Format  int               `json:"format"`
	Created time.Time         `json:"created"`
	Version string            `json:"version"` // of the program
	SHA256  map[string]string `json:"sha256"`  // of all other entries
}

// Summary says what was written, checked or restored.
type Summary struct {
	Created time.Time
	Files   int
	Store   bool
	Rows    int
	Skipped []string // SQLite databases in use, other than the store
	Overdue bool     // the node has not waited until all was taken, so the archive may not be of one instant
}

// Node is where a node keeps its data.
type Node struct {
	Data  string // the data folder, or ""
	Store string // as for store.Open, or ""
}

// Write writes an archive that has everything that the node had stored when Write was called. It changes nothing. The
// node waits for w only if its files can be neither kept open nor held in memory.
func Write(ctx context.Context, w io.Writer, n Node, version string) (Summary, error) {
	a := &writer{ctx: ctx, zip: zip.NewWriter(w), sums: map[string]string{}}
	a.Created = time.Now().UTC().Truncate(time.Second)
	folder := &snapshot{archive: a, maxOpen: disk.MaxOpen(), maxBytes: maxInMemory}
	var db *store.Store
	if n.Store != "" {
		var err error
		if db, err = store.OpenExisting(n.Store); err != nil {
			return a.Summary, fmt.Errorf("store: %w", err)
		}
		defer db.Close()
		if err := db.Connect(ctx); err != nil { // the node need not wait for that
			return a.Summary, fmt.Errorf("store: %w", err)
		}
		folder.storeFile, _ = os.Stat(n.Store) // nil for PostgreSQL
	}
	defer folder.close()
	taken := func() {}
	if n.Data != "" {
		open, err := disk.CloseBarrier(ctx, n.Data)
		if err != nil {
			return a.Summary, err
		}
		defer open()
		closed := time.Now()
		taken = sync.OnceFunc(func() {
			open()
			a.Overdue = time.Since(closed) >= disk.MaxBarrier
		})
		if err := folder.take(n.Data); err != nil {
			return a.Summary, err
		}
	}
	if a.Store = db != nil; a.Store {
		err := a.add(storeName, func(w io.Writer) (err error) {
			a.Rows, err = db.Export(ctx, noticeWriter{w, taken})
			return err
		})
		if err != nil {
			return a.Summary, fmt.Errorf("store: %w", err)
		}
	}
	taken()
	if n.Data != "" { // no other file depends on a history, so it may be later
		if err := folder.addAll(n.Data, dataPrefix, []string{historyFolder}); err != nil {
			return a.Summary, err
		}
	}
	if err := folder.flush(); err != nil {
		return a.Summary, err
	}
	m := manifest{format, a.Created, version, maps.Clone(a.sums)}
	if err := a.add(manifestName, func(w io.Writer) error { return json.NewEncoder(w).Encode(m) }); err != nil {
		return a.Summary, err
	}
	return a.Summary, a.zip.Close()
}

// noticeWriter calls a function before each write.
type noticeWriter struct {
	io.Writer
	before func()
}

func (w noticeWriter) Write(b []byte) (int, error) {
	w.before()
	return w.Writer.Write(b)
}

type writer struct {
	Summary
	ctx  context.Context
	zip  *zip.Writer
	sums map[string]string
}

func (a *writer) add(name string, write func(io.Writer) error) error {
	header := &zip.FileHeader{Name: name, Method: zip.Deflate, Modified: a.Created}
	header.SetMode(0o600)
	w, err := a.zip.CreateHeader(header)
	if err != nil {
		return err
	}
	sum := sha256.New()
	err = write(io.MultiWriter(w, sum))
	a.sums[name] = hex.EncodeToString(sum.Sum(nil))
	return cmp.Or(err, a.ctx.Err())
}
