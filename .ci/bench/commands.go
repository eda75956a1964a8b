//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// This file has the rows whose figures come from other commands of the repository.

// failover returns the measurement of overtime demo with a fault. The demo fails if anything is lost.
func failover(fault string) func(context.Context, *lab, *side) (sample, error) {
	return func(ctx context.Context, l *lab, _ *side) (sample, error) {
		out, err := output(ctx, l.dir, nil, l.path("overtime"), "demo", "--json", "--fault", fault)
		if err != nil {
			return nil, err
		}
		var report struct {
			Affected float64                    `json:"affected_players"`
			Gap      struct{ P50, Max float64 } `json:"gap_ms"`
		}
		err = json.Unmarshal([]byte(out), &report)
		return sample{"affected": report.Affected, "p50": report.Gap.P50, "max": report.Gap.Max}, err
	}
}

// goTest is a Go test or benchmark that prints figures.
type goTest struct {
	pkg     string
	flags   string
	figures map[string]string // by name: a regular expression whose group is the figure
}

var goTests = map[string]goTest{
	"hits": {"netcode", "-test.v -test.run=^TestShotsHitWhatWasSeen$", map[string]string{
		"100": `100 ms, with a past true: (\d+)`, "150": `150 ms, with a past true: (\d+)`,
		"250": `250 ms, with a past true: (\d+)`, "off": `100 ms, with a past false: (\d+)`,
	}},
}

func (t goTest) binary(l *lab) string { return l.path(path.Base(t.pkg) + ".test") }

func (t goTest) measure(ctx context.Context, l *lab, _ *side) (sample, error) {
	out, err := output(ctx, filepath.Join(l.root, t.pkg), nil,
		append([]string{t.binary(l)}, strings.Fields(t.flags)...)...)
	if err != nil {
		return nil, err
	}
	got := sample{}
	for name, pattern := range t.figures {
		m := regexp.MustCompile(pattern).FindStringSubmatch(out)
		if m == nil {
			return nil, fmt.Errorf("the output does not match %q:\n%s", pattern, out)
		}
		if got[name], err = strconv.ParseFloat(m[1], 64); err != nil {
			return nil, err
		}
	}
	return got, nil
}

// packetLoss runs make loss, and keeps its output if the run is valid.
func packetLoss(ctx context.Context, l *lab, _ *side) (sample, error) {
	out, err := output(ctx, l.root, nil, filepath.Join(l.root, ".ci/loss/run"))
	if err != nil {
		return nil, err
	}
	if err := checkLoss(out); err != nil {
		return nil, err
	}
	l.journal.Loss, l.journal.LossAbout = out, l.whenAndWhere(ctx)
	return sample{}, nil
}

// lossRows returns the rows of .ci/loss/run that the page shows, each by column name.
func lossRows(output string) (rows []map[string]string) {
	var columns []string
	for line := range strings.Lines(output) {
		fields := strings.Split(strings.TrimSpace(line), "\t")
		if fields[0] == "client" {
			columns = fields
		} else if len(fields) == len(columns) && fields[0] != "node" {
			r := map[string]string{}
			for i, name := range columns {
				r[name] = fields[i]
			}
			rows = append(rows, r)
		}
	}
	return rows
}

// checkLoss rejects a run in which the picture froze on a link without loss.
func checkLoss(output string) error {
	for _, r := range lossRows(output) {
		if r["loss"] == "0" && r["freezes"] != "0.0" {
			return fmt.Errorf("the %s client had %s freezes a minute without packet loss; "+
				"the machine was too busy, or the product has a fault:\n%s", r["client"], r["freezes"], output)
		}
	}
	return nil
}
