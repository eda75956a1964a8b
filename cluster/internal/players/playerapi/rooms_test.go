package playerapi_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/netcode/client"
)

func TestRoomsOnAnyNode(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		ctx, play, nodes := t.Context(), connect(t), startCluster(t, cluster.Config{}, start)
		ada, bob := nodes[0].player("<b>Ada</b>"), nodes[1].player("Bob")
		room := play(ada.CreateRoom(ctx, client.RoomOptions{Public: true, Seats: 2,
			Settings: map[string]string{"map": "ice", "word": "secret"}}))
		private := play(nodes[2].player("Eve").CreateRoom(ctx, client.RoomOptions{}))
		listed := func(count int) (list []client.Room) {
			eventually(t, "the list changes", func() bool {
				list, _, _ = bob.Rooms(ctx, "visits", client.Page{})
				return len(list) == count
			})
			return list
		}
		if x := listed(1)[0]; x.Code != room.Code || x.Host != "<b>Ada</b>" || x.Players != 1 ||
			string(x.Settings) != `{"map":"ice"}` {
			t.Errorf("listed %+v", x)
		}
		if p, err := bob.Quickplay(ctx, ""); err != nil || p.Code != "" {
			t.Errorf("quickplay: %+v, %v", p, err)
		}
		if s := play(bob.JoinCode(ctx, " "+strings.ToLower(room.Code[:3]+"-"+room.Code[3:]))); s.Match != room.Match {
			t.Errorf("Bob is in %s, Ada in %s", s.Match, room.Match)
		}
		listed(0)
		_, err := nodes[2].player("Late").JoinCode(ctx, room.Code)
		wantProblem(t, err, "match-full", "")
		if own, err := bob.Matches(ctx); err != nil || len(own) != 1 || own[0].Code != room.Code {
			t.Errorf("Bob's matches: %+v, %v", own, err)
		}
		nodes[0].stop()
		nodes[1].stop()
		bob.URL = nodes[2].url
		for code, match := range map[string]string{room.Code: room.Match, private.Code: private.Match} {
			eventually(t, "the code leads to the migrated room", func() bool {
				p, err := bob.JoinCode(ctx, code)
				return err == nil && p.Match == match
			})
		}
	})
}

func TestCodeSurvivesRestartAndHibernation(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		ctx, cfg := t.Context(), cluster.Config{Data: t.TempDir(), Durable: true, SeatHold: time.Hour}
		n := start(t, cfg)
		ada := n.player("Ada")
		room := connect(t)(ada.CreateRoom(ctx, client.RoomOptions{}))
		n.stop()
		n = start(t, cfg)
		ada.URL = n.url
		eventually(t, "the room hibernates", func() bool {
			return strings.Contains(n.operate(t, "GET", "/v1/matches", ""), `"sleeping":true`)
		})
		if own, err := ada.Matches(ctx); err != nil || len(own) != 1 || own[0].Code != room.Code {
			t.Errorf("Ada's matches: %+v, %v", own, err)
		}
		if bob := connect(t)(n.player("Bob").JoinCode(ctx, room.Code)); bob.Match != room.Match {
			t.Errorf("Bob is in %s, Ada in %s", bob.Match, room.Match)
		}
	})
}

func TestRoomLimits(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n, ctx := start(t, cluster.Config{MaxMatches: 24, AddressCodes: 20}), t.Context()
		from := func(address, path, body string, want int, detail string) string {
			t.Helper()
			status, answer := do(t, "POST", n.url+path, body, "X-Forwarded-For", address)
			if status != want || !strings.Contains(answer, detail) {
				t.Fatalf("%s %s: %d %s; want %d with %q", path, body, status, answer, want, detail)
			}
			return answer
		}
		from("192.0.2.1", "/v1/rooms", `{"seats":5}`, 400, "1 to 4")
		from("192.0.2.1", "/v1/rooms", `{"settings":"lava"}`, 400, "no such map")
		var room client.Place
		var early struct{ Token string }
		check(t, json.Unmarshal([]byte(from("192.0.2.1", "/v1/guest", "", 200, "token")), &early))
		neighbour := []string{"X-Forwarded-For", "192.0.2.1", "Authorization", "Bearer " + early.Token}
		do(t, "GET", n.url+"/v1/me/matches", "", neighbour...)
		for range 6 {
			check(t, json.Unmarshal([]byte(from("192.0.2.1", "/v1/rooms", "", 201, "code")), &room))
		}
		from("192.0.2.1", "/v1/rooms", "", 429, "6 for new players")
		for _, want := range []int{201, 201, 429} {
			if status, answer := do(t, "POST", n.url+"/v1/rooms", "", neighbour...); status != want {
				t.Fatalf("a neighbour from before: %d %s; want %d", status, answer, want)
			}
		}
		from("192.0.2.1", "/v1/rooms", "", 429, "limit of 8 matches")
		from("192.0.2.1", "/v1/quickplay", "", 429, "limit of 8 matches")
		for range 4 {
			from("192.0.2.2", "/v1/rooms", "", 201, "")
		}
		from("192.0.2.3", "/v1/rooms", "", 503, "limit of rooms")
		_, err := n.player("").Quickplay(ctx, "")
		check(t, err)
		from("192.0.2.1", "/v1/quickplay", "", 200, "") // a free seat starts no match

		right := `{"code":"` + room.Code + `"}`
		for i := range 30 { // each is a new guest, and three seats are left beside the creator's
			if i < 3 {
				from("192.0.2.4", "/v1/join", right, 200, room.Match)
			} else {
				from("192.0.2.4", "/v1/join", right, 409, "the match is full")
			}
		}
		for tries := 0; ; tries++ {
			wrong := fmt.Sprintf(`{"code":"222%d%d%d"}`, 2+tries/64%8, 2+tries/8%8, 2+tries%8)
			if status, _ := do(t, "POST", n.url+"/v1/join", wrong, "X-Forwarded-For", "192.0.2.4"); status != 404 {
				if status != 429 || tries < 15 { // a quarter is reserved
					t.Fatalf("status %d after %d wrong codes", status, tries)
				}
				break
			} else if tries == 100 {
				t.Fatal("wrong codes are not limited")
			}
		}
		from("192.0.2.4", "/v1/join", right, 409, "the match is full") // the address knows this code
		from("192.0.2.5", "/v1/join", `{"code":"hello"}`, 404, "six letters")

		_, err = start(t, cluster.Config{Rooms: -1}).player("").CreateRoom(ctx, client.RoomOptions{})
		wantProblem(t, err, "forbidden", "cannot create rooms")
	})
}

// queue waits in the background. Its statuses are in the first channel.
func queue(ctx context.Context, s *client.Server, name, party string) (chan string, func() (client.Place, error)) {
	texts := make(chan string, 1000)
	var place client.Place
	var err error
	done := make(chan struct{})
	go func() {
		defer close(done)
		place, err = s.Queue(ctx, name, client.QueueOptions{Party: party,
			Status: func(s client.QueueStatus) { texts <- s.Text }})
	}()
	return texts, func() (client.Place, error) {
		<-done
		return place, err
	}
}

func awaitText(t *testing.T, texts chan string, want string) {
	t.Helper()
	for timeout, last := time.After(patience), ""; last != want; {
		select {
		case last = <-texts:
		case <-timeout:
			t.Fatalf("status %q, want %q", last, want)
		}
	}
}

func TestQueue(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		ctx := t.Context()
		n := start(t, cluster.Config{
			Players: file(t, `{"queues": {"duel": {}, "other": {}}}`),
			OnAuth: func(_ context.Context, v *cluster.Visit) error {
				if v.Player.Name == "Pro" {
					v.Skill = 1e6
				}
				return nil
			},
		})
		_, err := n.player("").Queue(ctx, "closed", client.QueueOptions{})
		wantProblem(t, err, "no-such-queue", "closed")

		pro, stranger := n.player("Pro"), n.player("")
		call := func(s *client.Server, method, path, body string, want int) string {
			t.Helper()
			_, err := s.Matches(ctx) // gets a token
			check(t, err)
			status, answer := do(t, method, n.url+path, body, "Authorization", "Bearer "+s.Token)
			if status != want {
				t.Fatalf("%s %s: %d %s", method, path, status, answer)
			}
			var ticket struct {
				ID string `json:"ticket_id"`
			}
			_ = json.Unmarshal([]byte(answer), &ticket)
			return "/v1/queue/" + ticket.ID
		}
		call(pro, "POST", "/v1/queue", `{"queue":"duel","skill":5}`, 400)
		first := call(pro, "POST", "/v1/queue", `{"queue":"other"}`, 200)
		ticket := call(pro, "POST", "/v1/queue", `{"queue":"duel"}`, 200)
		call(pro, "GET", first, "", 404)
		if again := call(pro, "POST", "/v1/queue", `{"queue":"duel"}`, 200); again != ticket {
			t.Errorf("after a reload the ticket is %s, before %s", again, ticket)
		}
		call(stranger, "GET", ticket, "", 404)
		call(stranger, "DELETE", ticket, "", 404)

		proTab := *pro
		queue(ctx, &proTab, "duel", "") // only a ticket that is polled counts
		impatient, giveUp := context.WithCancel(ctx)
		texts, gaveUp := queue(impatient, n.player("Cy"), "duel", "")
		awaitText(t, texts, "waiting for players of similar skill")
		giveUp()
		if _, err := gaveUp(); err != context.Canceled {
			t.Errorf("cancelled: %v", err)
		}
		call(pro, "DELETE", ticket, "", 204)

		texts, ada := queue(ctx, n.player("Ada"), "duel", "")
		awaitText(t, texts, "waiting for 1 more player")
		_, bob := queue(ctx, n.player("Bob"), "duel", "")
		if a, b := connect(t)(ada()), connect(t)(bob()); a.Match != b.Match || a.Player == b.Player {
			t.Errorf("places %+v and %+v", a.Place, b.Place)
		}
	})
}

// A script creates the tickets of two players, and then polls one after the other.
func TestScriptDrivesPlayersInTurn(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		for _, c := range []struct {
			from           string
			page, unpolled bool
			want           string
		}{
			{"127.0.0.1", false, false, "match found"},
			{"127.0.0.1", true, false, "waiting for 1 more player"},
			{"198.51.100.7", true, true, "match found"},
			{"198.51.100.7", false, false, "waiting for 1 more player"},
		} {
			n := start(t, cluster.Config{Players: file(t, `{"queues": {"duel": {}}}`), UnpolledTickets: c.unpolled})
			var got struct {
				Token, Text string
				Ticket      string `json:"ticket_id"`
			}
			call := func(method, path, body string) {
				headers := []string{"X-Forwarded-For", c.from}
				if c.page {
					headers = append(headers, "Origin", n.url)
				}
				if got.Token != "" {
					headers = append(headers, "Authorization", "Bearer "+got.Token)
				}
				_, answer := do(t, method, n.url+path, body, headers...)
				check(t, json.Unmarshal([]byte(answer), &got))
			}
			for range 2 {
				got.Token = ""
				call("POST", "/v1/guest", "{}")
				call("POST", "/v1/queue", `{"queue":"duel"}`)
			}
			eventually(t, fmt.Sprintf("%+v", c), func() bool {
				call("GET", "/v1/queue/"+got.Ticket+"?wait=2s", "")
				return got.Text == c.want
			})
		}
	})
}

func TestParty(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		cfg := cluster.Config{
			Players: file(t, `{"queues": {"2v2": {}}}`),
			Queues:  file(t, `{"queues": {"2v2": {"size": 4, "teams": 2}}}`),
		}
		ctx, play, nodes := t.Context(), connect(t), startCluster(t, cfg, start)
		ada, bob := nodes[0].player("Ada"), nodes[1].player("Bob")
		var shown struct{ Roster []struct{ Team int } }
		awaitBoth := func(match string) { // a player's welcome can arrive before the match publishes its roster
			eventually(t, "both are in the roster", func() bool {
				check(t, json.Unmarshal([]byte(nodes[0].operate(t, "GET", "/v1/matches/"+match, "")), &shown))
				return len(shown.Roster) == 2
			})
		}
		code := play(ada.CreateRoom(ctx, client.RoomOptions{})).Code
		awaitBoth(play(bob.JoinCode(ctx, code)).Match)
		_, err := nodes[2].player("Eve").Queue(ctx, "2v2", client.QueueOptions{Party: code})
		wantProblem(t, err, "forbidden", "only players in a room")

		texts, adaPlace := queue(ctx, ada, "2v2", code)
		awaitText(t, texts, "waiting for Bob to get ready")
		_, bobPlace := queue(ctx, bob, "2v2", code)
		awaitText(t, texts, "waiting for 2 more players")
		queue(ctx, nodes[2].player("Cy"), "2v2", "")
		queue(ctx, nodes[2].player("Di"), "2v2", "")
		match := play(adaPlace()).Match
		play(bobPlace())
		awaitBoth(match)
		if shown.Roster[0].Team == 0 || shown.Roster[0] != shown.Roster[1] {
			t.Errorf("teams %+v", shown.Roster)
		}
	})
}

// A player's welcome can arrive before the match publishes its roster.
func TestPartyWaitsForAMemberWhoIsEntering(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		ctx, n := t.Context(), start(t, cluster.Config{Players: file(t, `{"queues": {"duel": {}}}`)})
		ada := n.player("Ada")
		room, err := ada.CreateRoom(ctx, client.RoomOptions{})
		check(t, err)
		texts, _ := queue(ctx, ada, "duel", room.Code)
		awaitText(t, texts, "waiting for Ada to get ready")
		connect(t)(room, nil)
		awaitText(t, texts, "waiting for 1 more player")
	})
}

func TestAbandonedTicket(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		nodes := startCluster(t, cluster.Config{Players: file(t, `{"queues": {"a": {}, "b": {}}}`)}, start)
		enter := func(queue string) (s *client.Server) {
			s = nodes[0].player("")
			_, err := s.Matches(t.Context())
			check(t, err)
			do(t, "POST", s.URL+"/v1/queue", `{"queue":"`+queue+`"}`, "Authorization", "Bearer "+s.Token)
			return s
		}
		waits := func(queue string) bool {
			return strings.Contains(nodes[2].operate(t, "GET", "/v1/tickets?queue="+queue, ""), "ticket_id")
		}
		moved := enter("a")
		moved.URL = nodes[1].url
		queue(t.Context(), moved, "a", "")
		if enter("b"); !waits("b") {
			t.Fatal("no ticket")
		}
		eventually(t, "the ticket of a closed tab is cancelled", func() bool { return !waits("b") })
		if !waits("a") {
			t.Error("a ticket that is polled on another node was cancelled")
		}
	})
}

func BenchmarkJoinByCode(b *testing.B) {
	for _, count := range []int{50, 500} {
		b.Run(fmt.Sprint(count), func(b *testing.B) {
			s := start(b, cluster.Config{}).player("")
			var room client.Place
			var err error
			for range count {
				room, err = s.CreateRoom(b.Context(), client.RoomOptions{})
				check(b, err)
			}
			for b.Loop() {
				_, err = s.JoinCode(b.Context(), room.Code)
				check(b, err)
			}
		})
	}
}

func TestQueueAgainLeadsToTheAssignedMatch(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n, ctx := start(t, cluster.Config{Players: file(t, `{"queues": {"duel": {}}}`)}), t.Context()
		ada := n.player("Ada")
		_, first := queue(ctx, ada, "duel", "")
		bob := connect(t)(n.player("Bob").Queue(ctx, "duel", client.QueueOptions{}))
		_, err := first() // the page reloads before it connects
		check(t, err)
		limited, cancel := context.WithTimeout(ctx, patience)
		defer cancel()
		if again := connect(t)(ada.Queue(limited, "duel", client.QueueOptions{})); again.Match != bob.Match {
			t.Errorf("Ada is in %s, Bob in %s", again.Match, bob.Match)
		}
	})
}

func TestPartyMemberQueuesAlone(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		cfg := cluster.Config{Players: file(t, `{"queues": {"q": {}}}`),
			Queues: file(t, `{"queues": {"q": {"size": 4}}}`)}
		n, ctx := start(t, cfg), t.Context()
		ada, bob := n.player("Ada"), n.player("Bob")
		room := connect(t)(ada.CreateRoom(ctx, client.RoomOptions{}))
		connect(t)(bob.JoinCode(ctx, room.Code))
		eventually(t, "both are in the roster", func() bool {
			return strings.Contains(n.operate(t, "GET", "/v1/matches/"+room.Match, ""), "Bob")
		})
		reloaded := *ada
		texts, _ := queue(ctx, ada, "q", room.Code)
		queue(ctx, bob, "q", room.Code)
		awaitText(t, texts, "waiting for 2 more players")
		texts, _ = queue(ctx, &reloaded, "q", "")
		awaitText(t, texts, "waiting for 3 more players")
	})
}

func TestUndeclaredSettingsAreNotListed(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		cfg := complete(cluster.Config{})
		cfg.Games[0].PublicSettings = nil
		host := start(t, cfg).player("")
		connect(t)(host.CreateRoom(t.Context(), client.RoomOptions{Public: true, Settings: "secret"}))
		var list []client.Room
		eventually(t, "the room is listed", func() bool {
			list, _, _ = host.Rooms(t.Context(), "", client.Page{})
			return len(list) > 0
		})
		if list[0].Settings != nil {
			t.Errorf("listed %s", list[0].Settings)
		}
	})
}
