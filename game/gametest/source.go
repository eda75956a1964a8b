//go:build !overtimedev

package gametest

import (
	"sync"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/internal/sourcecheck"
)

// loaded is no sync.OnceValues, whose initialization would link the source check into every program that has a Sim.
var loaded struct {
	once   sync.Once
	source *sourcecheck.Source
	err    error
}

// loadSource reads the package under test, once for all tests.
func loadSource() (source, error) {
	loaded.once.Do(func() { loaded.source, loaded.err = sourcecheck.Load(packageDir) })
	if loaded.err != nil {
		return nil, loaded.err
	}
	return checkedSource{loaded.source}, nil
}

type checkedSource struct{ *sourcecheck.Source }

func (s checkedSource) check(def game.Def, state finding.Symbol) (found, unfollowed []finding.Finding, err error) {
	r, err := s.Check(sourcecheck.Game{Name: def.Name, State: state, Exact: def.Exact, OnStructs: def.TypeInfo != ""})
	for _, at := range s.Silencing(finding.RuleRefusal) {
		r.Findings = append(r.Findings, finding.ReliesOnRefusal(at.Filename, at.Line))
	}
	return r.Findings, r.Unfollowed, err
}
