package netcode

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/token"
	"github.com/overtime-server/overtime/schema"
)

// coven is a game without rows, in which the order {player, team} moves a player.
type coven struct{}

func (coven) Step(t *game.Tick) {
	for _, e := range t.Events {
		if e.Kind == game.EventAdmin {
			t.SetTeam(uint32(e.Data[0]), uint32(e.Data[1]))
		}
	}
}

func (coven) Rows(*game.Rows)      {}
func (coven) Save(b []byte) []byte { return b }
func (coven) Load([]byte) error    { return nil }

func covenGame(c *loop.Config) {
	c.Format, c.Game = journal.Latest(), game.Def{
		Name: "coven", Version: 1, SecretTeams: true, Overview: true,
		Kinds: []game.Kind{{Name: "none", Fields: []game.Field{{Name: "n", Bits: 8}}}},
		New:   func(game.Setup) (game.Match, error) { return coven{}, nil },
	}
}

// teamsOf returns a digit for each player of a roster.
func teamsOf(roster []schema.RosterEntry) (digits string) {
	for _, e := range roster {
		if !e.Spectator {
			digits += fmt.Sprint(e.Team)
		}
	}
	return digits
}

func TestSecretTeamsAreKnownToTheirPlayers(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		m := e.match("m", covenGame)
		var all []*player
		for _, who := range []token.Player{
			{ID: "a", Team: 1}, {ID: "b", Team: 2}, {ID: "c", Team: 1}, {ID: "d"},
			{ID: "anybody", Spectator: true}, {ID: "coach", Spectator: true, Team: 2},
			{ID: "follower", Spectator: true, Watch: token.Watch{Player: "c"}},
			{ID: "caster", Spectator: true, Watch: token.Watch{Overview: true}},
		} {
			who.Match = "m"
			all = append(all, e.playAs(ctx, e.sign(who), &walker{}, nil))
			after(100 * time.Millisecond)
		}
		for _, step := range []struct {
			orders [][]byte
			want   string
		}{
			{nil, "1010 0200 1010 0000 0000 0200 1010 0000"},
			{[][]byte{{3, 2}}, "1000 0220 0220 0000 0000 0220 0220 0000"},
			{[][]byte{{4, 1}, {2, 0}, {2, 1}}, "1101 1101 0020 1101 0000 0020 0020 0000"},
			{[][]byte{{3, 0}, {1, 0}}, "0000 0101 0000 0101 0000 0000 0000 0000"},
		} {
			for _, order := range step.orders {
				_ = m.Admin(order) // the comparison shows if it is lost
				after(40 * time.Millisecond)
			}
			after(300 * time.Millisecond)
			got := ""
			for _, p := range all {
				got += " " + get(p.walker, func() string { return teamsOf(p.roster) })
			}
			if got[1:] != step.want {
				t.Errorf("after %v the rosters have the teams%s, want %s", step.orders, got, step.want)
			}
			after(2 * time.Second) // the match becomes quiet
		}
	})
}

// A client that knows only whole lists gets one when its own team changes, and none for another team. A player who
// comes back after the end learns no more than they knew.
func TestSecretTeamsInWholeLists(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		m := e.match("m", covenGame)
		// lists joins, and returns the rosters that come until the connection ends.
		lists := func(id string, team uint32) <-chan string {
			c, _, err := e.joined(e.sign(token.Player{Match: "m", ID: id, Team: team}), nil)
			if err != nil {
				t.Fatal(err)
			}
			done := make(chan string, 1)
			go func() {
				defer c.Close()
				var got []string
				for msg, err := c.readMessage(); err == nil; msg, err = c.readMessage() {
					if list := schema.AppendRoster(nil, &msg); len(list) > 0 {
						got = append(got, teamsOf(list))
					}
				}
				done <- fmt.Sprint(got)
			}()
			after(500 * time.Millisecond)
			return done
		}
		a, b := lists("a", 1), lists("b", 0)
		c := lists("c", 2)
		for _, order := range [][]byte{{3, 3}, {3, 1}, {3, 2}} {
			_ = m.Admin(order) // the comparison shows if it is lost
			after(500 * time.Millisecond)
		}
		_ = m.Admin([]byte{2, 1})
		m.Stop(loop.OverFinished)
		<-m.Done()
		got := fmt.Sprint(<-a, <-b, <-c, <-lists("a", 0), <-lists("c", 0))
		if want := "[1 10 100 101 100 110][00 000 110][002 003 101 002][110][002]"; got != want {
			t.Errorf("the lists were %s, want %s", got, want)
		}
	})
}
