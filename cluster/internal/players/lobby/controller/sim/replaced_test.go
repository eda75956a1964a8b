package sim

import (
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/token"
)

// replace lets a player load until another gets their seat. It returns their place, and the search of the other.
func (v *venue) replace(slow *person, round int) (client.Place, *search) {
	mine, quick := slow.queue(plain), v.person(fmt.Sprint("quick", round)).queue(plain)
	quick.who.play(quick.place())
	place := mine.place()
	time.Sleep(12 * time.Second)
	other := v.person(fmt.Sprint("other", round)).queue(plain)
	if other.place().Match != place.Match {
		v.T.Fatal("nobody is replaced")
	}
	time.Sleep(300 * time.Millisecond) // until the lineup has them
	return place, other
}

func TestSimSlowLoaderGetsNoWaitButIsIsolated(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, teams := range []string{"", `,"teams":2`} {
		onOneAndThree(t, `"size":2,"leaver_wait":["5m"]`+teams, func(v *venue) {
			time.Sleep(peers.SettleAfter + 2*time.Second) // until a new cluster knows its format
			slow := v.person("slow")
			place, other := v.replace(slow, 1)
			slow.play(place) // before the replacement, whose seat it is
			other.who.play(other.place())
			if i := hosted(v, place.Match).Info(); len(i.Playing) != 2 || i.Seated("slow") {
				v.T.Fatalf("%v play", i.Playing)
			}

			place, other = v.replace(slow, 2) // so they have had no wait
			other.who.play(other.place())
			if _, err := slow.Join(v.ctx, place.Match); err == nil {
				v.T.Fatal("a full match has a seat")
			}
			time.Sleep(2 * time.Second)
			next := v.person("next").queue(plain)
			slow.queue(plain).waitsFor("isolated")
			next.waitsFor("players")
		})
	}
}

func TestSimLoaderWhoComesAfterTheSeatHoldWaits(t *testing.T) {
	onOneAndThree(t, `"size":2,"leaver_wait":["5m"]`, func(v *venue) {
		time.Sleep(peers.SettleAfter + 2*time.Second)
		slow := v.person("slow")
		place, other := v.replace(slow, 1)
		other.who.play(other.place())
		time.Sleep(10 * time.Second)
		slow.play(place)
		slow.queue(plain).waitsFor("leaver_wait")
	})
}

// The door and a full node refuse a player before the match sees their connection.
func TestSimSlowLoaderIsExcusedWhoeverTurnsThemAway(t *testing.T) {
	for _, by := range []string{"door", "node"} {
		t.Run(by, func(t *testing.T) {
			var shut atomic.Bool
			var refusals atomic.Int64
			rules := structs.Rules[emptyGame]{Def: game.Def{Name: "empty", Version: 1, Seats: 4, Hz: 10}}
			rules.Door = func(*emptyGame, game.Visitor) error {
				if !shut.Load() {
					return nil
				}
				refusals.Add(1)
				return errors.New("the table is taken")
			}
			change := func(c *cluster.Config) { c.Games, c.MaxPlayers = []game.Def{rules.Game()}, 3 }
			playOn(t, 1, change, `"size":2,"leaver_wait":["5m"]`, func(v *venue) {
				time.Sleep(peers.SettleAfter + 2*time.Second)
				slow := v.person("slow")
				place, other := v.replace(slow, 1)
				other.who.play(other.place())
				if by == "node" { // a spectator takes its last connection
					watch := place
					watch.Token = v.spectator(place.Match)
					v.person("spectator").play(watch)
				}
				shut.Store(true)
				_, hangUp := slow.play(place)
				hangUp()
				if asked := refusals.Load() > 0; asked != (by == "door") {
					v.T.Fatalf("the door was asked: %v", asked)
				}
				time.Sleep(10 * time.Second) // beyond the seat hold
				players := hosted(v, place.Match).Info().Contest(loop.Standings{}).Judge().Players
				excused := func(p loop.PlayerConduct) bool { return p.ID == "slow" && p.Replaced }
				if !slices.ContainsFunc(players, excused) {
					v.T.Errorf("they are not excused: %+v", players)
				}
				again := slow.queue(plain)
				time.Sleep(3 * time.Second)
				again.waitsFor("players")
			})
		})
	}
}

// spectator returns a token for watching a match.
func (v *venue) spectator(match string) string {
	who := token.Player{ID: "spectator", Match: match, Spectator: true, Expiry: time.Now().Add(time.Hour)}
	text, err := v.Keys.SignPlayer(who)
	if err != nil {
		v.T.Fatal(err)
	}
	return text
}

func hosted(v *venue, match string) *host.Match {
	return v.Hosts(&simtest.Match{ID: match})[0].Host.Get(match)
}
