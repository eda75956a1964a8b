package playerapi

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/game/loop"
)

// A party is the connected players of a room. Each asks for the queue with a request of their own, which passes
// OnAuth, and repeats it until all have asked. The room's owner keeps that list in memory only: after a failover, the
// repeats restore it. Whoever asks again once the party has its ticket, as after a reload, gets that from the lobby.

// readyLife is how long a player counts as ready after a request.
const readyLife = 5 * time.Second

type askParty struct {
	Match   string  `json:"match"`
	Queue   string  `json:"queue"` // "": the player is no longer ready
	Entrant entrant `json:"entrant"`

	seat string // the id by which the room knows the entrant; set by its owner
}

type gotParty struct {
	Ticket   string   `json:"ticket,omitempty"`
	Missing  []string `json:"missing,omitempty"` // names of those who are not ready
	Stranger bool     `json:"stranger,omitempty"`
	Refused  string   `json:"refused,omitempty"` // why the party got no ticket
}

// gather tells the owner of a room that a player is ready.
func (a *API) gather(r *http.Request, code string, in askParty) (out ticket, err error) {
	if in.Match, err = a.findRoom(r, code); err != nil {
		return out, err
	}
	got, err := routing.CallOwner(r.Context(), a.router, in.Match, partyMethod, in)
	switch {
	case err != nil:
		return out, err
	case got.Stranger:
		return out, httpapi.NewProblem(http.StatusForbidden, "forbidden",
			"only players in a room can queue as its party")
	case got.Refused != "":
		return out, httpapi.Invalid("%s", got.Refused)
	case got.Ticket != "":
		return waiting(got.Ticket), nil
	case len(got.Missing) == 0:
		return gathering("the party is ready"), nil
	}
	return gathering("waiting for " + strings.Join(got.Missing, ", ") + " to get ready"), nil
}

type partyPath struct {
	Code string `path:"code"`
}

func (a *API) leaveParty(r *http.Request, path partyPath) (none, error) {
	g, err := a.known(r, "")
	if err == nil {
		var in askParty
		in.Entrant.Member.ID = g.ID
		_, err = a.gather(r, path.Code, in)
	}
	return none{}, err
}

func (a *API) handleParty(ctx context.Context, _ string, in askParty) (gotParty, error) {
	m, err := a.host.Find(in.Match)
	if err != nil {
		return gotParty{}, err
	}
	if m.Moved() {
		return gotParty{}, vocab.ErrMoved
	}
	seatID := func(player string) string { // also that of a guest who has signed in, and kept their own progress
		present := m.Info().Present
		if k := a.cfg.Players.Index(present, player); k >= 0 {
			return present[k]
		}
		return m.SeatID(player)
	}
	in.seat = seatID(in.Entrant.Member.ID)
	if in.Queue == "" {
		if id := a.parties.leave(in); id != "" {
			return gotParty{}, a.cfg.Lobby.Remove(ctx, id)
		}
		return gotParty{}, nil
	}
	i := m.Info()
	if id := a.liveTicket(ctx, in, i.Roster, seatID); id != "" {
		a.parties.leave(in)
		return gotParty{Ticket: id}, nil
	}
	if pending, _ := m.Reservations(i); host.Reserved(pending, in.seat) { // the roster follows their welcome
		return gotParty{Missing: []string{in.Entrant.Member.Name}}, nil
	}
	got, complete := a.parties.ready(in, i.Roster)
	if complete == nil {
		return got, nil
	}
	// The others depend on this request, so it must not end with its caller.
	a.peers.Go(func() {
		ctx, cancel := a.peers.Within(readyLife)
		defer cancel()
		entrants := make([]entrant, len(complete))
		for i, x := range complete {
			entrants[i] = x.entrant
		}
		var result *gotParty
		if id, err := a.addTicket(ctx, in.Queue, in.Match, entrants); err == nil {
			result = &gotParty{Ticket: id}
		} else if errors.Is(err, vocab.ErrInvalid) {
			result = &gotParty{Refused: err.Error()}
		}
		a.parties.finish(complete, result)
	})
	return got, nil
}

// liveTicket returns the ticket in which a player already waits as they ask to, or "". If the room has other players by
// now, or somebody asks for something else, they first get some time to gather anew. seatID is that of the room.
func (a *API) liveTicket(ctx context.Context, in askParty, roster []loop.Participant,
	seatID func(string) string) string {
	ctx, cancel := context.WithTimeout(ctx, time.Second) // the next request tries again
	defer cancel()
	t, err := a.cfg.Lobby.WaitingIn(ctx, a.cfg.Players.IDs(in.Entrant.Member.ID))
	if err != nil || t.Ended != 0 || t.Queue != in.Queue || t.PartyRoom != in.Match {
		return ""
	}
	if i := a.member(t, in.Entrant.Member.ID); i < 0 || !in.Entrant.repeats(t.Members[i]) {
		return ""
	}
	gone, same := map[string]bool{}, true
	for _, player := range t.Players() {
		gone[seatID(player)] = true
	}
	for _, x := range roster {
		_, asks := a.parties.gathering(in.Match, x.ID)
		same = same && (gone[x.ID] || !belongs(x)) && (!asks || x.ID == in.seat)
		delete(gone, x.ID)
	}
	if waited, _ := a.parties.gathering(in.Match, in.seat); same && len(gone) == 0 || waited > readyLife {
		return t.ID
	}
	return ""
}

// belongs reports whether a party waits for a participant of its room.
func belongs(x loop.Participant) bool { return x.Online && !x.Spectator && !x.Bot }

// readyPlayer is a member of a party who has asked for a queue.
type readyPlayer struct {
	queue   string    // static
	entrant entrant   // static
	since   time.Time // static
	seen    time.Time
	adding  bool      // the ticket is being created
	result  *gotParty // that the player has not fetched yet
}

// parties are the ready players of this node's rooms. The zero value is ready.
type parties struct {
	mu      sync.Mutex                 // guards the following, and their entries
	players map[[2]string]*readyPlayer // by match and player
	swept   time.Time
}

// ready notes a request. If it completes the party, the caller must create the ticket and call finish.
func (p *parties) ready(in askParty, roster []loop.Participant) (got gotParty, complete []*readyPlayer) {
	id := in.seat
	if !slices.ContainsFunc(roster, func(x loop.Participant) bool { return x.ID == id && !x.Spectator }) {
		return gotParty{Stranger: true}, nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.players == nil {
		p.players = map[[2]string]*readyPlayer{}
	}
	if time.Since(p.swept) > readyLife {
		maps.DeleteFunc(p.players, func(_ [2]string, x *readyPlayer) bool {
			return time.Since(x.seen) > lobby.AbandonAfter
		})
		p.swept = time.Now()
	}
	own := p.players[[2]string{in.Match, id}]
	if own == nil || own.queue != in.Queue || !in.Entrant.repeats(own.entrant.Member) ||
		time.Since(own.seen) > lobby.AbandonAfter {
		own = &readyPlayer{queue: in.Queue, entrant: in.Entrant, since: time.Now()}
		p.players[[2]string{in.Match, id}] = own
	}
	if own.seen = time.Now(); own.result != nil {
		delete(p.players, [2]string{in.Match, id})
		return *own.result, nil
	}
	if own.adding {
		return got, nil
	}
	for _, member := range roster {
		switch x := p.players[[2]string{in.Match, member.ID}]; {
		case x != nil && x.queue == in.Queue && time.Since(x.seen) <= readyLife && !x.adding && x.result == nil:
			complete = append(complete, x)
		case belongs(member):
			got.Missing = append(got.Missing, member.Name)
		}
	}
	if len(got.Missing) > 0 {
		return gotParty{Missing: got.Missing[:min(len(got.Missing), 8)]}, nil
	}
	for _, x := range complete {
		x.adding = true
	}
	return got, complete
}

// gathering reports whether a player waits for the others to get ready, and for how long they have.
func (p *parties) gathering(match, seat string) (waited time.Duration, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	x := p.players[[2]string{match, seat}]
	if x == nil || x.adding || x.result != nil || time.Since(x.seen) > readyLife {
		return 0, false
	}
	return x.seen.Sub(x.since), true
}

// finish keeps a result for each player to fetch. Without one, the next request tries again.
func (p *parties) finish(players []*readyPlayer, result *gotParty) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, x := range players {
		x.adding, x.result = false, result
	}
}

// leave forgets a player, and returns the ticket that they have not heard of, if any.
func (p *parties) leave(in askParty) (ticket string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	key := [2]string{in.Match, in.seat}
	if x := p.players[key]; x != nil && x.result != nil {
		ticket = x.result.Ticket
	}
	delete(p.players, key)
	return ticket
}
