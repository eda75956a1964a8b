package demo

import (
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/overtime-server/overtime/bots"
	"github.com/overtime-server/overtime/cmd/overtime/internal/history"
)

// Report is what overtime demo prints.
type Report struct {
	Nodes          int    `json:"nodes"`
	Matches        int    `json:"matches"`
	Players        int    `json:"players"`
	Fault          string `json:"fault"`
	FaultedNode    string `json:"faulted_node"`
	Affected       int    `json:"affected_players"`
	Gap            Gap    `json:"gap_ms"` // of each affected player: last frame of the owner that was hit to the first of the next
	MatchesLost    int    `json:"matches_lost"`
	InputsLost     int    `json:"inputs_lost"`
	TwoOwners      int    `json:"epochs_with_two_owners"`
	Rollbacks      int    `json:"rollbacks"`
	HashMismatches int    `json:"hash_mismatches"`
	OK             bool   `json:"ok"`
}

type Gap struct {
	P50 float64 `json:"p50"`
	P99 float64 `json:"p99"`
	Max float64 `json:"max"`
}

// Quantiles sorts up to where shares of the values lie: the nearest rank.
func Quantiles(ms []float64) (g Gap) {
	if len(ms) == 0 {
		return g
	}
	slices.Sort(ms)
	at := func(share float64) float64 {
		return math.Round(10*ms[max(0, int(math.Ceil(share*float64(len(ms))))-1)]) / 10
	}
	return Gap{at(0.5), at(0.99), at(1)}
}

// Judge compares what the players saw with what the nodes recorded, and makes the report.
func (d *Demonstration) Judge(played *bots.Report) (*Report, error) {
	h := history.History{Hz: uint32(d.Config.Games[0].WithDefaults().Hz), Over: d.Over}
	for _, m := range d.Before {
		h.Matches = append(h.Matches, m.ID)
	}
	for _, n := range d.Nodes {
		list, err := history.Read(n.Name, n.Dir, d.Config.Games)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", ErrRecording, err)
		}
		h.Tenures = append(h.Tenures, list...)
	}
	d.Sights.All(func(x *bots.Sight, saw *bots.Saw) {
		h.Sights = append(h.Sights, history.Sight{Match: x.Match, Player: saw.Player, Others: saw.Others, Frames: saw.Frames})
	})
	v := h.Check()
	gaps, affected := d.gaps(), d.affected()
	r := &Report{
		Nodes: 3, Matches: len(h.Matches), Players: played.Players, Fault: d.Config.Fault, FaultedNode: d.Victim.ID, Affected: affected,
		Gap: Quantiles(gaps), MatchesLost: v.Lost, InputsLost: v.Inputs + int(played.InputsLost), TwoOwners: v.Owners, Rollbacks: v.Rollbacks,
		HashMismatches: v.Hashes + int(played.HashMismatches+played.DecodeErrors),
	}
	if d.Config.Fault == FaultRestart {
		r.Nodes = 1
	}
	wrong := v.Notes
	if n := affected - len(gaps); n > 0 {
		wrong = append(wrong, fmt.Sprintf("%d of the affected players never reached the new owner", n))
	}
	if n := played.SeatsLost + played.JoinsFailed; n > 0 {
		wrong = append(wrong,
			fmt.Sprintf("%d seats were lost, %d players could not join", played.SeatsLost, played.JoinsFailed))
	}
	if played.InputsLost > 0 {
		wrong = append(wrong, fmt.Sprintf("%d inputs were never acknowledged", played.InputsLost))
	}
	if n := played.HashMismatches + played.DecodeErrors; n > 0 {
		wrong = append(wrong, fmt.Sprintf("%d frames did not match the server's state", n))
	}
	if len(h.Matches) != d.Config.Matches {
		wrong = append(wrong,
			fmt.Sprintf("%d of %d matches were running at the time of the fault", len(h.Matches), d.Config.Matches))
	}
	r.OK = len(wrong) == 0 && affected > 0
	for _, w := range wrong {
		d.Timeline.line("WRONG: %s", w)
	}
	if r.OK {
		ticks := 0
		for i := range h.Tenures {
			ticks += len(h.Tenures[i].Ticks)
		}
		d.Timeline.line("%d recorded ticks and %d checked frames agree: every match continued, "+
			"with one owner at a time, no rollback and no lost input", ticks, played.HashChecks)
	}
	return r, nil
}

// Print writes the report for people.
func (r *Report) Print(w io.Writer) error {
	verdict := "every match outlived its server"
	if !r.OK {
		verdict = "SOMETHING IS WRONG"
	}
	_, err := fmt.Fprintf(w, `fault          %s of node %s, with %d of %d players
gap            p50 %.0f  p99 %.0f  max %.0f ms
matches lost   %d of %d
inputs lost    %d
two owners     %d epochs
rollbacks      %d
hash mismatch  %d
verdict        %s
`, r.Fault, r.FaultedNode, r.Affected, r.Players, r.Gap.P50, r.Gap.P99, r.Gap.Max, r.MatchesLost, r.Matches, r.InputsLost, r.TwoOwners, r.Rollbacks,
		r.HashMismatches, verdict)
	return err
}
