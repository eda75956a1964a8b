package bots

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/overtime-server/overtime/bots/internal/capacity"
)

func TestIncrease(t *testing.T) {
	load := func(server, bots float64) capacity.Step {
		return capacity.Step{Server: &capacity.ServerLoad{Cores: server}, BotCPU: bots}
	}
	for _, c := range []struct {
		setting, matches int
		last             capacity.Step
		want             int
	}{
		{0, 16, load(0.05, 0.05), 16},
		{0, 16, load(0.3, 0.05), 4},
		{0, 16, load(0.05, 0.3), 4},
		{0, 2, load(0.3, 0.05), 1}, // a heavy game is sized to the match
		{0, 16, capacity.Step{}, 4},
		{3, 16, load(0.05, 0.05), 3},
	} {
		if got := increase(c.setting, c.matches, c.last); got != c.want {
			t.Errorf("%+v: %d", c, got)
		}
	}
}

func TestJoinCause(t *testing.T) {
	full := fmt.Errorf("cannot create a match: %w", &statusError{status: 503, problem: "full"})
	overloaded := capacity.Step{Server: &capacity.ServerLoad{Overloaded: true}}
	for i, c := range []struct {
		err  error
		step capacity.Step
		want capacity.Cause
	}{
		{full, capacity.Step{}, capacity.Refused},
		{full, overloaded, capacity.Server},
		{errRefused, capacity.Step{}, capacity.Refused},
		{&statusError{status: 429}, capacity.Step{}, capacity.Refused},
		{&statusError{status: 503, problem: "unreachable"}, capacity.Step{}, capacity.Server},
		{errors.New("timeout"), capacity.Step{}, capacity.Server},
		{fmt.Errorf("dial: %w", exhausted[0]), overloaded, capacity.Bots},
	} {
		if got := joinCause(c.err, c.step); got != c.want {
			t.Errorf("case %d: %s, want %s", i, got, c.want)
		}
	}
}

func TestServerLoad(t *testing.T) {
	scrape := func(second int64, cpu, late, ticks float64) nodeMetrics {
		return nodeMetrics{time.Unix(second, 0), parseMetrics(fmt.Sprintf(`# HELP process_cpu_seconds_total 7
process_cpu_seconds_total %g
overtime_tick_lateness_seconds_sum{game="a b"} %[2]g
overtime_tick_lateness_seconds_sum{game="c"} %[2]g
overtime_tick_lateness_seconds_count{game="a b"} %g
`, cpu, late, ticks))}
	}
	from := map[string]nodeMetrics{"a": scrape(0, 1, 1, 100), "b": scrape(0, 5, 0, 0)}
	to := map[string]nodeMetrics{"a": scrape(4, 2, 2, 200), "b": scrape(4, 8, 0, 100), "new": scrape(4, 99, 9, 1)}
	if got := serverLoad(from, to); got == nil || *got != (capacity.ServerLoad{Cores: 0.75, TickLate: 20}) {
		t.Errorf("%+v", got)
	}
	if got := serverLoad(from, nil); got != nil {
		t.Errorf("without an answer: %+v", got)
	}
}
