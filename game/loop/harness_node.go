package loop

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/journal"
)

// This file has what a node and its players do to a Harness between ticks. It takes effect in the next tick. A method
// for one player does nothing unless they have a seat.

func (h *Harness) seat(number uint32) *seatOf {
	i, found := slices.BinarySearchFunc(h.plan.seats, number, func(s *seatOf, n uint32) int {
		return cmp.Compare(s.number, n)
	})
	if !found {
		return nil
	}
	return h.plan.seats[i]
}

func joinOf(x game.Player, lease uint64) journal.Join {
	return journal.Join{ID: x.ID, Name: x.Name, Team: x.Team, Bot: x.Bot, Spectator: x.Spectator, Claims: x.Claims,
		Renames: !x.Spectator, Lease: lease}
}

func (h *Harness) addSeat(x game.Player) *seatOf {
	s := &seatOf{number: x.Number, id: x.ID, who: joinOf(x, 0)}
	if s.id == "" || h.plan.ids[s.id] != nil { // the players of a test need no ids
		s.id = fmt.Sprint("#", x.Number)
	}
	if h.def.Saves && !x.Bot && !x.Spectator {
		h.leases++
		s.who.Lease = h.leases
	}
	h.plan.add(s)
	h.lastNumber = x.Number
	return s
}

// player returns whom a seat has, as planned.
func (h *Harness) player(s *seatOf) game.Player {
	x := visitor(s.who)
	x.Number, x.Online = s.number, !s.away
	if p := h.core.find(s.number); p != nil {
		x.Team = p.who.Team
	}
	return x
}

// AppendPlayers appends those who have a seat or watch, as planned, ascending by number.
func (h *Harness) AppendPlayers(list []game.Player) []game.Player {
	for _, s := range h.plan.seats {
		list = append(list, h.player(s))
	}
	return list
}

// SetPlayer changes a player at once, or seats one with a new number. The game gets no event for that.
func (h *Harness) SetPlayer(x game.Player) {
	c, s := h.core, h.seat(x.Number)
	if s == nil && x.Number > h.lastNumber {
		s, c.lastNum = h.addSeat(x), x.Number
		c.players = append(c.players, &player{number: x.Number})
		c.saves.Join(x.Number, &s.who)
	} else if s == nil || h.player(s) == x {
		return
	}
	who := joinOf(x, s.who.Lease)
	who.Options = s.who.Options
	s.who, s.away = who, !x.Online
	if p := c.find(x.Number); p != nil {
		who.Lease = 0
		p.who, p.online = who, x.Online
		c.contest.SetTeam(x)
	}
	for i := range h.plan.rec.Events {
		if e := &h.plan.rec.Events[i]; e.Kind == game.EventJoin && e.Player == x.Number {
			e.Join = s.who
		}
	}
}

// LastNumber returns the highest number that a player has had.
func (h *Harness) LastNumber() uint32 { return h.lastNumber }

// Join seats a player with the next number, whatever the door, a lock or the number of seats say.
func (h *Harness) Join(x game.Player, options string) {
	s := h.addSeat(x)
	s.who.Options = options
	h.plan.event(journal.Event{Kind: game.EventJoin, Player: x.Number, Join: s.who})
}

// Drop disconnects a player. Even a spectator stays.
func (h *Harness) Drop(number uint32) {
	if s := h.seat(number); s != nil && !s.away {
		s.away = true
		h.plan.event(journal.Event{Kind: game.EventDrop, Player: number})
	}
}

// Return connects a player. reloaded says that their client has started over.
func (h *Harness) Return(number uint32, reloaded bool) {
	if s := h.seat(number); s != nil {
		h.plan.returns(s, reloaded)
	}
}

// Leave has a player give up their seat, which they may keep for a while; see Leaving.
func (h *Harness) Leave(number uint32) {
	s, p := h.seat(number), h.plan
	switch {
	case s == nil:
	case s.away && p.mayAwait(s):
		p.leavers = append(p.leavers, s)
	default:
		p.giveUpSeat(s)
	}
}

// Leaving reports whether a player has left, and keeps their seat for a call.
func (h *Harness) Leaving(number uint32) bool { return slices.Contains(h.plan.leavers, h.seat(number)) }

// Remove takes a player's seat at once.
func (h *Harness) Remove(number uint32) {
	if s := h.seat(number); s != nil {
		h.plan.leave(s, "left")
	}
}

// Rename is Match.Rename.
func (h *Harness) Rename(number uint32, name string) {
	if s := h.seat(number); s != nil {
		h.plan.rename(&item{id: s.id, data: []byte(name)})
		h.plan.decided = nil
	}
}

// Command queues a command of any size.
func (h *Harness) Command(number uint32, data []byte) {
	if s := h.seat(number); s != nil && (len(s.waiting.data) > 0 || h.plan.awaitsSaveOf(s)) {
		s.waiting.data, s.waiting.bytes = append(s.waiting.data, data), s.waiting.bytes+len(data)
	} else if s != nil {
		s.command++
		h.plan.event(journal.Event{Kind: game.EventCommand, Player: number, Number: s.command, Data: data})
	}
}

// Admin queues a game.EventAdmin.
func (h *Harness) Admin(data []byte) { h.plan.item(&item{kind: itemAdmin, data: data}) }

// Expect adds a player to the lineup at once, as a replacement after the first tick. It follows SetTime.
func (h *Harness) Expect(e game.Entry) {
	c, since := h.core, uint32(0)
	e.Replacement = c.tick > 0
	if e.Replacement {
		since = c.tick + 1
	}
	lineup := hosting.NewLineup(c.contest.Lineup())
	lineup.Expect(e, since)
	c.contest.Plan(c.head.Format, lineup.Entries(), Terms{}, 0)
	c.contest.RevertLineup(lineup.Entries())
}

// Invoke queues an invocation, and returns its index among those of the tick.
func (h *Harness) Invoke(method string, argument []byte) (index int) {
	for i := range h.plan.rec.Events {
		if h.plan.rec.Events[i].Kind == journal.EventInvoke {
			index++
		}
	}
	data := append([]byte(method), argument...)
	h.plan.event(journal.Event{Kind: journal.EventInvoke, Number: uint32(len(method)), Data: data})
	return index
}

// Reply returns the outcome of an invocation of the last tick.
func (h *Harness) Reply(index int) Reply { return h.core.replyTo(index) }

// Calls returns the calls and transfers for which no answer is queued, oldest first.
func (h *Harness) Calls() []Call {
	return slices.DeleteFunc(h.core.pending.Unanswered(0), func(call Call) bool {
		return slices.ContainsFunc(h.plan.rec.Events, func(e journal.Event) bool {
			return e.Kind == journal.EventAnswer && e.Number == call.Number
		})
	})
}

// Delays reports whether a transfer must not start yet, because one of its players waits for an earlier call.
func (h *Harness) Delays(transfer Call) bool { return h.core.buyers().Delays(transfer) }

// Resolve is Match.Resolve. A refusal may also have its code from the store's text.
func (h *Harness) Resolve(number uint32, reply []byte, err error) {
	it := item{kind: itemCallAnswer, number: number, data: pending.EncodeAnswer(reply, err)}
	if err != nil {
		it.code = cmp.Or(journal.RefusalOf(err), calls.RefusalInText(err.Error()))
	}
	h.plan.item(&it)
}

// Settle gives a transfer its outcome. Without an error, its players lose their seats at once.
func (h *Harness) Settle(transfer Call, err error) {
	h.Resolve(transfer.Number, nil, err)
	if err != nil {
		return
	}
	h.plan.finishLeaves()
	for _, t := range pending.Departing(&transfer.Call) {
		h.Remove(t.Number)
	}
}

// TakeEmitted returns the events that the game has emitted since the last call.
func (h *Harness) TakeEmitted() []Emitted {
	events := h.core.pending.Events()
	h.core.pending.Spooled(math.MaxUint32)
	return events
}

// FreeSeats returns how many seats are free, as planned. It is negative if too many players have joined.
func (h *Harness) FreeSeats() int { return h.plan.freeSeats() }

// Bans reports whether the match keeps the player with an id out, because it has kicked them.
func (h *Harness) Bans(id string) bool { return slices.Contains(h.core.later.banned, id) }

// Refusal returns why the match does not accept a transfer, or nil. reserved has the ids of those who are on their way
// to it. It follows SetTime.
func (h *Harness) Refusal(x *Transfer, reserved []string) error {
	p := h.plan
	p.reserved = reserved
	why := p.refuse(x)
	p.reserved = nil
	if err := p.doorPanic; err != nil {
		p.doorPanic = nil
		panic(fmt.Sprintf("%v in the door, at %s", err, err.(*panicError).where()))
	}
	if why != "" {
		return errors.New(why)
	}
	return nil
}

// Arrive hands the game a transfer that the match has accepted earlier. Its players have seats, and newcomers are the
// numbers of those who have just joined for it. They connect after the tick, unless they have other events in it.
func (h *Harness) Arrive(x Transfer, newcomers []uint32) {
	c := h.core
	x.Stage, x.Target.Key = StageOffer, fmt.Sprint(c.pending.Serial())
	offer := pending.OfferEvent(x, "", true)
	if _, err := c.pending.Offer(c.facts(), &offer); err != nil {
		panic(err) // it reads what OfferEvent has written
	}
	h.plan.item(&item{kind: itemSettle, data: []byte(x.Target.Key)})
	h.travelers = append(h.travelers, newcomers...)
}

// seatTravelers has the newcomers of Arrive be offline in the next tick, and returns their numbers.
func (h *Harness) seatTravelers() (offline []uint32) {
	rec := &h.plan.rec
	for _, number := range h.travelers {
		own := func(e journal.Event) bool { return e.Player == number }
		next := slices.IndexFunc(rec.Events, own) + 1
		if !slices.ContainsFunc(rec.Events[next:], own) {
			rec.Events = slices.Insert(rec.Events, next, journal.Event{Kind: game.EventDrop, Player: number})
			h.seat(number).away = true
			offline = append(offline, number)
		}
	}
	h.travelers = nil
	return offline
}

// EachSave calls f with the saves that the match has, and those that join or are renewed in the next tick. f may change
// them, which between ticks is what a store does. They have their marks; see journal.MarkSave.
func (h *Harness) EachSave(f func(number uint32, save *string)) {
	h.core.saves.Edit(f)
	for i := range h.plan.rec.Events {
		if e := &h.plan.rec.Events[i]; e.Kind == game.EventJoin || e.Kind == game.EventSave {
			f(e.Player, &e.Join.Save)
		}
	}
}

// Holds reports whether the match can still change the save of the player with an id, who may have left.
func (h *Harness) Holds(id string) bool {
	if s := h.plan.ids[id]; s != nil {
		return s.who.Lease != 0 && !s.yielded
	}
	return h.core.saves.MayChange(id)
}

// Yields reports whether Revoke leaves players their seats.
func (h *Harness) Yields() bool { return mayYield(&h.core.head) && h.core.CanSleep() }

// Revoke is Match.Revoke with an eviction, for a player's lease. It follows SetTime.
func (h *Harness) Revoke(number uint32) {
	if s := h.seat(number); s != nil && s.who.Lease != 0 {
		h.plan.revoke(s.who.Lease, true)
	}
}

// Yielded reports whether a player's seat has given its save up, as planned.
func (h *Harness) Yielded(number uint32) bool {
	if s := h.seat(number); s != nil {
		return s.yielded
	}
	_, lease := h.core.saves.YieldedBy(number)
	return lease != 0
}

// Awaited is Info.Awaited.
func (h *Harness) Awaited() []AwaitedSave { return h.plan.describeAwaited() }

// AwaitsSaves reports whether any event waits for a save, so that no further round can begin.
func (h *Harness) AwaitsSaves() bool { return h.core.awaitsSaves() }

// MayEnter reports whether the player with an id can get a new seat, which they cannot while their leave waits.
func (h *Harness) MayEnter(id string) bool {
	return h.plan.mayHold(journal.Join{ID: id, Lease: h.leases + 1})
}

// Renew is Match.Renew. The save is the one that EachSave sets.
func (h *Harness) Renew(number uint32) {
	_, lease := h.core.saves.YieldedBy(number)
	if s := h.seat(number); s != nil {
		lease = s.who.Lease
	}
	if lease != 0 {
		h.leases++
		h.plan.renew(&Attach{Who: journal.Join{Lease: h.leases}, Replace: lease})
	}
}
