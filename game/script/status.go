package script

import "github.com/overtime-server/overtime/game/script/internal/child"

// Status converts to cluster.RuntimeStatus.
type Status = child.Status

// Status returns the state of the engines. It does not block.
func (p *Program) Status() Status {
	stats := &p.engines.Stats
	s := Status{
		Events: map[string]uint64{
			"started": stats.Started.Load(), "failed_starts": stats.FailedStarts.Load(), "died": stats.Died.Load(),
			"retired": stats.Retired.Load(), "runaways": stats.Runaways.Load(), "stalls": stats.Stalls.Load(),
			"moved_ticks": stats.Moved.Load(),
		},
		Now: map[string]float64{
			"processes": float64(len(p.PIDs())), "memory_bytes": float64(p.engines.Memory()),
			"waiting_ticks": float64(stats.Waiting.Load()),
		},
	}
	if err := p.engines.Err(); err != nil {
		s.Unready = err.Error()
	}
	return s
}
