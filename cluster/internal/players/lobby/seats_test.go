package lobby

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

var tag = Pool{Game: "tag"}

// reserve asks for a seat in a match of four, and returns the match; "new" if one has to be created.
func reserve(t *testing.T, s *Seats, at time.Duration, player string, avoid ...string) string {
	t.Helper()
	r, err := s.Reserve(Reservation{Game: "tag", Player: player, Match: "new", At: int64(at)}, tag, 4, avoid)
	if err != nil {
		t.Fatal(err)
	}
	return r.Match
}

func open(match string, taken int) OpenMatch {
	return OpenMatch{Match: match, Game: "tag", Seats: 4, Taken: taken}
}

func TestFullestUsableMatchFirst(t *testing.T) {
	s := NewSeats(nil)
	locked, fading := open("locked", 3), open("fading", 3)
	locked.Locked, fading.Fading = true, true
	s.Report(0, []OpenMatch{open("one", 1), locked, fading, open("two", 2), open("full", 4), open("kicked", 3)})
	var got []string
	for _, player := range []string{"a", "a", "b", "c", "d", "e", "f"} {
		got = append(got, reserve(t, s, 0, player, "kicked"))
	}
	if want := []string{"two", "two", "two", "one", "one", "one", "new"}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

// A reservation counts until its player arrives or its time is up, across leaders and missing reports.
func TestReservationsLast(t *testing.T) {
	s := NewSeats([]Reservation{{Game: "tag", Player: "a", Match: "m"}, {Game: "tag", Player: "b", Match: "m"}})
	s.Prune(int64(9 * time.Second))
	m := open("m", 2)
	m.Arrived = []string{"a"}
	s.Report(int64(9*time.Second), []OpenMatch{m})
	if c, d := reserve(t, s, 9*time.Second, "c"), reserve(t, s, 9*time.Second, "d"); c != "m" || d != "new" {
		t.Errorf("two players, b on the way: c goes to %s, d to %s", c, d)
	}
	if e := reserve(t, s, ReserveFor, "e"); e != "m" {
		t.Errorf("after b's time e goes to %s", e)
	}
}

// The next leader does not hold a seat for a player who has come and gone, but does for one who has asked again.
func TestUsedReservationsAreNotRestored(t *testing.T) {
	var state State
	reserved := []Reservation{{"tag", "gone", "m", 1}, {"tag", "again", "m", 2}, {"tag", "coming", "m", 3}}
	for _, r := range reserved {
		state.Apply((&Command{Reserve: &r}).Encode())
	}
	m := open("m", 0)
	m.Arrived = []string{"gone", "again"}
	used := NewSeats(state.Reservations()).Report(4, []OpenMatch{m})
	again := Reservation{"tag", "again", "m", 5}
	state.Apply((&Command{Reserve: &again}).Encode())
	state.Apply((&Command{Used: used}).Encode())
	if got, want := state.Reservations(), []Reservation{reserved[2], again}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

func TestNeverOverbooked(t *testing.T) {
	rng, s := rand.New(rand.NewPCG(1, 0)), NewSeats(nil)
	present, coming := map[string][]string{}, map[string]string{}
	for i := range 3000 {
		player := fmt.Sprint("p", i)
		r, _ := s.Reserve(Reservation{Game: "tag", Player: player, Match: fmt.Sprint("m", i)}, tag, 4, nil)
		coming[player] = r.Match
		for player, match := range coming {
			if rng.IntN(4) == 0 {
				present[match] = append(present[match], player)
				delete(coming, player)
			}
			if len(present[match]) > 4 {
				t.Fatalf("%s has %v", match, present[match])
			}
		}
		if m := open(r.Match, len(present[r.Match])); rng.IntN(3) == 0 {
			m.Arrived = present[r.Match]
			s.Report(0, []OpenMatch{m})
		}
	}
	if len(s.places) != 3000/4 {
		t.Errorf("%d matches for 3,000 players", len(s.places))
	}
}

// BenchmarkSeat finds seats among 100,000 open matches.
func BenchmarkSeat(b *testing.B) {
	s := NewSeats(nil)
	for i := range 100_000 {
		s.Report(0, []OpenMatch{{Match: fmt.Sprint("m", i), Game: "tag", Seats: 16, Taken: i % 16}})
	}
	for i := 0; b.Loop(); i++ {
		r := Reservation{Game: "tag", Player: fmt.Sprint("p", i), Match: "new",
			At: int64(i) * int64(10*time.Millisecond)}
		if _, err := s.Reserve(r, Pool{Game: r.Game}, 16, nil); err != nil {
			b.Fatal(err)
		}
	}
}

// Full matches take no memory on the leader, so there is no limit to them.
func TestSeatsForgetFullMatches(t *testing.T) {
	s := NewSeats(nil)
	for i := range 60_000 {
		now, player := int64(i)*int64(time.Millisecond), fmt.Sprint("p", i)
		r, err := s.Reserve(Reservation{Game: "tag", Player: player, Match: fmt.Sprint("m", i), At: now}, tag, 4, nil)
		if err != nil || r.Match != fmt.Sprint("m", i-i%4) {
			t.Fatalf("player %d: %+v, %v", i, r, err)
		}
		m := open(r.Match, 1+i%4)
		m.Arrived = []string{player}
		if s.Report(now, []OpenMatch{m}); i%250 == 0 {
			s.Prune(now - int64(2*time.Second))
		}
	}
	if s.Len() > 1000 {
		t.Errorf("%d matches are known", s.Len())
	}
}

func TestShortlist(t *testing.T) {
	locked, other := open("locked", 3), open("other", 0)
	locked.Locked, other.Game = true, "chess"
	list := []OpenMatch{open("one", 1), locked, open("full", 4), open("awaited", 4), open("two", 2), open("empty", 0), other}
	var got []string
	for _, m := range Shortlist(list, Pending{"awaited": {"ann": time.Second}}, 2) {
		got = append(got, m.Match)
	}
	if want := []string{"awaited", "two", "one", "other"}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

func TestPlayersMeetOnlyWithinAPool(t *testing.T) {
	s := NewSeats(nil)
	teams := open("teams", 3)
	teams.Settings = "teams"
	s.Report(0, []OpenMatch{open("plain", 1), teams})
	var got []string
	for i, settings := range []string{"", "teams", "rare", ""} { // the same player changes their mind
		r := Reservation{Game: "tag", Player: "ann", Match: fmt.Sprint("new", i)}
		r, _ = s.Reserve(r, Pool{Game: "tag", Settings: settings}, 4, nil)
		got = append(got, r.Match)
	}
	if want := []string{"plain", "teams", "new2", "plain"}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
	if !s.VacantBeside(Pool{Game: "tag", Settings: "none"}) || s.VacantBeside(Pool{Game: "chess"}) {
		t.Error("only a game's own matches are vacant beside a pool")
	}
	s.Release("tag", "ann", "plain")
	s.Prune(1)
	if len(s.vacant) != 0 {
		t.Errorf("%d empty pools remain", len(s.vacant))
	}
}

func TestShortlistHasTheFullestOfEachPool(t *testing.T) {
	rare, emptier := open("rare", 1), open("emptier", 0)
	rare.Settings, emptier.Settings = "rare", "rare"
	var got []string
	for _, m := range Shortlist([]OpenMatch{emptier, rare, open("two", 2), open("three", 3)}, nil, 1) {
		got = append(got, m.Match)
	}
	if want := []string{"three", "rare"}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}
