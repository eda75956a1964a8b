package archive

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/blockfile"
	"github.com/overtime-server/overtime/cluster/internal/matches/replays/segment"
)

const day = 24 * time.Hour

type rig struct {
	*Archive
	t       *testing.T
	now     time.Time
	taken   int64 // of a disk of 1 MB, by others
	damaged int
	views   []segment.View // of the next segment
}

func newRig(t *testing.T, maxBytes int64) *rig {
	r := &rig{t: t, now: time.Unix(1e9, 0)}
	r.Archive = &Archive{cfg: Config{
		Dir: filepath.Join(t.TempDir(), "replays"), MaxBytes: maxBytes, MaxAge: 7 * day,
		Now:     func() time.Time { return r.now },
		Free:    func(string) (uint64, uint64, error) { return uint64(1e6 - r.taken - r.Bytes()), 1e6, nil },
		Damaged: func(error) { r.damaged++ },
	}}
	r.reopen()
	return r
}

func (r *rig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) reopen() {
	var err error
	r.Archive, err = Open(r.cfg)
	r.must(err)
}

func ref(n uint32) Ref     { return Ref{1, 20*n + 1, 20*n + 20} }
func body(n uint32) []byte { return bytes.Repeat([]byte{byte(n)}, 1000) }

func (r *rig) put(match string, n uint32) error {
	r.now = r.now.Add(2 * time.Second)
	span := segment.Span{Head: segment.Head{Epoch: 1, Hz: 10, Length: 20}, First: ref(n).First, Last: ref(n).Last}
	return r.Put(match, &segment.Info{Span: span, Time: r.now.UnixMilli(), Views: r.views}, body(n))
}

func (r *rig) want(matches string) {
	r.t.Helper()
	for range 2 {
		if got := strings.Join(slices.Sorted(slices.Values(r.Matches())), " "); got != matches {
			r.t.Fatalf("the archive has %q, want %q", got, matches)
		}
		before := r.Bytes()
		if r.reopen(); r.Bytes() != before || before > r.cfg.MaxBytes {
			r.t.Fatalf("%d bytes were counted, and %d are there", before, r.Bytes())
		}
	}
}

func TestHeldReplaysExpireLater(t *testing.T) {
	r := newRig(t, 1e6)
	r.must(errors.Join(r.put("../a.b", 0), r.put("held", 0), r.PutMap("held", "ab", body(1))))
	r.must(r.Mark("held", Marks{Held: r.now.UnixMilli()}))
	for _, step := range []struct {
		after time.Duration
		want  string
	}{{6 * day, "../a.b held"}, {day, "held"}, {HoldFor - day, "held"}, {day, ""}} {
		r.now = r.now.Add(step.after)
		r.must(errors.Join(r.Mark("held", Marks{Held: r.now.UnixMilli()}), r.Sweep())) // further reports add no time
		r.want(step.want)
	}
}

func TestALongMatchExpiresByTheHour(t *testing.T) {
	r := newRig(t, 1e6)
	r.must(errors.Join(r.put("world", 0), r.PutMap("world", "ab", body(1))))
	r.now = r.now.Add(8 * day)
	r.must(errors.Join(r.put("world", 1800), r.Sweep()))
	if got, _ := r.Segments("world", 0); !slices.Equal(got, []Ref{ref(1800)}) || !r.HasMap("ab") {
		t.Errorf("left are %v, and the map: %t", got, r.HasMap("ab"))
	}
}

func TestHeldReplaysKeepHalfOfTheSpace(t *testing.T) {
	r := newRig(t, 6500)
	for _, match := range strings.Fields("a b c d e f g h") {
		if r.must(r.put(match, 0)); match <= "c" {
			r.must(r.Mark(match, Marks{Held: 1}))
		}
	}
	r.want("b c f g h")
}

func TestReplaysLeaveRoomOnTheDisk(t *testing.T) {
	r := newRig(t, 1e9)
	r.taken = 900e3 - 4000
	for _, match := range strings.Fields("a b c d e") {
		r.must(r.put(match, 0))
	}
	r.want("c d e")
	if r.taken = 990e3; r.put("f", 0) == nil {
		t.Error("a segment is written to a full disk")
	}
	r.want("c d e")
}

func TestAFileThatIsCutOffGoesOn(t *testing.T) {
	for size := int64(0); size < 2400; size += 1 + size/4 {
		r := newRig(t, 1e6)
		r.must(r.put("m", 0))
		want, path := []Ref{ref(0), ref(2)}, r.path("m", fileOf(1, 10))
		if size < r.Bytes() {
			want = want[1:]
		}
		r.must(errors.Join(r.put("m", 1), os.Truncate(path, min(size, r.Bytes()-1))))
		r.reopen()
		r.must(r.put("m", 2))
		r.want("m")
		got, _ := r.Segments("m", 0)
		if b, err := r.Read("m", ref(2)); !slices.Equal(got, want) || !bytes.Equal(b, body(2)) ||
			size > 8 && r.damaged != 1 {
			t.Fatalf("cut at %d: %v, %v", size, got, err)
		}
	}
}

func TestALaterFormatIsLeftAlone(t *testing.T) {
	r := newRig(t, 1e6)
	path, later := r.path("m", fileOf(1, 10)), "OTREPLY\x02 and more"
	r.must(errors.Join(r.put("m", 0), os.WriteFile(path, []byte(later), 0o600)))
	r.reopen()
	err := r.put("m", 1)
	if b, _ := os.ReadFile(path); !errors.Is(err, blockfile.ErrNewer) || string(b) != later {
		t.Errorf("%v, and the file is %q", err, b)
	}
}

func TestADeletedReplayStaysDeleted(t *testing.T) {
	r := newRig(t, 1e6)
	r.must(errors.Join(r.put("m", 0), r.PutMap("m", "ab", body(1)), r.Mark("m", Marks{Deleted: r.now.UnixMilli()})))
	r.reopen()
	r.must(errors.Join(r.Sweep(), r.put("m", 1), r.PutMap("m", "ab", body(1))))
	if h, _ := r.Holding("m", math.MaxInt64, false); h.Deleted == 0 || r.Bytes() > 0 {
		t.Errorf("%+v in %d bytes", h, r.Bytes())
	}
}

func TestADeletionLastsAsLongAsItsMatchRuns(t *testing.T) {
	r := newRig(t, 1e6)
	marks := Marks{Deleted: r.now.UnixMilli()}
	r.must(r.Mark("m", marks))
	for n := range uint32(5) {
		r.now = r.now.Add(20 * day)
		r.reopen()
		r.must(errors.Join(r.Mark("m", marks), r.Sweep(), r.put("m", n)))
		if r.Bytes() > 0 {
			t.Fatalf("segment %d is stored", n)
		}
	}
	r.now = r.now.Add(38 * day)
	r.reopen()
	r.must(r.Sweep())
	r.want("")
}

func TestDamageCostsOneSegment(t *testing.T) {
	r := newRig(t, 1e6)
	r.must(errors.Join(r.put("m", 0), r.put("m", 1), r.put("m", 2)))
	path := r.path("m", fileOf(1, 10))
	whole, _ := os.ReadFile(path)
	for at := len(segmentsMagic); at < len(whole); at += 7 {
		b := slices.Clone(whole)
		b[at] ^= 1
		r.must(os.WriteFile(path, b, 0o600))
		r.reopen()
		intact := 0
		r.damaged = 0
		r.must(r.put("m", 3))
		for n := range uint32(4) {
			if got, _ := r.Read("m", ref(n)); bytes.Equal(got, body(n)) {
				intact++
			}
		}
		if intact != 3 || r.damaged != 1 {
			t.Fatalf("byte %d: %d segments are intact, and %d reported", at, intact, r.damaged)
		}
	}
}

func TestViewsOutlastARestart(t *testing.T) {
	r, rng, want := newRig(t, 1e6), rand.New(rand.NewPCG(1, 2)), map[string]segment.View{}
	for i := range 200 {
		first, head := 1+rng.Uint32N(1500), segment.Head{Epoch: 1}
		v := segment.View{ID: fmt.Sprint("player-", i), First: head.At(first), Last: head.At(first + rng.Uint32N(500))}
		want[v.ID] = v
	}
	for n := range uint32(100) {
		first := (&entry{Ref: ref(n)}).start()
		r.views = nil
		for _, v := range want {
			if v.First, v.Last = max(v.First, first), min(v.Last, first+19); v.First <= v.Last {
				r.views = append(r.views, v)
			}
		}
		if r.must(r.put("m", n)); n%33 == 0 {
			r.reopen()
		}
	}
	h, err := r.Holding("m", math.MaxInt64, true)
	got := map[string]segment.View{}
	if segment.MergeViews(got, h.Views); !maps.Equal(got, want) {
		t.Errorf("%v: got %v, want %v", err, got, want)
	}
}
