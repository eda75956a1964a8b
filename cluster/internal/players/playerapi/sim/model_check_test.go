package sim

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/netcode/client"
)

// check compares all that players and the backend can see with the model.
func (r *playersRun) check() {
	for _, d := range r.tabs {
		r.checkTicket(d)
		r.checkSeats(d)
	}
	var all, public []string
	for _, p := range r.model.players {
		if r.ids[p] == "" || p.merged {
			continue
		}
		r.checkProgress("stored for "+p.name, r.stored(p), p)
		if p.best > 0 && !p.person().banned {
			all = append(all, fmt.Sprint(r.model.known(p).name, "=", p.best))
			public = append(public, fmt.Sprint("=", p.best))
			if p.public {
				public[len(public)-1] = all[len(all)-1]
			}
		}
	}
	r.checkBoard("a stranger", 8080, "", public)
	r.checkBoard("the backend", 8081, "key", all)
	if time.Since(r.memberSince) < tokenLife {
		r.checkBoard("a player of the backend", 8080, r.memberToken, all)
	}
}

// checkBoard wants entries of the form PLAYER=POINTS, in any order.
func (r *playersRun) checkBoard(reader string, port int, bearer string, want []string) {
	var board client.Board
	r.want("board", r.request(r.ctx, r.tabs[0].host, port, bearer, "GET /v1/boards/puppet?limit=100", nil, &board), "")
	var got []string
	for _, e := range board.Entries {
		r.want("a hidden player has no name", e.Player == "" && e.Name != "", false)
		r.want("a stranger sees a private name", bearer == "" && strings.HasPrefix(e.Name, realName), false)
		got = append(got, fmt.Sprint(r.withNames(e.Player), "=", e.Points))
	}
	r.want("board for "+reader, slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want)))
}

func (r *playersRun) checkTicket(d *playersTab) {
	if d.poll == nil {
		return
	}
	switch end := d.poll.end.Load(); {
	case end == nil:
	case end.Place != nil:
		r.failf("%s is matched, although a player of the match is absent, banned or busy", d.name)
	case d.ticket != nil:
		r.failf("the ticket of %s has ended: %s", d.name, end.State)
	default:
		d.stopPoll()
	}
}

func (r *playersRun) checkSeats(d *playersTab) {
	if d.seat != nil && d.conn.ended() {
		r.failf("%s has lost its connection: %v", d.name, d.conn.end)
	}
	r.want(d.name+" is connected", d.conn != nil && !d.conn.ended(), d.seat != nil)
	var got struct{ Matches []client.OwnMatch }
	r.want("GET /v1/me/matches", r.ask(d, "GET /v1/me/matches", nil, &got), "")
	for _, x := range r.model.matches {
		i := slices.IndexFunc(got.Matches, func(m client.OwnMatch) bool { return m.Match == r.places[x].Match })
		if r.want(d.player.name+" has a seat in "+x.name, i >= 0, r.model.seatOf(x, d.player) != nil); i >= 0 {
			r.want("players in "+x.name, got.Matches[i].Players, len(x.taken()))
		}
	}
	var own client.Profile
	r.want("GET /v1/me", r.ask(d, "GET /v1/me", nil, &own), "")
	r.checkProgress("profile of "+d.player.name, own, d.player.owner())
}

// checkSeat asks the game what it knows of a tab's seat.
func (r *playersRun) checkSeat(d *playersTab) {
	if s := d.seat; s != nil {
		got, _ := d.conn.say("look")
		r.want("seat of "+d.name+" in "+s.match.name, got, puppetSeat{r.ids[s.player], s.save, s.points})
	}
}

func (r *playersRun) checkProgress(what string, got client.Profile, p *modelPlayer) {
	r.want(what+": best", got.Scores["puppet"], p.best)
	r.want(what+": ratings", got.Ratings, p.ratings)
	unwritten := func(s *modelSeat) bool { return s.device != nil && s.base == p.save }
	if time.Since(p.savedAt) > saveDelay || !slices.ContainsFunc(r.model.seats(), unwritten) {
		r.want(what+": save", string(got.Saves["puppet"]), p.save)
	}
}
