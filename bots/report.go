package bots

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/overtime-server/overtime/bots/internal/capacity"
)

// A Report holds the measurements of [Run], which start after all bots have joined and the warm-up has passed.
type Report struct {
	Matches int `json:"matches"`
	Players int `json:"players"` // in all matches together

	// Seconds is the length of the measurement.
	Seconds float64 `json:"seconds"`

	// FramesPerPlayerS is the number of state frames, including keyframes, per player and second.
	FramesPerPlayerS float64 `json:"frames_per_player_s"`

	// WireBytesPerPlayerS is the number of bytes received per player and second, compressed and including headers.
	WireBytesPerPlayerS float64 `json:"wire_bytes_per_player_s"`

	// InputsSent and InputsAnswered count the input samples sent and acknowledged.
	InputsSent     uint64 `json:"inputs_sent"`
	InputsAnswered uint64 `json:"inputs_answered"`

	// InputsLost counts the samples that were sent more than 2 seconds before the end and never acknowledged.
	InputsLost uint64 `json:"inputs_lost"`

	SeatsLost      uint64 `json:"seats_lost"`
	Gap            Gap    `json:"gap_ms"` // between consecutive state frames of one player
	Ack            Ack    `json:"ack_ms"` // from sending a sample to its acknowledgement
	HashChecks     uint64 `json:"hash_checks"`
	HashMismatches uint64 `json:"hash_mismatches"`
	DecodeErrors   uint64 `json:"decode_errors"`
	JoinsFailed    uint64 `json:"joins_failed"`
	Reconnects     uint64 `json:"reconnects"`
	Moves          uint64 `json:"moves"`
	Closes         Closes `json:"closes"` // close codes received
	Activity       Action `json:"activity"`

	// Matchmaking is nil unless Config.Matchmake is set.
	Matchmaking *Matchmaking `json:"matchmaking,omitempty"`

	// Join is the time from a bot's first connection attempt to its first state frame.
	Join Ack `json:"join_ms"`

	// JoinMoves is the largest number of redirects that a bot followed while joining.
	JoinMoves uint64 `json:"join_moves_most"`

	// Quiet counts the players whose match was idle at the end. The server leaves out its unchanged frames.
	Quiet int `json:"quiet_players,omitempty"`

	// Finished counts the matches that the game finished. Their bots continue in new matches.
	Finished int `json:"matches_finished,omitempty"`

	// Vacant is the share of the requested players, from 0 to 1, that was in no match, averaged over the measurement.
	// That includes players from 2 seconds after their last state frame until the next.
	Vacant float64 `json:"vacant,omitempty"`

	// Arrivals is nil unless Config.Arrivals is set. Matches then counts all that bots were in, and Players is the
	// average number that played at once.
	Arrivals *Arrivals `json:"arrivals,omitempty"`

	// Speed says whether the server or the bots were too slow. It is nil if no bot got into a match.
	Speed *Speed `json:"speed,omitempty"`
}

// Distributions of durations.
type (
	// Gap holds percentiles of the time between state frames, in milliseconds.
	Gap struct {
		P50  float64 `json:"p50"`
		P99  float64 `json:"p99"`
		P999 float64 `json:"p999"`
		Max  float64 `json:"max"`
	}

	// Ack holds percentiles of a latency, in milliseconds.
	Ack struct {
		P50 float64 `json:"p50"`
		P99 float64 `json:"p99"`
		Max float64 `json:"max"`
	}
)

// Closes counts connections by close code. Code 1006 means that the connection broke without one.
type Closes map[uint16]uint64

// Action measures the activity in the matches, as seen by one bot in each. The rows are counted for any game. The
// other figures are 0 unless the game has fields named x, y or z, aim, and shots or by.
type Action struct {
	Moving             float64 `json:"moving"`                // share of bodies that moved, per state frame
	Turning            float64 `json:"turning"`               // share of bodies that turned
	ShotsPerPlayerS    float64 `json:"shots_per_player_s"`    // shots fired per player and second
	ChangedRowsPerTick float64 `json:"changed_rows_per_tick"` // rows changed per state frame
	Rows               float64 `json:"rows,omitempty"`        // that a player sees
}

// describe leaves out the figures that are 0, since the game may have other names for their fields.
func (a Action) describe() string {
	if a.Rows == 0 {
		return "no rows were seen"
	}
	text := fmt.Sprintf("%.2f of %.0f rows changed per frame", a.ChangedRowsPerTick, a.Rows)
	if a.Moving > 0 {
		text += fmt.Sprintf(", %.3g %% moving", 100*a.Moving)
	}
	if a.Turning > 0 {
		text += fmt.Sprintf(", %.3g %% turning", 100*a.Turning)
	}
	if a.ShotsPerPlayerS > 0 {
		text += fmt.Sprintf(", %.2f shots per player and second", a.ShotsPerPlayerS)
	}
	return text
}

// OK reports whether the run passed: every bot joined and kept its seat, no input was lost, and all frames decoded to
// the server's state. State frames must have arrived, unless the matches were idle. With matchmaking, every ticket must
// have been matched, and no player twice. On average, at least 80% of the players must have been in a match.
//
// With arrivals, players may wait instead. None may be refused, no match lost, at least 99% of the ticks must have run,
// at most 1% of the players may have passed others, and neither the bots nor a rate limit may be the bottleneck.
//
// A run that was merely slow passes; see Report.Speed.
func (r *Report) OK() bool { return r.problems() == nil }

func (r *Report) problems() (all []string) {
	add := func(n uint64, what string) {
		if n > 0 {
			all = append(all, fmt.Sprint(n, " ", what))
		}
	}
	add(r.HashMismatches, "hash mismatches")
	add(r.DecodeErrors, "decode errors")
	add(r.InputsLost, "inputs lost")
	add(r.SeatsLost, "seats lost")
	add(r.JoinsFailed, "joins failed")
	if m := r.Matchmaking; m != nil {
		add(uint64(m.Twice), "players in two matches")
		add(uint64(m.Tickets-m.Matched), "tickets without a match")
	}
	if r.Arrivals != nil {
		all = append(all, r.Arrivals.problems()...)
	}
	if r.Vacant > capacity.MaxVacant {
		all = append(all, fmt.Sprintf("only %.1f %% of the load was held", 100*(1-r.Vacant)))
	}
	if r.FramesPerPlayerS <= 0 && r.Quiet == 0 {
		all = append(all, "no state frames")
	}
	return all
}

// WriteJSON writes the report to w as one line of JSON.
func (r *Report) WriteJSON(w io.Writer) error { return json.NewEncoder(w).Encode(r) }

// WriteTable writes the report to w as a human-readable table.
func (r *Report) WriteTable(w io.Writer) error {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	row := func(name, format string, args ...any) { fmt.Fprintf(t, "%s\t%s\n", name, fmt.Sprintf(format, args...)) }
	if r.Arrivals != nil {
		r.Arrivals.writeRows(row, r)
	} else {
		row("matches", "%d", r.Matches)
		row("players", "%d for %.1f s", r.Players, r.Seconds)
		row("load", "%.1f %% of the players were in a match; %d matches finished", 100*(1-r.Vacant), r.Finished)
	}
	row("state frames", "%.2f per player and second", r.FramesPerPlayerS)
	if r.Quiet > 0 {
		row("idle", "%d players are in idle matches, whose unchanged frames are left out", r.Quiet)
	}
	row("traffic", "%.0f bytes per player and second", r.WireBytesPerPlayerS)
	row("gap between frames", "p50 %.1f  p99 %.1f  p99.9 %.1f  max %.1f ms", r.Gap.P50, r.Gap.P99, r.Gap.P999, r.Gap.Max)
	row("inputs", "%d sent, %d acknowledged, %d lost", r.InputsSent, r.InputsAnswered, r.InputsLost)
	row("input latency", "p50 %.1f  p99 %.1f  max %.1f ms", r.Ack.P50, r.Ack.P99, r.Ack.Max)
	row("hash checks", "%d, %d mismatches, %d decode errors", r.HashChecks, r.HashMismatches, r.DecodeErrors)
	row("time to join", "p50 %.1f  p99 %.1f  max %.1f ms, up to %d redirects", r.Join.P50, r.Join.P99, r.Join.Max,
		r.JoinMoves)
	row("connections", "%d joins failed, %d reconnects, %d redirects, %d seats lost", r.JoinsFailed, r.Reconnects,
		r.Moves, r.SeatsLost)
	row("close codes", "%s", r.Closes)
	row("activity", "%s", r.Activity.describe())
	if m := r.Matchmaking; m != nil {
		row("tickets", "%d, %d matched, %d expired, %d players matched twice; %d matches, %d full", m.Tickets,
			m.Matched, m.Expired, m.Twice, m.Matches, m.Complete)
		row("wait", "p50 %.2f  p99 %.2f  max %.2f s", m.Wait.P50, m.Wait.P99, m.Wait.Max)
		row("skill", "spread: mean %.0f, max %.0f; team difference: mean %.1f, max %.1f", m.Spread.Mean, m.Spread.Max,
			m.Uneven.Mean, m.Uneven.Max)
	}
	if r.Speed != nil {
		r.Speed.writeRows(row)
	}
	row("verdict", "%s", r.verdict())
	return t.Flush()
}

// String lists the codes and their counts in ascending order of code, or returns "none".
func (c Closes) String() string {
	var codes []uint16
	for code := range c {
		codes = append(codes, code)
	}
	slices.Sort(codes)
	var s []string
	for _, code := range codes {
		s = append(s, fmt.Sprintf("%d: %d", code, c[code]))
	}
	if s == nil {
		return "none"
	}
	return strings.Join(s, ", ")
}
