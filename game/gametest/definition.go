package gametest

import (
	"fmt"

	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/internal/past"
)

// rewindMargin is what jitter and the drawn frame take of Def.Rewind, in ms.
const rewindMargin = 50

// definitionFindings returns the fields of a definition that do not suit its game.
func definitionFindings(s *Sim) (list []finding.Finding) {
	def, hz := &s.Def, s.Setup.Hz
	term := def.Language.Name
	needed := (2*def.Every+2)*1000/hz + rewindMargin
	if def.Remembers() && int(past.Ticks(*def, hz))*1000/hz <= needed {
		list = append(list, finding.Finding{
			Rule: "rewind", Symbol: stateSymbol(s.Match),
			Problem: fmt.Sprintf("%s is %d ms, but at %d Hz a screen is %d ms behind even without a round trip",
				term("Def.Rewind"), def.Rewind, hz, needed),
			Consequence: "lag compensation never reaches back to what a player saw, so everybody has to aim ahead",
			Fix: fmt.Sprintf("raise %s, or set %s to that time plus the longest round trip, up to 1000",
				term("Def.Hz"), term("Def.Rewind")),
		})
	}
	return list
}
