package bots

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"time"

	"github.com/overtime-server/overtime/bots/internal/capacity"
	"github.com/overtime-server/overtime/schema"
)

const (
	maxPause     = 5 * time.Second  // between two steps, for players to join
	nearlyIdle   = 0.15             // of one core of the server, and of all cores of the bots
	rampJoinTime = 15 * time.Second // for the players of a step, plus 20 ms for each
	endlessly    = 255              // rounds: the match continues while anybody plays
)

// climber is one ramp. It belongs to the goroutine of climb.
type climber struct {
	*run
	settings Ramp
	out      io.Writer     // for progress
	pause    time.Duration // between steps
	result   capacity.Run
}

// climb runs a ramp and calls done with its measurements, before the bots leave and their matches are deleted.
func climb(ctx context.Context, cfg Config, settings Ramp, done func(capacity.Run) error) error {
	c := &climber{settings: settings, out: cfg.Progress, pause: min(cfg.Duration, maxPause)}
	cfg.Progress, cfg.End = io.Discard, nil
	r, err := newRun(cfg)
	if err != nil {
		return err
	}
	c.run, r.rounds, r.arrived = r, endlessly, make(chan *bot, settings.Max)
	defer r.api.close()
	defer r.cleanup()
	playing, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer r.playing.Wait()
	defer cancel()
	defer r.leave()

	host, _ := os.Hostname() // only a label
	c.result = capacity.Run{
		ID: r.id, Host: host, Target: r.nodes.all()[0], Nodes: r.nodes.discover(ctx, r.admin, cfg.Log),
		Game: cfg.Game, Players: cfg.Players, Cores: cores(),
		Window: cfg.Duration.Seconds(), Period: (cfg.Duration + c.pause).Seconds(),
	}
	c.result.Local = isLocal(ctx, c.result.Target)
	if err := c.steps(ctx, playing); err != nil {
		return err
	}
	return done(c.result)
}

// steps raises the load until the ramp ends, and notes why. A step that exceeds the limit is repeated, so that a single
// hiccup does not end the ramp. Bots play until playing ends.
func (c *climber) steps(ctx, playing context.Context) error {
	most := min(c.settings.Max/c.cfg.Players, maxMatches)
	var joinErr error
	for target, exceeded := c.cfg.Matches, 0; exceeded < 2; {
		if joinErr == nil {
			joinErr = c.fill(ctx, playing, target)
		}
		if len(c.result.Steps) == 0 && ctx.Err() == nil {
			if err := c.begin(joinErr); err != nil {
				return err
			}
		}
		step := c.measure(ctx)
		if ctx.Err() != nil {
			c.result.End = capacity.Interrupted
			return nil
		}
		c.result.Steps = append(c.result.Steps, step)
		if err := c.rejoinErr.Load(); err != nil {
			joinErr = cmp.Or(joinErr, *err)
		}
		problem := c.result.Problem(step)
		fmt.Fprintf(c.out, "%5d players: %s\n", step.Players,
			cmp.Or(problem, fmt.Sprintf("within the limit, gap p99 %.0f ms", step.Gaps.Quantile(0.99))))
		switch {
		case step.Errors > 0 || step.Lost > 0:
			return nil
		case problem != "":
			exceeded++
		case joinErr != nil:
			c.result.End, c.result.Detail = joinCause(joinErr, step), joinErr.Error()
			return nil
		case target >= most:
			c.result.End = capacity.Maximum
			return nil
		default:
			exceeded, target = 0, min(most, target+increase(c.settings.Step, target, step))
		}
	}
	return nil
}

// increase returns the number of matches that the step after last adds. By default, the load doubles while server and
// bots are known to be nearly idle, and otherwise grows by a quarter.
func increase(setting, matches int, last capacity.Step) int {
	switch {
	case setting > 0:
		return min(setting, maxMatches)
	case last.Server != nil && last.Server.Cores > 0 && last.Server.Cores < nearlyIdle && last.BotCPU < nearlyIdle:
		return matches
	}
	return max(1, matches/4)
}

// begin sets the limit, which depends on the frame interval that the server has told the first bots.
func (c *climber) begin(joinErr error) error {
	interval := time.Duration(c.interval.Load())
	if _, players := c.load(); players == 0 || interval == 0 {
		return cmp.Or(joinErr, errors.New("the matches of the first step ended at once"))
	}
	limit := cmp.Or(c.settings.MaxGap, capacity.DefaultLimit*interval)
	if limit <= interval {
		return fmt.Errorf("--max-gap is %v, but %s sends a frame only every %v; choose a higher limit",
			limit, c.cfg.Game, interval.Round(100*time.Microsecond))
	}
	c.result.Interval, c.result.Limit = interval.Seconds()*1000, limit.Seconds()*1000
	fmt.Fprintf(c.out, "limit: %s\n", c.result.DescribeLimit())
	return nil
}

// load counts the matches and the players that are playing, or about to continue.
func (c *climber) load() (matches, players int) {
	return c.countSlots(func(s *slot) bool { return s.joined.Load() && !s.ended.Load() })
}

// errRefused marks players whom the server turned away.
var errRefused = errors.New("the server turned players away")

// fill adds matches until target are running.
func (c *climber) fill(ctx, playing context.Context, target int) error {
	running, _ := c.load()
	if running >= target {
		return nil
	}
	timeout := rampJoinTime + time.Duration((target-running)*c.cfg.Players)*20*time.Millisecond
	failed, err := c.join(ctx, playing, target-running, timeout)
	if err != nil || failed == 0 {
		return err
	}
	late := fmt.Errorf("%d players had not joined after %.0f s", failed, timeout.Seconds())
	i := slices.IndexFunc(c.slots, func(s *slot) bool { return !s.joined.Load() })
	if i < 0 {
		return late
	}
	b := c.slots[i].bot.Load()
	if b.client.Stats().Closes[schema.CloseUnavailable] > 0 {
		return fmt.Errorf("%w with close code %d (%s)", errRefused, uint16(schema.CloseUnavailable),
			schema.CloseUnavailable)
	}
	if err := c.api.handshake(ctx, b.url); err != nil { // it fails as theirs do, and says why
		return fmt.Errorf("%v: %w", late, err)
	}
	return late
}

// joinCause says who kept players from joining. step was measured afterwards.
func joinCause(err error, step capacity.Step) capacity.Cause {
	var status *statusError
	errors.As(err, &status)
	switch {
	case slices.ContainsFunc(exhausted, func(e error) bool { return errors.Is(err, e) }):
		return capacity.Bots
	case step.Server != nil && step.Server.Overloaded:
		return capacity.Server
	case errors.Is(err, errRefused), status != nil && status.status/100 == 4:
		return capacity.Refused
	case status != nil && status.status == http.StatusServiceUnavailable && status.problem != "unreachable" &&
		status.problem != "busy":
		return capacity.Refused
	}
	return capacity.Server
}

// measure waits for the next step and measures it. Steps begin at multiples of their period in Unix time, so those of
// several processes coincide although the processes do not know of each other.
func (c *climber) measure(ctx context.Context) capacity.Step {
	period, warmup := int64(c.cfg.Duration+c.pause), c.pause/5
	start := time.Unix(0, (time.Now().Add(warmup).UnixNano()/period+1)*period)
	if n := len(c.result.Steps); n > 0 && !start.After(c.result.Steps[n-1].Start) { // the clock was set back
		start = c.result.Steps[n-1].Start.Add(time.Duration(period))
	}
	sleep(ctx, time.Until(start)-warmup)
	before := c.scrape(ctx, warmup)
	sleep(ctx, time.Until(start))

	matches, players := c.load()
	gauge := c.startGauge(ctx)
	c.gaps.reset()
	c.seated.reset()
	first, from := gauge.sample(), c.totals()
	c.window(ctx, first.at, func(time.Time) {})
	seated := int(math.Round(c.served()))
	c.openGaps()
	gaps, to := c.gaps.snapshot(), c.totals()
	gauge.stop()

	step := gauge.sample().since(first)
	step.Start, step.Gaps = start.UTC(), gaps
	step.Matches, step.Players, step.Vacant = matches, seated, max(0, players-seated)
	step.Frames, step.Bytes = to.frames-from.frames, to.bytes-from.bytes
	step.Errors, step.Lost = to.mismatches+to.decodeErrors, c.seatsLost.Load() // the first of either ends the ramp
	step.Server = serverLoad(before, c.scrape(ctx, c.pause/2))
	return step
}

// isLocal reports whether the host of a URL is this machine.
func isLocal(ctx context.Context, base string) bool {
	u, err := url.Parse(base)
	if err != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, routeTimeout)
	defer cancel()
	addresses, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", u.Hostname()) // if it fails, so will the bots
	own, _ := net.InterfaceAddrs()
	return slices.ContainsFunc(addresses, func(a netip.Addr) bool {
		return a.IsLoopback() || a.IsUnspecified() || slices.ContainsFunc(own, func(o net.Addr) bool {
			prefix, err := netip.ParsePrefix(o.String())
			return err == nil && prefix.Addr() == a.Unmap()
		})
	})
}
