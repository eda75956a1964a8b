package diagnostics

import (
	"cmp"
	"slices"
)

// maxSilence is the longest time without a measurement that an Interval bridges. An idle match measures rarely.
const maxSilence = 15 * second

// Sit notes the number of the player's seat.
func (p *Player) Sit(number uint32) {
	if !slices.Contains(p.Numbers, int64(number)) {
		p.Numbers = append(slices.Delete(p.Numbers, 0, max(0, len(p.Numbers)+1-maxNumbers)), int64(number))
	}
}

// Measure adds what was measured of a player's connection in the second before a time. ping is 0 if it is unknown.
func (p *Player) Measure(now, ping, corrected, refused int64) {
	x := Interval{max(p.Joined, p.Seated, now-second), now, ping, ping, corrected, refused}
	if n := len(p.Intervals); n > 0 && p.Intervals[n-1].From >= p.Seated && p.Intervals[n-1].To <= now &&
		now-p.Intervals[n-1].To <= maxSilence {
		last := &p.Intervals[n-1]
		if x.From = last.To; ping == 0 {
			x.Ping, x.MaxPing = last.Ping, last.Ping
		}
		if last.flagged() == x.flagged() && abs(last.Ping-x.Ping) <= max(10, last.Ping/5) {
			last.merge(x)
			return
		}
	}
	p.Intervals = append(p.Intervals, x)
}

func abs(n int64) int64 { return max(n, -n) }

func (x *Interval) flagged() bool { return x.Corrected+x.Refused > 0 }
func (x *Interval) length() int64 { return max(1, x.To-x.From) }

func (x *Interval) merge(next Interval) {
	if a, b := x.length(), next.length(); x.Ping != 0 && next.Ping != 0 {
		x.Ping = (x.Ping*a + next.Ping*b + (a+b)/2) / (a + b)
	} else {
		x.Ping += next.Ping
	}
	x.To, x.MaxPing = max(x.To, next.To), max(x.MaxPing, next.MaxPing)
	x.Corrected, x.Refused = x.Corrected+next.Corrected, x.Refused+next.Refused
}

// coarsen merges the two neighbours that lose the least by it: those that are alike, short and old.
func (p *Player) coarsen(now int64) {
	best, least := 0, 0.0
	for i := range len(p.Intervals) - 1 {
		a, b := &p.Intervals[i], &p.Intervals[i+1]
		difference := 1 + abs(a.Ping-b.Ping)
		if a.flagged() != b.flagged() {
			difference += 50
		}
		loss := float64(difference*min(a.length(), b.length())+abs(b.From-a.To)*max(a.Ping, b.Ping)) / age(now, b.To)
		if i == 0 || loss < least {
			best, least = i, loss
		}
	}
	p.Intervals[best].merge(p.Intervals[best+1])
	p.Intervals = slices.Delete(p.Intervals, best+1, best+2)
}

// Stall notes that the player's connection has delivered nothing for some time.
func (p *Player) Stall(now, length int64) {
	var fresh bool
	if p.Incidents, fresh = note(p.Incidents, Stall, now, length); fresh {
		p.Stalls++
	}
}

// Disconnect notes that the player's connection is lost.
func (p *Player) Disconnect(now int64) {
	p.Offline, p.Incidents = now, append(p.Incidents, Incident{Kind: Disconnect, From: now, To: now, Count: 1})
}

// HangUp notes that the player's client has closed its connection. That is no incident unless it reconnects, as one
// does that has given up on a bad connection.
func (p *Player) HangUp(now int64) { p.Offline = now }

// Leave notes the end of the player's seat.
func (p *Player) Leave(now int64) { p.Left, p.Offline = now, 0 }

// Disconnected reports whether the player has a seat without a connection.
func (p *Player) Disconnected() bool { return p.Offline != 0 }

// Reconnect notes that the player has a new connection for their seat.
func (p *Player) Reconnect(now int64) {
	if n := len(p.Incidents); n > 0 && p.Incidents[n-1].Kind == Disconnect && p.Incidents[n-1].From == p.Offline {
		p.Incidents = p.Incidents[:n-1]
	}
	from := min(now, cmp.Or(p.Offline, now))
	p.Offline = 0
	p.Incidents = append(p.Incidents, Incident{Reconnect, from, now, now - from, now - from, 1, ""})
	p.Reconnects++
}

// restart drops everything from before the player's last seat.
func (p *Player) restart() {
	p.Intervals = slices.DeleteFunc(p.Intervals, func(x Interval) bool { return x.From < p.Seated })
	p.Incidents = slices.DeleteFunc(p.Incidents, func(x Incident) bool { return x.To < p.Seated })
	p.Joined, p.Stalls, p.Reconnects = p.Seated, 0, 0
	p.Numbers = p.Numbers[max(0, len(p.Numbers)-1):]
	for _, x := range p.Incidents {
		switch x.Kind {
		case Stall:
			p.Stalls++
		case Reconnect:
			p.Reconnects++
		}
	}
}

// leastOutage is longer than the stalls that lost packets cause, which two players often have together.
const leastOutage = 500

// SharedStall returns how long the stall is that at least two, and four fifths, of the connected players have at once,
// or 0. Their networks do not fail together, so it is an Outage. stalls has an entry for each of them, in any order.
func SharedStall(stalls []int64) int64 {
	if len(stalls) < 2 {
		return 0
	}
	slices.Sort(stalls)
	if shared := stalls[len(stalls)/5]; shared >= leastOutage {
		return shared
	}
	return 0
}
