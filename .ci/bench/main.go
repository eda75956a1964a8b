//go:build linux

// Bench measures Overtime, records the figures in figures.json, and fills bots/BENCHMARKS.md, cluster/SIZING.md and
// README.md from them. The first of these pages describes the method and the settings. Run it with make benchmarks.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// options are the settings of a run.
type options struct {
	root           string // of the checkout
	rows, base     string
	fill           bool
	rounds         int
	warmup, window time.Duration
	loss, crowd    bool
	resume         bool
	curves, loads  string
	stay           time.Duration
}

// fillsPages reports whether the run measures all that the pages show. Only such a run may change them.
func (o options) fillsPages() bool { return o.rows == "" && o.base == "" && o.curves == "" }

func main() {
	var o options
	flag.StringVar(&o.root, "root", "..", "the checkout to measure")
	flag.StringVar(&o.rows, "rows", "", "comma-separated rows or groups to measure; the pages are then left alone")
	flag.BoolVar(&o.fill, "fill", false, "measure nothing, and fill the pages from the recorded figures")
	flag.StringVar(&o.base, "base", "", "a commit or the folder of a checkout to compare with")
	flag.IntVar(&o.rounds, "rounds", 3, "how often to measure each row")
	flag.DurationVar(&o.warmup, "warmup", 10*time.Second, "time from the last join to the measurement")
	flag.DurationVar(&o.window, "window", 5*time.Second, "length of one measurement")
	flag.BoolVar(&o.loss, "loss", false, "also measure packet loss, which needs root")
	flag.BoolVar(&o.crowd, "crowd", false, "also measure the launch curve that the pages show")
	flag.BoolVar(&o.resume, "resume", false, "measure only what the latest run for the pages lacks")
	flag.StringVar(&o.curves, "curves", "", "comma-separated launch curves to measure instead of rows, or all")
	flag.StringVar(&o.loads, "loads", allLoads, "comma-separated points of a curve, as multiples of the capacity")
	flag.DurationVar(&o.stay, "stay", 10*time.Second, "how long a curve's players stay; a point takes 5 times as long")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, o, os.Stdout, os.Stderr); err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, o options, out, progress io.Writer) error {
	if o.rounds < 1 || o.window <= 0 || o.stay <= 0 {
		return fmt.Errorf("rounds (%d), window (%v) and stay (%v) must be above 0", o.rounds, o.window, o.stay)
	}
	if _, _, err := parseCurves(cmp.Or(o.curves, shownCurve), o.loads); err != nil {
		return err
	}
	if o.fill {
		return fillPages(o.root)
	}
	if (o.resume || o.crowd) && !o.fillsPages() {
		return errors.New("RESUME and CROWD are for a run that fills the pages, without ROWS or BASE")
	}
	rows, err := selectRows(o)
	if err != nil {
		return err
	}
	j, err := openJournal(o)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "overtime-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if o.root, err = filepath.Abs(o.root); err != nil {
		return err
	}
	l := &lab{options: o, dir: dir, journal: j}
	fmt.Fprintln(progress, "building")
	if o.curves != "" {
		return l.launch(ctx, out, progress)
	}
	sides, err := l.prepare(ctx, rows)
	if err != nil {
		return err
	}
	about := l.describe(ctx)
	measure := func(r row, s *side) (sample, error) { return r.measure(ctx, l, s) }
	if o.fillsPages() {
		measure = j.around(measure)
		fmt.Fprintln(progress, "after an interruption or a failed row, RESUME=1 continues this run")
	}
	if err := measureAll(ctx, rows, sides, o.rounds, measure, progress); err != nil {
		return err
	}
	fmt.Fprintf(out, "\n%s\n\n", about)
	if o.base != "" {
		fmt.Fprint(out, comparison(rows, sides[0].results, sides[1].results))
	} else {
		fmt.Fprint(out, summary(rows, sides[0].results))
	}
	if o.base == "" && slices.ContainsFunc(rows, func(r row) bool { return r.role == "colyseus" }) {
		fmt.Fprint(out, "\n", peerTable(sides[0].results))
	}
	if j.Loss != "" {
		fmt.Fprintf(out, "\n%s\n%s", j.Loss, lossTable(j.Loss))
	}
	var missing []error
	if o.fillsPages() {
		if o.crowd && len(j.Crowd.Points) == 0 {
			j.Crowd, err = l.pageCurve(ctx, sides, progress)
			missing = append(missing, err, j.save())
		}
		f := j.figures
		f.About, f.Rows = about, sides[0].results.samples()
		if f.Peer, err = l.describePeer(ctx); err != nil {
			return err
		}
		if err := f.keepEarlier(o.root); err != nil {
			return err
		}
		if err := f.publish(o.root); err != nil {
			return err
		}
		fmt.Fprintf(out, "\nwrote %s and the pages\n", figuresFile)
	}
	for _, s := range sides {
		for _, r := range rows {
			if err := s.results[r.name].failure(); err != nil {
				missing = append(missing, fmt.Errorf("%s (%s) is not reported: %w", r.name, s.name, err))
			}
		}
	}
	return errors.Join(missing...)
}
