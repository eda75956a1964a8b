package checking

import (
	"fmt"
	"strings"

	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/script/internal/declaration"
)

// misdirected returns a finding for each call that sends one of a game's transfers to a game that does not exist, or
// does not accept it. It reads the source, because random matches may never get there. So it leaves out a destination
// whose game is computed.
func misdirected(sender Game, games []Game) (found []finding.Finding) {
	for _, call := range sender.Outline.Sends {
		x, sends := transferCalled(sender, call.Transfer)
		if !sends {
			continue
		}
		if problem, fix := whyRefused(x, call.Game, games); problem != "" {
			found = append(found, finding.Finding{
				Rule: "transfer", File: call.File, Line: call.Line,
				Problem: problem, Consequence: "every such transfer is refused", Fix: fix,
			})
		}
	}
	return found
}

func transferCalled(g Game, name string) (declaration.Transfer, bool) {
	for _, x := range g.Declared.Transfers {
		if x.Name == name {
			return x, true
		}
	}
	return declaration.Transfer{}, false
}

// whyRefused returns nothing if a game may accept a transfer. Without a name, the game is that of the sender, which may
// be any that has the transfer.
func whyRefused(x declaration.Transfer, to string, games []Game) (problem, fix string) {
	var all, receivers []string
	for _, g := range games {
		all = append(all, g.Def.Name)
		if _, has := transferCalled(g, x.Name); g.Def.Name != to && (to != "" || !has) {
			continue
		}
		if handles(g, dynamic.Arrival, x.Name) || !x.HasData && g.Def.Named != nil { // see calls.Accepts
			return "", ""
		}
		receivers = append(receivers, g.Def.Name)
	}
	if receivers == nil {
		return fmt.Sprintf("the transfer %s goes to the game %q, which this program does not have", x.Name, to),
			"name one of its games: " + strings.Join(all, ", ")
	}
	return fmt.Sprintf("the transfer %s goes to the game %s, which does not accept it", x.Name,
		strings.Join(receivers, " or ")), "add arrival(...) for it to the handlers of that game"
}
