package identity

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
)

// fileName is the file in the data folder. Each line is a Link.
const fileName = "identities.jsonl"

// diskTimeout bounds how long a sign-in waits for the disk.
const diskTimeout = time.Second

func (r *Registry) read() error {
	if r.cfg.Data == "" {
		return nil
	}
	data, err := os.ReadFile(filepath.Join(r.cfg.Data, fileName))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("--data: %w", err)
	}
	for line := range bytes.Lines(data) {
		var l Link
		if json.Unmarshal(line, &l) == nil { // a crash can cut off the last line
			r.table.add(l)
		}
	}
	return nil
}

func encode(links []Link) []byte {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	for _, l := range links {
		_ = e.Encode(l) // a Link always encodes
	}
	return b.Bytes()
}

// writeLocked queues links for the disk. The first write of a process begins a new file.
func (r *Registry) writeLocked(links []Link) {
	switch r.appended += len(links); {
	case r.cfg.Data == "":
	case r.file == nil:
		r.file = disk.NewLog(disk.LogConfig{Path: filepath.Join(r.cfg.Data, fileName)})
		r.file.Open()
		r.rewriteLocked()
	case r.appended > maxLinks:
		r.rewriteLocked()
	default:
		r.written = r.file.Append(encode(links), true)
	}
}

func (r *Registry) rewriteLocked() { r.written, r.appended = r.file.Start(encode(r.table.log)), 0 }

// awaitFile returns when all links are on the disk, or the disk has failed or taken too long.
func (r *Registry) awaitFile(ctx context.Context) {
	r.mu.Lock()
	file, written := r.file, r.written
	r.mu.Unlock()
	if file != nil {
		ctx, cancel := context.WithTimeout(ctx, diskTimeout)
		defer cancel()
		_ = file.Wait(ctx, written) // repairFile logs a failure, and tries again
	}
}

// repairFile begins the file again if the disk has failed.
func (r *Registry) repairFile() {
	r.mu.Lock()
	var err error
	if r.file != nil {
		if err = r.file.Progress().Err; err != nil {
			r.rewriteLocked()
		}
	}
	first := err != nil && !r.failing
	r.failing = err != nil
	r.mu.Unlock()
	if first {
		r.cfg.Log.Error("cannot write the links between guests and accounts", "err", err)
	}
}

// Close writes what is queued, after the node's goroutines have ended.
func (r *Registry) Close() {
	if r == nil {
		return
	}
	r.repairFile()
	r.mu.Lock()
	file := r.file
	r.mu.Unlock()
	if file == nil {
		return
	}
	if err := file.Close(true); err != nil {
		r.cfg.Log.Error("links between guests and accounts not written", "err", err)
	}
}
