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

// This file measures how busy the bots and the server are, so that a ramp can tell which of them gave out.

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
