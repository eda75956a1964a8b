package results

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/netcode"
)

func seated(id string, hold time.Duration, players ...string) Result {
	m := match(id)
	m.Ended, m.Ending = time.Now(), &netcode.Ending{Until: time.Now().Add(hold), Result: []byte("won")}
	for _, p := range players {
		m.Ending.Seats = append(m.Ending.Seats, netcode.EndedSeat{ID: p})
	}
	return m
}

func anyMatch(string) bool { return true }

func TestResultIsHeldForTheSeatHold(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		open := func() *Store {
			s, err := Open(Config{Dir: dir, Log: slog.New(slog.DiscardHandler)})
			if err != nil {
				t.Fatal(err)
			}
			return s
		}
		s := open()
		s.Ended(End{Result: seated("mail", 14*24*time.Hour, "ada", "bo")})
		for i := range keepRecent + 1 { // they push it out, and the file is compacted
			time.Sleep(time.Millisecond)
			s.Ended(End{Result: seated(fmt.Sprint("short", i), time.Minute, "cy")})
		}
		time.Sleep(13 * 24 * time.Hour)
		for range 3 {
			own := s.Own("bo", anyMatch, false)
			if len(own) != 1 || string(own[0].Ending.Result) != "won" || len(own[0].Ending.Seats) != 1 ||
				own[0].Ending.Seats[0].ID != "bo" {
				t.Fatalf("bo has %+v", own)
			}
			if n, others := len(s.All()), s.Own("cy", anyMatch, false); n != keepRecent || len(others) > 0 {
				t.Fatalf("%d recent results, and %d whose seat hold is over", n, len(others))
			}
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
			s = open()
		}
		defer s.Close()
		time.Sleep(24 * time.Hour)
		if own := s.Own("bo", anyMatch, false); len(own) > 0 || len(s.recent.kept()) != keepRecent {
			t.Errorf("after the seat hold: %+v", own)
		}
	})
}

func TestHeldResultsAreBounded(t *testing.T) {
	var s Store
	s.recent.held.put(seated("long", 48*time.Hour, "ada"))
	large := make([]byte, 16<<10)
	for i := range maxForPlayersBytes / len(large) {
		m := seated(fmt.Sprint("m", i), time.Hour, "bo")
		m.Ending.Result = large
		s.recent.held.put(m)
	}
	if s.recent.held.bytes > maxForPlayersBytes || s.HeldDropped() == 0 || len(s.Own("ada", anyMatch, false)) != 1 {
		t.Errorf("%d bytes, %d dropped, or the longest seat hold is among them", s.recent.held.bytes, s.HeldDropped())
	}
}

func TestWebhookGetsNoEnding(t *testing.T) {
	if b, _ := json.Marshal(newDocument(seated("m", time.Hour, "ada"))); strings.Contains(string(b), "ada") {
		t.Errorf("%s", b)
	}
}
