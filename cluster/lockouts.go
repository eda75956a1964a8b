package cluster

import (
	"fmt"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
	"github.com/overtime-server/overtime/cluster/internal/players/worlds"
	"github.com/overtime-server/overtime/game/loop"
)

// This file gathers what keeps players out, for the metrics and GET /v1/problems.

const (
	maxStoppedLines = 20  // of one node in the list of problems
	worldsNearLimit = 0.9 // as in alerts.yml
)

// noticeProblems describes the counters of loop.Stats.Notices, by their index.
var noticeProblems = map[int]struct{ what, advice string }{
	int(loop.NoticeWaits):   {"timers, answers, transfers and grants that had to wait", "the log says why"},
	int(loop.NoticeLost):    {"events that were lost instead of waiting longer", "the log has their data"},
	int(loop.NoticeUnsaved): {"saves that could not be written", "too large, or with a NaN; the log says whose"},
	int(loop.NoticeDropped): {"changes to saves that were dropped",
		"another match had the save; the log says whose, and which event"},
	int(loop.NoticeMisfit): {"values that did not fit their declaration", "the log names the field"},
	int(loop.NoticeNearLimit): {"writes of saves that are near their size limit",
		"the log says whose; bound what grows, or set Def.LargeSaves"},
}

// entriesRefused returns the lockouts since the start, by reason. Those that another part counts are not kept twice.
func (n *Node) entriesRefused() map[string]uint64 {
	all := n.lockouts.Counts()
	add := func(reason lockout.Reason, count uint64) { all[string(reason)] += count }
	for why, count := range n.edge.Stats().Refused() {
		if reason, ok := lockout.OfHandshake[why]; ok {
			add(reason, count)
		}
	}
	for _, s := range n.stats {
		add(lockout.JoinFailed, s.Unjoined.Load())
		add(lockout.SaveUnfit, s.Notices[loop.NoticeUnfit].Load())
	}
	add(lockout.RateLimited, n.players.Refused())
	add(lockout.ServerFull, n.limiter.Refused())
	add(lockout.TransferRefused, n.worlds.Lockouts())
	return all
}

// troubles returns the counters whose recent growth is a problem.
func (n *Node) troubles() map[string]uint64 {
	all := n.entriesRefused()
	all["replay losses"] = n.replays.Losses()
	all["joins"] = n.edge.Stats().Joined.Load() // to compare refusals with
	for game, s := range n.stats {
		all["panics of "+game], all["failures of "+game] = s.Panics.Load(), s.Failed.Load()
		all["failed steps of "+game] = s.FailedSteps.Load()
		for kind, p := range noticeProblems {
			all[p.what+game] = s.Notices[kind].Load()
		}
		for field, count := range s.Truncated() {
			all[truncatedCounter(game, field)] = count
		}
	}
	for _, service := range n.outbox.Counters() {
		all["service panics"] += service.Calls["panic"]
	}
	return all
}

func refusalsText(reason lockout.Reason, count uint64) string {
	return fmt.Sprintf("entries refused as %s in the last %d minutes: %d (%s)",
		reason, int(lockout.Recently.Minutes()), count, lockout.Advice[reason])
}

func (n *Node) lockoutProblems(add func(kind, format string, args ...any)) {
	all, minutes := n.troubles(), int(lockout.Recently.Minutes())
	recent := func(name string) uint64 { return n.recent.Growth(name, all[name]) }
	for game := range n.stats {
		for _, p := range noticeProblems {
			if count := recent(p.what + game); count > 0 {
				add("game", "%s in game %s in the last %d minutes: %d (%s)", p.what, game, minutes, count, p.advice)
			}
		}
		if count := recent("panics of " + game); count > 0 {
			add("game", "panics of game %s that were survived in the last %d minutes: %d (the log says where)",
				game, minutes, count)
		}
		if count := recent("failed steps of " + game); count > 0 {
			add("game", "steps of game %s that failed and were undone in the last %d minutes: %d (the log says where)",
				game, minutes, count)
		}
		if count := recent("failures of " + game); count > 0 {
			add("game", "failures of game %s that stopped a match in the last %d minutes: %d (the log says where)",
				game, minutes, count)
		}
	}
	if count := recent("service panics"); count > 0 {
		add("game", "panics of services in the last %d minutes: %d (each call may have had its effect; see the log)",
			minutes, count)
	}
	if recent("replay losses") > 0 {
		add("matches", "parts of replays were not stored in the last %d minutes (the log says why)", minutes)
	}
	n.waitingProblems(add)
	n.refundProblems(add)
	n.payloadProblems(add)
	stopped := n.host.Stopped()
	for _, x := range stopped[:min(len(stopped), maxStoppedLines)] {
		add("matches", "%s", describeStopped(x))
	}
	if more := len(stopped) - maxStoppedLines; more > 0 {
		add("matches", "further matches that have failed or cannot be loaded: %d", more)
	}
	if count, limit := n.worlds.Count(); float64(count) >= worldsNearLimit*float64(limit) {
		add("matches", "worlds: %d of the %d that --max-worlds allows", count, limit)
	}
}

// waitingProblems has a line for each game whose running matches have events that wait.
func (n *Node) waitingProblems(add func(kind, format string, args ...any)) {
	counts, example := map[string]int{}, map[string]string{}
	for _, m := range n.host.All() {
		i := m.Info()
		if waiting := i.Waiting + n.outbox.Waiting(m); waiting > 0 {
			counts[i.Game], example[i.Game] = counts[i.Game]+waiting, max(example[i.Game], i.ID)
		}
	}
	for game, count := range counts {
		add("game", "timers, answers and transfers that wait until game %s can handle them: %d (as in match %s)",
			game, count, example[game])
	}
}

// refundProblems has a line for each game whose refunds can reach nobody. The cause is in the game's code, so the line
// stays for as long as the node runs.
func (n *Node) refundProblems(add func(kind, format string, args ...any)) {
	for game, s := range n.stats {
		if s.Senderless.Load() > 0 {
			add("game", "game %s sends grants with Refund that name no sender (outside a command, use SendFrom; "+
				"the log has their kinds)", game)
		}
	}
}

func describeStopped(x host.Stop) string {
	if !worlds.Is(x.Match) {
		return fmt.Sprintf("match %s of game %s %s", x.Match, x.Game, x.Text())
	}
	text := fmt.Sprintf("world %q (%s) of game %s %s", x.Name, x.Match, x.Game, x.Text())
	if x.Saves > 0 {
		text += fmt.Sprintf("; it holds the saves of up to %d players, which POST /v1/worlds/%s/release-saves frees",
			x.Saves, x.Match)
	}
	return text
}
