package controller

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
)

const (
	openFresh = 250 * time.Millisecond // how old the reports of open matches may be
	openTime  = 250 * time.Millisecond // for a node to report
	openKeep  = 2 * time.Second        // a match that is missing from the reports is still tried for so long
	holdTime  = 500 * time.Millisecond // for a match's node to confirm a seat
)

// A refresh fetches up to maxReported matches with room of each game, and at least minReported from each node that is
// asked. If more players than that come before the next one, they start new matches.
const (
	maxReported = 4096
	minReported = 16
)

// usedAtOnce is the maximum number of used reservations in one entry of the log.
const usedAtOnce = 500

// quickplay is a term's part in finding seats.
type quickplay struct {
	mu       sync.Mutex // guards the following
	seats    *lobby.Seats
	surveys  map[string]*survey   // by region
	creating map[string]*creation // by match
	used     []lobby.Reservation  // not yet committed; emptied every second
}

// survey is when a region's open matches were last fetched. Regions do not wait for each other.
type survey struct {
	running chan struct{} // room for one: full during a refresh; guards ended
	ended   time.Time
}

// creation is an open match that is being created.
type creation struct {
	done chan struct{} // closed when err is set
	err  error
}

// SeatRequest asks for a seat in an open match.
type SeatRequest struct {
	Game   string `json:"game"`
	Seats  int    `json:"seats"` // of a match of this game, in case one has to be created
	Player string `json:"player"`

	Existing bool `json:"existing,omitempty"` // no match may be created

	Visitor *host.Visitor `json:"visitor,omitempty"` // if the game has a door or options

	// Settings are those of a match that has to be created, and SettingsKey their key; see loop.ChooseSettings.
	Settings    []byte `json:"settings,omitempty"`
	SettingsKey string `json:"settings_key,omitempty"`

	Regions []string `json:"regions,omitempty"` // in the order to try; default: by their distance from the caller

	Turn *lobby.Access `json:"turn,omitempty"` // if it is the player's turn in line
}

func (in *SeatRequest) pool(region string) lobby.Pool {
	return lobby.Pool{Game: in.Game, Region: region, Settings: in.SettingsKey}
}

// SeatNeed returns what a player of quickplay waits in line for.
func SeatNeed(game string, regions []string) lobby.Need {
	need := lobby.NewNeed("quickplay", game, regions)
	need.Fills = true
	return need
}

// holdRequest asks a match's node for a seat.
type holdRequest struct {
	lobby.Reservation
	Visitor *host.Visitor `json:"visitor,omitempty"`
	Confirm bool          `json:"confirm,omitempty"` // answer once the match would keep the seat in a failover
}

// Seat reserves a seat for a player in the fullest open match that takes them, and creates a match with so many seats
// if there is none. It does so in the first of some regions where that is possible. A player who asks again gets the
// same seat. Errors are the peers.ErrRefused of a door, those of creating a match, and vocab.ErrFull if none may be
// created or others wait in line.
func (c *Controller) Seat(ctx context.Context, in SeatRequest) (match string, err error) {
	return ask(ctx, c, seatMethod, in)
}

func (t *term) seat(ctx context.Context, from string, in SeatRequest) (string, error) {
	regions := t.usable(in.Regions, t.c.peers.RegionOf(from))
	if in.Turn == nil {
		in.Turn = new(t.c.Access(SeatNeed(in.Game, regions)))
	}
	var first error
	for _, region := range regions {
		here, behind := in, !slices.Contains(in.Turn.Create, region)
		here.Existing = in.Existing || behind
		match, err := "", Behind(region)
		if avoid, may := t.mayFill(region, in); may {
			match, err = t.seatIn(ctx, region, here, avoid)
		}
		if behind && !in.Existing && errors.Is(err, peers.ErrRefused) { // a new match may take them
			err = unwelcome(Behind(region))
		}
		if !lacksCapacity(err) || in.Existing { // whoever may start no match has not found the region full
			return match, err
		}
		if behind && !errors.Is(err, peers.ErrUnwelcome) {
			err = Behind(region)
		}
		first = cmp.Or(first, err)
	}
	return "", first
}

func unwelcome(full error) error { return explained{full, errors.Join(full, peers.ErrUnwelcome)} }

// mayFill reports whether a player may take a free seat in a region, and in which matches not. One who has a
// reservation there need not wait.
func (t *term) mayFill(region string, in SeatRequest) (avoid []string, may bool) {
	drain := slices.Contains(in.Turn.Drain, region)
	if drain {
		t.refresh(region)
	}
	q := &t.quickplay
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.seats.HeldIn(t.now().UnixNano(), in.Player, in.pool(region)) != "" {
		return nil, true
	}
	if drain {
		avoid = []string{q.seats.Drain(in.Game, region)}
	}
	return avoid, slices.Contains(in.Turn.Fill, region)
}

// usable returns those of some regions that have a node, or else all by their distance from home. In a cluster without
// regions, that is only "".
func (t *term) usable(wanted []string, home string) []string {
	all := t.c.peers.Near(home)
	wanted = slices.DeleteFunc(wanted, func(region string) bool { return !slices.Contains(all, region) })
	switch {
	case len(wanted) > 0:
		return wanted
	case all != nil:
		return all
	}
	return []string{""}
}

// lacksCapacity reports whether a region has failed to create a match that another one may take.
func lacksCapacity(err error) bool {
	return errors.Is(err, vocab.ErrFull) || errors.Is(err, vocab.ErrDraining) || errors.Is(err, vocab.ErrRegion) ||
		errors.Is(err, vocab.ErrUnreachable)
}

func (t *term) seatIn(ctx context.Context, region string, in SeatRequest, avoid []string) (match string, err error) {
	t.refresh(region)
	q := &t.quickplay
	var refusal error          // of the last door
	full := map[string]error{} // nodes without room for a player, whose other matches need not be asked
	personal := false          // a match has refused only this player
	defer func() {
		if !errors.Is(err, vocab.ErrFull) {
			return
		}
		q.mu.Lock()
		defer q.mu.Unlock()
		if personal || q.seats.VacantBeside(in.pool(region)) { // then those behind in the line may find a seat
			err = unwelcome(err)
		}
	}()
	for ctx.Err() == nil && t.ctx.Err() == nil {
		r, made, err := t.pick(ctx, region, in, avoid)
		if err != nil {
			return "", cmp.Or(refusal, apiError(err))
		}
		if made != nil {
			select {
			case <-made.done:
				err = made.err
			case <-ctx.Done(): // the seat stays reserved for the next attempt
				return "", notNow("timed out creating the match")
			}
		}
		created := err == nil
		if created {
			rec, _ := t.c.router.Record(r.Match)
			if err = full[rec.Owner]; err == nil || made != nil {
				err = t.c.hold(ctx, holdRequest{Reservation: r, Visitor: in.Visitor})
			}
			if errors.Is(err, vocab.ErrFull) {
				full[rec.Owner] = err
			}
		}
		if err == nil {
			_, err = t.commit(lobby.Command{Reserve: &r})
			return r.Match, err
		}
		refused := errors.Is(err, peers.ErrRefused)
		q.mu.Lock()
		q.seats.Release(r.Game, r.Player, r.Match)
		if refused || errors.Is(err, vocab.ErrClosed) {
			personal = true
		} else {
			q.seats.Close(r.Match)
		}
		empty := q.seats.Empty(r.Match)
		q.mu.Unlock()
		if !created || refused && (empty || made != nil) { // a new match would refuse them too
			return "", err
		}
		if refused {
			refusal = err
		}
		if made != nil && errors.Is(err, vocab.ErrFull) {
			return "", err
		}
		if made != nil && len(avoid) > 0 { // do not create one match after the other
			break
		}
		avoid = append(avoid, r.Match)
	}
	return "", cmp.Or[error](refusal, notNow("no open match has confirmed a seat"))
}

// pick reserves a seat in this term's books. made is not nil while the match is being created.
func (t *term) pick(ctx context.Context, region string, in SeatRequest, avoid []string) (
	r lobby.Reservation, made *creation, err error) {
	q, fresh := &t.quickplay, peers.NewID("m")
	if in.SettingsKey != "" && !in.Existing {
		fresh = t.c.router.NewRoomID(ctx)
	}
	q.mu.Lock()
	r = lobby.Reservation{Game: in.Game, Player: in.Player, Match: fresh, At: t.now().UnixNano()}
	if in.Existing {
		r.Match = ""
	}
	if slices.Contains(in.Turn.Fill, region) {
		r, err = q.seats.Reserve(r, in.pool(region), in.Seats, avoid)
	} else if r.Match = q.seats.HeldIn(r.At, in.Player, in.pool(region)); r.Match == "" { // no other passes the line
		err = lobby.ErrNoSeat
	}
	if err == nil && r.Match == fresh {
		q.creating[fresh] = &creation{done: make(chan struct{})}
	}
	made = q.creating[r.Match]
	q.mu.Unlock()
	if err == nil && r.Match == fresh {
		t.c.peers.Go(func() { t.createOpen(&in, region, fresh, made) })
	}
	return r, made, err
}

func (t *term) createOpen(in *SeatRequest, region, match string, made *creation) {
	ctx, cancel := context.WithTimeout(t.ctx, createTime)
	defer cancel()
	spec := vocab.MatchSpec{Game: in.Game, Region: region, Labels: map[string]string{host.OpenLabel: "true"}}
	if in.SettingsKey != "" {
		spec.Settings = in.Settings
		spec.Labels[host.SettingsLabel], spec.Labels[host.RoomLabel] = in.SettingsKey, "private"
	}
	_, made.err = t.c.failover.Create(ctx, failover.Order{Match: match, Spec: spec})
	if made.err != nil && t.ctx.Err() != nil {
		made.err = errNotLeader
	}
	q := &t.quickplay
	q.mu.Lock()
	defer q.mu.Unlock()
	if delete(q.creating, match); made.err != nil {
		q.seats.Close(match)
	}
	close(made.done)
}

// hold has a match's node confirm and keep a seat. vocab.ErrClosed means that the match does not take this player.
func (c *Controller) hold(ctx context.Context, r holdRequest) error {
	limit := holdTime
	if r.Visitor != nil {
		limit += time.Second // the door answers in the next tick
	}
	var last error
	err := routing.Follow(ctx, c.router, r.Match, func(ctx context.Context, owner string) error {
		if c.peers.Status(owner) != peers.Alive {
			return vocab.ErrUnreachable
		}
		prompt, cancel := c.peers.WithLimit(ctx, limit, owner)
		defer cancel()
		_, last = peers.Call(prompt, c.peers, owner, holdMethod, r)
		if last == nil { // a call of its own, because a tick may take longer than a silent node is waited for
			confirm := holdRequest{Reservation: r.Reservation, Confirm: true}
			_, last = peers.Call(ctx, c.peers, owner, holdMethod, confirm)
		}
		if errors.Is(last, vocab.ErrUnreachable) {
			c.peers.Suspect(owner) // a busy node is asked again, a silent one is not
			return vocab.ErrMoved
		}
		return last
	})
	if errors.Is(err, vocab.ErrMoved) {
		return last
	}
	return err
}

// refresh asks a region's nodes that have vacancies or reservations for their open matches, unless that was done just
// now. It also tells them their pending reservations, which a node that has taken a match over does not know.
func (t *term) refresh(region string) {
	q := &t.quickplay
	q.mu.Lock()
	if q.surveys[region] == nil {
		q.surveys[region] = &survey{running: make(chan struct{}, 1)}
	}
	last := q.surveys[region]
	q.mu.Unlock()
	last.running <- struct{}{} // for at most holdTime and some round trips
	defer func() { <-last.running }()
	if time.Since(last.ended) < openFresh {
		return
	}
	now := t.now().UnixNano()
	q.mu.Lock()
	pending := q.seats.Pending(now)
	q.mu.Unlock()
	limit := openTime
	if last.ended.IsZero() {
		limit = holdTime // nothing is known yet
	}
	requests := t.openRequests(pending)
	maps.DeleteFunc(requests, func(node string, _ lobby.Pending) bool { return t.c.peers.RegionOf(node) != region })
	nodes := slices.Sorted(maps.Keys(requests))
	ctx, cancel := t.c.peers.WithLimit(t.ctx, limit, nodes...)
	defer cancel()
	ask := func(ctx context.Context, node string) ([]lobby.OpenMatch, error) {
		in := openRequest{Pending: requests[node], Most: max(minReported, maxReported/len(requests))}
		return peers.Call(ctx, t.c.peers, node, openMethod, in)
	}
	answers, _ := peers.AskEach(ctx, t.c.peers, nodes, ask)
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, list := range answers {
		for i := range list {
			list[i].Region = region
		}
		q.used = append(q.used, q.seats.Report(now, list)...)
	}
	q.seats.Prune(now - int64(openKeep))
	last.ended = time.Now() // from the last answer on, or every player would wait for a node that does not answer
}

// openRequests returns the nodes that a refresh asks, each with its part of the pending reservations.
func (t *term) openRequests(pending lobby.Pending) map[string]lobby.Pending {
	byNode := map[string]lobby.Pending{}
	for node := range t.c.locator.Locate(t.ctx, []string{vacancyKey}) {
		byNode[node] = lobby.Pending{}
	}
	for match, players := range pending {
		r, ok := t.c.router.Record(match)
		if !ok || !r.Live() || t.c.peers.Status(r.Owner) >= peers.Dead { // it is being created, or taken over
			continue
		}
		if byNode[r.Owner] == nil {
			byNode[r.Owner] = lobby.Pending{}
		}
		byNode[r.Owner][match] = players
	}
	return byNode
}

// renewReservations refreshes while players are on their way, so that their matches stay alive on whichever node.
// It commits which reservations were used: the next leader could not tell that of a player who has left again.
func (t *term) renewReservations() {
	q := &t.quickplay
	q.mu.Lock()
	pending := len(q.seats.Pending(t.now().UnixNano())) > 0
	q.mu.Unlock()
	if pending {
		var all sync.WaitGroup
		for _, region := range t.usable(nil, "") {
			all.Go(func() { t.refresh(region) })
		}
		all.Wait()
	}
	q.mu.Lock()
	used := q.used
	q.used = nil
	q.mu.Unlock()
	for batch := range slices.Chunk(used, usedAtOnce) {
		_, _ = t.commit(lobby.Command{Used: batch}) // it fails when the term is over; then they expire
	}
}
