package script

import "github.com/overtime-server/overtime/game/script/internal/child"

// Status converts to cluster.RuntimeStatus.
type Status = child.Status

// Status returns the state of the engines. It does not block.
func (p *Program) Status() Status {
	return Status{Now: map[string]float64{"processes": float64(len(p.PIDs()))}}
}
