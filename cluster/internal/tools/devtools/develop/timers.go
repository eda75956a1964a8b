package develop

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/sandbox"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/game"
)

// Bounds of the playground's list of timers.
const (
	maxTimers     = 20
	maxTimerEvent = 200 // bytes
)

// timed is a match of package structs.
type timed interface {
	VisitTimers(limit int, visit func(name, event string, due uint32, date game.Time)) (total int)
	SkipToTimer(tick uint32)
}

// timers lists the timers of matches under Guard, and skips to the next.
type timers struct {
	host  *host.Host
	clock *Clock // nil if no game has one
}

func (t timers) routes() []admin.Route {
	return []admin.Route{
		admin.Op("listDevTimers", "GET /_dev/matches/{id}/timers", http.StatusOK, "List a match's timers", t.list),
		admin.Op("skipDevTimer", "POST /_dev/matches/{id}/skip", http.StatusAccepted, "Skip to the next timer", t.skip),
	}
}

type matchRequest struct {
	ID string `path:"id" min:"1" max:"64"`
}

type timerList struct {
	Timers []timerInfo `json:"timers"` // the next ones, in order
	Total  int         `json:"total"`
}

type timerInfo struct {
	Name    string    `json:"name"`
	Event   string    `json:"event"`          // JSON, which may be cut
	Seconds float64   `json:"seconds"`        // until it is due
	Date    game.Time `json:"date,omitempty"` // of a timer for a date
}

func (t timers) list(c *admin.Call, in matchRequest) (timerList, error) {
	list, _, err := t.read(c, in.ID)
	return list, err
}

// read also returns the match, of which only the field skip may be used.
func (t timers) read(ctx context.Context, id string) (timerList, *guarded, error) {
	list := timerList{Timers: []timerInfo{}}
	var g *guarded
	now := t.clock.Now().UnixMilli()
	err := t.host.Look(ctx, id, func(tick uint32, world game.Match) {
		g, _ = world.(*guarded)
		m, ok := sandbox.Own(world).(timed)
		if !ok || g == nil {
			return
		}
		list.Total = m.VisitTimers(maxTimers, func(name, event string, due uint32, date game.Time) {
			seconds := (float64(due) - float64(tick)) / float64(g.hz)
			if date != 0 {
				seconds = float64(int64(date)-now) / game.Second
			}
			list.Timers = append(list.Timers, timerInfo{name, game.CutText(event, maxTimerEvent), max(seconds, 0), date})
		})
	})
	if err != nil { // the function may still run
		return timerList{}, nil, err
	}
	slices.SortStableFunc(list.Timers, func(a, b timerInfo) int { return cmp.Compare(a.Seconds, b.Seconds) })
	list.Timers = list.Timers[:min(len(list.Timers), maxTimers)]
	return list, g, nil
}

// skip lets the next timer fire. For a date, that takes a jump of the clock, which all matches share.
func (t timers) skip(c *admin.Call, in matchRequest) (admin.Nothing, error) {
	list, g, err := t.read(c, in.ID)
	switch {
	case err != nil:
	case len(list.Timers) == 0:
		err = fmt.Errorf("%w: no timer is running", vocab.ErrInvalid)
	case list.Timers[0].Date == 0:
		g.skip.Store(true)
	default:
		if err = t.clock.JumpTo(time.UnixMilli(int64(list.Timers[0].Date))); err != nil {
			err = fmt.Errorf("%w: the clock cannot jump: %v", vocab.ErrInvalid, err)
		}
	}
	return admin.Nothing{}, err
}

// skipToTimer carries out a skip that waits, before the Step of a tick.
func (g *guarded) skipToTimer(tick uint32) {
	if !g.skip.Swap(false) {
		return
	}
	if m, ok := g.Match.Match.(timed); ok {
		m.SkipToTimer(tick)
	}
}
