package bots

import (
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
	"time"
)

func TestSummarizeVisits(t *testing.T) {
	const s = time.Second
	got := summarize([]visit{
		{state: refused, cause: "full", answered: s},
		{state: served, arrived: s, answered: 20 * s, told: 2 * s, estimate: 15 * s},
		{state: served, arrived: 5 * s, answered: 6 * s},                                  // came only 4 s later
		{state: served, arrived: 6 * s, answered: 12 * s, told: 6 * s, estimate: 30 * s},  // passes the second
		{state: served, arrived: 7 * s, answered: 19500 * time.Millisecond},               // with the second
		{state: waiting, arrived: 10 * s, told: 10 * s, estimate: 5 * s, renewed: 25 * s}, // is already wrong
		{state: waiting, arrived: 11 * s, told: 11 * s, estimate: 60 * s},                 // may yet be right
		{state: served, arrived: 22 * s, answered: 22 * s},                                // passes those who wait
		{state: unconnected, arrived: 23 * s, answered: 23 * s},
		{state: connecting, arrived: 29 * s, answered: 29 * s},
	}, 10*s, 30*s)
	want := &Arrivals{
		Arrived: 10, Served: 5, Waiting: 2, Connecting: 1, Unconnected: 1, Refused: map[string]int{"full": 1},
		ServedPerS: 0.2, Wait: Quantiles{6, 19, 19}, LongestWaiting: 20, LongestRenewal: 19, Passed: 0.4,
		Estimates: 3, EstimatesRight: 0.3333, EstimateError: Quantiles{24, 24, 24},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}

func TestLongestRenewal(t *testing.T) {
	const s = time.Second
	for want, v := range map[float64]visit{
		28: {state: waiting, arrived: 2 * s},
		9:  {state: waiting, renewed: 21 * s, renewalGap: 4 * s},
		4:  {state: served, renewed: 8 * s, renewalGap: 4 * s, answered: 9 * s},
	} {
		if got := summarize([]visit{v}, 0, 30*s).LongestRenewal; got != want {
			t.Errorf("%+v: %g s, want %g", v, got, want)
		}
	}
}

func TestTickMeter(t *testing.T) {
	var m tickMeter
	at := func(second uint32) time.Time { return time.Unix(int64(second), 0) }
	full, slow, dead := m.watch("full", 30), m.watch("slow", 30), m.watch("dead", 30)
	second := m.watch("full", 30)
	for s := range uint32(11) {
		full.frame(900+30*s, at(s))
		second.frame(899+30*s, at(s))
		slow.frame(3*s, at(s))
		dead.frame(30*min(s, 4), at(s))
	}
	check := func(now uint32) {
		t.Helper()
		if matches, share, slowest := m.read(at(now)); matches != 3 || share != 0.5 || slowest != 0.1 {
			t.Errorf("%d matches ran %g of their ticks, the slowest %g", matches, share, slowest)
		}
	}
	check(10)
	for _, c := range []*matchClock{full, second, slow, dead} {
		c.unwatch(at(10))
	}
	m.watch("slow", 30).frame(31, at(99)) // the time without bots does not count
	check(99)
}

func TestArrivalsVerdict(t *testing.T) {
	for want, change := range map[string]func(*Arrivals){
		"fine":                         func(a *Arrivals) { a.Waiting = 900 },
		"only 98.0 % of the ticks ran": func(a *Arrivals) { a.Ticks = 0.98 },
		"2 matches lost":               func(a *Arrivals) { a.MatchesLost = 2 },
		"3 refused (full: 3)":          func(a *Arrivals) { a.Refused = map[string]int{"full": 3} },
		"passed others":                func(a *Arrivals) { a.Passed = 0.02 },
		"--address-rate":               func(a *Arrivals) { a.RateLimited = 50 },
		"short of CPU":                 func(a *Arrivals) { a.BotCPU = 0.9 },
		"were not sent":                func(a *Arrivals) { a.Unsent = 1 },
	} {
		a := &Arrivals{Arrived: 1000, Served: 100, Ticks: 1}
		change(a)
		a.Bottleneck = a.bottleneck()
		r := Report{FramesPerPlayerS: 30, Arrivals: a}
		var text strings.Builder
		if r.WriteTable(&text) != nil || !strings.Contains(text.String(), want) || r.OK() != (want == "fine") {
			t.Errorf("want %q in:\n%s", want, &text)
		}
	}
}

func TestLobbyTransportSkipsDeadNodesAndCountsLimits(t *testing.T) {
	limit := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusTooManyRequests) })
	live, dead := httptest.NewServer(limit), httptest.NewServer(limit)
	defer live.Close()
	dead.Close()
	lobby := newLobbyTransport(&run{cfg: Config{Spread: true}, nodes: &nodes{known: []string{dead.URL, live.URL}}})
	for range 20 {
		resp, err := (&http.Client{Transport: lobby}).Post(dead.URL+"/v1/guest", "", strings.NewReader("{}"))
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
	}
	if lobby.requests.Load() != 20 || lobby.limited.Load() != 20 {
		t.Errorf("%d requests, %d limited", lobby.requests.Load(), lobby.limited.Load())
	}
}
