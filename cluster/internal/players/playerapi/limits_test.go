package playerapi

import (
	"fmt"
	"net/http"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"
)

const crowd = 200

func pupil(n int) caller {
	return caller{player: fmt.Sprint("g", n), addr: netip.MustParseAddr("192.0.2.1")}
}

// passed counts how many of n attempts succeed.
func passed(n int, try func(i int) bool) (count int) {
	for i := range n {
		if try(i) {
			count++
		}
	}
	return count
}

func wantPassed(t *testing.T, what string, want, n int, try func(i int) bool) {
	t.Helper()
	if got := passed(n, try); got != want {
		t.Errorf("%s: %d of %d pass, want %d", what, got, n, want)
	}
}

func TestRequestLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, nobody := newLimits(Limits{}, nil), caller{addr: pupil(0).addr}
		ask := func(c caller, method string) bool {
			return l.request(c, &http.Request{Method: method, RemoteAddr: "192.0.2.1:1"}) == nil
		}
		wantPassed(t, "a player in a loop", 60, 10_000, func(int) bool { return ask(pupil(-1), "GET") })
		wantPassed(t, "a visitor in a loop", 1800, 10_000, func(int) bool { return ask(nobody, "GET") })
		wantPassed(t, "new guests", 600, 10_000, func(int) bool { return ask(nobody, "POST") })
		for range 60 {
			wantPassed(t, "a crowd beside them", crowd, crowd, func(i int) bool { return ask(pupil(i), "POST") })
			time.Sleep(time.Second)
		}
		wantPassed(t, "a new player each time", 1350, 10_000, func(i int) bool { return ask(pupil(crowd+i), "GET") })
		wantPassed(t, "the crowd's reserve", 450, 10_000, func(i int) bool { return ask(pupil(i%crowd), "GET") })

		l = newLimits(Limits{PlayerRate: 1}, nil)
		wantPassed(t, "a lowered rate", 6, 100, func(int) bool { return ask(pupil(0), "GET") })
		wantPassed(t, "the others at that address", 100, 100, func(i int) bool { return ask(pupil(1+i), "GET") })
	})
}

func TestCodeLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLimits(Limits{}, nil)
		try := func(c caller, code any, right bool) bool {
			refund, err := l.guess(c, fmt.Sprint(code))
			if err == nil && right {
				refund()
			}
			return err == nil
		}
		wantPassed(t, "an old code again", 1000, 1000, func(int) bool { return try(pupil(-1), "old", false) })
		wantPassed(t, "a player who searches", 10, 1000, func(i int) bool { return try(pupil(-2), -i, false) })
		wantPassed(t, "a typo each", crowd, crowd, func(i int) bool { return try(pupil(i), 1+i, false) })
		wantPassed(t, "right codes", 1000, 1000, func(i int) bool { return try(pupil(i%crowd), 1000+i, true) })
		time.Sleep(time.Millisecond)
		wantPassed(t, "new guests who search", 89, 1000, func(i int) bool { return try(pupil(1000+i), 5000+i, false) })
		wantPassed(t, "right codes beside them", crowd, crowd, func(i int) bool { return try(pupil(i), 7000+i, true) })
		returning := pupil(-3)
		returning.since = time.Now().Add(-time.Hour)
		wantPassed(t, "an old token", 1, 1, func(int) bool { return try(returning, "right", true) })
		for i := range 130 {
			wantPassed(t, "a latecomer", i/121, 1, func(int) bool {
				passed(5, func(k int) bool { return try(pupil(10_000+5*i+k), 10_000+5*i+k, false) })
				return try(pupil(-4), 20_000+i, true)
			})
			time.Sleep(time.Second)
		}
		wantPassed(t, "old guests who search", 100, 1000, func(i int) bool { return try(pupil(i), 30_000+i, false) })
	})
}

func TestMatchLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		made, ended, awake := 0, "", true
		l := newLimits(Limits{MaxMatches: 1000}, func(id string) (bool, bool) { return id != ended, awake })
		room := func(c caller) bool {
			done, err := l.createRoom(c, 1)
			if err == nil {
				made++
				done(fmt.Sprint(made))
			}
			return err == nil
		}
		quickplay := func(subnet int, match string) bool { // from a /64 of its own
			allowed, done := l.start(caller{addr: netip.MustParseAddr(fmt.Sprintf("2001:db8:0:%x::1", subnet))})
			done(match)
			return allowed
		}
		wantPassed(t, "a player's rooms at once", 10, 100, func(int) bool { return room(pupil(-1)) })
		wantPassed(t, "and slowly", 10, 100, func(int) bool { time.Sleep(time.Minute); return room(pupil(-1)) })
		wantPassed(t, "a room each", crowd, crowd, func(i int) bool { return room(pupil(i)) })
		time.Sleep(time.Second)
		wantPassed(t, "new guests", 31, 1000, func(i int) bool { return room(pupil(crowd + i)) })
		wantPassed(t, "the crowd's reserve", 83, crowd, func(i int) bool { return room(pupil(i)) })
		ended = "7"
		time.Sleep(time.Second)
		wantPassed(t, "after one has ended", 1, 10, func(i int) bool { return room(pupil(i)) })

		wantPassed(t, "seats in one match", 1000, 1000, func(int) bool { return quickplay(0, "shared") })
		wantPassed(t, "matches of a /56", 250, 1000, func(i int) bool { return quickplay(i%256, fmt.Sprint("m", i)) })
		wantPassed(t, "another network", 1, 1, func(int) bool { return quickplay(256, "other") })
		awake = false
		time.Sleep(chargeAsleep / 2)
		wantPassed(t, "they hibernate", 0, 1, func(int) bool { return quickplay(0, "") })
		time.Sleep(chargeAsleep)
		wantPassed(t, "an hour later", 1, 1, func(int) bool { return quickplay(0, "") })
	})
}

func TestReportLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLimits(Limits{}, nil)
		report := func(c caller) bool { return l.report(c) == nil }
		wantPassed(t, "one player", 10, 100, func(int) bool { return report(pupil(crowd)) })
		time.Sleep(time.Minute)
		wantPassed(t, "a minute later", 1, 100, func(int) bool { return report(pupil(crowd)) })
		time.Sleep(time.Minute)
		wantPassed(t, "a crowd", 3*crowd, 3*crowd, func(i int) bool { return report(pupil(i % crowd)) })
		wantPassed(t, "new guests", 0, 100, func(i int) bool { return report(pupil(1000 + i)) })
		time.Sleep(time.Second)
		wantPassed(t, "an established player", 1, 1, func(int) bool { return report(pupil(crowd)) })
	})
}
