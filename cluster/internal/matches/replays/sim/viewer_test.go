package sim

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/schema"
)

const level = `{"walls":3}`

type world struct{ *simtest.DiskWorld }

// record lets the nodes that start from now on record the ledger.
func record(w *simtest.DiskWorld, change func(*cluster.Config)) world {
	w.Adjust = func(c *cluster.Config) {
		def := c.Games[0]
		def.Replays, def.Static = true, func(game.Setup) []byte { return []byte(level) }
		c.Games, c.ConfirmFormat, c.Durable = []game.Def{def}, int(journal.Latest()), w.Single
		if change != nil {
			change(c)
		}
	}
	return world{w}
}

func (w world) must(err error) {
	w.T.Helper()
	if err != nil {
		w.T.Fatal(err)
	}
}

// link returns the path of a link.
func (w world) link(m *simtest.Match, delay int, viewpoints ...string) string {
	w.T.Helper()
	body := map[string]any{"viewpoints": viewpoints, "delay_seconds": delay}
	return pathOf(w.Operate(http.StatusOK, "POST", "/v1/matches/"+m.ID+"/replay", body))
}

func pathOf(answer map[string]any) string { return fmt.Sprint("/v1/replays/", answer["token"]) }

func (w world) getAt(n *simtest.Node, want int, path string) ([]byte, http.Header) {
	w.T.Helper()
	c := http.Client{Transport: &http.Transport{DialContext: n.Machine.Dial, DisableKeepAlives: true}}
	r, err := c.Get("http://" + n.Machine.Addr(8080) + path)
	w.must(err)
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	if err != nil || r.StatusCode != want {
		w.T.Fatalf("GET %s at %s: %d %.200q %v, want %d", path, n.Name, r.StatusCode, body, err, want)
	}
	return body, r.Header
}

func (w world) get(want int, path string) []byte {
	w.T.Helper()
	body, _ := w.getAt(w.AnyNode(w.Rand), want, path)
	return body
}

type index struct {
	Match      string `json:"match_id"`
	Live       bool
	Viewpoints []struct {
		ID string
		To float64
	}
	Spans []struct{ Epoch, First, Last, Length uint32 }
}

func (w world) index(link string) (x index) {
	w.T.Helper()
	w.must(json.Unmarshal(w.get(http.StatusOK, link), &x))
	return x
}

func (x index) ids() string {
	var ids []string
	for _, v := range x.Viewpoints {
		ids = append(ids, v.ID)
	}
	return strings.Join(ids, " ")
}

func (x index) segments() (names []string) {
	for _, s := range x.Spans {
		for first := s.First; first <= s.Last; {
			last := min(s.Last, ((first-1)/s.Length+1)*s.Length)
			names, first = append(names, fmt.Sprintf("/%d/%d-%d", s.Epoch, first, last)), last+1
		}
	}
	return names
}

// shown is what a viewpoint has shown.
type shown struct {
	chains   map[uint32]uint64 // by tick
	messages []string
	welcome  schema.Welcome
	bytes    []byte // of all segments, inflated
}

// watch decodes each segment of a viewpoint by itself.
func (w world) watch(link, viewpoint string) shown {
	w.T.Helper()
	return w.watchSegments(link, viewpoint, w.index(link).segments())
}

func (w world) watchSegments(link, viewpoint string, names []string) shown {
	w.T.Helper()
	s := shown{chains: map[uint32]uint64{}}
	for _, name := range names {
		z, err := gzip.NewReader(bytes.NewReader(w.get(http.StatusOK, link+"/"+viewpoint+name)))
		w.must(err)
		b, err := io.ReadAll(z)
		w.must(err)
		s.bytes = append(s.bytes, b...)
		var state *delta.State
		for len(b) > 0 {
			end := 8 + binary.LittleEndian.Uint32(b[4:])
			m, err := schema.VerifyServer(b[8:end])
			w.must(err)
			if welcome, ok := schema.ReadWelcome(&m); ok {
				s.welcome = welcome
				state, err = delta.NewState(delta.KindsFromWire(welcome.Kinds), int(welcome.Every))
			} else if schema.IsFrame(&m) {
				_, err = state.Apply(&m)
				state.Each(0, func(_ uint32, row []int32) {
					s.chains[state.Tick()] = uint64(uint32(row[0])) | uint64(uint32(row[1]))<<32
				})
			}
			w.must(err)
			for _, x := range schema.AppendMessages(nil, &m) {
				s.messages = append(s.messages, string(x.Data))
			}
			b = b[end:]
		}
	}
	return s
}

// wantWhole checks the replay of a match that has ended against what its first player has seen.
func (w world) wantWhole(m *simtest.Match) {
	w.T.Helper()
	p := m.Players[0]
	status, answer := w.Ask(w.AnyNode(w.Rand), p.ID, "POST", "/v1/replays", map[string]string{"match_id": m.ID})
	if status != http.StatusOK {
		w.T.Fatalf("no link: %d %v", status, answer)
	}
	x, next := w.index(pathOf(answer)), uint32(1)
	for _, s := range x.Spans {
		if s.First != next || x.Live {
			w.T.Fatalf("the replay lacks tick %d, or goes on: %+v", next, x)
		}
		next = s.Last + 1
	}
	s := w.watch(pathOf(answer), x.ids())
	p.Mu.Lock()
	defer p.Mu.Unlock()
	for i, f := range p.Frames {
		partial := i > 0 && f.Tick-p.Frames[i-1].Tick != uint32(s.welcome.Every)
		if got, ok := s.chains[f.Tick]; !ok || got != f.Chain && !partial {
			w.T.Fatalf("tick %d: the replay has %x, and the player saw %x", f.Tick, got, f.Chain)
		}
	}
	if n := len(s.messages); n != p.Replies+1 || s.messages[n-1] != simtest.OverMessage || len(p.Frames) < 10 {
		w.Fail("the player got %d frames and %d replies, the replay %q", len(p.Frames), p.Replies, s.messages)
	}
	if got := w.get(http.StatusOK, "/v1/maps/"+s.welcome.MapHash); string(got) != level {
		w.Fail("the map is %q", got)
	}
}
