package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"testing"
)

func TestPlaceEqualsItsCopyFromJSON(t *testing.T) {
	const answer = `200 {"match_id":"m","url":"ws://two/v1/play","token":"round trip","player_id":"p"}`
	s := (&lineScript{answers: []string{answer}}).server()
	place, err := s.Quickplay(t.Context(), "")
	resumed, resumeErr := s.Resume(t.Context(), place)
	if err := errors.Join(err, resumeErr); err != nil {
		t.Fatal(err)
	}
	for _, p := range []Place{place, resumed, newClient(place.Config(nil)).Place()} {
		var back Place
		text, err := json.Marshal(p)
		if err := errors.Join(err, json.Unmarshal(text, &back)); err != nil || back != p {
			t.Errorf("%+v became %+v: %v", p, back, err)
		}
	}
	if newClient(Config{URL: place.URL, Token: place.Token}).visits != s.visits {
		t.Error("a client with a Config of its own does not reach the Server")
	}
}

func TestIssuersForgetTheOldest(t *testing.T) {
	var table issuers
	first, later := new(visits), new(visits)
	table.add("a", first)
	table.add("b", first)
	for range len(table.places) - 1 {
		table.add("", later)
	}
	if table.find("a") != nil || table.find("b") != first || table.find("") != nil {
		t.Error("it must know exactly the latest tokens")
	}
}

func TestRouteFallsBack(t *testing.T) {
	script := &lineScript{answers: []string{"", `200 {"url":"ws://three/v1/play"}`}}
	p, err := script.server().Resume(t.Context(), Place{Match: "m", URL: "ws://two/v1/play"})
	if err != nil || p.URL != "ws://three/v1/play" {
		t.Errorf("%+v, %v", p, err)
	}
}

func TestOwnRouteIsNotCalledUnresponsive(t *testing.T) {
	err := (&lineScript{answers: []string{`409 {"sold":true}`}}).server().Fetch(t.Context(), "buy", nil, nil)
	if e, ok := errors.AsType[*ServerError](err); !ok || e.Detail != "409" {
		t.Errorf("got %v, want the status line", err)
	}
}

func TestFallbacks(t *testing.T) {
	var v visits
	for i := range maxMatchNodes {
		v.note("old", fmt.Sprint("wss://", i))
	}
	for _, at := range []string{"wss://a/game/v1/play?x=1", "ws://plain:81/v1/play", "wss://first/v1/play", "wss://b/",
		"wss://a/game/v1/play", "", "ftp://c"} {
		v.note("m", at)
	}
	for first, want := range map[string][]string{
		"https://first": {"https://a/game", "https://b"},
		"http://first":  {"https://a/game", "https://b", "https://first", "http://plain:81"},
	} {
		if got := v.fallbacks("m", first); !slices.Equal(got, want) {
			t.Errorf("beside %s: %q, want %q", first, got, want)
		}
	}
	if got := v.fallbacks("old", "https://first"); len(got) != maxMatchNodes-4 || slices.Contains(got, "https://0") {
		t.Errorf("the oldest are not forgotten: %q", got)
	}
}

func TestACodeStandsForItsRoom(t *testing.T) {
	s := (&lineScript{answers: []string{"", `200 {"match_id":"m"}`, "", `200 {"place":{"match_id":"m"}}`}}).server()
	s.visit(Place{Match: "rk7qm5xabcdefghij", URL: "ws://two/v1/play"})
	if _, err := s.JoinCode(t.Context(), "K7QM5X"); err != nil {
		t.Error(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), queuePause) // before any retry
	defer cancel()
	if _, err := s.Queue(ctx, "q", QueueOptions{Party: "K7QM5X"}); err != nil {
		t.Error(err)
	}
	if got := s.visits.fallbacks("K7QM5C", "http://one"); got != nil {
		t.Errorf("another room's nodes are %q", got)
	}
}
