package history

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

var start = time.Date(2030, 1, 1, 0, 30, 0, 0, time.UTC)

// world changes a hundredth of its state in each hour, in runs of some bytes.
type world struct {
	t       *testing.T
	rand    *rand.Rand
	run     int
	now     time.Time
	state   []byte
	history []byte
	files   map[int][]byte // by entry
}

func newWorld(t *testing.T, size, run int) *world {
	source := rand.NewChaCha8([32]byte{})
	w := &world{t: t, rand: rand.New(source), run: run, now: start, state: make([]byte, size), files: map[int][]byte{}}
	_, _ = source.Read(w.state)
	return w
}

func (w *world) add(why Reason, span time.Duration) Entry {
	for range len(w.state) / 100 / w.run {
		at := w.rand.IntN(len(w.state) - w.run)
		for i := range w.run {
			w.state[at+i] += byte(1 + w.rand.IntN(255))
		}
	}
	history, e, err := Add(w.history, Entry{Time: w.now, Reason: why, Sum: w.rand.Uint64()}, w.state, span)
	if err != nil {
		w.t.Fatal(err)
	}
	w.history, w.files[e.Number] = history, slices.Clone(w.state)
	return e
}

// entries checks that each one has its state.
func (w *world) entries() []Entry {
	list, _ := List(w.history)
	for _, e := range list {
		if file, err := File(w.history, e.Number); err != nil || !bytes.Equal(file, w.files[e.Number]) {
			w.t.Fatalf("entry %d has another state: %v", e.Number, err)
		}
	}
	return list
}

// Single bytes are the worst case for differences.
func TestSizeWithDefaults(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	for _, run := range []int{1, 8} {
		w, most := newWorld(t, 32<<10, run), 0
		for hour := range 9 * 24 {
			why := Periodic
			if hour%(7*24) == 100 { // a release each week
				why = Version
			}
			w.add(why, DefaultSpan)
			w.now, most = w.now.Add(time.Hour), max(most, len(w.history))
		}
		ratio := float64(most) / float64(len(w.state))
		t.Logf("changes of %d bytes: at most %.1f times the state, with %d entries", run, ratio, len(w.entries()))
		if ratio > 10 {
			t.Errorf("changes of %d bytes: the history has %.1f times the size of the state", run, ratio)
		}
	}
}

func TestHourlyForADayAndDailyForAWeek(t *testing.T) {
	w := newWorld(t, 1000, 1)
	var marked Entry
	for hour := range 10*24 + 6 {
		if w.now = w.now.Add(time.Hour); hour == 5*24+7 {
			marked = w.add(Version, DefaultSpan)
		} else {
			w.add(Periodic, DefaultSpan)
		}
	}
	var want []time.Time
	for hours := range 25 {
		want = append(want, w.now.Add(-time.Duration(hours)*time.Hour))
	}
	for days := 9; days >= 3; days-- {
		if days == 5 {
			want = append(want, marked.Time)
		}
		want = append(want, start.AddDate(0, 0, days))
	}
	if got := w.entries(); !slices.EqualFunc(got, want, func(e Entry, at time.Time) bool { return e.Time.Equal(at) }) {
		t.Errorf("kept %v, want %v", got, want)
	}
}

func TestSeldomVisitedWorldKeepsTheVisitBefore(t *testing.T) {
	w := newWorld(t, 1000, 1)
	for range 4 {
		w.now = w.now.AddDate(0, 1, 0)
		w.add(Periodic, DefaultSpan)
	}
	if got := w.entries(); len(got) != 2 || got[1].Number != 3 {
		t.Errorf("kept %v", got)
	}
}

func TestReleasesLeaveTheStateBeforeTheLastVisit(t *testing.T) {
	w := newWorld(t, 1000, 1)
	w.add(Version, DefaultSpan)
	w.add(Periodic, DefaultSpan)
	w.now = w.now.Add(Interval) // a second visit on that day
	before := w.add(Periodic, DefaultSpan)
	for range 2 * maxMarked {
		w.now = w.now.Add(DefaultSpan)
		w.add(Version, DefaultSpan)
	}
	w.add(Periodic, DefaultSpan) // somebody finds the damage
	if got := w.entries(); len(got) != 4 || got[3].Number != before.Number {
		t.Errorf("kept %v", got)
	}
}

func TestMarkedEntriesAreBounded(t *testing.T) {
	w := newWorld(t, 1000, 1)
	for range 3 * maxMarked {
		w.add(Replaced, DefaultSpan)
	}
	if got := w.entries(); len(got) != maxMarked+1 { // and the first of the day
		t.Errorf("kept %d", len(got))
	}
}

func TestEqualStateIsNotAdded(t *testing.T) {
	w := newWorld(t, 1000, 1)
	first := w.add(Periodic, DefaultSpan)
	history, e, err := Add(w.history, Entry{Time: start.Add(time.Hour), Sum: first.Sum}, nil, DefaultSpan)
	if err != nil || e != first || !bytes.Equal(history, w.history) || Newest(history[:HeadSize]) != first {
		t.Errorf("entry %+v, error %v", e, err)
	}
}

func TestDamageCostsOnlyWhatFollows(t *testing.T) {
	w := newWorld(t, 1000, 1)
	for range 3 {
		w.add(Replaced, DefaultSpan)
	}
	intact := w.history
	for at := len(magic); at < len(intact); at++ {
		w.history = slices.Clone(intact)
		w.history[at]++
		before := len(w.entries())
		if w.add(Replaced, DefaultSpan); before == 3 || len(w.entries()) != before+1 {
			t.Fatalf("damage at %d leaves %d entries, and then %d", at, before, len(w.entries()))
		}
		w.files[1], _ = File(intact, 1)
	}
	later := slices.Concat([]byte("OVTHIST\x02"), intact[len(magic):])
	if _, _, err := Add(later, Entry{}, nil, DefaultSpan); !errors.Is(err, ErrNewer) {
		t.Errorf("the history of a later release: %v", err)
	}
}
