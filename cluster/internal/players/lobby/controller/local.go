package controller

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// ticketHold is how long a seat is kept for a player whose ticket was assigned.
const ticketHold = game.ArrivalSeconds * time.Second

// HoldSeats replaces that time, for tests.
func (c *Controller) HoldSeats(d time.Duration) { c.ticketHold.Store(int64(d)) }

// openRequest asks for a node's open matches; see lobby.Shortlist.
type openRequest struct {
	Pending lobby.Pending `json:"pending,omitempty"`
	Most    int           `json:"most,omitempty"` // default: maxReported
}

// vacancyKey is noted in the locator by a node that has an open match with room. No player or poller has that key.
const vacancyKey = "open matches"

func hasRoom(m *host.Match) bool {
	i := m.Info()
	return i.Claimed() < i.Seats && i.Outcome == 0 && m.Open()
}

// announceVacancy lets the leader know whether to ask this node for its open matches.
func (c *Controller) announceVacancy(matches []*host.Match) {
	vacancy := slices.ContainsFunc(matches, hasRoom)
	if c.vacancy.Store(vacancy); vacancy {
		c.locator.Note(vacancyKey)
	}
}

func (c *Controller) handleOpen(_ context.Context, _ string, in openRequest) (list []lobby.OpenMatch, _ error) {
	for _, m := range c.host.All() {
		i := m.Info()
		if i.Claimed() >= i.Seats && in.Pending[i.ID] == nil || !m.Open() || i.Outcome != 0 {
			continue
		}
		x := lobby.OpenMatch{Match: i.ID, Game: i.Game, Seats: i.Seats, Taken: i.Claimed(), Fading: fading(i)}
		x.Settings = m.Labels[host.SettingsLabel]
		x.Locked = i.Locked || m.Superseded() || !c.scheduler.Refills(i.ID)
		pending, used := m.Reservations(i)
		for player, left := range in.Pending[i.ID] {
			if slices.Contains(used, player) || slices.Contains(i.Present, player) {
				x.Arrived = append(x.Arrived, player)
			} else if !host.Reserved(pending, player) && time.Since(m.Began) < lobby.ReserveFor && i.Epoch > 1 {
				m.Reserve(host.Reservation{Player: player, Until: time.Now().Add(left)}) // it was made on another node
			}
		}
		list = append(list, x)
	}
	return lobby.Shortlist(list, in.Pending, cmp.Or(in.Most, maxReported)), nil
}

// fading reports whether a match has lost its players, or has waited long for the first one.
func fading(i *loop.Info) bool {
	young := i.Phase == loop.Waiting && i.Tick < uint32(i.Hz)*30
	return len(i.Playing) == 0 && !young
}

// handleHold keeps a seat in an open match, if the match will take the player.
func (c *Controller) handleHold(ctx context.Context, _ string, in holdRequest) (out peers.Nothing, err error) {
	m, err := c.host.Find(in.Match)
	if err != nil {
		return out, err
	}
	seat := host.Reservation{Player: in.Player, Until: time.Now().Add(lobby.ReserveFor)}
	if in.Visitor != nil && m.Admits(in.Player) == nil {
		err = m.AskDoor(ctx, in.Player, in.Visitor)
	}
	switch {
	case err != nil:
	case in.Confirm:
		err = m.AdmitOne(ctx, seat, host.Standing{})
	default:
		err = m.Admit([]host.Reservation{seat}, nil)
	}
	if errors.Is(err, vocab.ErrLocked) || errors.Is(err, vocab.ErrRemoved) {
		err = vocab.ErrClosed // as leaders expect it
	}
	return out, err
}

// expectRequest asks for seats in a match from tickets: all or none.
type expectRequest struct {
	Match string         `json:"match"`
	Seats []expectedSeat `json:"seats"`

	AdmittedClient *uint32 `json:"admitted_client,omitempty"` // of replacements
}

func (c *Controller) handleExpect(ctx context.Context, _ string, in expectRequest) (out peers.Nothing, err error) {
	m, err := c.host.Find(in.Match)
	if err != nil {
		return out, err
	}
	if in.AdmittedClient != nil && *in.AdmittedClient < m.Config().Game.MinClient {
		return out, vocab.ErrClosed // the match might refuse their clients, and then blame them for not coming
	}
	until := time.Now().Add(time.Duration(c.ticketHold.Load()))
	var list []host.Reservation
	layout := layoutOf(m.Labels)
	for _, s := range in.Seats {
		if s.Claims != nil {
			v := host.Visitor{Name: s.Name, Team: s.entry(layout).Team, Bot: s.Bot, Claims: *s.Claims}
			if err := m.AskDoor(ctx, s.Player, &v); err != nil {
				return out, err
			}
		}
		list = append(list,
			host.Reservation{Player: s.Player, Team: s.Team, Role: s.Role, Ticket: s.Ticket, Until: until})
	}
	err = m.Admit(list, func(i *loop.Info, pending []host.Reservation) error {
		free := vacanciesOf(layout, i, pending)
		for _, r := range list {
			if !host.Reserved(pending, r.Player) && !free.take(r.Team, r.Role) {
				return vocab.ErrMatchFull
			}
		}
		return nil
	})
	if err == nil {
		c.turnout.follow(m)
		c.announce(m, in.Seats)
		err = m.ConfirmPromises(ctx)
	}
	switch { // as leaders expect them
	case errors.Is(err, vocab.ErrMatchFull):
		return out, vocab.ErrFull
	case errors.Is(err, vocab.ErrOver), errors.Is(err, vocab.ErrLocked), errors.Is(err, vocab.ErrRemoved):
		return out, vocab.ErrClosed
	}
	return out, err
}

// announce tells a match who has been assigned to it, so that staying away does not avoid a loss.
func (c *Controller) announce(m *host.Match, seats []expectedSeat) {
	layout := layoutOf(m.Labels)
	for _, s := range seats {
		if err := m.Assign(s.entry(layout)); err != nil {
			c.log.Warn("players who do not connect will not be rated", "match", m.ID(), "err", err)
			return
		}
	}
}

// layoutOf returns the team sizes of a match from tickets, or nil for another match.
func layoutOf(labels map[string]string) (sizes []int) {
	if labels[QueueLabel] == "" {
		return nil
	}
	for x := range strings.SplitSeq(labels[LayoutLabel], ",") {
		n, err := strconv.Atoi(x)
		if err != nil || n < 1 || n > matchmaker.MostSize || len(sizes) >= matchmaker.MaxTeams {
			return nil
		}
		sizes = append(sizes, n)
	}
	return sizes
}

// playingRequest asks which players are in a match from tickets, or were sent to one by another ticket. Other matches
// do not count: players warm up there while they wait.
type playingRequest struct {
	Players []string `json:"players"`
	Tickets []string `json:"tickets,omitempty"` // of each player
}

type playingResponse struct {
	Players []string `json:"players,omitempty"`
}

func (c *Controller) handlePlaying(_ context.Context, _ string, in playingRequest) (out playingResponse, _ error) {
	tickets := map[string]string{}
	for k, player := range in.Players {
		if tickets[player] = "-"; k < len(in.Tickets) {
			tickets[player] = in.Tickets[k]
		}
	}
	for _, m := range c.host.Involving(in.Players) {
		i := m.Info()
		if m.Labels[QueueLabel] == "" || i.Outcome != 0 {
			continue
		}
		pending, _ := m.Reservations(i)
		for _, player := range i.Playing {
			pending = append(pending, host.Reservation{Player: player})
		}
		for _, r := range pending {
			if ticket, asked := tickets[r.Player]; asked && ticket != r.Ticket {
				out.Players = append(out.Players, r.Player)
			}
		}
	}
	return out, nil
}

// handleUnused returns the matches from tickets that nobody has entered, each with one of its tickets.
func (c *Controller) handleUnused(context.Context, string, peers.Nothing) (map[string]string, error) {
	unused := map[string]string{}
	for _, m := range c.host.All() {
		i := m.Info()
		if pending, _ := m.Reservations(i); len(pending) > 0 && pending[0].Ticket != "" && i.Entered == 0 {
			unused[i.ID] = pending[0].Ticket
		}
	}
	return unused, nil
}

type dropRequest struct {
	Match string `json:"match"`
}

// handleDrop ends a match from tickets in which nobody is.
func (c *Controller) handleDrop(_ context.Context, _ string, in dropRequest) (peers.Nothing, error) {
	if m := c.host.Get(in.Match); m != nil && m.Labels[QueueLabel] != "" && m.Info().Taken == 0 {
		m.Stop(loop.OverEmpty)
	}
	return peers.Nothing{}, nil
}

// fillReporter tells the leader which matches of this node look for players: when that changes, and once a second so
// that a new leader learns it and the matches of a dead node are noticed.
type fillReporter struct {
	asking map[string]string // queues, by the matches that looked for players in the last report
	last   []lobby.Fill
	sent   time.Time
}

func (r *fillReporter) report(c *Controller, matches []*host.Match) {
	fills, asking := []lobby.Fill(nil), map[string]string{}
	matches = slices.DeleteFunc(matches, func(m *host.Match) bool {
		i := m.Info()
		return i.Taken >= i.Seats || m.Labels[QueueLabel] == ""
	})
	slices.SortFunc(matches, func(a, b *host.Match) int { return strings.Compare(a.ID(), b.ID()) })
	for _, m := range matches {
		b := c.backfillOf(m)
		if slices.ContainsFunc(b.Open, func(n int) bool { return n > 0 }) {
			asking[b.Match] = m.Labels[QueueLabel]
			fills = append(fills, lobby.Fill{Queue: m.Labels[QueueLabel], Matches: []matchmaker.Backfill{b}})
		}
	}
	for _, id := range slices.Sorted(maps.Keys(r.asking)) {
		if asking[id] == "" { // it has stopped looking, or is gone
			fills = append(fills, lobby.Fill{Queue: r.asking[id], Matches: []matchmaker.Backfill{{Match: id}}})
		}
	}
	leader := c.Status().Leader
	if len(fills) == 0 || leader == "" ||
		reflect.DeepEqual(fills, r.last) && time.Since(r.sent) < time.Second-shareEvery/2 {
		return
	}
	ctx, cancel := c.peers.WithLimit(c.peers.Life(), time.Second, leader)
	defer cancel()
	if _, err := peers.Call(ctx, c.peers, leader, fillsMethod, fills); err == nil { // else next time
		r.asking, r.last, r.sent = asking, fills, time.Now()
	}
}

// backfillOf says which players a match from tickets looks for. One that has just come to this node looks for none: it
// does not know who is still on their way.
func (c *Controller) backfillOf(m *host.Match) matchmaker.Backfill {
	i := m.Info()
	b := matchmaker.Backfill{Match: i.ID}
	deserted := !slices.ContainsFunc(i.Playing, func(id string) bool { return !loop.IsStandIn(id) })
	assembled := m.First == 0 && i.Lineup != nil &&
		!slices.ContainsFunc(i.Lineup, func(e game.Entry) bool { return e.Status == game.StatusExpected })
	if i.Outcome != 0 || i.Phase == loop.Ended || i.Paused || i.Locked || m.Superseded() || deserted ||
		!assembled && time.Since(m.Began) < time.Duration(c.ticketHold.Load()) || c.scheduler.Draining() {
		return b
	}
	pending, _ := m.Reservations(i)
	b.Game, b.Layout, b.Choices = i.Game, layoutOf(m.Labels), i.Terms.Choices
	b.Region = m.Labels[host.RegionLabel]
	if here := c.peers.RegionOf(c.peers.ID()); here != "" && !strings.Contains(here, " ") { // else no ticket can name it
		b.Region = here
	}
	free := vacanciesOf(b.Layout, i, pending)
	b.Open, b.Roles, b.Barred = free.open, free.roles, barred(i)
	b.Skill, _ = strconv.ParseFloat(m.Labels[skillLabel], 64)       // 0 if it says none
	_ = json.Unmarshal([]byte(m.Labels[equalLabel]), &b.Attributes) // likewise
	return b
}
