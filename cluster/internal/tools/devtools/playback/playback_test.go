package playback

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/arena"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/tag"
	"github.com/overtime-server/overtime/netcode/client"
)

// rules move one thing, as fast as a test wants.
type rules struct {
	X, Hidden int32
	speed     int32
	step      func(*game.Tick)
}

func (r *rules) Step(t *game.Tick) {
	if r.step != nil {
		r.step(t)
	}
	r.X += r.speed
	r.Hidden++
	if t.N%10 == 0 {
		t.Send(game.All, []byte("ten more"))
	}
}
func (r *rules) Rows(rows *game.Rows) { rows.Add(game.All, 7, 0, r.X) }
func (r *rules) Save(b []byte) []byte { return game.SaveJSON(b, r) }
func (r *rules) Load(b []byte) error  { return json.Unmarshal(b, r) }

func definition(speed int32, step func(*game.Tick)) game.Def {
	return game.Def{
		Name: "thing", Version: 1, Kinds: []game.Kind{{Name: "thing", Fields: []game.Field{{Name: "x", Bits: 31}}}},
		New: func(game.Setup) (game.Match, error) { return &rules{speed: speed, step: step}, nil },
	}
}

// recorded makes the recording of a match of two players, from a tick on, with a state every 30.
func recorded(t *testing.T, def game.Def, from, to uint32) []byte {
	t.Helper()
	head := journal.Header{Match: "m", Epoch: 1, Game: def.Name, Version: def.Version, Seed: 3, Hz: 30, Every: 1, Seats: 4, SeatHold: 30, Pause: 30, Format: journal.Latest()}
	core, err := loop.NewCore(def, head)
	if err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	w, err := journal.NewWriter(&b, head)
	for tick := uint32(1); tick <= to && err == nil; tick++ {
		rec := journal.Record{Tick: tick}
		if tick <= 2 {
			rec.Events = []journal.Event{{Kind: game.EventJoin, Player: tick, Join: journal.Join{ID: fmt.Sprint("id", tick), Name: fmt.Sprint("Ann ", tick), Bot: tick == 1}}}
		}
		if err := core.Apply(&rec); err != nil {
			t.Fatal(err)
		}
		rec.Hash = core.Hash()
		if tick > from {
			err = w.WriteRecord(&rec)
		}
		if err == nil && tick >= from && (tick == from || tick%30 == 0) {
			err = w.WriteCheckpoint(tick, core.Save())
		}
	}
	if err := errors.Join(err, w.End("finished")); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func readRecording(t *testing.T, file []byte, games ...game.Def) *recording {
	t.Helper()
	recording, err := read(bytes.NewReader(file), games)
	if err != nil {
		t.Fatal(err)
	}
	return recording
}

// Wherever one goes in a recording of the first release, the state is the one that was recorded there; while the whole is compared too.
func TestGoesToAnyTick(t *testing.T) {
	for _, def := range []game.Def{tag.Game(), arena.Game()} {
		file, err := os.ReadFile("../../../../../game/journal/testdata/332c350/" + def.Name + ".otj")
		if err != nil {
			t.Fatal(err)
		}
		recording := readRecording(t, file, tag.Game(), arena.Game())
		if recording.recorded != def.Version {
			t.Logf("%s has other rules since", def.Name)
			continue
		}
		r, random := newCursor(recording), rand.New(rand.NewPCG(1, 2))
		for i := range 60 {
			if i == 30 {
				recording.check(t.Context(), bytes.NewReader(file))
			}
			to := recording.first + random.Uint32N(recording.last-recording.first+1)
			if err := r.seek(to); err != nil || r.core.Tick() != to {
				t.Fatalf("%s: went to tick %d and is at %d: %v", def.Name, to, r.core.Tick(), err)
			}
			var rec journal.Record
			if to == recording.first {
				continue
			}
			if err := recording.record(to, &rec); err != nil || r.core.Hash() != rec.Hash {
				t.Fatalf("%s: tick %d is another state than the recorded one: %v", def.Name, to, err)
			}
		}
		if len(recording.differences) > 0 || recording.checked != recording.last || len(recording.states) < 5 {
			t.Errorf("%s: compared up to tick %d of %d, %d states, differences %v", def.Name, recording.checked, recording.last, len(recording.states), recording.differences)
		}
	}
}

// Other rules than the recorded ones play on, whatever their version, and what they do otherwise is named: first the tick, then the fields.
func TestNamesWhatOtherRulesDo(t *testing.T) {
	file := recorded(t, definition(2, nil), 0, 100)
	def := definition(2, nil)
	def.Version = 9
	recording := readRecording(t, file, def)
	recording.check(t.Context(), bytes.NewReader(file))
	if len(recording.differences) != 0 {
		t.Errorf("the same rules differ: %v", recording.differences)
	}
	recording = readRecording(t, file, definition(3, nil))
	recording.check(t.Context(), bytes.NewReader(file))
	if d := recording.differences; len(d) < 2 || d[0].Tick != 1 ||
		d[1] != (difference{30, "thing 7 has x 90, but the recording has 60"}) {
		t.Errorf("differences %v", d)
	}
	r := newCursor(recording)
	for to, x := range map[uint32]int32{29: 87, 30: 60, 31: 63, 90: 180, 100: 210} { // every recorded state counts
		if err := r.seek(to); err != nil || r.rows.Values(r.rows.Channel(game.All)[1])[0] != x {
			t.Errorf("tick %d: %v, want %d: %v", to, r.rows.Values(r.rows.Channel(game.All)[1]), x, err)
		}
	}
}

// Rules that fail leave the match at the tick before, and it is said where they did; what comes after the next state can be seen.
func TestStopsWhereRulesFail(t *testing.T) {
	file := recorded(t, definition(1, nil), 0, 100)
	def := definition(1, func(t *game.Tick) {
		if t.N == 50 {
			panic("oh")
		}
	})
	r := newCursor(readRecording(t, file, def))
	if err := r.seek(55); err == nil || !strings.HasPrefix(err.Error(), "tick 50: panic: oh\n  ") || !strings.Contains(err.Error(), "playback_test.go:") || r.core.Tick() != 49 {
		t.Errorf("at tick %d: %v", r.core.Tick(), err)
	}
	if err := r.seek(70); err != nil || r.core.Tick() != 70 {
		t.Errorf("at tick %d: %v", r.core.Tick(), err)
	}
}

// A recording that begins in the middle knows who was there before, and files that are none are refused in plain words.
func TestReadsWhatThereIs(t *testing.T) {
	def := definition(1, nil)
	file := recorded(t, def, 45, 100)
	recording := readRecording(t, file, def)
	if recording.first != 45 || recording.last != 100 || len(recording.people) != 2 || name(recording.people[1]) != "Ann 2" || recording.ended != "finished" {
		t.Errorf("ticks %d to %d, players %v, %s", recording.first, recording.last, recording.people, recording.ended)
	}
	if torn := readRecording(t, file[:len(file)*2/3], def); torn.last >= 100 || torn.last <= 45 || !strings.Contains(torn.ended, "tick") {
		t.Errorf("torn: ticks %d to %d, %s", torn.first, torn.last, torn.ended)
	}
	for want, bad := range map[string][]byte{"": []byte("no recording"), "thing": file} {
		if _, err := read(bytes.NewReader(bad), []game.Def{tag.Game()}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want an error with %q, got %v", want, err)
		}
	}
}

// A client that knows nothing of recordings is in the seat of a player, sees the rows of the tick that the bar goes to, and hears what the rules said.
func TestPlaysToClients(t *testing.T) {
	def := definition(1, nil)
	s, err := newServer(readRecording(t, recorded(t, def, 0, 900), def), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer s.close()
	web := httptest.NewServer(s.routes())
	defer web.Close()
	call := func(method, path string, into any) string {
		t.Helper()
		r, _ := http.NewRequestWithContext(t.Context(), method, web.URL+path, nil)
		a, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer a.Body.Close()
		b, _ := io.ReadAll(a.Body)
		if into != nil {
			if err := json.Unmarshal(b, into); err != nil {
				t.Fatalf("%s %s: %d %s", method, path, a.StatusCode, b)
			}
		}
		return string(b)
	}
	if page := call("GET", "/", nil); !strings.Contains(page, "/_replay/go") {
		t.Errorf("the page has no bar: %.200s", page)
	}
	var place struct{ URL, Token string }
	call("POST", "/rooms?of=the-game", &place)
	h := &viewer{seen: make(chan int32, 1), heard: make(chan string, 16)}
	c, err := client.New(client.Config{URL: place.URL, Token: place.Token, Handler: h})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	left := make(chan error, 1)
	go func() { left <- c.Run(ctx) }()
	defer func() { cancel(); <-left }()
	sees := func(x int32) {
		t.Helper()
		for limit := time.After(time.Minute); ; {
			select {
			case got := <-h.seen:
				if got == x {
					return
				}
			case <-limit:
				t.Fatalf("x was never %d", x)
			}
		}
	}
	select {
	case text := <-h.heard:
		if text != "ten more" {
			t.Error(text)
		}
	case <-time.After(time.Minute):
		t.Error("nothing was heard")
	}
	var p status
	if call("POST", "/_replay/go?tick=800&rows", &p); p.Tick != 800 || p.Playing || p.Last != 900 || len(p.Players) != 2 || p.Eyes != 2 {
		t.Errorf("%+v", p)
	}
	if len(p.Rows) < 2 || p.Rows[1].Kind != "thing" || p.Rows[1].ID != 7 || fmt.Sprint(p.Rows[1].Values) != "map[x:800]" {
		t.Errorf("rows %+v", p.Rows)
	}
	sees(800)
	call("POST", "/_replay/go?by=-1", &p)
	sees(799)
	if call("POST", "/_replay/go?tick=-5", &p); p.Tick != 0 {
		t.Errorf("%+v", p)
	}
	for call("POST", "/_replay/go?speed=4&play=1", &p); p.Tick < 20; {
		call("GET", "/_replay/look", &p)
	}
	if text := call("POST", "/_replay/go?tick=soon", nil); !strings.Contains(text, "is not a number") {
		t.Error(text)
	}
	if h.player.Load() != 2 {
		t.Errorf("the client is player %d", h.player.Load())
	}
}
