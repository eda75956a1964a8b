package gametest

import (
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game/internal/finding"
)

const ruleSender = "sender"

// noteSenderless follows a Step. Like a server, it logs each kind once.
func (s *Sim) noteSenderless() {
	for _, kind := range s.harness.Senderless() {
		if !slices.Contains(s.senderless, kind) {
			s.senderless = append(s.senderless, kind)
			s.Log("grant " + kind + " names no sender: use " + s.Def.Language.Name("SendFrom"))
		}
	}
}

// checkSenders follows a run. It finds the calls of Send that the source does not show, as in a function that commands
// and timers share.
func (in *inspection) checkSenders(s *Sim) {
	known := func(f finding.Finding) bool { return f.Rule == ruleSender && f.Fails }
	if in != nil && len(s.senderless) > 0 && !slices.ContainsFunc(in.found, known) {
		term := s.Def.Language.Name
		in.found = append(in.found, finding.Finding{
			Rule: ruleSender, Symbol: stateSymbol(s.Match), Fails: true,
			Problem: term("Send") + " is called outside a command for grants with " + term("Refund") + ": " +
				strings.Join(s.senderless, ", "),
			Consequence: "such a grant has no sender, so nobody gets the refund",
			Fix:         "call " + term("SendFrom") + ` with the id of the player who pays, or with "" for a reward`,
		})
	}
}
