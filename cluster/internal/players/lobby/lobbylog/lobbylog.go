// Package lobbylog stores the lobby of a durable single node in its data folder, as a snapshot and the commands after
// it. The file is a blockfile with the magic "OVTLOBY", in version 1. Any node marks there whether there is a line.
package lobbylog

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/blockfile"
	"github.com/overtime-server/overtime/cluster/internal/base/disk"
)

// These are stored.
const (
	fileName = "lobby.log"
	magic    = "OVTLOBY\x01"

	kindSnapshot blockfile.Kind = 3
	kindCommand  blockfile.Kind = 9
)

// compactAfter is the longest time for which a command stays in the file.
const compactAfter = time.Minute

// Config says where the log is.
type Config struct {
	Data   string // the node's data folder, which it has locked
	Log    *slog.Logger
	Health *disk.Health
	Create func(path string) (disk.File, error) // for tests of failing disks; default: the file system
}

func (c *Config) path() string { return filepath.Join(c.Data, fileName) }

// Log is the open file. Its methods may be called from any goroutine.
type Log struct {
	health *disk.Health
	stream *disk.Log

	mu     sync.Mutex // guards the following
	last   uint64     // number in the stream
	oldest time.Time  // when the first command after the snapshot was appended; zero if there is none
	behind bool
}

// Open returns the log, which must be closed. It first passes the snapshot of an earlier process to restore, and then
// each command to apply. A file that it cannot read is set aside.
func Open(cfg Config, restore func(snapshot []byte) error, apply func(command []byte)) *Log {
	load(&cfg, restore, apply)
	l := &Log{health: cfg.Health}
	l.stream = disk.NewLog(disk.LogConfig{Path: cfg.path(), Create: cfg.Create, Changed: l.diskChanged})
	l.stream.Open()
	return l
}

// Take reads the log of an earlier process as Open does, and removes it. This process will not keep it up to date, and
// a second reading could bring back tickets that have ended since. It does nothing without a data folder.
func Take(cfg Config, restore func(snapshot []byte) error, apply func(command []byte)) {
	if cfg.Data == "" {
		return
	}
	load(&cfg, restore, apply)
	if err := disk.RemoveLog(cfg.path()); err != nil {
		cfg.Log.Error("cannot remove the lobby file: delete it before the next start", "err", err)
	}
}

func load(cfg *Config, restore func([]byte) error, apply func([]byte)) {
	file, err := disk.ReadLog(cfg.path(), func(file []byte) bool {
		whole := false
		_ = blockfile.Scan(file, magic, func(blockfile.Kind, []byte) error { whole = true; return nil })
		return whole
	})
	if err == nil {
		err = read(file, restore, apply)
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		cfg.Log.Error("damaged lobby file set aside: some tickets and idempotency keys are lost",
			"copy", disk.KeepDamaged(cfg.Data, fileName, file), "err", err)
	}
}

func read(file []byte, restore func([]byte) error, apply func([]byte)) error {
	restored := false
	err := blockfile.Scan(file, magic, func(k blockfile.Kind, payload []byte) error {
		switch {
		case k >= blockfile.FirstOptional:
			return nil
		case k == kindSnapshot && !restored:
			restored = true
			return restore(payload)
		case k == kindCommand && restored:
			apply(payload)
			return nil
		}
		return blockfile.ErrBlock
	})
	if restored && errors.Is(err, blockfile.ErrTorn) {
		return nil
	}
	return err
}

// Append logs a command that has just been applied. Where the log has to start over it calls snapshot instead. Calls
// must not overlap. It does not block.
func (l *Log) Append(command []byte, snapshot func() []byte) {
	if l.stream.NeedsStart() {
		l.start(snapshot())
		return
	}
	number := l.stream.Append(blockfile.Append(nil, kindCommand, command), true)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.last = number; l.oldest.IsZero() {
		l.oldest = time.Now()
	}
}

// start begins a new file, and returns its number in the stream.
func (l *Log) start(snapshot []byte) uint64 {
	number := l.stream.Start(blockfile.Append([]byte(magic), kindSnapshot, snapshot))
	l.mu.Lock()
	defer l.mu.Unlock()
	l.last, l.oldest = number, time.Time{}
	return number
}

// hasCommands reports whether the file has a command of at least some age.
func (l *Log) hasCommands(age time.Duration) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return !l.oldest.IsZero() && time.Since(l.oldest) >= age
}

// Compact starts over with a snapshot once a command is a minute old, which erases the players of forgotten tickets.
// It must not overlap with Append. It does not block.
func (l *Log) Compact(snapshot func() []byte) {
	if l.hasCommands(compactAfter) {
		l.start(snapshot())
	}
}

// Sync returns when all commands so far survive a power loss. It gives up if the disk fails, or after 250 ms, so that
// matchmaking continues.
func (l *Log) Sync(ctx context.Context) {
	l.mu.Lock()
	number, behind := l.last, l.behind
	l.mu.Unlock()
	limited, cancel := context.WithTimeout(ctx, disk.MaxDelay)
	defer cancel()
	if behind || !errors.Is(l.stream.Wait(limited, number), context.DeadlineExceeded) || ctx.Err() != nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.stream.Progress().Synced < number {
		l.setBehindLocked(disk.ErrSlow)
	}
}

func (l *Log) diskChanged() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if p := l.stream.Progress(); p.Err != nil || p.Synced == p.Written {
		l.setBehindLocked(p.Err)
	}
}

func (l *Log) setBehindLocked(why error) {
	if l.behind != (why != nil) {
		l.behind = why != nil
		l.health.Change(why)
	}
}

// Retry waits up to a second for the commands so far, and writes a new snapshot if the disk has failed before, or to
// erase forgotten tickets. It is called when the lobby has stopped. A nil Log has nothing to write.
func (l *Log) Retry(snapshot func() []byte) error {
	if l == nil {
		return nil
	}
	l.mu.Lock()
	number := l.last
	l.mu.Unlock()
	if l.stream.Progress().Err != nil {
		number = l.start(snapshot())
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	err := l.stream.Wait(ctx, number)
	if errors.Is(err, context.DeadlineExceeded) {
		err = disk.ErrSlow
	}
	if err != nil {
		return fmt.Errorf("tickets and idempotency keys: %w", err)
	}
	if l.hasCommands(0) {
		_ = l.stream.Wait(ctx, l.start(snapshot())) // if this fails, the file before it has everything
	}
	return nil
}

// Close closes the file, after Retry. It waits for a second at most.
func (l *Log) Close() {
	closed := make(chan error, 1)
	go func() { closed <- l.stream.Close(false) }() // ends when the disk responds
	select {
	case <-closed:
	case <-time.After(time.Second):
	}
}
