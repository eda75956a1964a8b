package loop

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/journal"
)

// A command is put into a record only if the match has room for what may come of it: a reply in the player's outbox,
// or a place among the events that wait for the end of a pause. Otherwise it waits here, unanswered, and so the client
// keeps it too. A large command always passes through that queue, because the inbox does not count its bytes.

// Bounds of the commands that wait for one player. Clients keep at most half as much unanswered. If a tick leaves
// more, the next command closes the link, and Stats.Sequence counts that.
const (
	maxWaitingCommands = 2048
	maxWaitingBytes    = 128 << 10
)

const (
	// freeCommands is how many commands of a player a tick takes without asking the room that all players share.
	freeCommands = 2
	// maxDelayedCommands and maxDelayedBytes bound the commands from queues in one record, so that it stays within its
	// limits.
	maxDelayedCommands = 512
	maxDelayedBytes    = maxDelayedCommands * game.MaxCommand
)

// isLarge reports whether a command needs game.Def.LargePayloads.
func isLarge(command []byte) bool { return len(command) > game.MaxCommand }

// commandQueue holds the commands that follow seatOf.command.
type commandQueue struct {
	data  [][]byte
	bytes int
	full  bool // the last tick left it beyond its bounds

	// A busy game keeps the outbox full with messages that are merely on their way. So the commands that have waited
	// pass once the player has acknowledged the messages from before them.
	barrier uint32 // the last of those messages
	barred  bool   // barrier is set

	tick  uint32 // of the last command that was taken
	taken int    // in that tick
}

// commandRoom is what one record has left for commands. It is counted when the first command needs it.
type commandRoom struct {
	items   []item // of the record
	counted bool

	replies int // bytes that the backlogs may grow by
	held    int // events that can wait for the end of a pause
	bytes   int // of their data

	delayed      int  // commands from queues
	delayedBytes int  // of their data
	short        bool // see planner.passOver

	freeBytes int // for large commands that do not ask replies: as many as the free small ones of all players have
}

// command takes a command from a player's link.
func (p *planner) command(s *seatOf, number uint32, data []byte) {
	if s.evicted != 0 {
		return
	}
	if s.behind.command && number > s.command {
		s.behind.command, s.command = false, number-1
	}
	q := &s.waiting
	switch received := s.command + uint32(len(q.data)); {
	case number <= received:
		p.tally.duplicate++
	case number != received+1, q.full:
		p.outOfBounds(s)
	case len(q.data) == 0 && !isLarge(data) && p.reserve(s, data):
		p.take(s, data)
	default:
		q.data, q.bytes = append(q.data, data), q.bytes+len(data)
	}
}

// takeAllWaiting takes the waiting commands that there is room for. It begins with the player for whom the bytes of a
// record have last run out, so that large commands take turns.
func (p *planner) takeAllWaiting() {
	first := 0
	if p.firstWaiting != 0 {
		first = max(0, slices.IndexFunc(p.seats, func(s *seatOf) bool { return s.number >= p.firstWaiting }))
		p.firstWaiting = 0
	}
	for _, seats := range [...][]*seatOf{p.seats[first:], p.seats[:first]} {
		for _, s := range seats {
			if s.link == nil {
				p.takeLast(s)
			} else {
				p.takeWaiting(s)
			}
		}
	}
}

// fitsOldest reports whether a player has a waiting command, and the record is not too large for it.
func (p *planner) fitsOldest(s *seatOf) bool {
	if len(s.waiting.data) == 0 {
		return false
	}
	room := p.commandRoom()
	if room.delayed <= 0 {
		return false
	}
	if len(s.waiting.data[0]) <= room.delayedBytes {
		return true
	}
	p.passOver(s)
	return false
}

// passOver notes that the record has no room for the bytes of a player's command.
func (p *planner) passOver(s *seatOf) {
	if !p.room.short {
		p.room.short, p.firstWaiting = true, s.number
	}
}

// takeWaiting takes the waiting commands of a player that there is room for.
func (p *planner) takeWaiting(s *seatOf) {
	q := &s.waiting
	if !q.barred && len(q.data) > 0 && q.tick != p.rec.Tick {
		if c := p.core.find(s.number); c != nil {
			q.barrier, q.barred = c.out.next, true
		}
	}
	for p.fitsOldest(s) && p.reserve(s, q.data[0]) {
		p.takeOldest(s)
	}
	if q.tick == p.rec.Tick {
		q.barred = false // the rest also waits for the replies of this tick
	}
	q.full = len(q.data) > maxWaitingCommands || q.bytes > maxWaitingBytes
}

// takeLast takes the waiting commands of a player who leaves, and so needs no replies.
func (p *planner) takeLast(s *seatOf) {
	for p.ending == nil && p.fitsOldest(s) && !p.awaitsSaveOf(s) {
		p.takeOldest(s)
	}
}

func (p *planner) takeOldest(s *seatOf) {
	q := &s.waiting
	data := q.data[0]
	if q.data, q.bytes = q.data[1:], q.bytes-len(data); len(q.data) == 0 {
		q.data = nil
	}
	p.room.delayed, p.room.delayedBytes = p.room.delayed-1, p.room.delayedBytes-len(data)
	p.take(s, data)
}

func (p *planner) take(s *seatOf, data []byte) {
	s.command++
	if len(data) > p.core.commandLimit() {
		p.event(journal.Event{Kind: journal.EventOversized, Player: s.number, Number: s.command})
		return
	}
	p.tally.commands++
	p.event(journal.Event{Kind: game.EventCommand, Player: s.number, Number: s.command, Data: data})
}

// reserve reports whether the record has room for a command of a player, and takes that room.
func (p *planner) reserve(s *seatOf, data []byte) bool {
	q, room, held := &s.waiting, p.commandRoom(), p.core.holds()
	taken := 0
	if q.tick == p.rec.Tick {
		taken = q.taken
	}
	reply := messageHeader + game.MaxSend + len(data)*len(p.seats) // and the command passed on to everybody
	free := taken < freeCommands && (!isLarge(data) || room.freeBytes > 0)
	switch {
	case p.ending != nil, taken == 0 && p.outboxFull(s) && (!q.barred || s.message < q.barrier):
		return false
	case p.waste.delays(s.id, taken), p.awaitsSaveOf(s):
		return false
	case p.hasPostponed(s): // which bounds those
		return false
	case held && len(data) > p.core.commandLimit(): // its answer would also acknowledge those that are held
		return false
	case held && (room.held <= 0 || room.bytes < len(data)):
		return false
	case !free && room.replies < reply:
		if taken == 0 {
			p.passOver(s)
		}
		return false
	case !free:
		room.replies -= reply
	case isLarge(data):
		room.freeBytes -= len(data)
	}
	q.tick, q.taken = p.rec.Tick, taken+1
	room.held, room.bytes = room.held-1, room.bytes-len(data)
	return true
}

// outboxFull reports whether a player has to acknowledge messages before another reply is safe.
func (p *planner) outboxFull(s *seatOf) bool {
	c := p.core.find(s.number)
	if c == nil {
		return false // they join with this record
	}
	messages, bytes := c.out.left(s.message)
	if p.core.has(behavior.Backlogs) {
		return messages >= maxKeptLater || bytes >= maxKeptBytes
	}
	return messages >= p.core.mostKept()/2 || bytes+messageHeader+game.MaxSend > maxKeptBytes
}

// commandRoom returns the room of the record.
func (p *planner) commandRoom() *commandRoom {
	r, c := &p.room, p.core
	if r.counted {
		return r
	}
	r.counted = true
	r.replies = (maxBacklogBytes - c.totalBacklog()) / 2 // the rest is for free commands and the game's own messages
	r.held, r.bytes = c.roomToKeep()
	r.delayed, r.delayedBytes = eventRoom(c.head.Seats), maxDelayedBytes
	r.freeBytes = freeCommands * game.MaxCommand * len(c.players)
	for i := range r.items {
		if r.items[i].journaled() {
			r.delayed -= 1 + len(r.items[i].joins)
		}
	}
	r.delayed = min(r.delayed, maxDelayedCommands)
	return r
}

// owesAnswers reports whether a connected player waits for a command to be answered. Such a client expects state
// frames, and acknowledges messages only with them.
func (p *planner) owesAnswers() bool { return slices.ContainsFunc(p.seats, p.owesAnswer) }

func (p *planner) owesAnswer(s *seatOf) bool {
	c := p.core
	return len(s.waiting.data) > 0 || p.hasPostponed(s) ||
		c.phase != Running && len(c.kept) > 0 && s.link != nil && c.awaitingRound(s.number) > 0
}

// commanders returns, ascending, the numbers of those who are owed an answer, or of whom a command was taken in the
// last ticks. It returns nil for none.
func (p *planner) commanders(ticks uint32) *[]uint32 {
	var numbers []uint32
	for _, s := range p.seats {
		if taken := s.waiting.tick; taken != 0 && p.core.tick-taken < ticks || p.owesAnswer(s) {
			numbers = append(numbers, s.number)
		}
	}
	slices.Sort(numbers)
	if numbers == nil {
		return nil
	}
	return new(numbers)
}

// A client may take a call for dropped if a state frame acknowledges its command, and the reply has not come. After a
// reconnect, the reply follows the first frame. So until the client has the messages that it lacks, and for a second at
// most, its frames acknowledge no command.

// resent is what a resumed player is sent again.
type resent struct {
	message uint32 // the last one
	until   uint32 // tick
}

// resume notes the messages that a returning client lacks. had is the last one that it has.
func (p *planner) resume(s *seatOf, had uint32) {
	if c := p.core.find(s.number); c != nil && s.command > 0 && c.out.next > max(had, s.message) {
		s.resent = resent{c.out.next, p.rec.Tick + uint32(p.core.head.Hz+p.core.head.Every)}
		p.resendsUntil = s.resent.until
	}
}

// hideAnswers takes the acknowledgement of commands out of the rows of players who still lack replies.
func (p *planner) hideAnswers(tick uint32, rows *game.Rows) {
	if tick >= p.resendsUntil {
		return
	}
	for _, s := range p.seats {
		if tick >= s.resent.until || s.message >= s.resent.message {
			continue
		}
		if own, _ := rows.Split(game.Own(s.number)); len(own) > 0 && own[0].ID == AckID {
			rows.Values(own[0])[ackCommand] = 0
		}
	}
}
