package lobby

import (
	"math"
	"time"
)

// An estimate is the time that a region needs to serve those ahead who will not give up first. Capacity often comes in
// waves, since matches that start together end together. So a rate is used only for waits that are short beside the
// period in which it was measured, and long beside the waves.

// Periods, in samples.
const (
	minPace     = 9    // the least history, and the longest pause that means nothing
	shortPace   = 30   // of the first trend; each further one has twice as many
	settledPace = 60   // a younger line may be moving only because the nodes fill up gradually
	longPace    = 1920 // the whole history
)

// noticeLag is about how long the leader still counts a player who has gone.
const noticeLag = 2 * time.Second

// pace measures how fast the line of one region moves.
type pace struct {
	served   int          // players so far
	samples  []paceSample // about one a second, the oldest first
	trends   []trend      // the shortest period first
	patience patience

	staying float64 // of the players who were counted since the last sample, those who will be served
	reach   float64 // the most players that a trend serves within restHorizon
}

type paceSample struct {
	at     time.Time
	served int // so far
}

// trend is how a line has moved in a period up to now.
type trend struct {
	rate        float64 // players a second
	early, late float64 // seconds by which waves may shift a turn, from their present phase
	horizon     float64 // the longest wait that it applies to, in seconds
}

// sample renews the trends, and begins a count of the line.
func (p *pace) sample(now time.Time) {
	p.samples = append(p.samples[max(0, len(p.samples)+1-longPace):], paceSample{now, p.served})
	p.trends = p.trends[:0]
	p.staying = 0
	p.reach = 0
	p.patience.renew()
	for n, whole := shortPace, false; !whole; n *= 2 {
		whole = n >= len(p.samples)
		t, moving := trendOf(p.samples[max(0, len(p.samples)-n):])
		if whole { // trust grows: 2 minutes of history foretell as many, and 10 foretell 50
			t.horizon *= max(1, float64(len(p.samples))/settledPace)
		}
		if moving {
			p.trends = append(p.trends, t)
			p.reach = max(p.reach, t.rate*(t.early+restHorizon.Seconds()))
		}
	}
}

// beyondReach reports whether the next entry to be counted will not be served within restHorizon, even by a wave.
func (p *pace) beyondReach() bool { return p.staying >= p.reach }

func trendOf(samples []paceSample) (t trend, moving bool) {
	first, last := samples[0], samples[len(samples)-1]
	seconds := last.at.Sub(first.at).Seconds()
	if len(samples) < minPace || first.served == last.served || seconds <= 0 {
		return t, false
	}
	t.rate, t.horizon = float64(last.served-first.served)/seconds, seconds/2
	var pause, longest int // samples without service: since the last one, and between two
	for i, s := range samples[1:] {
		lead := float64(s.served-first.served)/t.rate - s.at.Sub(first.at).Seconds()
		t.early, t.late = max(t.early, lead), max(t.late, -lead)
		pause++
		if s.served > samples[i].served {
			pause, longest = 0, max(longest, pause)
		}
	}
	return t, pause <= max(2*longest, minPace)
}

// timeFor returns the seconds until so many players are served, and whether that is known within about a factor of 2.
func (p *pace) timeFor(players float64) (seconds float64, known bool) {
	for i, t := range p.trends {
		least, most := max(0, players/t.rate-t.early), players/t.rate+t.late
		if i > 0 { // nodes may have been added since
			least = min(least, players/p.trends[i-1].rate)
		}
		seconds = max(math.Sqrt(least*most), most/2)
		if seconds <= t.horizon && most <= max(3*least, least+minPace) {
			return seconds, true
		}
	}
	return seconds, false
}

// count takes the next entry of the line, from its head, and returns its further wait, or 0 if that is not known.
func (p *pace) count(players int, waited time.Duration) time.Duration {
	seconds, known := p.timeFor(p.staying + 1)
	wait := time.Duration(seconds * float64(time.Second))
	p.patience.waits(players, waited)
	p.staying += float64(players) * p.patience.stays(waited, wait+noticeLag)
	if !known {
		return 0
	}
	return wait
}

// patience is a life table of waiting players: how many give up, by the time that they have waited. Row i begins at
// (i/4)² seconds, and the last one has no end.
type patience [256]struct {
	seen, left float64 // players, at the counts of about the last patienceOver
	hazard     float64 // the share that gives up in a second
	before     float64 // its integral over the earlier rows
}

const (
	patienceOver = 600 // counts

	// A row that has seen few players follows the one before it. The last rows decide the estimates, so a few patient
	// players there must not lower the hazard.
	fewToRise, fewToFall = 5, 200
)

func (p *patience) row(waited time.Duration) int {
	return min(int(4*math.Sqrt(max(0, waited.Seconds()))), len(p)-1)
}

func rowStart(i int) float64 { return float64(i*i) / 16 }

// waits notes players who have waited for another second.
func (p *patience) waits(players int, waited time.Duration) {
	p[p.row(waited)].seen += float64(players)
}

// leaves notes players who have given up. A negative number takes that back.
func (p *patience) leaves(players int, waited time.Duration) {
	p[p.row(waited)].left += float64(players)
}

func (p *patience) renew() {
	var hazard, sum float64
	for i := range p {
		r := &p[i]
		r.seen, r.left = r.seen*(1-1.0/patienceOver), max(0, r.left)*(1-1.0/patienceOver)
		hazard = max((r.left+fewToRise*hazard)/(r.seen+fewToRise), (r.left+fewToFall*hazard)/(r.seen+fewToFall))
		r.hazard, r.before = hazard, sum
		sum += hazard * (rowStart(i+1) - rowStart(i))
	}
}

// stays returns the share of those who have waited for some time that wait so much longer.
func (p *patience) stays(waited, further time.Duration) float64 {
	integral := func(d time.Duration) float64 {
		i := p.row(d)
		return p[i].before + p[i].hazard*(d.Seconds()-rowStart(i))
	}
	return math.Exp(integral(waited) - integral(waited+further))
}
