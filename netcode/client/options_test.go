package client

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
)

type playerOptions struct {
	Color int `json:"color,omitempty"`
}

func TestEveryWayInBringsTheOptions(t *testing.T) {
	for name, ask := range map[string]func(context.Context, *Server) (Place, error){
		"Quickplay":  func(ctx context.Context, s *Server) (Place, error) { return s.Quickplay(ctx, "") },
		"Enter":      func(ctx context.Context, s *Server) (Place, error) { return s.Enter(ctx, "", "harbor") },
		"EnterWith":  func(ctx context.Context, s *Server) (Place, error) { return s.EnterWith(ctx, EnterOptions{}) },
		"Join":       func(ctx context.Context, s *Server) (Place, error) { return s.Join(ctx, "m") },
		"JoinCode":   func(ctx context.Context, s *Server) (Place, error) { return s.JoinCode(ctx, "K7QM3X") },
		"Watch":      func(ctx context.Context, s *Server) (Place, error) { return s.Watch(ctx, "m") },
		"WatchCode":  func(ctx context.Context, s *Server) (Place, error) { return s.WatchCode(ctx, "K7QM3X") },
		"CreateRoom": func(ctx context.Context, s *Server) (Place, error) { return s.CreateRoom(ctx, RoomOptions{}) },
	} {
		for color, want := range map[int]string{0: "", 3: `"options":{"color":3}`} {
			api := &scriptedAPI{answers: []string{`{"match_id":"m"}`}}
			s := api.server()
			s.Options = playerOptions{color}
			_, err := ask(t.Context(), s)
			body := api.asked[0]
			if err != nil || !strings.Contains(body, want) || strings.Contains(body, "options") != (want != "") {
				t.Errorf("%s with color %d asked %s: %v", name, color, body, err)
			}
		}
	}
}

func TestOptionsAfterATicketOrForAHeldSeat(t *testing.T) {
	const (
		place    = `{"match_id":"m","token":"joined"}`
		assigned = `{"ticket_id":"t","place":{"match_id":"m","token":"assigned"},"role":"tank","choices":{"map":"mill"}}`
		seats    = `{"matches":[{"match_id":"m","game":"town"}]}`
		ticket   = `queue{"can_measure":true,"name":"","party":"","queue":"q"} `
		join     = `join{"match_id":"m","options":{"color":3}}`
	)
	queue := func(s *Server) (Place, error) { return s.Queue(context.Background(), "q", QueueOptions{}) }
	rejoin := func(game string) func(*Server) (Place, error) {
		return func(s *Server) (Place, error) {
			return s.EnterWith(context.Background(), EnterOptions{Game: game, Rejoin: []string{"town"}})
		}
	}
	for _, c := range []struct {
		ask        func(*Server) (Place, error)
		answers    []string
		asked, got string
	}{
		{queue, []string{assigned, "503", place}, ticket + join + " " + join, "assigned tank mill"},
		{rejoin("town"), []string{seats, place}, "me/matches " + join, "joined"},
		{rejoin("chess"), []string{seats, place}, `me/matches join{"match_id":"m"}`, "joined"},
	} {
		synctest.Test(t, func(t *testing.T) {
			api := &scriptedAPI{answers: c.answers}
			s := api.server()
			s.Options = playerOptions{3}
			p, err := c.ask(s)
			asked := strings.Join(api.asked, " ")
			got := strings.TrimSpace(p.Token + " " + p.Role + " " + p.Choice("map"))
			if err != nil || asked != c.asked || got != c.got || s.Options == nil {
				t.Errorf("asked %s and got %q, %v; want %s and %q", asked, got, err, c.asked, c.got)
			}
		})
	}
}

func TestOptionsThatAreNotJSONFailBeforeAnyRequest(t *testing.T) {
	api := new(scriptedAPI)
	s := api.server()
	s.Options = json.RawMessage("{")
	_, joinErr := s.Join(t.Context(), "m")
	_, queueErr := s.Queue(t.Context(), "q", QueueOptions{})
	if joinErr == nil || queueErr == nil || len(api.asked) > 0 {
		t.Errorf("asked %q: %v, %v", api.asked, joinErr, queueErr)
	}
}

func TestQuickplayBySettings(t *testing.T) {
	api := &scriptedAPI{answers: []string{"{}", "{}"}}
	for _, settings := range []map[string]string{{"mode": "ctf"}, {}} {
		if _, err := api.server().EnterWith(t.Context(), EnterOptions{Settings: settings}); err != nil {
			t.Fatal(err)
		}
	}
	const want = `quickplay{"can_measure":true,"settings":{"mode":"ctf"}} quickplay{"can_measure":true}`
	if asked := strings.Join(api.asked, " "); asked != want {
		t.Errorf("asked %s; want %s", asked, want)
	}
}

func TestRoomsWith(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if q := r.URL.Query(); q.Get("game") != "tag" || q.Has("settings") {
			t.Errorf("query %s", r.URL.RawQuery)
		}
		w.Write([]byte(`{"rooms":[{"listing":` + r.URL.Query().Get("listing") + `}]}`))
	}))
	defer node.Close()
	s := Server{URL: node.URL, Token: "guest"}
	filter := RoomFilter{Game: "tag", Listing: map[string]any{"phase": "a b+c"}, Settings: struct{}{}}
	rooms, _, err := s.RoomsWith(t.Context(), filter, Page{})
	if err != nil || len(rooms) != 1 || string(rooms[0].Listing) != `{"phase":"a b+c"}` {
		t.Errorf("got %+v, %v", rooms, err)
	}
}
