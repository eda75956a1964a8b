package client

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"net/http"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/schema"
)

// These tests replay the traces that netcode/conformance/README.md describes.

type traceBounds map[string][2]float64

func (b traceBounds) check(t *testing.T, step int, seen map[string][]float64) {
	t.Helper()
	for name, want := range b {
		if len(seen[name]) == 0 {
			t.Errorf("step %d: no %s", step, name)
		} else if low, high := slices.Min(seen[name]), slices.Max(seen[name]); low < want[0] || high > want[1] {
			t.Errorf("step %d: %s is %v to %v, want %v", step, name, low, high, want)
		}
	}
}

func readTraces(t *testing.T, path string, to any) {
	b, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(b, to)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func at(sorted []float64, q float64) float64 { return sorted[int(q*float64(len(sorted)))] }

func millis(ms int) time.Duration { return time.Duration(ms) * time.Millisecond }

type clockPhase struct {
	Ms, Up, Down, Jitter, Screen int
	InputExtra                   float64 `json:"input_extra"`
	ServerSpeed                  float64 `json:"server_speed"`
	Hold, Busy                   [2]int
	Expect                       traceBounds
}

type packet struct {
	at     int
	arrive func(held int)
}

// clockReplay is a server, a link and a client's clock. Plain numbers are in ms.
type clockReplay struct {
	clockPhase
	now, seed, pingDue int
	server, lateness   float64
	stepped            uint32
	up, down           []packet
	seen               map[string][]float64
	lastAt             int
	lastInput          float64

	client *Client
}

func (r *clockReplay) send(link *[]packet, delay int, arrive func(held int)) {
	r.seed = r.seed * 75 % 65537
	due := r.now + delay + r.seed%(r.Jitter+1)
	due += max(0, r.Hold[0]-due%r.Hold[1])
	if n := len(*link); n > 0 {
		due = max(due, (*link)[n-1].at)
	}
	*link = append(*link, packet{due, arrive})
}

func (r *clockReplay) deliver(link *[]packet) {
	for ; len(*link) > 0 && (*link)[0].at <= r.now; *link = (*link)[1:] {
		(*link)[0].arrive(r.now - (*link)[0].at)
	}
}

func (r *clockReplay) note(name string, v float64) {
	r.seen[name] = append(r.seen[name], math.Round(v))
}

func (r *clockReplay) playPhase() {
	c := &r.client.clock
	r.seen = map[string][]float64{"jumps": {0}}
	for end := r.now + r.Ms; r.now < end; r.now++ {
		r.server += r.ServerSpeed
		if tick := uint32(r.server * c.hz / 1000); tick > r.stepped {
			r.stepped = tick
			r.send(&r.down, r.Down, func(int) { c.frame(millis(r.now), tick) })
		}
		if r.ServerSpeed > 0 {
			r.deliver(&r.up)
		}
		if r.now%5 == 0 && r.now%r.Busy[1] >= r.Busy[0] {
			r.runClient()
		}
	}
	if late := slices.Sorted(slices.Values(r.seen["late"])); len(late) > 0 {
		r.seen["late"] = []float64{at(late, 0.99)}
	}
}

func (r *clockReplay) runClient() {
	c, now := &r.client.clock, millis(r.now)
	r.deliver(&r.down)
	c.lead.screen = c.lead.of(millis(r.Screen))
	if b := &r.client.link.beat; now >= b.due {
		b.next(c, now)
		begins := float64(c.target(now)) * 1000 / c.hz
		r.send(&r.up, r.Up, func(int) {
			r.lateness = math.Trunc(r.server + r.InputExtra - begins)
			r.note("late", r.lateness)
		})
	}
	if r.now >= r.pingDue {
		r.pingDue, r.client.ping, r.client.pingAt = r.now+1000, 1, now
		r.send(&r.up, r.Up, func(held int) {
			p := schema.Pong{Client: 1, Tick: r.stepped, LatenessMs: int16(r.lateness)}
			p.FracMicros = uint32(r.server*1000 - float64(r.stepped)*1e6/c.hz)
			p.HeldMicros = uint16(min(held, 65) * 1000)
			r.send(&r.down, r.Down, func(int) { r.client.onPong(p, millis(r.now)) })
		})
	}
	if !c.known {
		return
	}
	input := (c.inputTick(now) - 1) * 1000 / c.hz
	r.note("margin", input-r.server-float64(r.Up))
	r.note("round_trip", c.rtt().Seconds()*1000)
	if r.lastAt > 0 && math.Abs((input-r.lastInput)/float64(r.now-r.lastAt)-1) > 0.051 {
		r.seen["jumps"][0]++
	}
	r.lastAt, r.lastInput = r.now, input
}

func TestClockTraces(t *testing.T) {
	var file struct {
		Defaults clockPhase
		Traces   []struct {
			Name   string
			Hz     []int
			Phases []json.RawMessage
		}
	}
	readTraces(t, "../conformance/testdata/clock.json", &file)
	for _, trace := range file.Traces {
		for _, hz := range trace.Hz {
			t.Run(fmt.Sprintf("%s, at %d Hz", trace.Name, hz), func(t *testing.T) {
				r := clockReplay{clockPhase: file.Defaults, seed: 1, server: 100_000, stepped: uint32(100 * hz)}
				r.client = &Client{link: &link{}}
				r.client.clock.start(hz, r.stepped, 0)
				for i, phase := range trace.Phases {
					r.Expect = nil
					if err := json.Unmarshal(phase, &r.clockPhase); err != nil {
						t.Fatal(err)
					}
					r.playPhase()
					r.Expect.check(t, i+1, r.seen)
				}
			})
		}
	}
}

// handlerJitter returns the jitter that a client without a beat finds, given when the frame of each tick arrives and
// how long its handler takes. All are in ms.
func handlerJitter(hz int, frame func(tick int) (arrives, takes int)) float64 {
	var c clock
	c.start(hz, 0, 0)
	c.pong(0, 0, 0, 0)
	var now time.Duration
	for tick := range 500 {
		arrives, takes := frame(tick)
		now = max(now, millis(arrives))
		c.stalls.reading(now)
		c.frame(now, uint32(tick))
		c.stalls.worked(now, now+millis(takes))
		now += millis(takes)
	}
	return math.Round(c.lead.jitter * 1000 / c.hz)
}

func TestSlowHandlerIsNotJitter(t *testing.T) {
	jitter := handlerJitter(50, func(tick int) (arrives, takes int) {
		if tick%100 < 10 {
			takes = 80
		}
		return 20 * tick, takes
	})
	if jitter != 3 {
		t.Errorf("the jitter is %v ms", jitter)
	}
}

func TestSlowHandlerThatKeepsUpHidesNoJitter(t *testing.T) {
	jitter := handlerJitter(10, func(tick int) (arrives, takes int) { return 100*tick + tick%2*30, 40 })
	if jitter < 26 || jitter > 34 {
		t.Errorf("the jitter is %v ms, want about 30", jitter)
	}
}

// traceQueue is the queue of the cluster during one call. It refuses a ping above 300 ms for 30 polls.
type traceQueue struct {
	latency        map[string]float64
	hasTicket      bool
	tickets, polls int
}

// serve reports whether it has answered.
func (q *traceQueue) serve(w http.ResponseWriter, r *http.Request, latency map[string]float64) bool {
	if latency != nil && !q.hasTicket {
		q.latency = latency
	}
	switch {
	case r.Method == http.MethodDelete:
		q.hasTicket = false
	case r.URL.Path == "/v1/queue":
		if !q.hasTicket {
			q.tickets++
		}
		q.hasTicket = true
		fmt.Fprint(w, `{"ticket_id":"t","state":"waiting"}`)
	case q.hasTicket && slices.Min(slices.Collect(maps.Values(q.latency))) > 300 && q.polls < 30:
		q.polls++
		fmt.Fprint(w, `{"ticket_id":"t","state":"waiting","reason":"ping","hopeless":true}`)
	default:
		return false
	}
	return true
}

// The regions are measured on goroutines of their own, so the long frames of a trace block nothing.
func TestRegionTraces(t *testing.T) {
	var file struct {
		Traces []struct {
			Name  string
			Calls []struct {
				After   int
				Regions map[string][]time.Duration
				Queue   bool
				Party   string
				Expect  traceBounds
			}
		}
	}
	readTraces(t, "../conformance/testdata/regions.json", &file)
	for _, trace := range file.Traces {
		testRegions(t, trace.Name, func(t *testing.T, f *fakeRegions, s *Server) {
			for i, call := range trace.Calls {
				time.Sleep(millis(call.After))
				if call.Regions != nil {
					f.delays = call.Regions
				}
				f.queue, f.probed, f.listed = &traceQueue{}, map[string]int{}, 0
				seen, began := map[string][]float64{"refusals": {0}, "probes": {0}}, time.Now()
				var err error
				if call.Queue {
					_, err = s.Queue(t.Context(), "q", QueueOptions{Party: call.Party, Status: func(s QueueStatus) {
						if s.Hopeless {
							seen["refusals"][0]++
						}
					}})
				} else {
					_, err = s.Quickplay(t.Context(), "")
				}
				if err != nil {
					t.Fatal(err)
				}
				for name, ms := range f.queue.latency {
					seen[name] = []float64{ms}
					seen["probes"][0] += float64(f.probed[name])
				}
				seen["took"] = []float64{float64(time.Since(began).Milliseconds())}
				seen["tickets"] = []float64{float64(f.queue.tickets)}
				seen["measurements"] = []float64{float64(f.listed)}
				call.Expect.check(t, i+1, seen)
			}
		})
	}
}

type silencePhase struct {
	Ms, Interval, Frames, Look        int
	RoundTrip                         int `json:"round_trip"`
	Standby, Copies, Answers, Excused bool
	Expect                            traceBounds
}

type silenceReplay struct {
	silencePhase
	rule                      silence
	now, pongAt, excusedUntil time.Duration
}

func (r *silenceReplay) play() map[string][]float64 {
	s, seen := &r.rule, map[string][]float64{"probes": {0}, "dials": {0}}
	s.interval, s.trip, s.standby = millis(r.Interval), millis(r.RoundTrip), r.Standby
	if r.Excused {
		r.excusedUntil = r.now + millis(r.Ms)
	}
	for ms := r.Look; ms <= r.Ms; ms += r.Look {
		r.now += millis(r.Look)
		framed := r.Frames > 0 && ms%r.Frames == 0
		if framed && !r.Copies || r.Answers && r.now == r.pongAt {
			s.heard(r.now)
		}
		if framed && s.frame(r.now, r.excusedUntil) {
			seen["probes"][0]++
		}
		switch todo := s.look(r.now, r.excusedUntil); todo {
		case sendProbe:
			seen["probes"][0]++
			r.pongAt = r.now + s.trip
		case dialSame, dialAll:
			seen["dials"][0]++
			name := map[remedy]string{dialSame: "early", dialAll: "all"}[todo]
			seen[name] = append(seen[name], float64(ms))
		}
	}
	seen["grace"] = []float64{float64(s.grace().Milliseconds())}
	return seen
}

func TestSilenceTraces(t *testing.T) {
	var file struct {
		Defaults silencePhase
		Traces   []struct {
			Name   string
			Phases []json.RawMessage
		}
	}
	readTraces(t, "../conformance/testdata/silence.json", &file)
	for _, trace := range file.Traces {
		t.Run(trace.Name, func(t *testing.T) {
			for _, random := range []float64{0, 1} {
				r := silenceReplay{silencePhase: file.Defaults, rule: silence{random: func() float64 { return random }}}
				for i, phase := range trace.Phases {
					r.Expect = nil
					if err := json.Unmarshal(phase, &r.silencePhase); err != nil {
						t.Fatal(err)
					}
					r.Expect.check(t, i+1, r.play())
				}
			}
		})
	}
}
