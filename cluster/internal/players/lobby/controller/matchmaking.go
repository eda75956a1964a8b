package controller

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/locator"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

// Labels of matches that were created from tickets.
const (
	QueueLabel  = "queue"
	LayoutLabel = "layout"     // sizes of the teams: 8,8
	skillLabel  = "skill"      // mean of those for whom it was created
	equalLabel  = "attributes" // those in which all agree, JSON
)

const (
	createTime = 15 * time.Second // to create one match
	unusedFor  = 10 * time.Second // after an election, matches are looked for that the last leader left behind
	perCommand = 1000             // tickets that one command expires, or one call asks about
)

// The number of matches that are created at a time. Each asks place.Width nodes, and a link takes 128 calls at once.
const (
	minCreating     = 32
	creatingPerNode = 8
	maxCreating     = 1024
)

// resizeSlots lets that number follow the size of the cluster.
func (t *term) resizeSlots() {
	want := min(max(creatingPerNode*t.c.peers.View().Alive(), minCreating), maxCreating)
	for ; t.tokens < want; t.tokens++ {
		t.slots <- struct{}{}
	}
	for ; t.tokens > want; t.tokens-- {
		select {
		case <-t.slots:
		default:
			return // the rest is in use
		}
	}
}

// cycle runs the matchmaker on the queues that are due, and starts what it proposes.
func (t *term) cycle() {
	t.resizeSlots()
	var due []string
	var fresh []*lobby.Ticket
	t.match(func(m *lobby.Matcher) { due, fresh = m.Due(t.now()), m.Unreviewed() })
	t.review(fresh)
	if len(due) > 0 {
		regions := t.c.regions()
		t.match(func(m *lobby.Matcher) { m.SetRegions(regions) })
	}
	var proposals []lobby.Proposal
	for _, queue := range due { // one at a time, so that requests get at the matcher in between
		began := time.Now()
		t.match(func(m *lobby.Matcher) { proposals = append(proposals, m.Cycle(t.now(), queue)...) })
		took := time.Since(began)
		t.c.count(func(k *vocab.TicketCounters) {
			k.Cycles, k.CycleTime, k.LongestCycle = k.Cycles+1, k.CycleTime+took, max(k.LongestCycle, took)
		})
	}
	if len(proposals) > 0 {
		t.c.peers.Go(func() { t.start(proposals, proposed) })
	}
	var expired []lobby.Expiry
	t.match(func(m *lobby.Matcher) { expired = m.Expired() })
	for list := range slices.Chunk(expired, perCommand) {
		_, _ = t.commit(lobby.Command{Expire: list}) // else the next leader expires them
	}
}

// regions returns where the nodes are.
func (c *Controller) regions() (names []string) {
	for _, x := range c.peers.Nodes() {
		if r := x.Meta.Region; r != "" && x.State == member.Alive && !slices.Contains(names, r) {
			names = append(names, r)
		}
	}
	slices.Sort(names)
	return names
}

// stage is how far a proposal has come. Its players are checked again at each.
type stage uint8

const (
	proposed stage = iota
	reported       // the matches that its players have left have had time to say so
	accepted       // it has passed its ready check
)

// start takes proposals to their next stage, except those with a player who is in another match: nobody is put into
// two. It returns how many go on.
func (t *term) start(proposals []lobby.Proposal, at stage) int {
	proposals = t.complete(proposals)
	playing := t.playing(proposals)
	var early []lobby.Proposal
	var ready []*lobby.Proposal
	for i := range proposals {
		p := &proposals[i]
		switch busy := t.busy(p, playing); {
		case len(busy) > 0:
			t.match(func(m *lobby.Matcher) { m.Defer(t.now(), p, busy) })
		case p.Match != "" && t.barred(p):
			t.match(func(m *lobby.Matcher) { m.Refuse(t.now(), p, true) })
		case at < reported && len(p.Rules.LeaverWait) > 0:
			early = append(early, *p)
		default:
			ready = append(ready, p)
		}
	}
	if early != nil {
		t.c.peers.Go(func() {
			select {
			case <-time.After(reportTime):
				t.start(early, reported)
			case <-t.ctx.Done():
			}
		})
	}
	t.match(func(m *lobby.Matcher) { ready = m.ParkBehind(t.now(), ready) })
	for _, p := range ready {
		select {
		case <-t.slots:
		case <-t.ctx.Done():
			return 0
		}
		t.c.peers.Go(func() {
			defer func() { t.slots <- struct{}{} }()
			t.advance(p, at)
		})
	}
	return len(early) + len(ready)
}

// advance finds room for a proposal, and only then asks its players or starts its match. After a ready check it renews
// the room, which may have lapsed or lost its node.
func (t *term) advance(p *lobby.Proposal, at stage) {
	held := false
	t.match(func(m *lobby.Matcher) { held = m.Holds(p) })
	switch {
	case !held:
	case p.Match == "" && (p.Capacity.Node == "" || at == accepted) && t.reserve(p, nil) != lobby.Served:
	case at < accepted && p.NeedsReadyCheck():
		t.match(func(m *lobby.Matcher) { m.Ask(t.now(), p) })
		t.wake(p.Tickets)
	default:
		t.play(p)
	}
}

// fail dissolves a proposal whose new match was refused or has failed. If room may come, its tickets wait in line.
func (t *term) fail(p *lobby.Proposal, err error) lobby.Outcome {
	outcome, first := OutcomeOf(err), false
	if outcome.Refused() {
		t.match(func(m *lobby.Matcher) { m.Park(t.now(), p, outcome) })
		t.lineChanged.raise()
		return outcome
	}
	if lacksCapacity(err) && !errors.Is(err, vocab.ErrFull) && p.Capacity.Node == "" { // nodes drain or do not answer
		t.match(func(m *lobby.Matcher) { m.Park(t.now(), p, "") })
		return lobby.Full
	}
	t.match(func(m *lobby.Matcher) { first = m.Reject(t.now(), p, err.Error(), errors.Is(err, host.ErrStart)) })
	if t.ctx.Err() == nil {
		t.c.count(func(k *vocab.TicketCounters) { k.Failed++ })
		if first {
			t.c.log.Warn("cannot create a match for a queue", "queue", p.Queue, "err", err)
		}
	}
	return lobby.Gone
}

// busy returns the tickets of a proposal that have a player in another match.
func (t *term) busy(p *lobby.Proposal, playing map[string]bool) (tickets []string) {
	for _, s := range p.Seats {
		busy := playing[s.Player]
		if len(p.Rules.LeaverWait) > 0 {
			for _, id := range t.c.ids(s.Player) {
				t.match(func(m *lobby.Matcher) { busy = busy || m.Away(t.now(), p.Queue, id) })
			}
		}
		if busy {
			tickets = append(tickets, s.Ticket)
		}
	}
	return tickets
}

// barred reports whether the running match of a proposal bars one of its players, who may have signed in just now.
func (t *term) barred(p *lobby.Proposal) (barred bool) {
	var ids []string
	for _, s := range p.Seats {
		ids = append(ids, t.c.ids(s.Player)...)
	}
	t.match(func(m *lobby.Matcher) { barred = m.Bars(p, ids) })
	return barred
}

// playing returns the players of proposals who are in a match from tickets, or on their way to one.
func (t *term) playing(proposals []lobby.Proposal) map[string]bool {
	var seats []matchmaker.Seat
	for i := range proposals {
		seats = append(seats, proposals[i].Seats...)
	}
	playing := map[string]bool{}
	for part := range slices.Chunk(seats, 10*perCommand) {
		tickets := map[string]string{}
		for _, s := range part {
			for _, id := range t.c.ids(s.Player) {
				tickets[id] = s.Ticket
			}
		}
		ask := func(ctx context.Context, node string, players []string) (playingResponse, error) {
			in := playingRequest{Players: players}
			for _, id := range players {
				in.Tickets = append(in.Tickets, tickets[id])
			}
			return peers.Call(ctx, t.c.peers, node, playingMethod, in)
		}
		// A node that does not answer has no players either.
		answers, _ := locator.Ask(t.ctx, t.c.locator, slices.Collect(maps.Keys(tickets)), ask)
		for _, a := range answers {
			for _, player := range a.Players {
				for _, id := range t.c.ids(player) {
					playing[id] = true
				}
			}
		}
	}
	return playing
}

// play creates the match of a proposal or reserves seats in a running one, and commits the assignment.
func (t *term) play(p *lobby.Proposal) {
	held := false
	t.match(func(m *lobby.Matcher) { held = m.TakeCapacity(p) })
	if !held {
		return
	}
	ctx, cancel := context.WithTimeout(t.ctx, createTime)
	defer cancel()
	c, a := t.c, &p.Assign
	var err error
	if a.Match = p.Match; a.Match != "" {
		a.URL, err = c.expect(ctx, a.Match, p)
	} else if a.Match, a.URL, err = c.createFor(ctx, p); err != nil {
		t.release(p.Capacity)
		t.fail(p, err)
		return
	}
	if err != nil {
		personal := errors.Is(err, vocab.ErrClosed) || errors.Is(err, peers.ErrRefused)
		t.match(func(m *lobby.Matcher) { m.Refuse(t.now(), p, personal) })
		return
	}
	refusal, err := t.commit(lobby.Command{Assign: a})
	if err == nil && refusal == nil {
		t.match(func(m *lobby.Matcher) { m.Assigned(t.now(), p) })
	}
	switch {
	case err != nil: // it may be committed; if not, the next leader drops the match
	case refusal != nil && p.Match == "":
		c.drop(a.Match)
	case refusal == nil && p.Match == "":
		c.count(func(k *vocab.TicketCounters) { k.Matches++ })
	case refusal == nil:
		c.count(func(k *vocab.TicketCounters) { k.Fills++ })
	}
}

// createFor creates the match of a proposal, with seats reserved for its players.
func (c *Controller) createFor(ctx context.Context, p *lobby.Proposal) (match, url string, err error) {
	order := failover.Order{Match: p.Capacity.Match, Node: p.Capacity.Node, Spec: c.specFor(p)}
	if region := c.peers.RegionOf(order.Node); region != "" && p.Region != "" {
		order.Regions = []string{region}
	}
	def, _ := c.host.Games().Find(p.Game) // if only other nodes have it, the queue's own rounds still count
	order.Lineup, order.Terms = lineupOf(p, def)
	order.AdmittedClient = admittedClient(p.Held)
	made, err := c.failover.Create(ctx, order)
	if err != nil {
		return "", "", err
	}
	// The seats are free. This records that the players are on their way.
	_, err = c.expect(ctx, made.ID, p)
	if errors.Is(err, vocab.ErrUnreachable) || errors.Is(err, vocab.ErrNotFound) || errors.Is(err, vocab.ErrMoved) {
		c.peers.Go(func() { c.drop(made.ID) })
		return "", "", err
	}
	return made.ID, made.URL, nil
}

// specFor says which match a proposal wants.
func (c *Controller) specFor(p *lobby.Proposal) vocab.MatchSpec {
	spec := vocab.MatchSpec{
		Game: p.Game, Region: p.Region, Settings: p.Rules.SettingsWith(p.Choices), TickHz: p.Rules.TickHz,
		Rounds: p.Rules.Rounds, PauseSeconds: p.Rules.PauseSeconds, Replay: p.Rules.Replay, Labels: map[string]string{},
	}
	maps.Copy(spec.Labels, p.Rules.Labels)
	var sizes []string
	for _, n := range p.Layout {
		sizes = append(sizes, strconv.Itoa(n))
		spec.Seats += n
	}
	spec.Labels[QueueLabel], spec.Labels[LayoutLabel] = p.Queue, strings.Join(sizes, ",")
	spec.Labels[skillLabel] = strconv.FormatFloat(p.Skill, 'f', 1, 64)
	if len(p.Attributes) > 0 {
		b, _ := json.Marshal(p.Attributes) // strings encode
		spec.Labels[equalLabel] = string(b)
	}
	if p.Region != "" {
		spec.Labels[host.RegionLabel] = p.Region
	}
	if !slices.Contains(c.regions(), spec.Region) {
		spec.Region = "" // nodes that do not say where they are may be anywhere
	}
	return spec
}

// expect reserves the seats of a proposal in a match, or fails with vocab.ErrFull.
func (c *Controller) expect(ctx context.Context, match string, p *lobby.Proposal) (url string, err error) {
	in := expectRequest{Match: match, Seats: seatsOf(p)}
	if p.Match != "" {
		in.AdmittedClient = new(admittedClient(p.Held))
	}
	err = routing.Follow(ctx, c.router, match, func(_ context.Context, owner string) error {
		url = c.peers.URL(owner)
		_, err := peers.Call(ctx, c.peers, owner, expectMethod, in) // a door can outlast the time of Follow
		return err
	})
	return url, err
}

// drop ends a match that no ticket was assigned to. If that fails the match ends by itself, since nobody comes.
func (c *Controller) drop(match string) {
	ctx, cancel := c.peers.Within(peers.CallTime)
	defer cancel()
	if r, err := c.router.Running(ctx, match); err == nil {
		_, _ = peers.Call(ctx, c.peers, r.Owner, dropMethod, dropRequest{match})
	}
}

// dropUnused ends the matches that an earlier leader created for tickets that have since ended otherwise.
func (t *term) dropUnused() {
	if time.Since(t.began) > unusedFor {
		return
	}
	answers, _ := peers.CallAll(t.ctx, t.c.peers, unusedMethod, peers.Nothing{})
	for _, unused := range answers {
		for match, ticket := range unused {
			x := locked(t.c, func(s *lobby.State) *lobby.Ticket { return s.Ticket(ticket) })
			if x != nil && x.State != matchmaker.Waiting && x.Match != match {
				t.c.log.Info("match not needed: its tickets were assigned to another match", "match", match)
				t.c.drop(match)
			}
		}
	}
}

// fill takes a node's report of its matches that look for players.
func (t *term) fill(_ context.Context, list []lobby.Fill) (peers.Nothing, error) {
	for _, f := range list {
		for i, b := range f.Matches {
			for _, player := range b.Barred { // who may have signed in since
				f.Matches[i].Barred = append(f.Matches[i].Barred, t.c.aliases(player)...)
			}
		}
	}
	t.match(func(m *lobby.Matcher) {
		for _, f := range list {
			m.Fill(t.now(), f)
		}
	})
	return peers.Nothing{}, nil
}
