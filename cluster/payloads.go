package cluster

import (
	"maps"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
	"github.com/overtime-server/overtime/game"
)

// truncatedCounter names the counter of a field among Node.troubles.
func truncatedCounter(game, field string) string { return "truncated " + game + " " + field }

// payloadProblems has a line for each field whose strings players have recently got only in part.
func (n *Node) payloadProblems(add func(kind, format string, args ...any)) {
	for _, def := range n.cfg.Games {
		counts := n.stats[def.Name].Truncated()
		for _, field := range slices.Sorted(maps.Keys(counts)) {
			if n.recent.Growth(truncatedCounter(def.Name, field), counts[field]) > 0 {
				add("game", "strings in %s of game %s were truncated for players in the last %d minutes (shorten them to "+
					"%d bytes)",
					field, def.Name, int(lockout.Recently.Minutes()), game.MaxLargePayload)
			}
		}
	}
}
