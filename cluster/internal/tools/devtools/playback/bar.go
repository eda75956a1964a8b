package playback

import (
	_ "embed" // the bar
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/netcode/web"
)

// status is what the bar shows.
type status struct {
	Tick        uint32       `json:"tick"`
	First       uint32       `json:"first"`
	Last        uint32       `json:"last"`
	Hz          int          `json:"hz"`
	Playing     bool         `json:"playing"`
	Speed       float64      `json:"speed"`
	Trouble     string       `json:"trouble"` // why it cannot go on
	Eyes        uint32       `json:"eyes"`
	Players     []person     `json:"players"`
	Checked     uint32       `json:"checked"` // last tick that was compared with today's rules
	Differences []difference `json:"differences"`
	Ended       string       `json:"ended"`
	Rows        []row        `json:"rows"`
}

type person struct {
	Number uint32 `json:"number"`
	Name   string `json:"name"`
}

// row is a row as people read it.
type row struct {
	Kind    string         `json:"kind"`
	ID      uint32         `json:"id"`
	Channel string         `json:"channel"`
	Values  map[string]any `json:"values"`
}

// look answers GET /_replay/look: where the playback is, and with ?rows the rows of that tick.
func (s *server) look(w http.ResponseWriter, r *http.Request) {
	s.answer(w, r, func() {})
}

// steer answers POST /_replay/go with what look answers after that: ?tick=N goes to a tick, ?by=N so many ticks on or back, ?play=1 plays and 0 stops, ?speed=X is how
// fast, ?eyes=N whose seat the page gets when it is loaded anew.
func (s *server) steer(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	var wrong error
	number := func(name string) (n float64, given bool) {
		if !q.Has(name) {
			return 0, false
		}
		n, err := strconv.ParseFloat(q.Get(name), 64)
		if err != nil || n != n {
			wrong = fmt.Errorf("%s=%.32q is not a number", name, q.Get(name))
		}
		return n, err == nil
	}
	tick, goes := number("tick")
	by, steps := number("by")
	play, plays := number("play")
	speed, paces := number("speed")
	eyes, sees := number("eyes")
	if wrong == nil && paces && (speed < 0.1 || speed > 16) {
		wrong = errors.New("speed must be 0.1 to 16")
	}
	if wrong != nil {
		http.Error(w, wrong.Error(), http.StatusBadRequest)
		return
	}
	if sees {
		s.eyes.Store(uint32(eyes))
	}
	s.answer(w, r, func() {
		f := s.playback
		if steps && f.cursor.core != nil {
			tick, goes = float64(f.cursor.core.Tick())+by, true
		}
		if goes {
			f.move(uint32(min(max(tick, float64(f.recording.first)), float64(f.recording.last))))
		}
		if paces {
			f.speed = speed
		}
		if plays {
			f.play(play != 0)
		}
	})
}

// answer lets the match's goroutine do something, and tells what there is to see then.
func (s *server) answer(w http.ResponseWriter, r *http.Request, order func()) {
	t, p := s.playback.recording, status{}
	err := s.playback.do(r.Context(), func() {
		order()
		p = s.playback.status(r.URL.Query().Has("rows"))
	})
	if err != nil {
		http.Error(w, "the replay is over", http.StatusServiceUnavailable)
		return
	}
	t.mu.Lock()
	p.Checked, p.Differences = t.checked, slices.Clone(t.differences)
	t.mu.Unlock()
	p.First, p.Last, p.Hz, p.Ended, p.Eyes = t.first, t.last, t.head.Hz, t.ended, s.eyes.Load()
	for _, x := range t.people {
		p.Players = append(p.Players, person{x.Number, name(x)})
	}
	admin.JSON(w, http.StatusOK, p)
}

//go:embed bar.html
var bar string

// withBar adds the bar to a page. The page's own policy would not let it run.
func withBar(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for _, name := range []string{"Accept-Encoding", "If-None-Match", "If-Modified-Since", "Range"} {
			r.Header.Del(name)
		}
		p := &pageWriter{ResponseWriter: w}
		next.ServeHTTP(p, r)
		if p.html && r.Method != http.MethodHead {
			_, _ = w.Write(web.MarkupFor(p.start, bar))
		}
	})
}

// pageWriter notices whether a page is written, and makes room behind it.
type pageWriter struct {
	http.ResponseWriter
	told, html bool
	start      []byte // the first two bytes, which may be a byte order mark
}

func (p *pageWriter) WriteHeader(status int) {
	h := p.Header()
	p.told, p.html = true, strings.HasPrefix(h.Get("Content-Type"), "text/html")
	if p.html {
		for _, name := range []string{"Content-Length", "Content-Security-Policy", "ETag", "Last-Modified"} {
			h.Del(name)
		}
		h.Set("Cache-Control", "no-store")
	}
	p.ResponseWriter.WriteHeader(status)
}

func (p *pageWriter) Write(b []byte) (int, error) {
	if !p.told {
		p.WriteHeader(http.StatusOK)
	}
	p.start = append(p.start, b[:min(len(b), 2-len(p.start))]...)
	return p.ResponseWriter.Write(b)
}
