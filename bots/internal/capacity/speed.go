package capacity

import "time"

// Both is the cause of a slow test with a constant load in which neither the server nor the bots kept up.
const Both Cause = "both"

const (
	slowShare = 1.0 / 3         // of the time, from which a test has been too slow
	slowLeast = 3 * time.Second // a failover or a hiccup takes less
	slowTicks = 0.9             // share of the due ticks below which the mean gap exceeds its limit
)

// MinTicks is the share of its due ticks that a healthy server runs at least.
const MinTicks = 0.99

// Speed judges a test with a constant load. Each of its seconds is a step, with the default limit of a ramp. A ramp
// blames the server for what the bots cannot explain, but here the network may be slow on purpose. So late frames count
// against the server or the bots only with evidence of their own.
type Speed struct {
	judged, late time.Duration // in which frames came, and in which they exceeded the limit
	bots, server time.Duration // of the late time: in which the bots were behind, or else ticks were missing
	interval     float64
}

// Add takes a step of some length, in which a share of the due ticks ran. interval is the frame interval in ms. It
// returns false for a step without frames: that silence belongs to the step that ends it.
func (p *Speed) Add(s Step, length time.Duration, interval, ticks float64) bool {
	if len(s.Gaps) == 0 {
		return false
	}
	r := Run{Interval: interval, Limit: DefaultLimit * interval}
	p.judged, p.interval = p.judged+length, interval
	if r.Problem(s) == "" {
		return true
	}
	p.late += length
	switch {
	case r.botsBusy(s) || s.BotLag >= r.Limit-r.Interval: // while their backlog grows, ticks seem to be missing too
		p.bots += length
	case ticks < slowTicks:
		p.server += length
	}
	return true
}

// Late returns the share of the time in which the gaps between frames exceeded the limit, for any reason.
func (p *Speed) Late() float64 { return float64(p.late) / float64(max(1, p.judged)) }

// Cause returns Server, Bots or Both if the test was too slow, and otherwise "". ticks is the share of the due ticks
// that ran in the whole test, and load is the server's in that time, or nil. slowMatches is by MatchSpeed.
func (p *Speed) Cause(ticks float64, slowMatches int, load *ServerLoad) Cause {
	lasting := func(d time.Duration) bool { return lasts(d, p.judged) }
	// A server that runs its ticks in bursts leaves out frames, but no ticks.
	strained := load != nil && (load.Overloaded || load.TickLate >= p.interval/4)
	server := p.server
	if strained {
		server = p.late
	} else if ticks >= MinTicks {
		server = 0
	}
	switch {
	case lasting(server) && !lasting(p.bots):
		return Server
	case lasting(p.bots) && !lasting(server):
		return Bots
	case lasting(min(p.late, server+p.bots)): // each by itself, or only together
		return Both
	case slowMatches > 0:
		return Server
	}
	return ""
}

// lasts reports whether a part of some time is too long for a failover or a hiccup.
func lasts(part, all time.Duration) bool {
	return part.Round(time.Second) >= slowLeast && float64(part) >= slowShare*float64(all)
}

// MatchSpeed judges the ticks of one match, which the figures of all matches together would hide.
type MatchSpeed struct {
	all, second played
	slow        time.Duration // the seconds with too few ticks
}

// played is how much game time has run in some time.
type played struct{ ran, took time.Duration }

func (p played) slow() bool { return float64(p.ran) < slowTicks*float64(p.took) }

// Add takes the game time between two frames, and the time between their arrivals.
func (m *MatchSpeed) Add(ran, took time.Duration) {
	m.all = played{m.all.ran + ran, m.all.took + took}
	m.second = played{m.second.ran + ran, m.second.took + took}
	if m.second.took >= time.Second {
		if m.second.slow() {
			m.slow += m.second.took
		}
		m.second = played{}
	}
}

// Slow reports whether the match has lacked ticks for long. Frames that the network held up make up for their delay.
func (m *MatchSpeed) Slow() bool { return m.all.slow() && lasts(m.slow, m.all.took) }
