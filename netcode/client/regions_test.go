package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// fakeRegions is the transport to a cluster at http://one, whose regions are at http://NAME.
type fakeRegions struct {
	t          *testing.T
	delays     map[string][]time.Duration // of each region's answers in ms; the last one repeats
	listStatus int                        // of v1/regions, if it fails

	mu     sync.Mutex
	probed map[string]int
	listed int
	queue  *traceQueue // nil: every ticket has a place at once
	asked  []string    // the path, latency_ms, and whether can_measure was sent
}

func (f *fakeRegions) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	f.mu.Lock()
	if r.URL.Host == "one" {
		defer f.mu.Unlock()
		f.serve(w, r)
		return w.Result(), nil
	}
	delays := f.delays[r.URL.Host]
	delay := delays[min(f.probed[r.URL.Host], len(delays)-1)] * time.Millisecond
	f.probed[r.URL.Host]++
	f.mu.Unlock()
	if len(r.Header) > 0 || r.URL.RawQuery == "" {
		f.t.Errorf("%s has the headers %v", r.URL, r.Header)
	}
	select {
	case <-time.After(delay):
		return w.Result(), nil
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
}

func (f *fakeRegions) serve(w http.ResponseWriter, r *http.Request) {
	var in struct {
		Latency    map[string]float64 `json:"latency_ms"`
		CanMeasure bool               `json:"can_measure"`
	}
	_ = json.NewDecoder(r.Body).Decode(&in)
	path := strings.TrimPrefix(r.URL.Path, "/v1/")
	note := path
	if in.Latency != nil {
		note += strings.TrimPrefix(fmt.Sprint(in.Latency), "map")
	}
	if in.CanMeasure {
		note += "?"
	}
	f.asked = append(f.asked, note)
	var list []string
	lacks := false
	for name := range f.delays {
		list = append(list, fmt.Sprintf(`{"name":%q,"url":"http://%s/healthz"}`, name, name))
		_, has := in.Latency[name]
		lacks = lacks || !has
	}
	switch {
	case path == "regions" && f.listStatus != 0:
		w.WriteHeader(f.listStatus)
	case path == "regions":
		f.listed++
		fmt.Fprintf(w, `{"regions":[%s]}`, strings.Join(list, ","))
	case in.CanMeasure && lacks:
		http.Error(w, `{"type":"urn:overtime:problem:regions-unmeasured"}`, http.StatusPreconditionRequired)
	case f.queue != nil && f.queue.serve(w, r, in.Latency):
	default:
		fmt.Fprint(w, `{"region":"us","place":{"region":"us"},"rooms":[{"region":"us"}]}`)
	}
}

// expect checks that a call has led to a place, and which requests were made since the last check.
func (f *fakeRegions) expect(want string) func(Place, error) {
	return func(p Place, err error) {
		f.t.Helper()
		if got := strings.Join(f.asked, " "); got != want || err != nil || p.Region != "us" {
			f.t.Errorf("asked %s and got region %q, %v; want %s", got, p.Region, err, want)
		}
		f.asked = nil
	}
}

func testRegions(t *testing.T, name string, test func(*testing.T, *fakeRegions, *Server)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			delays := map[string][]time.Duration{"eu": {300, 95, 90}, "us": {70, 25, 20}}
			f := &fakeRegions{t: t, delays: delays, probed: map[string]int{}}
			test(t, f, &Server{URL: "http://one", Token: "guest", HTTP: &http.Client{Transport: f}})
		})
	})
}

func TestRegions(t *testing.T) {
	const both = "[eu:90 us:20]"
	testRegions(t, "one region", func(t *testing.T, f *fakeRegions, s *Server) {
		f.delays = nil
		f.expect("quickplay?")(s.Quickplay(t.Context(), ""))
		if rooms, _, err := s.Rooms(t.Context(), "", Page{}); err != nil || rooms[0].Region != "us" {
			t.Errorf("%+v, %v", rooms, err)
		}
	})
	testRegions(t, "measured once", func(t *testing.T, f *fakeRegions, s *Server) {
		ctx := t.Context()
		f.expect("quickplay? regions quickplay" + both)(s.Quickplay(ctx, ""))
		f.expect("rooms" + both + "?")(s.CreateRoom(ctx, RoomOptions{}))
		f.expect("enter" + both + "?")(s.Enter(ctx, "", "a"))
		f.expect("enter" + both + "?")(s.EnterWith(ctx, EnterOptions{MatchName: "a", Existing: true}))
		f.expect("queue" + both + "?")(s.Queue(ctx, "q", QueueOptions{}))
		f.expect("join")(s.Join(ctx, "m"))
	})
	testRegions(t, "nearest first", func(t *testing.T, f *fakeRegions, s *Server) {
		f.delays["eu"], f.delays["ap"] = []time.Duration{900, 5000}, []time.Duration{5000}
		got, err := s.Regions(t.Context())
		want := []Region{{"us", 20 * time.Millisecond}, {"eu", 900 * time.Millisecond}, {"ap", time.Minute}}
		if !slices.Equal(got, want) || err != nil {
			t.Errorf("%v, %v", got, err)
		}
	})
	testRegions(t, "no list", func(t *testing.T, f *fakeRegions, s *Server) {
		f.expect("quickplay? regions quickplay" + both)(s.Quickplay(t.Context(), ""))
		f.delays["ap"], f.listStatus = nil, http.StatusServiceUnavailable
		f.expect("quickplay" + both + "? regions quickplay")(s.Quickplay(t.Context(), ""))
	})
	testRegions(t, "chosen", func(t *testing.T, f *fakeRegions, s *Server) {
		s.Region = "eu"
		f.expect("quickplay[eu:0]")(s.Quickplay(t.Context(), ""))
		_, _ = s.Regions(t.Context())
		f.expect("regions queue[eu:90]")(s.Queue(t.Context(), "q", QueueOptions{}))
		f.expect("queue[ap:7]")(s.Queue(t.Context(), "q", QueueOptions{Latency: map[string]float64{"ap": 7}}))
	})
	testRegions(t, "chosen for a queue", func(t *testing.T, f *fakeRegions, s *Server) {
		s.Region, f.listStatus = "EU", http.StatusServiceUnavailable
		f.expect("regions queue[EU:0]")(s.Queue(t.Context(), "q", QueueOptions{}))
		f.listStatus = 0
		f.expect("regions queue[EU:90]")(s.Queue(t.Context(), "q", QueueOptions{}))
		f.expect("queue[EU:90]")(s.Queue(t.Context(), "q", QueueOptions{}))
	})
	testRegions(t, "cancelled", func(t *testing.T, f *fakeRegions, s *Server) {
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()
		if _, err := s.Queue(ctx, "q", QueueOptions{}); !errors.Is(err, context.DeadlineExceeded) {
			t.Error(err)
		}
		f.expect("queue? regions quickplay? regions quickplay" + both)(s.Quickplay(t.Context(), ""))
	})
}
