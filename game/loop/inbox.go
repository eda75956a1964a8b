package loop

import (
	"errors"
	"sync"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// Attach is a request to let a link in.
type Attach struct {
	Who    journal.Join
	Resume bool   // with a resume token:
	Player uint32 // the player's number,
	Gen    uint32 // and its generation

	Message uint32 // with a resume token: the last reliable message that the client has processed

	// Fresh says that the client has had no welcome from this match, as after a reload. It does not get the messages
	// that wait for an earlier client of the seat.
	Fresh bool

	// Replace is a lease, or 0. If the player has a seat with it, they leave that seat and take a new one in its team,
	// even in a locked match.
	Replace uint64

	// Seated says that Who has no save, because the player has a seat. If that is gone, they get RefusedMoved.
	Seated bool
}

// Errors of the methods of Match that edges call.
var (
	ErrOver = errors.New("match is over")
	ErrBusy = errors.New("match inbox is full")
	ErrSize = errors.New("data too large for a match")
)

type itemKind uint8

const (
	itemAttach itemKind = iota
	itemAnswer          // the link has received its welcome
	itemSample
	itemAck // of reliable messages
	itemCommand
	itemDetach
	itemLeave
	itemAdmin
	itemKick
	itemRemove
	itemStop
	itemInterrupt
	itemPause  // number: 1 pauses, 0 goes on
	itemFinish // data is the result
	itemSay    // data is the text
	itemStored // number is the tick
	itemExpect // attach says who
	itemRepeat // number is that of the sample
	itemOwner
	itemCallAnswer // number is that of the call
	itemSpooled    // number is the tick
	itemInvoke     // number is the length of the method's name in data
	itemOffer      // data is the transfer
	itemSettle     // number is the serial, and data the key
	itemArrive     // number is that of the call
	itemRevoke     // attach has the lease; number 1 evicts
	itemBar        // attach has the lease
	itemYield      // likewise
	itemRenew      // attach has the save, and in Replace the lease that was yielded
	itemForfeit    // attach has the lease
	itemSync
	itemRevived
	itemGrant  // attach has the lease; data is the id and the grant
	itemKnock  // attach says who; number is the hold in ticks
	itemForget // like itemRemove
	itemTrip   // number is in microseconds
	itemStall  // likewise
	itemOverLimit
	itemReserve    // data is the list
	itemTurnedAway // id says who
	itemRename     // likewise; data is the name
	itemPardon     // data is the id
)

// item is one thing that somebody left for a match.
type item struct {
	kind   itemKind
	code   journal.Refusal // of an answer
	behind bool            // see Match.KnockBehind
	link   Link
	sample Sample
	number uint32 // command number, message acknowledged, Outcome of a stop
	attach *Attach
	data   []byte
	id     string
	reply  chan<- Reply
	joins  []journal.Join // of a transfer
}

// inbox is where other goroutines leave things for a match; the match empties it at every tick.
type inbox struct {
	mu     sync.Mutex
	items  []item // at most limit, but for detach and stop, which are always taken
	events int    // of those, at most room that the journal will hold
	bytes  int    // of their data without large commands, at most maxEventBytes
	limit  int
	room   int
	closed bool
}

// What waits for one tick must fit into one journal record: an item makes at most three events (an attach: spend,
// return, and drop when it breaks at once), to which come a drop for everybody who is there already, and three
// events of the match's own: the stop, the time, and forgetting.
func eventRoom(seats int) int {
	return (journal.EventLimit(seats) - max(seats, game.MaxSeats) - maxSpectators - 3) / 3
}

const maxEventBytes = journal.MaxRecord / 2

// journaled reports whether an item becomes events whose data or number the sender chooses.
func (it *item) journaled() bool {
	switch it.kind {
	case itemAttach, itemAnswer, itemCommand, itemLeave, itemAdmin, itemKick, itemRemove, itemPause, itemFinish,
		itemSay, itemStored, itemExpect, itemOwner, itemCallAnswer, itemSpooled, itemInvoke, itemOffer, itemSettle,
		itemArrive, itemRevoke, itemYield, itemRenew, itemForfeit,
		itemSync, itemRevived, itemGrant, itemForget, itemReserve, itemTurnedAway,
		itemRename, itemPardon:
		return true
	case itemKnock:
		return it.attach.Who.Options != ""
	}
	return false
}

func (b *inbox) put(it item) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case b.closed:
		return ErrOver
	case it.kind == itemDetach || it.kind == itemStop || it.kind == itemInterrupt:
	case len(b.items) >= b.limit:
		return ErrBusy
	case it.journaled():
		size := len(it.data)
		if it.kind == itemCommand && isLarge(it.data) { // it waits for a record that has room
			size = 0
		}
		if it.attach != nil {
			size += len(it.attach.Who.Save) + len(it.attach.Who.Receipts)
		}
		for _, who := range it.joins {
			size += len(who.Save) + len(who.Receipts)
		}
		if b.events+len(it.joins) >= b.room || b.bytes+size > maxEventBytes {
			return ErrBusy
		}
		b.events += 1 + len(it.joins)
		b.bytes += size
	}
	b.items = append(b.items, it)
	return nil
}

// swap hands the items over and takes an empty slice with the memory of the ones before.
func (b *inbox) swap(empty []item) []item {
	b.mu.Lock()
	defer b.mu.Unlock()
	full := b.items
	b.items, b.events, b.bytes = empty[:0], 0, 0
	return full
}

// close refuses what comes later and returns what is left.
func (b *inbox) close() []item {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.closed = true
	return b.items
}
