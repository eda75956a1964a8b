package lobby

import (
	"cmp"
	"time"
)

// A position is used up when its player gets a seat. The leader remembers that for as long as a proof of the position
// may be valid, and gives the position back once if the seat turns out to be worthless.

// usedFor is the least time for which it does so. Nodes round the expiry of a proof up.
const usedFor = PositionLife * 3 / 2

// usedPosition is the last position that a player has used.
type usedPosition struct {
	since, at int64  // the times of arrival and of use, in Unix nanoseconds
	match     string // of the seat, once that is reported
	returned  bool   // it has been given back
	final     bool   // it will not be given back again
}

// voids reports whether the proof of a time of arrival is used up.
func (u usedPosition) voids(since int64) bool {
	return since < u.at && (!u.returned || since < u.since)
}

// usedPositions are by PlayerKey, so that no id of a deleted player stays behind.
type usedPositions struct {
	positions recent[usedPosition]
	aged      time.Time
}

func (p *usedPositions) of(player string) usedPosition { return p.positions.get(PlayerKey(player)) }

func (p *usedPositions) use(now time.Time, player string, since int64) {
	last := p.of(player)
	p.positions.set(PlayerKey(player), usedPosition{
		since: since, at: now.UnixNano(), final: last.returned && since < last.at,
	})
}

// expire forgets positions between usedFor and twice that after their use.
func (p *usedPositions) expire(now time.Time) {
	if p.aged = cmp.Or(p.aged, now); now.Sub(p.aged) >= usedFor {
		p.positions, p.aged = recent[usedPosition]{newer: map[string]usedPosition{}, older: p.positions.newer}, now
	}
}

// UsedPositions returns how many used positions are remembered.
func (m *Matcher) UsedPositions() int {
	return len(m.line.used.positions.newer) + len(m.line.used.positions.older)
}

// SeatState says what has become of a seat. Nodes exchange these values.
type SeatState string

// The states of a seat.
const (
	SeatGiven SeatState = "given" // for a position in line
	SeatLost  SeatState = "lost"  // its match has ended or locked before the player was in
	SeatTaken SeatState = "taken" // after SeatLost: the match has opened again
)

// SeatReport is a node's report of a player's seat. It may be repeated.
type SeatReport struct {
	Player string    `json:"player"`
	Match  string    `json:"match"`
	State  SeatState `json:"state"`
}

// FollowSeat takes such a report. A player who gets their position back need not have kept its proof, or may have come
// back before the report.
func (m *Matcher) FollowSeat(r SeatReport) {
	l := &m.line
	u, w := l.used.of(r.Player), l.players[r.Player]
	switch {
	case r.State == SeatGiven && u.at != 0 && u.match == "":
		u.match = r.Match
	case r.Match != u.match || u.final:
		return
	case r.State == SeatLost:
		u.returned = true
		if w != nil {
			l.backdate(w, u.since)
		}
	case r.State == SeatTaken:
		u.returned, u.final = false, true
		if w != nil && w.since < u.at {
			l.forget(w)
		}
	}
	l.used.positions.set(PlayerKey(r.Player), u)
}

// arrival returns the time of arrival of a player who has no entry. proved is that of their proof, or 0.
func (u usedPosition) arrival(now time.Time, proved int64) int64 {
	if u.returned && now.Sub(time.Unix(0, u.at)) < forgetAfter {
		return u.since
	}
	return cmp.Or(proved, now.UnixNano())
}
