package sim

import (
	"cmp"
	"slices"
	"time"
)

// This file is the model of TestSimPlayers: what the manual promises to players, without any server.

const modelRoomSeats = 2

// modelQueues are the queues, by the size of their matches.
var modelQueues = map[int]string{2: "duel", 3: "trio"}

// modelPlayer is one player id: a guest, an account, or a player of the backend.
type modelPlayer struct {
	name    string
	isGuest bool
	chosen  bool         // the backend chose the id
	account *modelPlayer // that the guest has signed in to
	merged  bool         // the account has taken over the guest's progress, for good
	banned  bool
	deleted bool // at some time
	named   bool // the store has the account's name

	// These are for a cluster in which a player has one id.
	knownAs *modelPlayer // the guest whose id the account has taken
	seated  bool         // they have had a seat
	modelProgress
}

// modelProgress is what the store has of a player.
type modelProgress struct {
	best     int  // 0: no entry on the board
	public   bool // a match of the player API has written the entry
	ratings  map[string]float64
	save     string
	savedAt  time.Time
	holder   *modelSeat // seated the player last
	deferred *modelSeat // has a save that waits for the player to leave another match
}

// owner returns who has the progress that p earns.
func (p *modelPlayer) owner() *modelPlayer {
	if p.merged {
		return p.account
	}
	return p
}

// has reports whether the seats, tickets and kicks of q are those of p.
func (p *modelPlayer) has(q *modelPlayer) bool { return p.owner() == q || p.owner() == q.account }

// owns is has for seats and tickets, which a guest who keeps their progress also keeps.
func (m *playersModel) owns(p, q *modelPlayer) bool {
	return p.has(q) && p.owner() == q.owner()
}

// known returns whose id p takes a seat under.
func (m *playersModel) known(p *modelPlayer) *modelPlayer {
	return cmp.Or(p.owner().knownAs, p.owner())
}

// person returns whom a ban of p applies to.
func (p *modelPlayer) person() *modelPlayer {
	if p.account != nil {
		return p.account
	}
	return p
}

type modelSeat struct {
	match  *modelMatch
	player *modelPlayer
	device *modelDevice // nil: the seat is held
	left   bool
	points int
	save   string // as the game sees it
	base   string // the stored save that it derives from
	erased bool   // the seat is from before a deletion
	void   bool   // its round does not count, because of a deletion
	back   bool   // the player has connected since the deletion, so the next round counts
}

type modelMatch struct {
	name      string
	queue     string // "" for other matches
	size      int
	room      bool
	quickplay bool
	backend   bool
	seats     []*modelSeat // of this round, including those who left
	removed   []*modelPlayer
	modelRound
}

func (x *modelMatch) taken() []*modelSeat {
	return slices.DeleteFunc(slices.Clone(x.seats), func(s *modelSeat) bool { return s.left })
}

// seatOf prefers the seat that was taken with the same id, then the account's, then that of the latest guest.
func (m *playersModel) seatOf(x *modelMatch, p *modelPlayer) *modelSeat {
	guests := slices.Clone(m.linked)
	slices.Reverse(guests)
	for _, id := range append([]*modelPlayer{p, p.owner()}, guests...) {
		for _, s := range x.taken() {
			if s.player == id && m.owns(p, id) {
				return s
			}
		}
	}
	return nil
}

type modelTicket struct {
	size    int // of the queue's matches
	players []*modelPlayer
}

// modelDevice is a browser tab. It has one token, and at most one connection and one ticket.
type modelDevice struct {
	player *modelPlayer
	guest  *modelPlayer // whose token it had before it signed in
	seat   *modelSeat
	ticket *modelTicket
}

type playersModel struct {
	players []*modelPlayer
	linked  []*modelPlayer // guests, in the order of their sign-ins
	devices []*modelDevice
	matches []*modelMatch
	tickets []*modelTicket
}

// Refusals, as the types of the API's problems.
const (
	modelBanned  = "banned"
	modelRefused = "refused" // stands for full, closed and removed
)

// ask is the start of every request for a place or a ticket. It returns the refusal, if any.
func (m *playersModel) ask(p *modelPlayer) string {
	if p.person().banned {
		return modelBanned
	}
	if !p.merged {
		p.account = nil // a guest who plays on takes their seats back
	}
	return ""
}

// signIn links the device's guest, if it has one, to an account. declines says that an account without a seat does not
// adopt them, which it may if the store has had other reasons to note it.
func (m *playersModel) signIn(d *modelDevice, account *modelPlayer, declines bool) (kept bool, refusal string) {
	guest := d.player
	if account.banned || guest != nil && guest.person().banned {
		return false, modelBanned
	}
	d.player, account.named = account, true
	if guest == nil {
		return false, ""
	}
	if d.guest = guest; guest.merged {
		return guest.account == account, ""
	}
	guest.account = account
	m.linked = append(slices.DeleteFunc(m.linked, func(p *modelPlayer) bool { return p == guest }), guest)
	hasProgress := account.best != 0 || account.save != "" || len(account.ratings) > 0
	if !hasProgress && !account.seated && !declines {
		account.seated = guest.seated
		if guest.merged = true; account.holder != nil {
			guest.holder = nil // the manual does not say which of the two matches has the save now
		}
		account.modelProgress, guest.modelProgress = guest.modelProgress, modelProgress{}
	}
	m.dropTickets(nil)
	return guest.merged, ""
}

// admits returns why a player cannot have a seat. invited says that they have a token for the match.
func (m *playersModel) admits(x *modelMatch, p *modelPlayer, invited bool) string {
	switch {
	case p.person().banned:
		return modelBanned
	case m.seatOf(x, p) != nil:
		return ""
	case slices.ContainsFunc(x.removed, p.has), len(x.taken()) == x.size, !x.room && !x.quickplay && !invited:
		return modelRefused
	}
	return ""
}

// rivals returns the seats that a player loses by taking a new one in a match: all others with their save. A sign-in
// is the only way to have several, and a return to one of those takes nothing from the rest.
func (m *playersModel) rivals(x *modelMatch, p *modelPlayer) []*modelSeat {
	if m.seatOf(x, p) != nil {
		return nil
	}
	return slices.DeleteFunc(m.seats(), func(s *modelSeat) bool { return s.left || s.player.owner() != p.owner() })
}

// enter connects a device to the player's seat, or to a new one.
func (m *playersModel) enter(d *modelDevice, x *modelMatch, p *modelPlayer) {
	s := m.seatOf(x, p)
	if s == nil {
		stored := p.owner()
		stored.seated = true
		s = &modelSeat{match: x, player: m.known(p), save: stored.save, base: stored.save}
		x.seats, stored.holder = append(x.seats, s), s
	}
	d.seat.disconnect()
	s.disconnect()
	s.device, d.seat, s.back = d, s, true
	x.noteConnect(s.player)
}

func (s *modelSeat) disconnect() {
	if s != nil && s.device != nil {
		s.device.seat, s.device = nil, nil
		s.match.noteDisconnect(s.player)
	}
}

func (s *modelSeat) leave() {
	s.disconnect()
	if !s.left {
		s.match.noteLeave(s.player)
	}
	s.left = true
}

// closeTab keeps the seat. A ticket that a player no longer polls is as good as cancelled.
func (m *playersModel) closeTab(d *modelDevice) {
	d.seat.disconnect()
	d.ticket = nil
	m.dropTickets(nil)
}

func (m *playersModel) seats() (all []*modelSeat) {
	for _, x := range m.matches {
		all = append(all, x.seats...)
	}
	return all
}

func (m *playersModel) kick(x *modelMatch, p *modelPlayer) {
	for _, s := range x.taken() {
		if p.has(s.player) {
			s.leave()
			x.removed = append(x.removed, s.player)
		}
	}
}

func (m *playersModel) ban(p *modelPlayer) {
	p.person().banned = true
	for _, s := range m.seats() {
		if s.player.person().banned {
			s.leave()
		}
	}
	m.dropTickets(func(q *modelPlayer) bool { return q.person().banned })
}

func (m *playersModel) delete(p *modelPlayer) {
	for _, q := range m.players {
		if p.has(q) {
			q.modelProgress, q.named = modelProgress{}, false
			q.knownAs, q.seated = nil, false
			q.deleted = true
		}
	}
	for _, s := range m.seats() {
		if p.has(s.player) {
			s.erased, s.void, s.back = true, true, false
			s.leave()
		}
	}
	m.dropTickets(p.has)
	account := p.owner()
	for _, q := range m.players {
		if q.account == account {
			q.account, q.merged, q.banned = nil, false, account.banned
		}
	}
}

// mayStore says what can become of a save: it is stored, or rejected with an error, or either.
func (m *playersModel) mayStore(s *modelSeat) (stored, rejected bool) {
	p := s.player.owner()
	if s.erased || s.base != p.save {
		return false, true
	}
	elsewhere := func(o *modelSeat) bool { return o != s && o.device != nil && o.player.owner() == p }
	return true, p.holder != s && slices.ContainsFunc(m.seats(), elsewhere)
}

func (s *modelSeat) store(now time.Time) {
	p := s.player.owner()
	p.save, p.savedAt, p.holder, s.base = s.save, now, s, s.save
}

// deferredSeat returns the seat whose save waits, unless a newer one is stored.
func (p *modelPlayer) deferredSeat() *modelSeat {
	if s := p.deferred; s != nil && s.base == p.save {
		return s
	}
	return nil
}

// quit reports whether a player has left the round, even if they have returned.
func (x *modelMatch) quit(p *modelPlayer) bool {
	return slices.ContainsFunc(x.seats, func(s *modelSeat) bool { return s.left && s.player.person() == p.person() })
}

// counts reports whether a round counts for a player.
func (x *modelMatch) counts(p *modelPlayer) bool {
	own := slices.DeleteFunc(slices.Clone(x.seats), func(s *modelSeat) bool { return s.player.owner() != p })
	return len(own) > 0 && !slices.ContainsFunc(own, func(s *modelSeat) bool { return s.void })
}

// endRound puts the scores on the board.
func (x *modelMatch) endRound() {
	for _, s := range x.seats {
		if p := s.player.owner(); !x.room && x.counts(p) && s.points > 0 {
			p.best, p.public = max(p.best, s.points), p.public || !x.backend && !p.chosen
		}
	}
	for _, s := range x.seats {
		s.points, s.void = 0, !s.back
	}
	x.seats = x.taken()
}

// enqueue gives devices one ticket, which replaces all others of their players.
func (m *playersModel) enqueue(size int, party ...*modelDevice) {
	t := &modelTicket{size: size}
	for _, d := range party {
		t.players = append(t.players, d.player)
	}
	for _, old := range m.tickets {
		other := func(d *modelDevice) bool {
			return !slices.ContainsFunc(old.players, func(p *modelPlayer) bool { return m.owns(d.player, p) })
		}
		if old.size == size && len(old.players) == len(party) && !slices.ContainsFunc(party, other) {
			t = old
		}
	}
	if !slices.Contains(m.tickets, t) {
		m.dropTickets(func(p *modelPlayer) bool {
			return slices.ContainsFunc(party, func(d *modelDevice) bool { return d.player.has(p) })
		})
		m.tickets = append(m.tickets, t)
	}
	for _, d := range party {
		d.ticket = t
	}
	m.dropTickets(nil)
}

// dropTickets removes the tickets with a player who is absent, or for whom ended is true.
func (m *playersModel) dropTickets(ended func(*modelPlayer) bool) {
	m.tickets = slices.DeleteFunc(m.tickets, func(t *modelTicket) bool {
		return slices.ContainsFunc(t.players, func(p *modelPlayer) bool {
			polls := func(d *modelDevice) bool { return d.ticket == t && m.owns(d.player, p) }
			return !slices.ContainsFunc(m.devices, polls) || ended != nil && ended(p)
		})
	})
	for _, d := range m.devices {
		if !slices.Contains(m.tickets, d.ticket) {
			d.ticket = nil
		}
	}
}

func (m *playersModel) cancel(t *modelTicket) {
	m.tickets = slices.DeleteFunc(m.tickets, func(other *modelTicket) bool { return other == t })
	m.dropTickets(nil)
}

// ticketsOf returns the tickets of a player, and how many places they have in them.
func (m *playersModel) ticketsOf(p *modelPlayer) (tickets []*modelTicket, places int) {
	for _, t := range m.tickets {
		if slices.ContainsFunc(t.players, p.has) {
			tickets = append(tickets, t)
		}
		for _, q := range t.players {
			if p.has(q) {
				places++
			}
		}
	}
	return tickets, places
}

// waiting returns the players in a queue.
func (m *playersModel) waiting(size int) (players []*modelPlayer) {
	for _, t := range m.tickets {
		if t.size == size {
			players = append(players, t.players...)
		}
	}
	return players
}

// busy reports whether a player is connected to a match from a queue, and so must not be put into another.
func (m *playersModel) busy(p *modelPlayer) bool {
	return slices.ContainsFunc(m.seats(), func(s *modelSeat) bool {
		return s.device != nil && s.match.queue != "" && s.player.person() == p.person()
	})
}

// matchUp empties a queue that has the players for a match, and returns their devices.
func (m *playersModel) matchUp(size int) (matched []*modelDevice) {
	if players := m.waiting(size); len(players) != size || slices.ContainsFunc(players, m.busy) {
		return nil
	}
	for _, d := range m.devices {
		if d.ticket != nil && d.ticket.size == size {
			d.ticket, matched = nil, append(matched, d)
		}
	}
	m.dropTickets(nil)
	return matched
}
