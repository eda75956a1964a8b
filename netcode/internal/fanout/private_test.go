package fanout

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"runtime"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/internal/cohort"
	"github.com/overtime-server/overtime/netcode/internal/pace"
	"github.com/overtime-server/overtime/schema"
)

// letters returns frames with so many bytes of a repeated text, in messages of up to 2 KiB.
func letters(text string, size int) (frames []byte) {
	var w schema.ServerWriter
	for ; size > 0; size -= 2 << 10 {
		n := min(size, 2<<10)
		data := []byte(strings.Repeat(text, n/len(text)+1)[:n])
		frames = AppendFrame(frames, false, w.Messages([]schema.Message{{Number: 1, Data: data}}))
	}
	return frames
}

// run plays state frames on links that keep up.
func (w *steppe) run(frames int) {
	for range frames {
		w.step()
		w.send(w.healthy)
	}
}

// secretive plays a match with private traffic through all that may happen to its members, and returns them. Each
// secret begins with its owner's name. With noisy, those of player 1 are as long as without, but hardly compress.
func secretive(t *testing.T, seed uint64, noisy bool) []*receiver {
	const players = 12
	near := []game.Interest{{}, {Cell: 4000, Reach: 3000}, {Cell: 100, Reach: 900}}[seed%3]
	w := newSteppe(t, near, players, 4, 2, seed)
	r, noise := rand.New(rand.NewPCG(seed, 2)), rand.New(rand.NewPCG(seed, 3))
	w.MaxPartial = int(seed % 2 * players)
	if seed%4 == 0 { // without teams, newcomers get the last bytes of the window
		for i, m := range w.members {
			w.bodies[i].team = 0
			w.Move(&m.Member, 0)
		}
	}
	name := func(m *receiver) string { return fmt.Sprintf("secret of %02d", m.player) }
	listen := func(m *receiver) {
		m.heard = func(msg []byte) {
			for _, other := range w.members {
				if other != m && bytes.Contains(msg, []byte(name(other))) {
					t.Fatalf("player %d has inflated %q", m.player, msg)
				}
			}
		}
	}
	for _, m := range w.members {
		listen(m)
	}
	w.ownRows = func() {
		for _, m := range w.members[:players/2] {
			w.rows.Put(game.Own(m.player), 1, 1)[0] = int32(w.tick * w.tick * m.player)
		}
		w.rows.Put(game.Team(1), 1, 1)[0] = int32(w.tick / 3)
	}
	frames := func(m *receiver) []byte {
		size := 0
		switch n := r.IntN(100); {
		case n == 0:
			size = r.IntN(12 << 10)
		case n < 40 && m.player%3 == 1:
			size = r.IntN(600)
		}
		secret := []byte(name(m))
		for noisy && m.player == 1 && len(secret) < size {
			secret = append(secret, byte(noise.Uint32()))
		}
		return letters(string(secret), size)
	}
	w.mail = func(m *receiver) (texts, messages []byte) { return frames(m), frames(m) }
	behind := map[*receiver]uint32{}
	lag := func(m *receiver) pace.Lag {
		l := w.healthy(m)
		l.Busy = w.tick < behind[m] && w.tick%3 != 0
		return l
	}
	for range 500 {
		switch m := w.members[r.IntN(players)]; r.IntN(40) {
		case 0:
			m.lost = []uint32{1, 1, 2, 5, 40, 120}[r.IntN(6)]
		case 1:
			behind[m] = w.tick + 90
		case 2:
			w.bodies[m.body].team = uint32(r.IntN(3))
			w.Move(&m.Member, w.bodies[m.body].team)
		case 3:
			w.Aim(&m.Member, []*loop.Lens{nil, {Shows: game.Viewpoint{Player: 2}, Team: 1}}[r.IntN(2)])
		case 4: // a new connection
			if m.player > 2 {
				w.Leave(&m.Member)
				w.Join(&m.Member, m.player, w.bodies[m.body].team, m.player == players, m.class)
				m.window = nil
			}
		}
		w.step()
		w.send(lag)
	}
	return w.members
}

// Every member inflates what they are meant to get, and never a secret of another. The bytes that they are sent do not
// even depend on what those secrets are.
func TestSecretsStayInTheirOwnersWindow(t *testing.T) {
	seeds := uint64(12)
	if testing.Short() || raceDetector {
		seeds = 2
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			a, b := secretive(t, seed, false), secretive(t, seed, true)
			if !a[0].OwnWindow() || a[0].bytes >= b[0].bytes {
				t.Errorf("player 1 has a window: %t, and got %d and %d bytes", a[0].OwnWindow(), a[0].bytes, b[0].bytes)
			}
			for i := 1; i < len(a); i++ {
				if a[i].sum != b[i].sum {
					t.Errorf("the bytes for player %d depend on the secrets of player 1", i+1)
				}
			}
		})
	}
}

func TestWhoGetsAWindow(t *testing.T) {
	for name, c := range map[string]struct {
		class              cohort.Class
		size, every, crowd int // bytes of a message; state frames from one to the next; rows that all see
		window             bool
		most               float64 // of the uncompressed bytes
	}{
		"a message in every frame":        {cohort.Cohort, 100, 1, 0, true, 0.4},
		"3 KiB every second":              {cohort.Cohort, 3 << 10, 30, 0, true, 0.5},
		"a message now and then":          {cohort.Cohort, 200, 15, 0, false, 1},
		"little beside the shared rows":   {cohort.Cohort, 40, 1, 600, false, 1},
		"a large message now and then":    {cohort.Cohort, 40 << 10, 200, 0, false, 0.3},
		"a client without a window":       {cohort.NoContext, 1000, 1, 0, false, 0.3},
		"a client that does not compress": {cohort.Plain, 1000, 1, 0, false, 1},
	} {
		t.Run(name, func(t *testing.T) {
			w := newSteppe(t, game.Interest{}, 2, c.crowd, 1, 1)
			w.join(2%len(w.bodies), c.class)
			p := w.members[2]
			w.mail = func(r *receiver) (texts, messages []byte) {
				if r == p && int(w.tick)%c.every == 0 {
					messages = letters(`{"type":"Shot"}`, c.size)
				}
				return nil, messages
			}
			w.run(500)
			if p.OwnWindow() != c.window || float64(p.bytes) > c.most*float64(p.plain) {
				t.Errorf("a window of their own: %t; %d of %d bytes", p.OwnWindow(), p.bytes, p.plain)
			}
			w.mail = nil
			w.run(100)
			if p.OwnWindow() != c.window {
				t.Error("the window has not lasted")
			}
			sharing := 2
			if c.class == cohort.Cohort && !c.window {
				sharing = 3
			}
			for try := 0; w.Groups()[0].Inside != sharing; try++ { // somebody may just have had a keyframe
				w.run(30)
				if try == 5 {
					t.Fatalf("%d members share a window, want %d", w.Groups()[0].Inside, sharing)
				}
			}
		})
	}
}

func TestCompressionOfAStateFrameIsBounded(t *testing.T) {
	const players, size = 40, 16 << 10
	w := newSteppe(t, game.Interest{}, players, 0, 1, 1)
	w.run(40)
	before := make([]int, players)
	for i, r := range w.members {
		before[i] = r.bytes
	}
	w.mail = func(*receiver) (texts, messages []byte) { return nil, letters("news", size) }
	w.run(1)
	compressed := 0
	for i, r := range w.members {
		if r.bytes-before[i] < size/2 {
			compressed++
		}
	}
	if want := maxPrivate / size; compressed < want-1 || compressed > want {
		t.Errorf("%d members got a compressed message, want %d", compressed, want)
	}
}

// A burst of messages to everybody gives all members a window for good. Their shared rows still reach them, and only a
// bounded part is compressed once more.
func TestSharedRowsAreRepeatedWithinABound(t *testing.T) {
	for _, crowd := range []int{0, 600} {
		const players = 320 // of whom half keep a window
		w := newSteppe(t, game.Interest{}, players, crowd, 1, 1)
		w.run(5)
		w.mail = func(*receiver) (texts, messages []byte) { return nil, letters("news", 4<<10) }
		w.run(8)
		w.mail = nil
		w.run(5)
		if !w.members[0].OwnWindow() {
			t.Fatal("the burst was too small")
		}
		if n := w.now.repeated; n > maxRepeated || n < maxRepeated-cohort.WindowSize {
			t.Errorf("%d rows more: %d shared bytes passed through own windows", crowd, n)
		}
	}
}

func TestASlowMemberHasAWindowUnlessAnotherCanShareOne(t *testing.T) {
	for class, want := range map[cohort.Class]bool{cohort.Cohort: false, cohort.NoContext: true, cohort.Plain: true} {
		w := newSteppe(t, game.Interest{}, 1, 1, 1, 1)
		w.join(1, class)
		for _, m := range w.members {
			w.enter(&m.Member, 1)
		}
		w.chooseWindow(&w.members[0].Member)
		if w.members[0].OwnWindow() != want {
			t.Errorf("beside a member of class %v: a window of their own is %t", class, !want)
		}
	}
}

// BenchmarkPrivate is a state frame for 100 members who each get a message, and the memory that each of them takes more
// than without messages.
func BenchmarkPrivate(b *testing.B) {
	const players, most = 100, 64 << 10
	w := newSteppe(b, game.Interest{Cell: 2000, Reach: 500}, 0, players, 1, 1)
	for i := range players {
		w.join(i, cohort.Cohort)
	}
	var mail [16][]byte
	frame := func() {
		w.step()
		for _, r := range w.members {
			w.Decide(&r.Member, w.healthy(r), false)
		}
		w.Build(false)
		for _, r := range w.members {
			w.Sent(&r.Member, w.State(&r.Member, nil, mail[int(w.tick)%len(mail)]).Key)
			r.seen = w.tick
		}
	}
	heap := func() float64 {
		for range 200 {
			frame()
		}
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc)
	}
	before := heap()
	for i := range mail {
		mail[i] = letters(fmt.Sprintf(`{"type":"Shot","value":{"x":%d,"y":%d}}`, w.rand.Uint32(), w.rand.Uint32()), 120)
	}
	more := (heap() - before) / players
	b.ReportAllocs()
	for b.Loop() {
		frame()
	}
	b.ReportMetric(more/1024, "KiB-more/member")
	if more > most || !w.members[0].OwnWindow() {
		b.Errorf("a member takes %.0f bytes more, and has a window: %t", more, w.members[0].OwnWindow())
	}
}
