package capacity

import (
	"fmt"
	"slices"
	"strings"
)

// Cause says what ended a ramp.
type Cause string

// Causes. Only Server means that the server's capacity was found.
const (
	Server      Cause = "server"      // or the network to it
	Bots        Cause = "bots"        // out of CPU, files or ports
	Machine     Cause = "machine"     // the one that bots and server share
	Refused     Cause = "refused"     // by a limit of the server
	Maximum     Cause = "maximum"     // of the ramp
	Errors      Cause = "errors"      // clients and server disagreed about the state
	Interrupted Cause = "interrupted" // by the user
	Stopped     Cause = "stopped"     // one of several processes ended before all together exceeded the limit
)

// Saturated is the share of their cores, or of the time between two frames, from which the bots have given out.
const Saturated = 0.85

// DefaultLimit is the limit for the 99th percentile of the gaps, in frame intervals, unless the user sets one.
const DefaultLimit = 2

// MaxVacant is the share of its players that a load test may have outside matches, on average.
const MaxVacant = 0.2

// MeanLimit returns the limit for the mean gap in ms. It catches a server that is evenly slow, and so has no outliers.
func (r *Run) MeanLimit() float64 { return max(1.1*r.Interval, 0.55*r.Limit) }

// Problem says how a step exceeds the run's limit, and is "" if it does not.
func (r *Run) Problem(s Step) string {
	switch {
	case s.Errors > 0:
		return fmt.Sprintf("%d frames did not lead to the server's state", s.Errors)
	case s.Lost > 0:
		return fmt.Sprintf("%d players lost their seats", s.Lost)
	case s.Gaps.Quantile(0.99) > r.Limit:
		return fmt.Sprintf("the gap p99 was %.0f ms", s.Gaps.Quantile(0.99))
	case s.Gaps.Mean() > r.MeanLimit():
		return fmt.Sprintf("the mean gap was %.1f ms", s.Gaps.Mean())
	case float64(s.Vacant) > MaxVacant*float64(s.Players+s.Vacant):
		return fmt.Sprintf("the load was not held: %d more were waiting for their next match or the server", s.Vacant)
	}
	return ""
}

// DescribeLimit states the limit in words.
func (r *Run) DescribeLimit() string {
	return fmt.Sprintf("99%% of the gaps between frames within %.0f ms, and their mean within %.1f ms",
		r.Limit, r.MeanLimit())
}

// blame says who is responsible for a step that exceeds the limit. Bots that wait for a core measure their own delay.
// That counts once it takes half of what the limit allows on top of the frame interval.
func (r *Run) blame(s Step) Cause {
	delayed := s.BotLag >= (r.Limit-r.Interval)/2
	switch {
	case s.Errors > 0:
		return Errors
	case s.Frames == 0: // the bots are busy with reconnecting
		return Server
	case r.botsBusy(s), delayed && !r.Local:
		return Bots
	case delayed:
		return Machine
	}
	return Server
}

// botsBusy reports whether the bots' own work leaves them no time: that of all together, or that of each.
func (r *Run) botsBusy(s Step) bool {
	return s.BotCPU >= Saturated || s.BotThink >= Saturated*r.Interval
}

// Result is the answer of a ramp.
type Result struct {
	Players  int    `json:"players"` // of the highest step that kept the limit; 0 if none did
	Matches  int    `json:"matches"`
	Cause    Cause  `json:"cause"`
	Headline string `json:"headline"`
	Text     string `json:"text"`
}

// judge derives the result from the merged steps. first is the run that ended first.
func judge(runs []Run, first *Run, steps []Step) (res Result) {
	for _, s := range steps {
		if first.Problem(s) == "" && s.Players > res.Players {
			res.Players, res.Matches = s.Players, s.Matches
		}
	}
	var last Step
	if len(steps) > 0 {
		last = steps[len(steps)-1]
	}
	problem := first.Problem(last)
	switch {
	case problem != "" && first.End != Interrupted:
		res.Cause = blameAll(runs, last)
		res.Text = fmt.Sprintf("With %d players, %s. %s", last.Players, problem, explain(res.Cause, last, first))
		if res.Players >= last.Players {
			res.Text += " The same load had kept the limit before, so the result is not stable."
		}
	case first.End == "":
		if res.Cause = first.blame(first.Steps[len(first.Steps)-1]); res.Cause != Bots {
			res.Cause = Stopped
		}
		res.Text = fmt.Sprintf("The players of the process on %s exceeded the limit, but all players together "+
			"did not. Look at that machine and its network.", first.Host)
	default:
		res.Cause, res.Text = first.End, explainEnd(first)
	}
	if res.Cause == Server && slices.ContainsFunc(runs, func(r Run) bool { return r.Local }) {
		res.Text += " The bots ran on the server's machine, and may have taken CPU time from it."
	}
	res.Headline = headline(res, last.Players)
	return res
}

// blameAll is blame for a merged step: the server is at fault only if no process can blame itself.
func blameAll(runs []Run, merged Step) Cause {
	cause := Server
	for _, r := range runs {
		if own, ok := r.stepAt(merged.Start); ok && cause != Errors && r.blame(own) != Server {
			cause = r.blame(own)
		}
	}
	return cause
}

// headline sums a result up. last is the number of players in the last step.
func headline(res Result, last int) string {
	who := map[Cause]string{
		Server: "the server gave out", Bots: "the bots gave out",
		Machine: "the machine of server and bots gave out", Refused: "the server refused more",
		Maximum: "the ramp reached its maximum", Errors: "the bots saw errors", Interrupted: "the ramp was interrupted",
		Stopped: "one bot process stopped early",
	}[res.Cause]
	switch {
	case res.Players == 0:
		return "No step kept the limit: " + who
	case res.Cause == Server && last > res.Players:
		return fmt.Sprintf("%d players fit; with %d, %s", res.Players, last, who)
	case res.Cause == Server:
		return fmt.Sprintf("%d players fit; then %s", res.Players, who)
	}
	return fmt.Sprintf("At least %d players fit; then %s", res.Players, who)
}

// explain gives the evidence for the cause of a step that exceeded the limit, and says what to do.
func explain(cause Cause, s Step, r *Run) string {
	bots := fmt.Sprintf("The bots used %.0f%% of their cores, and waited up to %.0f ms for one (p99).",
		100*s.BotCPU, s.BotLag)
	if s.BotThink >= Saturated*r.Interval {
		bots += fmt.Sprintf(" Each thought for %.0f ms per frame.", s.BotThink)
	}
	if (cause == Bots || cause == Machine) && s.Server != nil && s.Server.Overloaded {
		bots += " The server was overloaded as well."
	}
	switch {
	case cause == Errors:
		return "That is a fault, not a lack of capacity. Check that bots and server are the same version of the game."
	case cause == Bots:
		return bots + " Use --light, or run bots on several machines and merge their reports."
	case cause == Machine:
		return bots + " Run them on another machine to find the server's own capacity."
	case s.Frames == 0:
		return "No frame arrived at all. Check whether the server is still running, and its log."
	case s.Server == nil:
		return bots + " So the delay arose in the server or in the network. The server's metrics could not be read."
	case s.Server.Overloaded:
		return bots + " The server was overloaded, and slowed its matches down."
	case s.Server.TickLate >= r.Interval/10:
		return bots + fmt.Sprintf(" The server's ticks began %.0f ms late on average.", s.Server.TickLate)
	}
	return bots + " The nodes in --admin began their ticks on time, so look at the network and at other nodes as well."
}

// explainEnd says why a run ended although its last step kept the limit.
func explainEnd(r *Run) string {
	detail := strings.TrimSuffix(r.Detail, ".")
	switch r.End {
	case Maximum:
		return "Neither the server nor the bots gave out. " +
			"Raise --ramp-max, or run several processes and merge their reports."
	case Refused:
		return "The frames were on time, but a limit kept further players out: " + detail +
			". See the server's --max-matches, --max-players and --admin-rate."
	case Bots:
		return "The bots could not add more players: " + detail +
			". Raise their limits (ulimit -n), or run bots on several machines and merge their reports."
	case Server:
		return "The frames were on time, but further players did not get in: " + detail + "."
	}
	return "The report has the steps that were complete by then."
}
