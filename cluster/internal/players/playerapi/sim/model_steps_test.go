package sim

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

const (
	maxModelMatches = 8
	tokenLife       = 9 * time.Minute  // of a match token, at least
	realName        = "Real "          // begins the names that only the backend knows
	saveDelay       = 11 * time.Second // until the save of a connected player is in the store
)

// playersAction is something that happens to a tab. n chooses among accounts, queues, matches and the like. do reports
// false, and changes nothing, if the action makes no sense just now.
type playersAction struct {
	name   string
	weight int
	do     func(r *playersRun, d *playersTab, n int) bool
}

var playersActions = []playersAction{
	{"quickplay", 3, (*playersRun).quickplay},
	{"score", 5, (*playersRun).score},
	{"signIn", 4, (*playersRun).signIn},
	{"save", 5, (*playersRun).save},
	{"round", 4, (*playersRun).round},
	{"queue", 4, (*playersRun).queue},
	{"room", 2, (*playersRun).room},
	{"join", 5, (*playersRun).join},
	{"party", 5, (*playersRun).party},
	{"leave", 2, (*playersRun).leave},
	{"reconnect", 3, (*playersRun).reconnect},
	{"closeTab", 1, (*playersRun).closeTab},
	{"cancel", 1, (*playersRun).cancel},
	{"guest", 1, (*playersRun).guest},
	{"secondDevice", 1, (*playersRun).secondDevice},
	{"oldToken", 2, (*playersRun).oldToken},
	{"backend", 2, (*playersRun).backend},
	{"kick", 1, (*playersRun).kick},
	{"ban", 1, (*playersRun).ban},
	{"unban", 4, (*playersRun).unban},
	{"delete", 1, (*playersRun).delete},
	{"restart", 1, (*playersRun).restart},
	{"updateSave", 3, (*playersRun).updateSave},
	{"wait", 1, (*playersRun).wait},
}

func (r *playersRun) newPlayer(name string, isGuest bool) *modelPlayer {
	p := &modelPlayer{name: name, isGuest: isGuest}
	r.model.players = append(r.model.players, p)
	return p
}

func (r *playersRun) newMatch(kind string, x modelMatch, place client.Place) *modelMatch {
	x.name = fmt.Sprint(kind, len(r.model.matches))
	r.model.matches, r.places[&x] = append(r.model.matches, &x), place
	return &x
}

func (r *playersRun) closeTab(d *playersTab, _ int) bool {
	open := d.conn != nil || d.poll != nil
	d.hangUp()
	d.stopPoll()
	r.model.closeTab(d.modelDevice)
	return open
}

// reset closes a tab, and opens it with a token.
func (r *playersRun) reset(d *playersTab, p *modelPlayer, token string) {
	r.closeTab(d, 0)
	d.player, d.guest, d.old = p, nil, nil
	d.token.Store(token)
}

func (r *playersRun) guest(d *playersTab, _ int) bool {
	p := r.newPlayer(fmt.Sprint("guest", len(r.model.players)-len(r.accounts)-1), true)
	r.reset(d, p, "")
	var got client.Place
	r.want("guest", r.ask(d, "POST /v1/guest", map[string]string{"name": p.name}, &got), "")
	r.ids[p] = got.Player
	d.token.Store(got.Token)
	return true
}

// signIn sends a name only if the store has none.
func (r *playersRun) signIn(d *playersTab, n int) bool {
	account := r.accounts[n%len(r.accounts)]
	if d.player != nil && !d.player.isGuest {
		return false
	}
	if d.player != nil && d.player.merged && d.player.account != account { // the tab becomes another player's
		r.closeTab(d, 0)
	}
	in := map[string]string{"provider": "test", "token": r.issuer.Token(account.name, nil)}
	if !account.named {
		in["name"] = account.name
	}
	var got struct {
		client.Account
		Token string
	}
	problem := r.ask(d, "POST /v1/signin", in, &got)
	isFirst, guest := r.ids[account] == "", d.player
	wasMerged := guest != nil && guest.merged
	kept, refusal := r.model.signIn(d.modelDevice, account, !isFirst && !got.Kept)
	if r.want("sign-in", problem, refusal); refusal == "" {
		bearer, _ := r.Keys.VerifyGuest(got.Token, time.Now()) // or no id is right
		r.ids[account], d.guestToken = bearer.ID, d.token.Swap(got.Token).(string)
		if kept && !wasMerged && (isFirst || guest.seated || got.Player == r.ids[guest]) {
			account.knownAs = guest
		}
		r.want("id", got.Player, r.ids[r.model.known(account)])
		r.want("kept", got.Kept, kept)
		r.want("name", got.Name, account.name)
		r.mergeTickets(account)
	}
	return true
}

// mergeTickets checks that a player who waited as a guest and as an account now waits once. Either ticket may end.
func (r *playersRun) mergeTickets(account *modelPlayer) {
	tickets, places := r.model.ticketsOf(account)
	if places < 2 {
		return
	}
	time.Sleep(3 * time.Second)
	for _, d := range r.tabs {
		if t := d.ticket; slices.Contains(tickets, t) && d.poll.end.Load() != nil {
			r.model.cancel(t)
		}
	}
	if _, left := r.model.ticketsOf(account); left > 1 || left == 0 && len(tickets) == places {
		r.failf("%s waits %d times", account.name, left)
	}
}

// secondDevice signs in without a guest.
func (r *playersRun) secondDevice(d *playersTab, n int) bool {
	if r.accounts[n%len(r.accounts)].banned {
		return false
	}
	r.reset(d, nil, "")
	return r.signIn(d, n)
}

// oldToken goes back to the token from before the sign-in.
func (r *playersRun) oldToken(d *playersTab, _ int) bool {
	if d.guest == nil {
		return false
	}
	for _, o := range r.tabs {
		if o.ticket != nil && !d.guest.merged && slices.Contains(o.ticket.players, d.guest) {
			r.closeTab(o, 0) // the guest may take the ticket back during a poll
		}
	}
	r.reset(d, d.guest, d.guestToken)
	return true
}

// enter connects with a place that was given to a player.
func (r *playersRun) enter(d *playersTab, at oldPlace) {
	if r.model.admits(at.match, at.player, true) != "" {
		_, _, ok := r.connect(d, at.Place)
		r.want("connected to "+at.match.name, ok, false)
	} else if _, bound := r.moveTo(d, at); bound != nil {
		time.Sleep(lobby.ReserveFor + 2*time.Second) // the model has no reservations
	} else {
		r.seat(d, at.match, at.player)
		d.old = append(d.old, at)
	}
}

// moveTo connects to a match that admits the player. That removes them from the other seats with their save, unless one
// of those binds them. It returns the new seat as the game sees it, or else the one that the refusal names.
func (r *playersRun) moveTo(d *playersTab, at oldPlace) (got puppetSeat, bound *modelSeat) {
	rivals := r.model.rivals(at.match, at.player)
	binding := slices.DeleteFunc(slices.Clone(rivals), func(s *modelSeat) bool { return !s.binds() })
	var removed []*puppetPlayer
	for _, o := range r.tabs {
		if slices.Contains(rivals, o.seat) {
			removed = append(removed, o.conn)
		}
	}
	got, refusal, ok := r.connect(d, at.Place)
	if !ok {
		i := slices.IndexFunc(rivals, func(s *modelSeat) bool {
			return (slices.Contains(binding, s) || s.match.unsure) &&
				strings.Contains(refusal, "still playing in match "+r.places[s.match].Match)
		})
		if i < 0 {
			r.failf("%s is not let into %s: %q", d.name, at.match.name, refusal)
		}
		return got, rivals[i]
	}
	for _, s := range rivals {
		if slices.Contains(binding, s) && !s.match.unsure {
			r.failf("%s is let into %s, and so becomes a leaver of %s", d.name, at.match.name, s.match.name)
		}
		s.leave()
	}
	for _, conn := range removed {
		status := conn.client.Status()
		r.want("close code of a removed player", status.Code, schema.CloseRemoved)
		r.want("what a removed player is told", status.Text, loop.EvictedText)
	}
	return got, nil
}

// seat tells the model of a connection. A new seat begins with a deferred save.
func (r *playersRun) seat(d *playersTab, x *modelMatch, p *modelPlayer) {
	if s := p.owner().deferredSeat(); s != nil && r.model.seatOf(x, p) == nil {
		s.store(time.Time{})
	}
	r.model.enter(d.modelDevice, x, p)
}

// askPlace reports whether the tab got a place in a match, which is nil if the server chooses.
func (r *playersRun) askPlace(d *playersTab, x *modelMatch, call string, in any) (place client.Place, ok bool) {
	problem, refusal := r.ask(d, call, in, &place), ""
	if x != nil {
		refusal = r.model.admits(x, d.player, false)
	}
	if refusal == "" {
		refusal = r.model.ask(d.player)
	}
	if refusal != "" && slices.Contains([]string{"match-full", "match-closed", "player-removed"}, problem) {
		problem = refusal
	}
	r.want(call, problem, refusal)
	return place, refusal == ""
}

// quickplay leads to a seat that the player has. Otherwise it may choose any of its matches, or start one.
func (r *playersRun) quickplay(d *playersTab, _ int) bool {
	if len(r.model.matches) >= maxModelMatches {
		return false
	}
	place, ok := r.askPlace(d, nil, "POST /v1/quickplay", struct{}{})
	if !ok {
		return true
	}
	var chosen *modelMatch
	seated := false
	for _, x := range r.model.matches {
		if seated = seated || x.quickplay && r.model.seatOf(x, d.player) != nil; r.places[x].Match == place.Match {
			chosen = x
		}
	}
	if chosen == nil {
		chosen = r.newMatch("quickplay", modelMatch{size: puppetGame().Seats, quickplay: true}, place)
	}
	r.want("quickplay leads back to a seat", r.model.seatOf(chosen, d.player) != nil, seated)
	r.want("refusal of the match that quickplay chose", r.model.admits(chosen, d.player, false), "")
	r.enter(d, oldPlace{place, chosen, r.model.known(d.player)})
	return true
}

func (r *playersRun) room(d *playersTab, _ int) bool {
	if len(r.model.matches) >= maxModelMatches {
		return false
	}
	if place, ok := r.askPlace(d, nil, "POST /v1/rooms", map[string]int{"seats": modelRoomSeats}); ok {
		r.enter(d, oldPlace{place, r.newMatch("room", modelMatch{size: modelRoomSeats, room: true}, place),
			r.model.known(d.player)})
	}
	return true
}

// join asks for a place in one of the latest matches, by its code if it has one.
func (r *playersRun) join(d *playersTab, n int) bool {
	all := r.model.matches
	if len(all) == 0 {
		return false
	}
	x := all[len(all)-1-n%len(all)]
	in := map[string]string{"match_id": r.places[x].Match}
	if code := r.places[x].Code; code != "" {
		in = map[string]string{"code": code}
	}
	if place, ok := r.askPlace(d, x, "POST /v1/join", in); ok {
		r.enter(d, oldPlace{place, x, r.model.known(d.player)})
	}
	return true
}

// backend gives a tab a token for the backend's match: with an id of the backend's choice, or for odd n with its own.
func (r *playersRun) backend(d *playersTab, n int) bool {
	i := slices.IndexFunc(r.model.matches, func(x *modelMatch) bool { return x.backend })
	if i < 0 {
		var made client.Place
		r.operate("POST /v1/matches", struct{}{}, &made)
		i = len(r.model.matches)
		r.newMatch("backend", modelMatch{size: puppetGame().Seats, backend: true}, made)
	}
	x, p := r.model.matches[i], r.member
	if n%2 == 1 {
		p = r.model.known(d.player)
	}
	var got struct{ Tokens map[string]string }
	in := map[string]any{"players": []any{map[string]string{"id": r.ids[p], "name": realName + p.name}}}
	r.operate("POST /v1/matches/"+r.places[x].Match+"/tokens", in, &got)
	place := client.Place{Match: r.places[x].Match, Token: got.Tokens[r.ids[p]]}
	if r.enter(d, oldPlace{place, x, p}); p.chosen {
		r.memberToken, r.memberSince = place.Token, time.Now()
	}
	return true
}

// reconnect uses a match token from earlier, without asking the player API.
func (r *playersRun) reconnect(d *playersTab, n int) bool {
	if len(d.old) == 0 || time.Since(r.Began) > tokenLife {
		return false
	}
	r.enter(d, d.old[n%len(d.old)])
	return true
}

func (r *playersRun) leave(d *playersTab, _ int) bool {
	if d.seat == nil {
		return false
	}
	d.conn.client.Leave()
	<-d.conn.done
	d.seat.leave()
	return true
}

func (r *playersRun) say(d *playersTab, command string) {
	if _, ok := d.conn.say(command); !ok {
		r.failf("%s gets no answer to %q", d.name, command)
	}
}

func (r *playersRun) score(d *playersTab, n int) bool {
	if d.seat == nil {
		return false
	}
	r.say(d, fmt.Sprint("score ", n+1))
	d.seat.points += n + 1
	return true
}

// save checks that a save is never lost without an error, and never replaces a newer one.
func (r *playersRun) save(d *playersTab, _ int) bool {
	s := d.seat
	if s == nil {
		return false
	}
	r.saves++
	s.save = fmt.Sprint("level", r.saves)
	mayStore, mayReject := r.model.mayStore(s)
	before := r.rejectedSaves()
	r.say(d, "save "+s.save)
	if !mayReject && s.player.owner().holder == s { // the usual case leaves the next step a save that is on its way
		s.store(time.Now())
		return true
	}
	time.Sleep(saveDelay)
	switch stored := string(r.stored(s.player).Saves["puppet"]) == s.save; {
	case stored && !mayStore:
		r.failf("a save from %s has replaced a newer or deleted one", s.match.name)
	case stored:
		s.store(time.Time{})
	case !mayReject:
		r.failf("a save from %s is not stored", s.match.name)
	case r.rejectedSaves() == before:
		r.failf("a save from %s is lost without an error", s.match.name)
	case mayStore:
		s.player.owner().deferred = s
	}
	return true
}

// updateSave checks that a route changes the newest save, unless it is told of a match in which the player has a seat.
func (r *playersRun) updateSave(d *playersTab, n int) bool {
	r.saves++
	p, nodes, save, seen := d.anyID(n).owner(), r.Alive(), fmt.Sprint("bought", r.saves, r.padding), ""
	r.want("Introduce", nodes[0].Introduce(r.ctx, r.ids[d.anyID(n)]), nil)
	err := nodes[n%len(nodes)].UpdateSave(r.ctx, r.ids[d.anyID(n)], "puppet", func(old []byte) ([]byte, error) {
		seen = string(old)
		return []byte(save), nil
	})
	if held, ok := errors.AsType[*cluster.SaveHeldError](err); ok {
		r.want("the player has a seat in "+held.Match, slices.ContainsFunc(r.model.seats(), func(s *modelSeat) bool {
			return !s.left && s.player.person() == p.person() && r.places[s.match].Match == held.Match
		}), true)
		return true
	}
	if errors.Is(err, cluster.ErrNoSave) && p.deleted && !p.seated && p.save == "" {
		return true
	}
	r.want("UpdateSave", err, nil)
	for _, s := range r.model.seats() {
		if mayStore, _ := r.model.mayStore(s); mayStore && !s.left && s.player.owner() == p {
			r.failf("a route has taken the save from %s", s.match.name)
		}
	}
	if s := p.deferredSeat(); s != nil {
		s.store(time.Time{})
	}
	r.want("the save that a route sees", seen, p.save)
	p.save, p.savedAt, p.holder, p.deferred = save, time.Time{}, nil, nil
	return true
}

// settleDeferred accepts a deferred save once it is stored, and wants that if the player has no other seat.
func (r *playersRun) settleDeferred() {
	for _, p := range r.model.players {
		s := p.deferredSeat()
		if s == nil {
			continue
		}
		stored := func() bool { return string(r.stored(p).Saves["puppet"]) == s.save }
		other := func(o *modelSeat) bool { return o != s && !o.left && o.player.owner() == p }
		if !slices.ContainsFunc(r.model.seats(), other) && !r.Eventually(saveDelay, stored) {
			r.failf("a save from %s is not stored after the player has left all other matches", s.match.name)
		}
		if time.Sleep(saveDelay); stored() {
			s.store(time.Time{})
		}
	}
}

// stored returns a player's progress as the backend sees it.
func (r *playersRun) stored(p *modelPlayer) (got client.Profile) {
	r.operate("GET /v1/players/"+r.ids[p.owner()], nil, &got)
	return got
}

// round ends a round. The model does not compute ratings, but limits whose may change and in which direction.
func (r *playersRun) round(d *playersTab, _ int) bool {
	if d.seat == nil {
		return false
	}
	x := d.seat.match
	r.say(d, "round")
	ended := time.Now()
	time.Sleep(2 * time.Second)
	decided := slices.ContainsFunc(x.seats, func(s *modelSeat) bool { return !x.quit(s.player) })
	for _, p := range r.model.players {
		if x.queue == "" || !x.counts(p) {
			continue
		}
		before := cmp.Or(p.ratings[x.queue], 1000)
		now, rated := r.stored(p).Ratings[x.queue]
		// A leaver loses, or at best keeps their rating if they are ahead of another leaver.
		alsoLeft := func(s *modelSeat) bool { return s.left && s.player.person() != p.person() }
		fair := rated && (now < before || now == before && slices.ContainsFunc(x.seats, alsoLeft))
		if decided && x.deserted(p) && !fair {
			r.failf("%s has left %s, and is rated %.0f after %.0f", p.name, x.name, now, before)
		}
		if x.declined(p) && rated && now != before {
			r.failf("%s has declined a round of %s, and is rated %.0f after %.0f", p.name, x.name, now, before)
		}
		if rated {
			p.ratings = maps.Collect(maps.All(p.ratings))
			p.ratings[x.queue] = now
		}
	}
	x.endRound()
	x.attendNextRound(ended)
	return true
}

func (r *playersRun) queue(d *playersTab, n int) bool { return r.enqueue(2+n%2, "", d) }

// party queues the two players in a room for a match of three.
func (r *playersRun) party(d *playersTab, _ int) bool {
	if d.seat == nil || !d.seat.match.room {
		return false
	}
	for _, o := range r.tabs {
		if o.seat != nil && o.seat.match == d.seat.match && o.player.person() != d.player.person() &&
			o.player.has(o.seat.player) && d.player.has(d.seat.player) {
			return r.enqueue(3, r.places[d.seat.match].Code, d, o)
		}
	}
	return false
}

// enqueue never lets more players wait than a match has, so that the matchmaker has no choice.
func (r *playersRun) enqueue(size int, code string, party ...*playersTab) bool {
	others := slices.DeleteFunc(r.model.waiting(size), func(p *modelPlayer) bool {
		return slices.ContainsFunc(party, func(d *playersTab) bool { return d.player.owner() == p.owner() })
	})
	if len(r.model.matches) >= maxModelMatches || len(others)+len(party) > size {
		return false
	}
	in := map[string]string{"queue": modelQueues[size], "party": code}
	var devices []*modelDevice
	tickets := map[*playersTab]string{}
	for try := 0; len(tickets) < len(party); try++ {
		for _, d := range party {
			var got struct {
				ID string `json:"ticket_id"`
			}
			if tickets[d] != "" {
				continue
			}
			refusal := r.model.ask(d.player)
			if r.want("POST /v1/queue", r.ask(d, "POST /v1/queue", in, &got), refusal); refusal != "" {
				return true
			}
			if got.ID != "" {
				tickets[d], devices = got.ID, append(devices, d.modelDevice)
				r.startPoll(d, got.ID)
			}
		}
		r.want("the party gathers in time", try < 5, true)
		time.Sleep(time.Second)
	}
	r.model.enqueue(size, devices...)
	return true
}

// takeSeats leads the players to their match if a queue has enough of them.
func (r *playersRun) takeSeats(size int) (found bool) {
	matched := r.model.matchUp(size)
	var x *modelMatch
	for _, d := range r.tabs {
		if !slices.Contains(matched, d.modelDevice) {
			continue
		}
		r.Eventually(20*time.Second, func() bool { return d.poll.end.Load() != nil })
		end := d.poll.end.Load()
		if d.stopPoll(); end == nil || end.Place == nil {
			r.failf("%s is not matched: its ticket is %+v", d.name, end)
		}
		if x == nil {
			x = r.newMatch(modelQueues[size], modelMatch{queue: modelQueues[size], size: size}, *end.Place)
			x.attendance = map[*modelPlayer]*modelAttendance{}
		}
		r.want("match of "+d.name, end.Place.Match, r.places[x].Match)
		at := oldPlace{*end.Place, x, r.ownID(d, end.Place.Player)}
		seat, bound := r.moveTo(d, at)
		for ; bound != nil; seat, bound = r.moveTo(d, at) { // so that no match lacks a player at its start
			r.kickFrom(bound.match, bound.player)
			time.Sleep(time.Second)
		}
		p := r.ownID(d, seat.ID) // the ticket and the last poll may be from before a sign-in
		x.attendance[p] = &modelAttendance{}
		r.seat(d, x, p)
		d.old = append(d.old, at)
	}
	return x != nil
}

// ownID wants one of the ids of a tab's player.
func (r *playersRun) ownID(d *playersTab, id string) *modelPlayer {
	i := slices.IndexFunc(r.model.players, func(p *modelPlayer) bool { return r.ids[p] == id && d.player.has(p) })
	if i < 0 {
		r.failf("%s is taken for %s", d.player.name, id)
	}
	return r.model.players[i]
}

func (r *playersRun) cancel(d *playersTab, _ int) bool {
	t := d.ticket
	if t == nil {
		return false
	}
	r.want("cancel", r.ask(d, "DELETE /v1/queue/"+d.poll.id, nil, nil), "")
	r.model.cancel(t)
	return true
}

// anyID returns the player of a tab, or for odd n the guest that they were.
func (d *playersTab) anyID(n int) *modelPlayer {
	if n%2 == 1 && d.guest != nil {
		return d.guest
	}
	return d.player
}

func (r *playersRun) kick(d *playersTab, _ int) bool {
	if d.seat == nil || !d.player.has(d.seat.player) {
		return false
	}
	r.kickFrom(d.seat.match, d.player)
	return true
}

func (r *playersRun) kickFrom(x *modelMatch, p *modelPlayer) {
	r.operate("POST /v1/matches/"+r.places[x].Match+"/kick", map[string]string{"player": r.ids[p]}, nil)
	r.model.kick(x, p)
}

func (r *playersRun) ban(d *playersTab, n int) bool {
	r.operate("POST /v1/players/"+r.ids[d.anyID(n)]+"/ban", struct{}{}, nil)
	r.model.ban(d.anyID(n))
	return true
}

func (r *playersRun) unban(d *playersTab, n int) bool {
	p := d.anyID(n)
	if !p.person().banned {
		return false
	}
	r.operate("DELETE /v1/players/"+r.ids[p]+"/ban", nil, nil)
	p.person().banned = false
	return true
}

// delete is the player's own request for n = 0, and otherwise the backend's.
func (r *playersRun) delete(d *playersTab, n int) bool {
	if n == 0 && d.player.merged {
		r.want("delete", r.ask(d, "DELETE /v1/me", nil, nil), "account-required")
		return true
	} else if n == 0 {
		r.want("delete", r.ask(d, "DELETE /v1/me", nil, nil), "")
	} else {
		r.operate("DELETE /v1/players/"+r.ids[d.anyID(n)], nil, nil)
	}
	r.model.delete(d.anyID(n))
	return true
}

// restart stops a node, or for odd n kills it, and starts another on its data folder.
func (r *playersRun) restart(d *playersTab, n int) bool {
	if len(r.model.waiting(2)) == 2 || len(r.model.waiting(3)) == 3 { // a busy player would be free for a moment
		return false
	}
	for _, x := range r.model.matches {
		x.interrupt()
	}
	nodes := r.Alive()
	node := nodes[slices.Index(r.tabs, d)%len(nodes)]
	var data []string
	if n%2 == 0 {
		data = r.ShutDown(0, node)
	} else {
		data = r.Crash(node)
	}
	time.Sleep(time.Second)
	r.Boot(data[0])
	r.awaitNodes()
	time.Sleep(saveDelay) // players have 10 s to return
	return true
}

func (r *playersRun) wait(_ *playersTab, n int) bool {
	time.Sleep(time.Duration(n+1) * saveDelay)
	return true
}
