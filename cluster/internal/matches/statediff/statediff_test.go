package statediff

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"pgregory.net/rapid"
)

func TestDiffRoundTrip(t *testing.T) {
	var d Differ
	rapid.Check(t, func(t *rapid.T) {
		old := rapid.SliceOfN(rapid.Byte(), 0, 600).Draw(t, "old")
		now := bytes.Clone(old)
		for range rapid.IntRange(0, 8).Draw(t, "edits") {
			at := rapid.IntRange(0, len(now)).Draw(t, "at")
			to := min(len(now), at+rapid.IntRange(0, 60).Draw(t, "cut"))
			put := rapid.SliceOfN(rapid.Byte(), 0, 60).Draw(t, "put")
			now = bytes.Join([][]byte{now[:at], put, now[to:]}, nil)
		}
		diff := d.Append(nil, old, now)
		got, err := Apply([]byte("x"), old, diff, len(now))
		if err != nil || string(got) != "x"+string(now) {
			t.Fatalf("%v\n%x\n%x", err, got, now)
		}
		if _, err := Apply(nil, old, diff, len(now)-1); len(now) > 0 && err == nil {
			t.Fatal("limit ignored")
		}
	})
}

// Changed numbers and moved rows cost about what they are, not the whole state.
func TestDiffIsSmall(t *testing.T) {
	old := make([]byte, 30_000)
	for i := range old {
		old[i] = byte(i * i >> 3)
	}
	for name, c := range map[string]struct {
		now  []byte
		most int
	}{
		"same":   {old, 10},
		"one":    {replace(old, 1000, 4), 24},
		"insert": {append(append(bytes.Clone(old[:7000]), "a row of forty-one bytes is inserted here"...), old[7000:]...), 120},
		"delete": {append(bytes.Clone(old[:7000]), old[7041:]...), 80},
		"cut":    {old[:20_000], 10},
	} {
		var d Differ
		diff := d.Append(nil, old, c.now)
		if got, err := Apply(nil, old, diff, 1<<20); err != nil || !bytes.Equal(got, c.now) {
			t.Errorf("%s: %v", name, err)
		}
		if len(diff) > c.most {
			t.Errorf("%s: %d bytes, at most %d", name, len(diff), c.most)
		}
	}
}

// The history for lag compensation loses its oldest frame in each tick, and the frames differ in few bytes.
func TestDiffFindsFramesThatHaveMoved(t *testing.T) {
	const rows, size = 150, 24
	const frames = 16
	frame, random := make([]byte, rows*size), rand.NewChaCha8([32]byte{})
	_, _ = random.Read(frame) // never fails
	var history []byte
	for range frames + 1 {
		for row := range rows {
			_, _ = random.Read(frame[row*size:][:4])
		}
		history = append(history, frame...)
	}
	old, now := history[:frames*len(frame)], history[len(frame):]
	var d Differ
	diff := d.Append(nil, old, now)
	if got, err := Apply(nil, old, diff, len(now)); err != nil || !bytes.Equal(got, now) {
		t.Fatal(err)
	}
	if len(diff) > len(frame) {
		t.Errorf("%d bytes for a new frame of %d", len(diff), len(frame))
	}
}

// The runs of a tile map are found all over it, but it has not moved.
func TestDiffStaysInStepWithRepeatedData(t *testing.T) {
	const changes = 1000
	random := rand.New(rand.NewPCG(1, 2))
	var old []byte
	for len(old) < 256<<10 {
		old = append(old, bytes.Repeat([]byte{byte(random.IntN(4))}, 1+random.IntN(400))...)
	}
	now := bytes.Clone(old)
	for range changes {
		now[random.IntN(len(now))] = 9
	}
	var d Differ
	if diff := d.Append(nil, old, now); len(diff) > 5*changes {
		t.Errorf("%d bytes", len(diff))
	}
}

func replace(b []byte, at, n int) []byte {
	b = bytes.Clone(b)
	for i := range n {
		b[at+i] ^= 0xff
	}
	return b
}

func FuzzApplyDiff(f *testing.F) {
	var d Differ
	old := bytes.Repeat([]byte("0123456789abcdef"), 20)
	f.Add(old, d.Append(nil, old, replace(old, 100, 9)))
	f.Add(old, d.Append(nil, old, old[33:]))
	f.Add([]byte{}, []byte{0})
	f.Add(old, []byte{0xff, 0xff, 0x7f, 0, 0, 0xff, 1})
	f.Fuzz(func(t *testing.T, old, diff []byte) {
		const limit = 1 << 16
		got, err := Apply(nil, old, diff, limit)
		if err != nil {
			return
		}
		if len(got) > limit {
			t.Fatal(len(got))
		}
		var d Differ
		again, err := Apply(nil, old, d.Append(nil, old, got), limit)
		if err != nil || !bytes.Equal(again, got) {
			t.Fatal(err)
		}
	})
}

func TestCommonFindsEveryPosition(t *testing.T) {
	a := make([]byte, 3*longStep)
	for at := range a {
		b := bytes.Clone(a)
		b[at] = 1
		if got, short := common(a, b), common(a, b[:at]); got != at || short != at {
			t.Fatalf("difference at %d: found at %d, and the end at %d", at, got, short)
		}
	}
}

func TestShortLiteralEndsAtTheFirstRun(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		now := rapid.SliceOfN(rapid.SampledFrom([]byte{0, 0, 0, 1, 0x7f, 0x80, 0xff}), 0, 50).Draw(t, "now")
		want := bytes.Index(now, make([]byte, diffRun))
		n, ok := shortLiteral(make([]byte, len(now)), now)
		if ok && n != want || !ok && want >= 0 && want+8 <= min(len(now), diffLost) {
			t.Fatalf("got %d, %t, want %d", n, ok, want)
		}
	})
}
