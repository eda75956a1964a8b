package bots

import (
	"context"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/bots/internal/capacity"
)

// This file measures how busy the bots and the server are, so that a test can tell which of them gave out.

// A botGauge measures how busy the bots are, until stop returns.
type botGauge struct {
	run  *run
	lag  histogram
	stop func()
}

func (r *run) startGauge(ctx context.Context) *botGauge {
	ctx, cancel := context.WithCancel(ctx)
	var watching sync.WaitGroup
	g := &botGauge{run: r, stop: func() { cancel(); watching.Wait() }}
	watching.Go(func() { watchLag(ctx, &g.lag) })
	return g
}

// botSample holds the counters of a gauge, which only grow.
type botSample struct {
	at            time.Time
	cpu, thinking time.Duration
	thoughts      int64
	lag           capacity.Histogram
}

func (g *botGauge) sample() botSample {
	s := botSample{at: time.Now(), cpu: cpuTime(), lag: g.lag.snapshot()}
	for _, slot := range g.run.allSlots() {
		s.thinking += time.Duration(slot.thinking.Load())
		s.thoughts += slot.thoughts.Load()
	}
	return s
}

// since returns a step with the bots' load since an earlier sample.
func (s botSample) since(earlier botSample) capacity.Step {
	return capacity.Step{
		BotCPU:   round(float64(s.cpu-earlier.cpu)/float64(max(1, s.at.Sub(earlier.at)))/float64(cores()), 3),
		BotLag:   s.lag.Since(earlier.lag).Quantile(0.99),
		BotThink: round((s.thinking-earlier.thinking).Seconds()*1000/float64(max(1, s.thoughts-earlier.thoughts)), 3),
	}
}

// cores returns how many the process may use.
func cores() int { return min(runtime.GOMAXPROCS(0), runtime.NumCPU()) }

// watchLag measures how long a goroutine that wakes up waits for a core, as a bot does when a frame arrives. It returns
// when ctx ends.
func watchLag(ctx context.Context, lag *histogram) {
	const every = 5 * time.Millisecond
	for ctx.Err() == nil {
		due := time.Now().Add(every)
		time.Sleep(every)
		runtime.Gosched() // a timer puts its goroutine at the front of the queue, and a socket does not
		// A stall counts for every sample that it has displaced, as it does for every frame.
		for late := max(0, time.Since(due)); late >= 0; late -= every {
			lag.add(late)
		}
	}
}

// nodeMetrics are counters of one node, summed over their labels.
type nodeMetrics struct {
	at     time.Time
	values map[string]float64
}

// scrape reads the metrics of every admin listener that answers in time.
func (r *run) scrape(ctx context.Context, timeout time.Duration) map[string]nodeMetrics {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var (
		mu    sync.Mutex // guards all
		all   = map[string]nodeMetrics{}
		calls sync.WaitGroup
	)
	for _, base := range r.admins.all() {
		calls.Go(func() {
			var text []byte
			if r.api.call(ctx, "GET", base+"/metrics", nil, &text) == nil {
				mu.Lock()
				defer mu.Unlock()
				all[base] = nodeMetrics{time.Now(), parseMetrics(string(text))}
			}
		})
	}
	calls.Wait()
	return all
}

const (
	metricCPU        = "process_cpu_seconds_total"
	metricLateSum    = "overtime_tick_lateness_seconds_sum"
	metricLateCount  = "overtime_tick_lateness_seconds_count"
	metricOverloaded = "overtime_overloaded"
)

// parseMetrics reads Prometheus's text format.
func parseMetrics(text string) map[string]float64 {
	sums := map[string]float64{}
	for line := range strings.Lines(text) {
		name := line[:max(0, strings.IndexAny(line, "{ "))]
		if !slices.Contains([]string{metricCPU, metricLateSum, metricLateCount, metricOverloaded}, name) {
			continue
		}
		v, err := strconv.ParseFloat(strings.TrimSpace(line[strings.LastIndexByte(line, ' ')+1:]), 64)
		if err == nil && v >= 0 && v < 1e15 {
			sums[name] += v
		}
	}
	return sums
}

// serverLoad returns the highest load of the nodes between two scrapes, and nil if no node answered both.
func serverLoad(from, to map[string]nodeMetrics) (load *capacity.ServerLoad) {
	for base, after := range to {
		before, ok := from[base]
		if !ok {
			continue
		}
		grew := func(name string) float64 { return max(0, after.values[name]-before.values[name]) }
		load = load.Max(&capacity.ServerLoad{
			Cores:      round(grew(metricCPU)/after.at.Sub(before.at).Seconds(), 3),
			TickLate:   round(1000*grew(metricLateSum)/max(1, grew(metricLateCount)), 3),
			Overloaded: before.values[metricOverloaded]+after.values[metricOverloaded] > 0,
		})
	}
	return load
}
