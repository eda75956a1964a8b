package results

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/netcode"
)

// ending returns a result of the match m1, in which the player p had a seat.
func ending(outcome string, tick uint32) Result {
	m := match("m1")
	m.Outcome, m.Tick, m.Ended = outcome, tick, time.Now()
	m.Ending = &netcode.Ending{Until: time.Now().Add(time.Hour), Seats: []netcode.EndedSeat{{ID: "p"}}}
	return m
}

// wantResult checks all that a store says of the match m1.
func wantResult(t *testing.T, s *Store, want Rank) {
	t.Helper()
	got, _ := s.Get("m1")
	keyed, _ := s.Keyed([]byte("key"))
	if got.Rank() != want || keyed.Rank() != want {
		t.Errorf("by id %v, by key %v, want %v", got.Rank(), keyed.Rank(), want)
	}
	list, _, _ := s.Results(t.Context(), vocab.ResultQuery{Limit: 10})
	if len(list) != 1 || rankOf(list[0]) != want {
		t.Errorf("listed %+v, want %v", list, want)
	}
	own := s.Own("p", func(string) bool { return true }, false)
	if len(own) != 1 || own[0].Rank != want {
		t.Errorf("the player has %+v, want %v", own, want)
	}
}

func wantIDs(t *testing.T, r *receiver, want ...string) {
	t.Helper()
	if got := slices.Sorted(maps.Keys(r.got)); !slices.Equal(got, want) {
		t.Errorf("delivered %q, want %q", got, want)
	}
}

func closeAll(t *testing.T, stores ...*Store) {
	t.Helper()
	for _, s := range stores {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}
}

// The better of two results counts, in whichever order and by whichever way they come.
func TestBetterResultWins(t *testing.T) {
	ways := map[string]func(*Store, Result){
		"ended": func(s *Store, m Result) { s.Ended(End{Result: m}) },
		"kept":  func(s *Store, m Result) { _ = s.Keep("other", m.backup(false)) },
	}
	for _, c := range []struct{ worse, better Rank }{
		{Rank{"lost", 90}, Rank{"finished", 50}},
		{Rank{"lost", 50}, Rank{"failed", 50}},
		{Rank{"lost", 10}, Rank{"lost", 20}},
		{Rank{"shutdown", 10}, Rank{"finished", 20}},
	} {
		for _, order := range [][2]Rank{{c.worse, c.better}, {c.better, c.worse}} {
			for firstName, first := range ways {
				for secondName, second := range ways {
					t.Run(firstName+" "+order[0].Outcome+", "+secondName+" "+order[1].Outcome, func(t *testing.T) {
						s := (&fleet{}).open(t, "a", &receiver{t: t, got: map[string]int{}, answer: fine})
						m := ending(order[0].Outcome, order[0].Tick)
						m.Key = []byte("key")
						first(s, m)
						second(s, ending(order[1].Outcome, order[1].Tick))
						wantResult(t, s, c.better)
						closeAll(t, s)
						file, err := os.ReadFile(s.file.path)
						if lines := bytes.Count(file, []byte("\n")); err != nil || lines != 1 {
							t.Errorf("the file has %d lines, of which v0.4.0 reads the first: %v", lines, err)
						}
						again, err := Open(Config{Dir: filepath.Dir(s.file.path), Log: s.log})
						if err != nil {
							t.Fatal(err)
						}
						wantResult(t, again, c.better)
						closeAll(t, again)
					})
				}
			}
		}
	}
}

func TestFileWithTwoResultsOfAMatch(t *testing.T) {
	lost, finished := ending("lost", 90), ending("finished", 50)
	finished.Key = []byte("key")
	for _, list := range [][]Result{{lost, finished}, {finished, lost}} {
		dir := t.TempDir()
		lines := (&file{diagnosed: new(diagnosed)}).encode(list)
		if err := os.WriteFile(filepath.Join(dir, fileName), lines, 0o600); err != nil {
			t.Fatal(err)
		}
		s, err := Open(Config{Dir: dir})
		if err != nil {
			t.Fatal(err)
		}
		wantResult(t, s, finished.Rank())
		closeAll(t, s)
	}
}

// The real result turns up on a node that has no duty to deliver it. The node that reported lost fetches and sends it.
func TestRealResultIsFetched(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, f := &receiver{t: t, got: map[string]int{}, answer: fine}, &fleet{}
		a, lost := f.open(t, "a", r), ending("lost", 90)
		lost.Key = []byte("key")
		a.Ended(End{Result: lost})
		pass(time.Second)
		b, finished := f.open(t, "b", r), ending("finished", 50)
		b.recent.learn(finished)
		list, _, _ := a.Results(t.Context(), vocab.ResultQuery{Limit: 10})
		if len(list) != 1 || list[0].Outcome != "finished" {
			t.Errorf("listed %+v", list)
		}
		a.Sync()
		pass(time.Second)
		wantResult(t, a, finished.Rank())
		wantIDs(t, r, "lost-m1", "result-m1")
		closeAll(t, a, b)
	})
}

// Both results wait for the receiver, and for a backup that outlives their node. Lost is not sent any more.
func TestLostIsWithdrawn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &receiver{t: t, got: map[string]int{}, answer: func(string, int) (int, error) { return 503, nil }}
		f := &fleet{}
		a, b := f.open(t, "a", r), f.open(t, "b", r)
		a.Ended(End{Result: ending("lost", 90)})
		a.Ended(End{Result: ending("finished", 50)})
		closeAll(t, a)
		synctest.Wait() // b may already be sending what a has handed over
		f.mu.Lock()
		f.dead["a"] = true
		f.mu.Unlock()
		r.mu.Lock()
		r.answer, r.got = fine, map[string]int{}
		r.mu.Unlock()
		b.Sync()
		pass(time.Minute)
		wantIDs(t, r, "result-m1")
		closeAll(t, b)
	})
}

// The news that lost was delivered comes after the real result. It ends neither the backup nor the delivery of that.
func TestDeliveryOfLostReleasesOnlyLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &receiver{t: t, got: map[string]int{}, answer: func(string, int) (int, error) { return 503, nil }}
		s := (&fleet{}).open(t, "a", r)
		for _, m := range []Result{ending("lost", 90), ending("finished", 50)} {
			if err := s.Keep("other", m.backup(true)); err != nil {
				t.Fatal(err)
			}
		}
		pass(time.Second)
		s.Delivered("other", Delivered{IDs: []string{"lost-m1"}})
		if s.Backups() != 1 || s.Counters().Pending != 1 {
			t.Errorf("%d backups and %d deliveries, want one each", s.Backups(), s.Counters().Pending)
		}
		closeAll(t, s)
	})
}

func TestSpooledLostKeepsItsID(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &receiver{t: t, got: map[string]int{}, answer: fine}
		s := (&fleet{}).open(t, "a", r)
		s.hook.enqueue([]byte(`{"id":"result-m1","match_id":"m1","outcome":"lost"}`), copyOf{})
		pass(time.Second)
		wantIDs(t, r, "result-m1")
		closeAll(t, s)
	})
}
