package client

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/schema"
)

const screenFrame = 10 * time.Millisecond

// cinema serves a replay at 30 Hz, and watches it. Each state has a ball at x = 10 × tick, and each tick a message.
// From epoch 3 on, the ball is of another kind number.
type cinema struct {
	*Session
	t        *testing.T
	every    uint32
	spans    func() []replaySpan
	live     bool
	version  uint32 // of the game on the server
	tamper   func(r *http.Request, w *httptest.ResponseRecorder) error
	messages []string

	mu      sync.Mutex
	fetched []string
}

func spanOf(epoch, first, last uint32) replaySpan {
	at := math.Round(float64(first)/30*1e4) / 1e4
	return replaySpan{Epoch: epoch, First: first, Last: last, Length: 60, Hz: 30, At: at}
}

func newCinema(t *testing.T, every uint32, spans ...replaySpan) *cinema {
	return &cinema{t: t, every: every, spans: func() []replaySpan { return spans }}
}

func (c *cinema) open(o ReplayOptions) *Replay {
	server := Server{URL: "http://a", HTTP: &http.Client{Transport: c}, ClientVersion: 2}
	var err error
	if c.Session, err = server.Replay(c.t.Context(), "http://page/#replay=secret", o); err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(c.Close)
	return c.Replay()
}

func (c *cinema) RoundTrip(r *http.Request) (*http.Response, error) {
	select {
	case <-time.After(45 * time.Millisecond):
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	w, path := httptest.NewRecorder(), strings.TrimPrefix(r.URL.Path, "/v1/replays/secret")
	var player, epoch, first, last uint32
	if _, err := fmt.Sscanf(path, "/player-%d/%d/%d-%d", &player, &epoch, &first, &last); err == nil {
		c.fetched = append(c.fetched, path)
		w.Write(c.segment(player, epoch, first, last))
	} else {
		json.NewEncoder(w).Encode(replayIndex{
			Live: c.live, Spans: c.spans(), Alternatives: []string{"http://b/v1/replays/secret"},
			GameVersion: c.version,
			Viewpoints:  []indexViewpoint{{ID: "player-1", To: 1e6}, {ID: "player-2", To: 4}},
		})
	}
	if c.tamper != nil {
		if err := c.tamper(r, w); err != nil {
			return nil, err
		}
	}
	return w.Result(), nil
}

func (c *cinema) segment(player, epoch, first, last uint32) []byte {
	kinds := []game.Kind{{Name: "ball", Fields: []game.Field{{Name: "x", Bits: 32, Linear: true}}}}
	if epoch >= 3 {
		kinds = slices.Insert(kinds, 0, game.Kind{Name: "net", Fields: []game.Field{{Name: "y", Bits: 8}}})
	}
	tables, _ := delta.NewTables(kinds)
	var body bytes.Buffer
	z := gzip.NewWriter(&body)
	put := func(tick uint32, m []byte) {
		binary.Write(z, binary.LittleEndian, []uint32{tick, uint32(len(m))})
		z.Write(m)
	}
	var w schema.ServerWriter
	var encoder delta.Encoder
	put(first, w.Welcome(&schema.Welcome{Match: "m", Game: "pong", Player: player, Spectator: true, Epoch: epoch,
		Hz: 30, Every: uint8(c.every), Kinds: delta.KindsToWire(kinds)}))
	put(first, w.Viewpoint(schema.Viewpoint{Player: player}))
	ring, rows := delta.NewRing(tables, game.All, 2), game.NewRows(kinds)
	for tick := first; tick <= last; tick++ {
		if tick%c.every == 0 {
			rows.Reset()
			rows.Put(game.All, 1, uint8(len(kinds)-1))[0] = int32(10 * tick)
			rows.Sort()
			was := ring.Last()
			put(tick, encoder.Encode(was, ring.Add(tick, tick/c.every, rows.All(), rows), delta.Options{Epoch: epoch}))
		}
		put(tick, w.Messages([]schema.Message{{Number: tick - first + 1, Data: fmt.Append(nil, tick)}}))
	}
	z.Close()
	return body.Bytes()
}

// watch runs the game loop, and returns where the ball was drawn.
func (c *cinema) watch(d time.Duration) (xs []float64) {
	for range d / screenFrame {
		time.Sleep(screenFrame)
		synctest.Wait()
		c.Update()
		for _, m := range c.Messages() {
			c.messages = append(c.messages, string(m.Data))
		}
		for _, ball := range c.Rows("ball") {
			xs = append(xs, ball.Get("x"))
		}
	}
	return xs
}

func (c *cinema) wantSmooth(d time.Duration) {
	c.t.Helper()
	xs, want := c.watch(d), 300*screenFrame.Seconds()*c.Replay().Speed()
	if len(xs) != int(d/screenFrame) {
		c.t.Fatalf("the ball was in %d frames: %v", len(xs), c.Err())
	}
	for i := 1; i < len(xs); i++ {
		if math.Abs(xs[i]-xs[i-1]-want) > 0.05 {
			c.t.Fatalf("the ball went from %v to %v, want a step of %v", xs[i-1], xs[i], want)
		}
	}
}

func (c *cinema) wantMessages(spans ...replaySpan) {
	c.t.Helper()
	var want []string
	for _, s := range spans {
		for tick := s.First; tick <= s.Last; tick++ {
			want = append(want, fmt.Sprint(tick))
		}
	}
	if !slices.Equal(c.messages, want) {
		c.t.Fatalf("got the messages %v, want %v: %v", c.messages, want, c.Err())
	}
}

func TestReplayIsSmoothAcrossSpans(t *testing.T) {
	for _, speed := range []float64{0.25, 1, 4} {
		for _, every := range []uint32{1, 3} {
			synctest.Test(t, func(t *testing.T) {
				c := newCinema(t, every, spanOf(1, 1, 121), spanOf(2, 122, 300))
				r := c.open(ReplayOptions{})
				r.SetSpeed(speed)
				c.watch(duration(1 / speed))
				c.wantSmooth(duration(8 / speed))
				xs := c.watch(duration(3 / speed))
				c.wantMessages(c.spans()...)
				if !r.Ended() || xs[len(xs)-1] != 3000 || c.Status() != (Status{Phase: Playing, Next: NextPlay}) {
					t.Errorf("ended: %v, at %v, %+v", r.Ended(), xs[len(xs)-1], c.Status())
				}
			})
		}
	}
}

func TestReplayIsSmoothAcrossARoundEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCinema(t, 3, spanOf(1, 1, 123), spanOf(1, 124, 300))
		c.open(ReplayOptions{})
		c.watch(time.Second)
		c.wantSmooth(8 * time.Second)
	})
}

func TestReplayStatesItsVersionIfTheServerCanRename(t *testing.T) {
	for served, want := range map[uint32]string{0: "", 3: "version=2"} {
		synctest.Test(t, func(t *testing.T) {
			c, queries := newCinema(t, 1, spanOf(1, 1, 60)), []string(nil)
			c.version = served
			c.tamper = func(r *http.Request, _ *httptest.ResponseRecorder) error {
				queries = append(queries, r.URL.RawQuery)
				return nil
			}
			c.open(ReplayOptions{})
			c.watch(time.Second)
			c.mu.Lock()
			defer c.mu.Unlock()
			if !slices.Equal(queries, []string{"", want}) {
				t.Errorf("with version %d in the index, the queries are %q", served, queries)
			}
		})
	}
}

func TestReplaySkipsAGapToOtherKinds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCinema(t, 3, spanOf(1, 1, 70), spanOf(3, 901, 990))
		c.open(ReplayOptions{})
		c.watch(time.Second)
		if xs := c.watch(5 * time.Second); len(xs) != 500 || !slices.IsSorted(xs) || xs[499] != 9900 {
			t.Errorf("the ball was at %v", xs)
		}
		c.wantMessages(c.spans()...)
	})
}

func TestReplaySeeksWhilePaused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCinema(t, 3, spanOf(1, 1, 200), spanOf(2, 201, 601))
		r := c.open(ReplayOptions{})
		r.SetPaused(true)
		c.watch(time.Second)
		for _, step := range []struct {
			seconds      float64
			player, tick uint32
		}{{15.05, 1, 450}, {3.05, 1, 90}, {3.05, 2, 90}, {-1, 1, 3}, {99, 1, 600}, {199.5 / 30, 1, 198}} {
			c.fetched, c.messages = nil, nil
			r.Seek(duration(step.seconds))
			err := r.SetViewpoint(fmt.Sprint("player-", step.player))
			xs := c.watch(time.Second)
			if err != nil || c.Tick() != step.tick || c.Viewpoint().Player != step.player || len(xs) != 100 ||
				math.Abs(xs[99]-float64(10*step.tick)) > 30.1 || len(c.fetched) > 2 || len(c.messages) > 3 {
				t.Errorf("%v: tick %d, %v, %v, %v, %v, %v",
					step, c.Tick(), c.Viewpoint(), xs, c.fetched, c.messages, err)
			}
		}
		if r.SetViewpoint("overview") == nil || !errors.Is(c.Command(nil), ErrReplayCommand) {
			t.Error("an unknown viewpoint or a command was accepted")
		}
	})
}

func TestReplayOfAWorldThatIsRestoredAndSleeps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCinema(t, 3, spanOf(1, 1, 61), spanOf(2, 31, 90), spanOf(2, 9e6+1, 9e6+1))
		c.spans()[1].At = 62.0 / 30
		r := c.open(ReplayOptions{})
		c.watch(5 * time.Second)
		c.wantMessages(c.spans()...)
		r.SetPaused(true)
		for _, step := range []struct {
			to   time.Duration // in a segment with only messages
			tick uint32
		}{{duration(2.04), 33}, {r.End(), 90}} {
			c.fetched = nil
			r.Seek(step.to)
			if c.watch(time.Second); c.Tick() != step.tick || len(c.fetched) > 2 || r.Ended() != (step.to == r.End()) {
				t.Errorf("%v: tick %d, %v, %v", step, c.Tick(), c.fetched, c.Err())
			}
		}
	})
}

func TestReplayNearALiveEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, requests := newCinema(t, 1, spanOf(1, 1, 300)), 0
		c.live, c.tamper = true, func(*http.Request, *httptest.ResponseRecorder) error { requests++; return nil }
		r := c.open(ReplayOptions{})
		r.SetSpeed(4)
		if c.watch(duration(3.5)); r.Position()/time.Second != 6 {
			t.Errorf("it has not slowed down: %v", r.Position())
		}
		r.SetViewpoint("player-2") // who has left
		c.watch(idleEnd + time.Second)
		before := requests
		if c.watch(2 * slowIndexPoll); !r.Ended() || requests-before != 2 {
			t.Errorf("ended: %v, with %d requests", r.Ended(), requests-before)
		}
	})
}

func TestReplayPrefersItsOwnHost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, hosts := newCinema(t, 3, spanOf(1, 1, 9000)), ""
		c.tamper = func(r *http.Request, w *httptest.ResponseRecorder) error {
			if hosts += r.URL.Host; r.URL.Host == "a" && strings.HasSuffix(r.URL.Path, "/61-120") {
				w.Code, w.Body = 503, bytes.NewBufferString(`{"type":"x:unavailable"}`)
			}
			return nil
		}
		c.open(ReplayOptions{})
		if c.watch(nodeGrace); strings.Contains(hosts, "b") || len(hosts) > 13 {
			t.Errorf("while it is busy: %s", hosts)
		}
		if c.watch(awayFor + 2*nodeGrace); !strings.Contains(hosts, "ba") {
			t.Errorf("later: %s", hosts)
		}
	})
}

func TestReplayFollowsARunningMatch(t *testing.T) {
	for _, growth := range []uint32{60, 25} { // the second also grows within a segment
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			c := &cinema{t: t, every: 1, live: true, spans: func() []replaySpan {
				if last := uint32(time.Since(began).Seconds()*30) / growth * growth; last > 0 {
					return []replaySpan{spanOf(1, 1, last)}
				}
				return nil
			}}
			c.open(ReplayOptions{})
			if c.watch(time.Second / 2); c.Status().Next != NextWait {
				t.Errorf("before the first segment: %+v", c.Status())
			}
			c.watch(6 * time.Second)
			c.wantSmooth(40 * time.Second)
			c.wantMessages(spanOf(1, 1, c.Tick()))
		})
	}
}

func TestReplayOutlastsItsNodeAndASuspension(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCinema(t, 1, spanOf(1, 1, 600))
		c.tamper = func(r *http.Request, _ *httptest.ResponseRecorder) error {
			if r.URL.Host == "a" && len(c.fetched) > 2 {
				return errors.New("connection refused")
			}
			return nil
		}
		c.open(ReplayOptions{})
		c.watch(time.Second)
		c.wantSmooth(6 * time.Second)
		time.Sleep(time.Hour)
		if c.watch(time.Second); c.Tick() > 360 {
			t.Errorf("it has run on to tick %d", c.Tick())
		}
		c.wantMessages(spanOf(1, 1, c.Tick()))
	})
}

func TestReplayNamesWhyItFails(t *testing.T) {
	type response = *httptest.ResponseRecorder
	problem := func(status int, name string) func(response) {
		return func(w response) {
			w.Code, w.Body = status, bytes.NewBufferString(fmt.Sprintf(`{"type":"x:%s","detail":"no: %[1]s"}`, name))
		}
	}
	otherLevel := func(*schema.Welcome) error { return errors.New("another level") }
	for _, x := range []struct {
		text      string
		is        error
		tick      uint32
		second    func(response)
		options   ReplayOptions
		minClient uint32
	}{
		{text: "damaged at 2 s", is: ErrReplayDamaged, tick: 60, second: func(w response) { w.Body.Bytes()[99]++ }},
		{text: "damaged at 2 s", is: ErrReplayDamaged, tick: 60, second: func(w response) { w.Body.Truncate(99) }},
		{text: "no: replay-damaged", is: ErrReplayDamaged, tick: 60, second: problem(500, "replay-damaged")},
		{text: "no: cannot-draw", is: ErrCannotDraw, tick: 60, second: problem(422, "cannot-draw")},
		{text: "no: unauthorized", tick: 60, second: problem(401, "unauthorized")},
		{text: "no: unavailable", is: ErrGaveUp, tick: 60, second: problem(503, "unavailable")},
		{text: "too old", tick: 60, minClient: 3},
		{text: "pong, not chess", is: ErrCannotDraw, options: ReplayOptions{Game: "chess"}},
		{text: "another level", is: ErrCannotDraw, options: ReplayOptions{Check: otherLevel}},
		{text: `viewpoint "team-9"`, options: ReplayOptions{Viewpoint: "team-9"}},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newCinema(t, 1, spanOf(1, 1, 60), spanOf(2, 61, 120))
			c.spans()[1].MinClient = x.minClient
			c.tamper = func(r *http.Request, w response) error {
				if x.second != nil && strings.HasSuffix(r.URL.Path, "61-120") {
					x.second(w)
				}
				return nil
			}
			c.open(x.options)
			for i := 0; i < 400 && c.Err() == nil; i++ {
				c.watch(time.Second)
			}
			if s := c.Status(); s.Phase != Ended || !strings.Contains(s.Text, x.text) || c.Tick() != x.tick ||
				s.Outdated() != (x.minClient > 0) || x.is != nil && !errors.Is(c.Err(), x.is) {
				t.Errorf("want %q: %+v at tick %d", x.text, s, c.Tick())
			}
		})
	}
}

func TestViewpointHoldsFromTheNextState(t *testing.T) {
	c, l := offline(t, Nop{})
	var w schema.ServerWriter
	all := matchMessages(t, 4)
	for _, m := range all[:3] {
		c.receive(l, m)
	}
	c.receive(l, w.Viewpoint(schema.Viewpoint{Player: 2}))
	before := c.Viewpoint()
	for _, m := range all[3:] {
		c.receive(l, m)
	}
	if before.Player != 0 || c.Viewpoint().Player != 2 {
		t.Errorf("%v became %v", before, c.Viewpoint())
	}
}
