package disk

import (
	"runtime"
	"sync"
	"time"
)

const (
	// maxBatch is how many Logs share a goroutine. Further ones begin another batch, which another core can write.
	maxBatch = 64
	// maxBatchWait is how long a Log waits for the others of its batch. It must stay far below MaxDelay, after which
	// players see ticks that are not written.
	maxBatchWait = 10 * time.Millisecond
	// slowWrite is the duration of a write after which the next one of its Log stays out of the batch. A write to the
	// page cache takes a few microseconds.
	slowWrite = 250 * time.Microsecond
)

// A Batcher has one goroutine write the Logs that get entries at about the same time, as those of matches that tick
// together do. However many files are slow or hang, the write of any other begins within 10 ms. The zero value is
// ready, and it has no goroutine while nothing is written. Safe for concurrent use.
type Batcher struct {
	mu   sync.Mutex // guards the following, and all batches
	open *batch     // that further Logs join; nil if there is none
}

// batch is a queue of Logs, each of which is in at most one.
type batch struct {
	logs  []*Log
	taken int         // of logs
	timer *time.Timer // ends the wait; nil until a Log waits for another
}

// add has a Log written soon. It does not block.
func (q *Batcher) add(l *Log) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.open == nil || len(q.open.logs) == maxBatch {
		q.open = &batch{}
		go q.write(q.open)
	}
	b := q.open
	b.logs = append(b.logs, l)
	if len(b.logs) == 2 {
		b.timer = time.AfterFunc(maxBatchWait, func() { q.split(b) })
	}
}

// write is the goroutine of a batch.
func (q *Batcher) write(b *batch) {
	runtime.Gosched() // the matches that are ready to run append first
	for l := q.next(b); l != nil; l = q.next(b) {
		l.writeBacklog(true)
	}
}

// split gives each Log that still waits a goroutine of its own.
func (q *Batcher) split(b *batch) {
	for l := q.next(b); l != nil; l = q.next(b) {
		go l.writeBacklog(false)
	}
}

// next takes a Log out of a batch. If there is none, it ends the batch and returns nil.
func (q *Batcher) next(b *batch) *Log {
	q.mu.Lock()
	defer q.mu.Unlock()
	if b.taken < len(b.logs) {
		b.taken++
		return b.logs[b.taken-1]
	}
	if q.open == b {
		q.open = nil
	}
	if b.timer != nil {
		b.timer.Stop()
	}
	return nil
}
