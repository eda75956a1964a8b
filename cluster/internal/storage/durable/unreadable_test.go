package durable

import (
	"bytes"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

// This file tests what only the data folder can have: files that cannot be read, beside either store.

func (r *rig) path(id string) string { return filepath.Join(r.data, "matches", id+".match") }

// A later release has crashed while it replaced a file. Only it can tell which of the two counts.
func TestReplacementByALaterReleaseStays(t *testing.T) {
	for _, later := range []func([]byte) []byte{laterMatch, laterFile} {
		withBothStores(t, func(r *rig) {
			town := r.addWorld("town")
			r.sleep()
			r.stop()
			file := r.bytes(town)
			torn := later(file)[:len(file)-3]
			r.check(os.MkdirAll(filepath.Dir(r.path(town)), 0o700))
			r.check(os.WriteFile(r.path(town), file, 0o600))
			r.check(os.WriteFile(r.path(town)+disk.NewSuffix, torn, 0o600))
			r.start(tallyGame(1))
			if r.db == nil {
				time.Sleep(time.Hour)
				old, _ := os.ReadFile(r.path(town))
				next, _ := os.ReadFile(r.path(town) + disk.NewSuffix)
				if !bytes.Equal(old, file) || !bytes.Equal(next, torn) {
					r.t.Fatal("a file has changed")
				}
				return
			}
			time.Sleep(10 * time.Second)
			r.wantCount(town, 1) // the file does not hide the row
		})
	}
}

// A cluster cannot tell what has become of a match whose only file says nothing, so it must not deny the match.
func TestUnreadableFileIsNotAbsence(t *testing.T) {
	withBothStores(t, func(r *rig) {
		r.create("m1")
		r.sleep()
		r.stop()
		r.check(os.MkdirAll(filepath.Dir(r.path("m2")), 0o700))
		r.check(os.WriteFile(r.path("m2"), laterFile(r.bytes("m1")), 0o600))
		r.start(tallyGame(1))
		time.Sleep(time.Hour)
		_, err := r.node.Router.Running(r.t.Context(), "m2")
		r.wantError(err, vocab.ErrUnreachable)
		_, err = os.Stat(r.path("m2"))
		r.check(err)
		if !r.Delete(r.t.Context(), "m2") {
			r.t.Fatal("an operator cannot delete it")
		}
		if held, _ := r.Holds("m2"); held {
			r.t.Fatal("it is still held")
		}
	})
}

// A node of a cluster cannot read a file at its start. It tries again.
func TestUnreadableFileIsReadAgain(t *testing.T) {
	withBothStores(t, func(r *rig) {
		db := r.db
		r.stop()
		r.db = nil
		r.start(tallyGame(1))
		town := r.addWorld("town")
		r.sleep()
		r.stop()
		plug := r.unplug(town)
		r.db = db
		r.start(tallyGame(1))
		time.Sleep(time.Millisecond)
		plug()
		time.Sleep(2 * time.Minute)
		r.wantCount(town, 1)
	})
}

// unplug makes the file of a match fail to read, until the function that it returns is called.
func (r *rig) unplug(id string) (plug func()) {
	r.check(os.Rename(r.path(id), r.path(id)+".away"))
	r.check(os.Mkdir(r.path(id), 0o700))
	return func() {
		r.check(os.Remove(r.path(id)))
		r.check(os.Rename(r.path(id)+".away", r.path(id)))
	}
}

func TestReadErrorsPass(t *testing.T) {
	withBothStores(t, func(r *rig) {
		db := r.db
		r.stop()
		r.db = nil
		r.start(tallyGame(1))
		town := r.addWorld("town")
		r.sleep()
		if db != nil { // the single node has joined a cluster, and the error comes while it moves the world
			r.stop()
			r.db, r.down = db, new(atomic.Bool)
			r.down.Store(true)
			r.start(tallyGame(1))
		}
		plug := r.unplug(town)
		if db == nil {
			r.restart(tallyGame(1))
		} else {
			r.down.Store(false)
		}
		time.Sleep(time.Minute + time.Second/2) // between two attempts, since the file is missing for a moment in plug
		_, err := r.node.Router.Running(r.t.Context(), town)
		r.wantError(err, vocab.ErrUnreachable)
		if r.Delete(r.t.Context(), town) {
			r.t.Fatal("the world was deleted without a copy")
		}
		plug()
		time.Sleep(5 * time.Second)
		r.wantCount(town, 1)
	})
}
