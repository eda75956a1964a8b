package results

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
)

// fleet is some stores that know each other, by name.
type fleet struct {
	mu     sync.Mutex // guards the following
	stores map[string]*Store
	dead   map[string]bool
}

// peer is a fleet as one of its stores sees it.
type peer struct {
	*fleet
	name string
}

func (f *fleet) get(node string) (*Store, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if s := f.stores[node]; s != nil && !f.dead[node] {
		return s, nil
	}
	return nil, errors.New("nobody there")
}

func (p peer) Alive(node string) bool {
	_, err := p.get(node)
	return err == nil
}

func (p peer) Others() (stay, leave []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for name := range p.stores {
		if name != p.name && !p.dead[name] {
			stay = append(stay, name)
		}
	}
	slices.Sort(stay)
	return stay, nil
}

func (p peer) Limit(local time.Duration, _ ...string) time.Duration { return local }

func (p peer) Staying() []string {
	stay, _ := p.Others()
	return stay
}

func (p peer) Keep(_ context.Context, node string, b Backup) error {
	s, err := p.get(node)
	if err != nil {
		return err
	}
	return s.Keep(p.name, b)
}

func (p peer) Delivered(_ context.Context, node string, d Delivered) error {
	s, err := p.get(node)
	if err == nil {
		s.Delivered(p.name, d)
	}
	return err
}

func (p peer) Real(_ context.Context, matches []string) (list []Backup) {
	stay, _ := p.Others()
	for _, name := range stay {
		if s, err := p.get(name); err == nil {
			list = append(list, s.Real(matches)...)
		}
	}
	return list
}

func (p peer) Results(_ context.Context, q vocab.ResultQuery) (pages []Page, silent []string) {
	stay, _ := p.Others()
	for _, name := range append(stay, p.name) {
		if s, err := p.get(name); err == nil {
			pages = append(pages, s.Page(q))
		}
	}
	return pages, nil
}

// open adds a store with a receiver.
func (f *fleet) open(t *testing.T, name string, r *receiver) *Store {
	t.Helper()
	dir := t.TempDir()
	secret := filepath.Join(dir, "secret")
	if err := os.WriteFile(secret, []byte(testSecret), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := Open(Config{
		Dir: dir, Peers: peer{f, name}, Log: logtest.New(t).Logger(),
		Webhook: Webhook{URL: "https://game.example/results", SecretFile: secret, Transport: r},
	})
	if err != nil {
		t.Fatal(err)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.stores == nil {
		f.stores, f.dead = map[string]*Store{}, map[string]bool{}
	}
	f.stores[name] = s
	return s
}

// What is kept beside a result goes to the backup, into both files and through a restart, and never to the receiver.
func TestKeyOfAResult(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &receiver{t: t, got: map[string]int{}, answer: func(string, int) (int, error) { return 503, nil }}
		f := &fleet{}
		a, b := f.open(t, "a", r), f.open(t, "b", r)
		m := match("m1")
		m.Ended = time.Now()
		m.Key, m.Spec = []byte("hash of a key"), []byte("hash of a spec")
		a.Ended(End{Result: m})
		if err := a.Close(); err != nil {
			t.Error(err)
		}
		again, err := Open(Config{Dir: filepath.Dir(a.file.path), Log: a.log})
		if err != nil {
			t.Fatal(err)
		}
		for name, s := range map[string]*Store{"the node": a, "its backup": b, "the node after a restart": again} {
			got, ok := s.Keyed([]byte("hash of a key"))
			if !ok || got.ID != "m1" || string(got.Spec) != "hash of a spec" {
				t.Errorf("%s has %+v, %v", name, got, ok)
			}
			if _, ok := s.Keyed(nil); ok {
				t.Errorf("%s finds a match without a key", name)
			}
		}
		f.mu.Lock()
		f.dead["a"] = true
		f.mu.Unlock()
		b.Sync()
		r.mu.Lock()
		r.answer = fine
		r.mu.Unlock()
		pass(time.Hour)
		if r.got["result-m1"] == 0 || strings.Contains(r.body, "hash") {
			t.Errorf("delivered %v, the last as %s", r.got, r.body)
		}
		for _, s := range []*Store{b, again} {
			if err := s.Close(); err != nil {
				t.Error(err)
			}
		}
	})
}

// A folder that the first released version left opens whole: results are listed, and what waited is delivered as it was written.
func TestOpensWhatWasReleased(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/332c350")); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		r := &receiver{t: t, got: map[string]int{}, answer: fine}
		secret := filepath.Join(dir, "hook")
		if err := os.WriteFile(secret, []byte(testSecret), 0o600); err != nil {
			t.Fatal(err)
		}
		last, err := os.ReadFile(filepath.Join(dir, webhookDir, "0000000000000003.json"))
		if err != nil {
			t.Fatal(err)
		}
		s, err := Open(Config{Dir: dir, Log: slog.New(slog.DiscardHandler), Webhook: Webhook{URL: "https://game.example/", SecretFile: secret, Transport: r, AtOnce: 1}})
		if err != nil {
			t.Fatal(err)
		}
		pass(time.Minute)
		list, more, _ := s.Results(t.Context(), vocab.ResultQuery{Limit: 10})
		if len(list) != 3 || more || string(list[2].Result) != `{"winner":"p3"}` || list[2].Labels["mode"] != "duel" {
			t.Errorf("listed: %+v", list)
		}
		if len(r.got) != 3 || r.total != 3 || r.body != string(last) || spooled(t, dir) != 0 {
			t.Errorf("delivered %v, the last as %s, want %s", r.got, r.body, last)
		}
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
}
