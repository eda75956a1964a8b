package gametest

import (
	"fmt"
	"os"
	"slices"
	"sync"

	"github.com/overtime-server/overtime/game"
)

// checkCommand warns of a command that no client would send.
func (s *Sim) checkCommand(data []byte) {
	if len(data) > s.Def.CommandLimit() {
		advice := ""
		if !s.Def.LargePayloads {
			advice = fmt.Sprintf(", or %d with %s in the game's definition",
				game.MaxLargePayload, s.Def.Language.Name("LargePayloads"))
		}
		s.warnOfSize("a command is too long for clients to send", s.Def.CommandLimit(), advice)
	}
}

// checkTexts follows a Step. It warns of each field whose string is too long.
func (s *Sim) checkTexts() {
	for _, field := range s.tooLong {
		s.warnOfSize("a string in "+field+" is too long", game.MaxLargePayload, "")
	}
}

// printed has the warnings that this process has printed.
var printed sync.Map

// warnOfSize logs a problem once. It also prints it, since a Sim has no test to report to.
func (s *Sim) warnOfSize(problem string, limit int, advice string) {
	if slices.Contains(s.warned, problem) {
		return
	}
	s.warned = append(s.warned, problem)
	text := fmt.Sprintf("%s: the maximum is %d bytes%s", problem, limit, advice)
	s.Log(text)
	if _, again := printed.LoadOrStore(s.Def.Name+text, true); !again {
		fmt.Fprintf(os.Stderr, "warning: game %s: %s\n", s.Def.Name, text)
	}
}
