package results

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

// The node and its backup both leave while the receiver is down: a node that joined later lists and delivers the
// result.
func TestHandOverOfPendingDeliveries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &receiver{t: t, got: map[string]int{}, answer: func(string, int) (int, error) { return 503, nil }}
		f := &fleet{}
		a, b := f.open(t, "a", r), f.open(t, "b", r)
		m := match("m1")
		m.Ended, m.Key, m.Spec = time.Now(), []byte("key"), []byte("spec")
		a.Ended(End{Result: m})
		c := f.open(t, "c", r)
		for _, s := range []*Store{b, a} {
			s.Flush()
			s.HandOver(t.Context())
		}
		if err := b.Keep("c", m.backup(false)); !errors.Is(err, vocab.ErrDraining) {
			t.Errorf("a node that has handed over takes a result: %v", err)
		}
		f.mu.Lock()
		f.dead["a"], f.dead["b"] = true, true
		f.mu.Unlock()
		r.mu.Lock()
		r.answer, r.got = fine, map[string]int{}
		r.mu.Unlock()
		c.Sync()
		pass(time.Hour)
		if _, ok := c.Keyed([]byte("key")); !ok || r.got["result-m1"] != 1 {
			t.Errorf("listed: %v, delivered: %v", ok, r.got)
		}
		if err := errors.Join(a.Close(), b.Close(), c.Close()); err != nil {
			t.Error(err)
		}
	})
}

// A result that no node took when its match ended gets its second copy later, although it has been delivered by then.
func TestFailedBackupIsRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &receiver{t: t, got: map[string]int{}, answer: fine}
		f := &fleet{}
		a := f.open(t, "a", r)
		m := match("m1")
		m.Ended = time.Now()
		a.Ended(End{Result: m})
		pass(time.Second)
		a.Sync()
		pass(time.Second)
		b := f.open(t, "b", r)
		a.Sync()
		pass(time.Second)
		if !b.Has("m1") || b.Backups() != 0 || r.got["result-m1"] != 1 {
			t.Errorf("copied: %v, pending there: %d, delivered: %v", b.Has("m1"), b.Backups(), r.got)
		}
		if err := errors.Join(a.Close(), b.Close()); err != nil {
			t.Error(err)
		}
	})
}

func TestInheritedResultsPushNoNewerOneOut(t *testing.T) {
	var r recent
	at := func(i int) Result {
		m := match(fmt.Sprint("m", i))
		m.Ended = time.UnixMilli(int64(i))
		return m
	}
	for i := range keepRecent {
		r.put(at(2 * i))
	}
	for i := keepRecent - 1; i >= 0; i-- {
		r.learn(at(2*i + 1))
	}
	all := r.all()
	if len(all) != keepRecent {
		t.Fatalf("%d results are kept", len(all))
	}
	for i, m := range all {
		if want := at(keepRecent + i); m.ID != want.ID {
			t.Fatalf("result %d is %s, want %s", i, m.ID, want.ID)
		}
	}
}
