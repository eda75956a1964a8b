package capacity

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game/textfile"
)

// format is the version of a report's JSON. It changes only if older releases would misread a report.
const format = 1

// document is a report as JSON. Only the runs are read back; result and steps are for scripts.
type document struct {
	Format int       `json:"overtime_ramp"`
	Result Result    `json:"result"`
	Steps  []summary `json:"steps"`
	Runs   []Run     `json:"runs"`
}

// summary is a merged step as tables and plots show it.
type summary struct {
	Start   time.Time   `json:"start"`
	Players int         `json:"players"`
	Matches int         `json:"matches"`
	Problem string      `json:"problem,omitempty"`
	Mean    float64     `json:"gap_mean_ms"`
	P99     float64     `json:"gap_p99_ms"`
	Max     float64     `json:"gap_max_ms"`
	Frames  float64     `json:"frames_per_player_s"`
	Bytes   float64     `json:"wire_bytes_per_player_s"`
	BotCPU  float64     `json:"bot_cpu"`
	BotLag  float64     `json:"bot_lag_ms"`
	Server  *ServerLoad `json:"server,omitempty"`
}

func (r *Run) summarize(s Step) summary {
	round := func(v float64) float64 { return math.Round(100*v) / 100 }
	playerSeconds := float64(max(1, s.Players)) * r.Window
	return summary{
		Start: s.Start, Players: s.Players, Matches: s.Matches, Problem: r.Problem(s),
		Mean: round(s.Gaps.Mean()), P99: round(s.Gaps.Quantile(0.99)), Max: round(s.Gaps.Quantile(1)),
		Frames: round(float64(s.Frames) / playerSeconds), Bytes: round(float64(s.Bytes) / playerSeconds),
		BotCPU: s.BotCPU, BotLag: s.BotLag, Server: s.Server,
	}
}

func (r *Report) summaries() []summary {
	all := []summary{}
	for _, s := range r.Steps {
		all = append(all, r.Runs[0].summarize(s))
	}
	return all
}

// JSON returns the report as one line. It has no <, > or &, so it is safe inside an HTML script element.
func (r *Report) JSON() []byte {
	b, _ := json.Marshal(document{format, r.Result, r.summaries(), r.Runs}) // fails only for NaN, which no input has
	return append(b, '\n')
}

var formatKey = regexp.MustCompile(`"overtime_ramp"\s*:`)

// Parse returns the runs of every report in a file: an HTML report, or the output of --json. The file may be in UTF-16,
// may have been reformatted or saved by a browser, and may have other output around the reports.
func Parse(file []byte) (runs []Run, err error) {
	text, err := textfile.Decode(file)
	if err != nil {
		return nil, fmt.Errorf("this is no ramp report, or %w", err)
	}
	if bytes.Contains(text, []byte(`"frames_per_player_s"`)) && !formatKey.Match(text) {
		return nil, errors.New("this is the report of a run without --ramp, which has no histograms to merge")
	}
	for at := formatKey.FindIndex(text); at != nil; at = formatKey.FindIndex(text) {
		text = text[max(0, bytes.LastIndexByte(text[:at[0]], '{')):] // the key is the first, also in sorted order
		decoder := json.NewDecoder(bytes.NewReader(text))
		var doc document
		err := decoder.Decode(&doc)
		switch {
		case doc.Format > format:
			return nil, fmt.Errorf("the report has format %d; merge it with the newer release that wrote it",
				doc.Format)
		case err != nil:
			return nil, fmt.Errorf("the report is incomplete or damaged: %w", err)
		case doc.Format != format || len(doc.Runs) == 0:
			return nil, errors.New("the report is damaged: it has no runs")
		}
		for _, r := range doc.Runs {
			if err := r.check(); err != nil {
				return nil, fmt.Errorf("the report is damaged: %w", err)
			}
		}
		runs, text = append(runs, doc.Runs...), text[decoder.InputOffset():]
	}
	if runs == nil {
		return nil, errors.New("this is no ramp report; use the HTML file of --ramp, or the output of --ramp --json")
	}
	return runs, nil
}

// check refuses values that no bot process writes.
func (r *Run) check() error {
	plausible := func(values ...float64) bool {
		return !slices.ContainsFunc(values, func(v float64) bool { return v < 0 || v > 1e9 })
	}
	switch {
	case r.ID == "":
		return errors.New("a run has no id")
	case !slices.Contains([]Cause{"", Server, Bots, Refused, Maximum, Interrupted}, r.End):
		return fmt.Errorf("a run has the unknown end %.40q", r.End)
	case len(r.Steps) == 0 && r.End == "":
		return errors.New("a run has neither steps nor an end")
	case len(r.Steps) > 0 && (min(r.Interval, r.Limit, r.Window) < 0.001 || !plausible(r.Interval, r.Limit, r.Window)):
		return errors.New("a run has no frame interval, limit or step length")
	}
	for i, s := range r.Steps {
		server := s.Server.Max(&ServerLoad{})
		if !plausible(float64(s.Players), float64(s.Matches), s.BotCPU, s.BotLag, server.Cores, server.TickLate) {
			return fmt.Errorf("step %d has an impossible value", i+1)
		}
		if i > 0 && !s.Start.After(r.Steps[i-1].Start) {
			return fmt.Errorf("step %d is out of order", i+1)
		}
	}
	return nil
}
