package playerapi_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
)

type choice struct{ Color, Password string }

type clubSettings struct {
	Mode     string `show:"all"`
	Goal     int32  `show:"all"`
	Password string
}

type club struct {
	Phase    string `show:"all"`
	Settings clubSettings
}

// clubGame notes in colors how each player has joined last. An operator's event becomes the phase, or ends the round.
func clubGame(colors *sync.Map) []game.Def {
	door := func(m *club, _ game.Visitor, c choice) error {
		if c.Password != m.Settings.Password {
			return errors.New("wrong password")
		}
		return nil
	}
	join := func(_ *club, t *structs.Tick, p game.Player, c choice) {
		if c.Color == "boom" {
			panic("no such color")
		}
		colors.Store(p.Name, c.Color)
	}
	return []game.Def{structs.Rules[club]{
		Def: game.Def{
			Name: "club", Version: 1, Seats: 3, Pause: 1, Exact: true, Watchable: true, QuickplaySettings: true,
			Room:  func(wish []byte) ([]byte, error) { return wish, nil },
			Named: func(string) ([]byte, error) { return nil, nil },
		},
		Settings: structs.Settings(clubSettings{Mode: "duel"}, func(m *club, s clubSettings) error {
			if s.Goal < 0 {
				return errors.New("the goal is negative")
			}
			m.Settings, m.Phase = s, "lobby"
			return nil
		}),
		Options: structs.Options(choice{Color: "green"}, door, join),
		Listing: func(m *club) any { return map[string]string{"phase": m.Phase} },
		Step: func(m *club, t *structs.Tick) {
			for _, e := range t.Events {
				if e.Kind == game.EventAdmin && string(e.Data) == `"round"` {
					t.End(nil)
				} else if e.Kind == game.EventAdmin {
					m.Phase = strings.Trim(string(e.Data), `"`)
				}
			}
		},
	}.Game()}
}

// A member is a guest who makes their calls without a client library.
type member struct {
	t           *testing.T
	name, token string
}

func (m *member) ask(n node, call, body string, args ...any) (status int, answer string) {
	m.t.Helper()
	body = fmt.Sprintf(`{"name":%q,`+body+`}`, append([]any{m.name}, args...)...)
	if m.token == "" {
		var guest struct{ Token string }
		_, answer = do(m.t, "POST", n.url+"/v1/guest", "")
		check(m.t, json.Unmarshal([]byte(answer), &guest))
		m.token = guest.Token
	}
	return do(m.t, "POST", n.url+"/v1/"+call, body, "Authorization", "Bearer "+m.token)
}

func (m *member) place(n node, call, body string, args ...any) (p client.Place) {
	m.t.Helper()
	status, answer := m.ask(n, call, body, args...)
	if status >= 300 {
		m.t.Fatalf("%s of %s: %d %s", call, m.name, status, answer)
	}
	check(m.t, json.Unmarshal([]byte(answer), &p))
	return p
}

func (m *member) refused(want int, detail string, n node, call, body string, args ...any) {
	m.t.Helper()
	if status, answer := m.ask(n, call, body, args...); status != want || !strings.Contains(answer, detail) {
		m.t.Errorf("%s %s: %d %s, want %d with %q", call, body, status, answer, want, detail)
	}
}

func wantColor(t *testing.T, colors *sync.Map, name, want string) {
	t.Helper()
	eventually(t, name+" joins", func() bool { _, joined := colors.Load(name); return joined })
	if got, _ := colors.Load(name); got != want {
		t.Errorf("%s is %s, want %s", name, got, want)
	}
}

func TestEachWayInBringsOptions(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		var colors, authorized sync.Map
		nodes := startCluster(t, cluster.Config{Games: clubGame(&colors), Players: file(t, `{"queues": {"duel": {}}}`),
			OnAuth: func(_ context.Context, v *cluster.Visit) error {
				authorized.Store(v.Player.Name, v.Options)
				return nil
			}}, start)
		room := (&member{t: t, name: "host"}).place(nodes[0], "rooms", `"options":null`)
		dial(t, room).await(t)
		wantColor(t, &colors, "host", "green")
		for call, body := range map[string]string{
			"quickplay": ``, "rooms": ``, "enter": `"match_name":"inn",`, "join": `"code":"` + room.Code + `",`,
		} {
			m := &member{t: t, name: call}
			m.refused(400, "options: color must be", nodes[1], call, body+`"options":{"color":1}`)
			m.place(nodes[1], call, body+`"options":{"color":"blue"}`)
			place := m.place(nodes[2], call, body+`"options":{"color":"red"}`) // the last request counts
			dial(t, place).await(t)
			wantColor(t, &colors, call, "red")
			if got, _ := authorized.Load(call); got != `{"Color":"red","Password":""}` {
				t.Errorf("%s: OnAuth has got %s", call, got)
			}
		}

		ada, bob := nodes[0].player("ada"), nodes[1].player("bob")
		go func() { _, _ = bob.Queue(t.Context(), "duel", client.QueueOptions{}) }()
		place, err := ada.Queue(t.Context(), "duel", client.QueueOptions{})
		check(t, err)
		assigned := &member{t, "ada", ada.Token}
		assigned.refused(403, "wrong", nodes[2], "join", `"match_id":%q,"options":{"password":"x"}`, place.Match)
		assigned.place(nodes[2], "join", `"match_id":%q,"options":{"color":"blue"}`, place.Match)
		dial(t, place).await(t)
		wantColor(t, &colors, "ada", "blue")
	})
}

func TestAPasswordHoldsThroughAChangeOfNode(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		var colors sync.Map
		nodes := startCluster(t, cluster.Config{Games: clubGame(&colors)}, start)
		ada, bob := &member{t: t, name: "ada"}, &member{t: t, name: "bob"}
		sue := &member{t: t, name: "sue"}
		room := ada.place(nodes[0], "rooms", `"settings":{"password":"owl"},"options":{"password":"owl","color":"red"}`)
		dial(t, room).await(t)
		const with = `"code":%q,"options":{"password":%q,"color":"blue"}`
		for _, call := range []string{"join", "watch"} {
			bob.refused(403, "wrong password", nodes[1], call, with, room.Code, "fox")
			bob.refused(403, "wrong password", nodes[1], call, `"code":%q`, room.Code)
		}
		ada.place(nodes[1], "join", with, room.Code, "fox") // a return keeps the first options
		seat := bob.place(nodes[1], "join", with, room.Code, "owl")
		view := sue.place(nodes[2], "watch", with, room.Code, "owl")

		var other node
		for _, n := range nodes {
			if strings.Contains(room.URL, strings.TrimPrefix(n.url, "http")) {
				n.stop()
			} else {
				other = n
			}
		}
		time.Sleep(time.Minute) // longer than a reservation
		for _, place := range []client.Place{seat, view, view} {
			place.URL = "ws" + strings.TrimPrefix(other.url, "http") + "/v1/play"
			dial(t, place).await(t).leave()
			time.Sleep(time.Second)
		}
		wantColor(t, &colors, "bob", "blue")
		bob.refused(403, "wrong password", other, "join", `"code":%q`, room.Code)
		colors.Clear()
		other.event(t, room.Match, "round")
		wantColor(t, &colors, "ada", "red")
		for _, path := range []string{"/v1/matches/" + room.Match, "/v1/matches", "/v1/problems"} {
			if shown := other.operate(t, "GET", path, ""); strings.Contains(shown, "red\"") {
				t.Errorf("%s has options: %s", path, shown)
			}
		}
	})
}

func TestOptionsThatFailAJoinLockNobodyOut(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := start(t, cluster.Config{Games: clubGame(new(sync.Map))})
		room := dial(t, (&member{t: t}).place(n, "rooms", `"seats":3`)).await(t)
		for range 3 {
			<-dial(t, (&member{t: t}).place(n, "join", `"code":%q,"options":{"color":"boom"}`, room.Code)).ended
		}
		dial(t, (&member{t: t}).place(n, "join", `"code":%q`, room.Code)).await(t)
	})
}

func TestARoomThatRefusesItsCreatorEnds(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := start(t, cluster.Config{Games: clubGame(new(sync.Map))})
		(&member{t: t}).refused(403, "wrong password", n, "rooms", `"settings":{"password":"owl"}`)
		time.Sleep(time.Second)
		if list := n.operate(t, "GET", "/v1/matches", ""); strings.Contains(list, `"waiting"`) {
			t.Error(list)
		}
	})
}

func TestAListingReturnsAsSoonAsItFits(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := start(t, cluster.Config{Games: clubGame(new(sync.Map))})
		room := dial(t, (&member{t: t}).place(n, "rooms", `"public":true`)).await(t)
		for _, phase := range []string{strings.Repeat("x", 300), "playing"} {
			n.event(t, room.Match, phase)
			time.Sleep(3 * time.Second)
			_, list := do(t, "GET", n.url+"/v1/rooms", "")
			if !strings.Contains(list, room.Code) || strings.Contains(list, `"listing"`) != (phase == "playing") {
				t.Errorf("%.10s: %s", phase, list)
			}
		}
	})
}

func TestWrongPasswordsAreLimited(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := start(t, cluster.Config{Games: clubGame(new(sync.Map))})
		ada, eve := &member{t: t, name: "ada"}, &member{t: t, name: "eve"}
		room := ada.place(n, "rooms", `"settings":{"password":"owl"},"options":{"password":"owl"}`)
		eve.place(n, "quickplay", `"game":"club"`)
		try := func(password string, times int) (statuses string) {
			for range times {
				status, _ := do(t, "POST", n.url+"/v1/join",
					fmt.Sprintf(`{"match_id":%q,"options":{"password":%q}}`, room.Match, password),
					"Authorization", "Bearer "+eve.token, "X-Forwarded-For", "192.0.2.1")
				statuses += fmt.Sprint(status, " ")
			}
			return statuses
		}
		got := try("owl", 15) + try("fox", 11) + try("owl", 1)
		if want := strings.Repeat("200 ", 15) + strings.Repeat("403 ", 10) + "429 429 "; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}

func TestTryingSettingsIsLimited(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := start(t, cluster.Config{Games: clubGame(new(sync.Map))})
		(&member{t: t}).place(n, "quickplay", `"settings":{"goal":99}`)
		eve := &member{t: t}
		eve.place(n, "quickplay", `"game":"club"`)
		for goal := 70; goal <= 99; goal++ {
			status, answer := do(t, "POST", n.url+"/v1/quickplay", fmt.Sprintf(`{"settings":{"goal":%d}}`, goal),
				"Authorization", "Bearer "+eve.token, "X-Forwarded-For", "192.0.2.1")
			if (status == 200) != (goal < 80) {
				t.Errorf("goal %d: %d %s", goal, status, answer)
			}
		}
	})
}

func TestQuickplayBySettings(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		nodes := startCluster(t, cluster.Config{Games: clubGame(new(sync.Map))}, start)
		var got []int
		matches := map[string]int{}
		ada := &member{t: t, name: "ada"}
		for i, settings := range []string{
			`{"mode":"teams"}`, `null`, `{"goal":0,"mode":"teams"}`, `{"mode":"duel"}`, `{}`, `{"goal":5}`,
			`{"mode":"teams"}`, `{"mode":"teams"}`,
		} {
			m := &member{t: t, name: "other"}
			if i == 0 {
				m = ada
			}
			place := m.place(nodes[i%3], "quickplay", `"settings":`+settings)
			dial(t, place).await(t)
			if _, known := matches[place.Match]; !known {
				matches[place.Match] = len(matches)
			}
			got = append(got, matches[place.Match])
			if plain := matches[place.Match] == 1; plain != (place.Code == "") {
				t.Errorf("%s: the code is %q", settings, place.Code)
			}
		}
		time.Sleep(time.Second)
		for _, settings := range []string{`{"mode":"teams"}`, `{"goal":5}`} {
			got = append(got, matches[ada.place(nodes[1], "quickplay", `"settings":`+settings).Match])
		}
		if fmt.Sprint(got) != "[0 1 0 1 1 2 0 3 0 2]" {
			t.Errorf("the matches are %v", got)
		}
		ada.refused(400, "unknown field", nodes[0], "quickplay", `"settings":{"map":1}`)
		ada.refused(400, "the goal is negative", nodes[0], "quickplay", `"settings":{"goal":-1}`)
	})
}

func TestChosenSettingsHaveTheLimitOfRooms(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		n := start(t, cluster.Config{Games: clubGame(new(sync.Map)), MaxMatches: 4})
		for _, goal := range []int{1, 2, 1} {
			(&member{t: t}).place(n, "quickplay", `"settings":{"goal":%d}`, goal)
		}
		(&member{t: t}).refused(503, "limit of rooms", n, "quickplay", `"settings":{"goal":3}`)
		(&member{t: t}).place(n, "quickplay", `"settings":{}`)
	})
}

func TestOptionsAndSettingsNeedAGameAndAFormatThatTakeThem(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		games := append(clubGame(new(sync.Map)), renamingGame())
		n := start(t, cluster.Config{Games: games, ConfirmFormat: int(journal.Previous)})
		m := &member{t: t}
		m.refused(400, "declares no options", n, "quickplay", `"game":"visits","options":{"color":"red"}`)
		m.refused(400, "Def.QuickplaySettings", n, "quickplay", `"game":"visits","settings":{"map":"dust"}`)
		m.refused(403, "no options or settings yet", n, "quickplay", `"options":{"color":"red"}`)
		m.refused(403, "no options or settings yet", n, "quickplay", `"settings":{"goal":1}`)
		dial(t, m.place(n, "quickplay", `"options":{},"settings":{"mode":"duel"}`)).await(t)
	})
}

func TestTheRoomListFollowsTheStateAndIsFiltered(t *testing.T) {
	simtest.Loopback(t, func(t *testing.T) {
		nodes := startCluster(t, cluster.Config{Games: clubGame(new(sync.Map))}, start)
		var rooms []client.Place
		for i := range 6 {
			room := (&member{t: t}).place(nodes[i%3], "rooms", `"public":%v,"settings":{"goal":%d}`, i < 5, i%2)
			rooms = append(rooms, dial(t, room).await(t).Place)
		}
		count := func(listing, settings string) (n int) {
			for after := "-"; after != ""; {
				var page struct {
					Rooms []struct{ Listing struct{ Phase string } }
					Next  string
				}
				query := url.Values{"listing": {listing}, "settings": {settings}, "limit": {"2"}, "after": {after}}
				_, answer := do(t, "GET", nodes[1].url+"/v1/rooms?"+query.Encode(), "")
				check(t, json.Unmarshal([]byte(answer), &page))
				n, after = n+len(page.Rooms), page.Next
			}
			return n
		}
		time.Sleep(10 * time.Second)
		for i, room := range rooms[:3] {
			time.Sleep(1300 * time.Millisecond)
			count(`{"phase":"playing"}`, ``) // fills the caches
			nodes[0].event(t, room.Match, "playing")
			time.Sleep(2500 * time.Millisecond)
			if got := count(`{"phase":"playing"}`, ``); got != i+1 {
				t.Errorf("%d rooms are playing, want %d", got, i+1)
			}
		}
		got := fmt.Sprint(count(``, `{}`), count(`{"phase": "\u006cobby"}`, ``), count(``, `{"goal":1.0}`),
			count(`{"phase":"playing"}`, `{"goal":0,"mode":"duel"}`), count(``, `{"password":""}`))
		if got != "5 2 2 2 0" {
			t.Errorf("the filters keep %s rooms", got)
		}
		if status, answer := do(t, "GET", nodes[0].url+"/v1/rooms?listing=lobby", ""); status != 400 {
			t.Errorf("a filter that is no JSON: %d %s", status, answer)
		}
	})
}
