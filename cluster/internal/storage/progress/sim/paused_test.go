package sim

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/netcode/client"
)

func (w tables) pause(x *tab, on bool) {
	w.Operate(http.StatusAccepted, "POST", "/v1/matches/"+x.match+"/pause", map[string]any{"paused": on})
	time.Sleep(time.Second)
}

// leavePaused has "ga" give 10 coins to "gb", and leave while their match is paused. It returns the tab of "gb".
func (w tables) leavePaused(game string) *tab {
	first, bob := w.open("ga", game, "north"), w.open("gb", game, "north")
	first.send("give 10")
	w.pause(bob, true)
	err := w.owner(first.match).Host.Get(first.match).Remove("ga", "goodbye")
	time.Sleep(time.Second)
	if err != nil || w.seated(first) {
		w.Fail("the player has not left: %v", err)
	}
	return bob
}

func TestSimLeaverEntersAPausedMatchAgain(t *testing.T) {
	for _, format := range []journal.Format{journal.Previous, 0} {
		atTables(t, format, oneAndThree, func(w tables) {
			bob := w.leavePaused("live")
			again := w.open("ga", "live", "north")
			w.pause(bob, false)
			again.send("spend 20")
			w.want(69, 110) // the leave costs a coin
		})
	}
}

// A world keeps a save until its game has seen the player leave.
func TestSimLeaverOfAPausedWorldIsToldWhyTheyWait(t *testing.T) {
	atTables(t, 0, oneAndThree, func(w tables) {
		bob := w.leavePaused("town")
		place := w.place("ga", "town", "north")
		c, err := client.New(client.Config{URL: place.URL, Token: place.Token, Handler: new(simtest.Visitor),
			Dial: w.Net.Host("again").Dial, GiveUp: time.Second, Log: slog.New(slog.DiscardHandler)})
		if err != nil {
			w.T.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		if err := c.Run(ctx); !errors.Is(err, client.ErrGaveUp) || !strings.Contains(err.Error(), "paused") {
			w.Fail("the refusal is %v", err)
		}
		w.pause(bob, false)
		w.open("ga", "town", "north").send("spend 20")
		w.want(69, 110)
	})
}
