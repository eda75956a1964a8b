package bots

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/overtime-server/overtime/bots/internal/capacity"
)

// Speed says whether a run kept up with the game's frame rate, and has the evidence. Shares are from 0 to 1.
type Speed struct {
	// Slow is "server", "bots" or "both" if that was too slow for at least a third of the time, and otherwise empty.
	Slow string `json:"slow"`

	// FramesDue is the game's frame rate, per second.
	FramesDue float64 `json:"frames_due"`

	// Late is the share of the seconds whose gaps between frames exceeded the default limit of a [Ramp]. The network
	// may have caused that too.
	Late float64 `json:"late"`

	// Ticks is the share of the due ticks that ran, by the tick numbers in frames. Bots that fall behind see fewer.
	Ticks float64 `json:"ticks"`

	// SlowMatches is how many matches ran fewer than 90% of their ticks for at least a third of their time.
	SlowMatches int `json:"slow_matches"`

	// TickLate is by how much ticks began late on average, and Overloaded whether a node said that it was. They are
	// those of the worst node in Config.Admin, and zero if no metrics could be read.
	TickLate   float64 `json:"tick_late_ms"`
	Overloaded bool    `json:"overloaded"`

	BotCPU   float64 `json:"bot_cpu"`      // the share of its cores that the process used
	BotLag   float64 `json:"bot_lag_ms"`   // how long a bot waited for a core, at the 99th percentile
	BotThink float64 `json:"bot_think_ms"` // how long a bot took to choose its input, on average
}

func (s *Speed) writeRows(row func(name, format string, args ...any)) {
	server := fmt.Sprintf("ran %.1f %% of the due ticks", 100*s.Ticks)
	if s.SlowMatches > 0 {
		server += fmt.Sprintf(" (slow matches: %d)", s.SlowMatches)
	}
	if s.TickLate > 0 {
		server += fmt.Sprintf(", and began them %.1f ms late on average", s.TickLate)
	}
	if s.Overloaded {
		server += "; it was overloaded"
	}
	row("late frames", "in %.0f %% of the seconds; %.4g frames per second are due", 100*s.Late, s.FramesDue)
	row("server", "%s", server)
	row("bots", "used %.0f %% of their cores, waited %.0f ms for one (p99), and thought for %.2f ms per frame",
		100*s.BotCPU, s.BotLag, s.BotThink)
}

// verdict returns the last line of the report.
func (r *Report) verdict() string {
	var parts []string
	if problems := r.problems(); problems != nil {
		parts = append(parts, "FAILED: "+strings.Join(problems, ", "))
	}
	if r.Speed != nil && r.Speed.Slow != "" {
		parts = append(parts, "SLOW: "+slowAdvice[capacity.Cause(r.Speed.Slow)])
	}
	if parts == nil {
		return "fine"
	}
	return strings.Join(parts, "; ")
}

var slowAdvice = map[capacity.Cause]string{
	capacity.Server: "the server was too slow for this load",
	capacity.Bots:   "the bots were too slow, so the figures are their own; use --light, or give them more CPU time",
	capacity.Both:   "both the server and the bots were too slow; if they share a machine, run the bots on another",
}

// scrapeWait is how long a run waits for the server's metrics.
const scrapeWait = 3 * time.Second

// A speedometer measures the [Speed] of a run. One goroutine uses it.
type speedometer struct {
	run         *run
	gauge       *botGauge
	metrics     map[string]nodeMetrics // at the start
	first, last speedSample
	judge       capacity.Speed
}

// speedSample holds counters that only grow.
type speedSample struct {
	botSample
	gaps     capacity.Histogram
	ran, due float64 // ticks
}

// ticksSince returns the share of the ticks that ran, of those that were due since an earlier sample.
func (s speedSample) ticksSince(earlier speedSample) float64 {
	if s.due <= earlier.due {
		return 1
	}
	return min(1, (s.ran-earlier.ran)/(s.due-earlier.due))
}

// startSpeedometer must follow the reset of r.gaps. metrics are those of just before.
func (r *run) startSpeedometer(ctx context.Context, metrics map[string]nodeMetrics) *speedometer {
	m := &speedometer{run: r, gauge: r.startGauge(ctx), metrics: metrics}
	r.ticks.takeSlow()
	m.first = m.sample()
	m.last = m.first
	return m
}

func (m *speedometer) sample() speedSample {
	ran, due := m.run.ticks.totals(time.Now())
	return speedSample{m.gauge.sample(), m.run.gaps.snapshot(), ran, due}
}

// step judges the time since the last call with frames, and returns its sample. It should be called each second.
func (m *speedometer) step() speedSample {
	now := m.sample()
	step := now.since(m.last.botSample)
	step.Gaps = now.gaps.Since(m.last.gaps)
	if m.judge.Add(step, now.at.Sub(m.last.at), m.interval(), now.ticksSince(m.last)) {
		m.last = now
	}
	return now
}

// interval returns the frame interval in ms, or 0 before the first welcome.
func (m *speedometer) interval() float64 {
	return time.Duration(m.run.interval.Load()).Seconds() * 1000
}

// stop ends the measurement. It returns nil if no bot was ever welcomed.
func (m *speedometer) stop(ctx context.Context) *Speed {
	end := m.step()
	m.gauge.stop()
	if m.interval() == 0 {
		return nil
	}
	load := serverLoad(m.metrics, m.run.scrape(ctx, scrapeWait))
	bots, ticks := end.since(m.first.botSample), end.ticksSince(m.first)
	slow := m.run.ticks.takeSlow()
	s := &Speed{
		Slow: string(m.judge.Cause(ticks, slow, load)), SlowMatches: slow, FramesDue: round(1000/m.interval(), 3),
		Late: round(m.judge.Late(), 3), Ticks: round(ticks, 4),
		BotCPU: bots.BotCPU, BotLag: bots.BotLag, BotThink: bots.BotThink,
	}
	if load != nil {
		s.TickLate, s.Overloaded = load.TickLate, load.Overloaded
	}
	return s
}
