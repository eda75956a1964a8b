package simtest

import (
	"context"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"
)

// Waiter is a player who has asked for a place, and waits in line for it. They do not connect.
type Waiter struct {
	*Player
	place atomic.Pointer[string]
}

// WaitInLine lets a player post to a path of the player API until they get a place, each time on a random node. It
// returns once they are clearly ahead of the next player. Any answer but a place, a position or 503 fails the test.
func (w *World) WaitInLine(id, path string, body any) *Waiter {
	x := new(Waiter)
	x.Player = w.Spawn(id, func(ctx context.Context, p *Player) {
		for query := "?line=new"; ctx.Err() == nil; {
			status, got := w.Ask(w.AnyNode(p.Rand), id, "POST", path+query, body)
			switch line, waits := got["line"].(map[string]any); {
			case status/100 == 2:
				x.place.Store(new(fmt.Sprint(got["match_id"])))
				return
			case waits:
				query = fmt.Sprint("?wait=3s&line=", line["token"])
			case status == 0 || status == http.StatusServiceUnavailable:
				time.Sleep(time.Second)
			default:
				w.Fail("%s is told %d %v", id, status, got)
				return
			}
		}
	})
	time.Sleep(3 * time.Second)
	return x
}

// Place returns the id of the match in which the player has got a place, or "".
func (x *Waiter) Place() string {
	if match := x.place.Load(); match != nil {
		return *match
	}
	return ""
}

// WantServed fails the test unless a player gets a place within some time, and none of some others has one then.
func (w *World) WantServed(limit time.Duration, first *Waiter, behind ...*Waiter) {
	w.T.Helper()
	if !w.Eventually(limit, func() bool { return first.Place() != "" }) {
		w.T.Fatalf("%s still waits", first.ID)
	}
	for _, x := range behind {
		if x.Place() != "" {
			w.Fail("%s has a place as early as %s", x.ID, first.ID)
		}
	}
}
