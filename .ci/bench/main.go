//go:build linux

// Bench measures Overtime, records the figures in figures.json, and fills the marked regions of the manual and the
// README from them. Run it with make benchmarks; docs/contributing/benchmarks.md describes the settings.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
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
	fill, record   bool
	rounds         int
	warmup, window time.Duration
	limit          time.Duration
	loss, crowd    bool
	resume         bool
	curves, loads  string
	stay           time.Duration
}

// fillsPages reports whether the run measures all that the pages show. Any other changes them only with record.
func (o options) fillsPages() bool { return o.rows == "" && o.base == "" && o.curves == "" }

func main() {
	var o options
	flag.StringVar(&o.root, "root", "..", "the checkout to measure")
	flag.StringVar(&o.rows, "rows", "", "comma-separated rows or groups to measure; the pages are then left alone")
	flag.BoolVar(&o.fill, "fill", false, "measure nothing, and fill the pages from the recorded figures")
	flag.BoolVar(&o.record, "record", false, "put the figures of -rows into the pages, beside those of the last run")
	flag.StringVar(&o.base, "base", "", "a commit or the folder of a checkout to compare with")
	flag.IntVar(&o.rounds, "rounds", 3, "how often to measure each row")
	flag.DurationVar(&o.warmup, "warmup", 10*time.Second, "time from the last join to the measurement")
	flag.DurationVar(&o.window, "window", 5*time.Second, "length of one measurement")
	flag.DurationVar(&o.limit, "limit", 0, "time after which a run for the pages writes what it has; 0: none")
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
	if (o.resume || o.crowd || o.limit > 0) && !o.fillsPages() {
		return errors.New("RESUME, CROWD and LIMIT are for a run that fills the pages, without ROWS or BASE")
	}
	if o.record && (o.rows == "" || o.base != "" || o.curves != "") {
		return errors.New("RECORD is for a run with ROWS, and without BASE")
	}
	if o.limit > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.limit)
		defer cancel()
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
		fmt.Fprintln(progress, "after an interruption or a failed row, RESUME=1 continues this run")
		return l.measurePages(ctx, rows, sides[0], about, measure, progress)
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
	if o.base == "" && slices.ContainsFunc(rows, func(r row) bool { return r.role == "workerd" }) {
		fmt.Fprint(out, "\n", storedTable(sides[0].results))
	}
	if j.Loss != "" {
		fmt.Fprintf(out, "\n%s\n%s", j.Loss, lossTable(j.Loss))
	}
	if err := failures(rows, sides...); err != nil || !o.record {
		return err
	}
	f := figures{About: about, Rows: sides[0].results.samples()}
	if f.Peer, f.Stored, err = l.describePeers(ctx); err != nil {
		return err
	}
	fmt.Fprintf(progress, "writing %s and the pages\n", figuresFile)
	return f.record(l.root)
}

func (l *lab) describePeers(ctx context.Context) (peer, stored string, err error) {
	if peer, err = l.describePeer(ctx); err != nil {
		return "", "", err
	}
	stored, err = l.describeStored(ctx)
	return peer, stored, err
}

// failures returns the reasons why rows are not reported.
func failures(rows []row, sides ...*side) error {
	var missing []error
	for _, s := range sides {
		for _, r := range rows {
			if err := s.results[r.name].failure(); err != nil {
				missing = append(missing, fmt.Errorf("%s (%s) is not reported: %w", r.name, s.name, err))
			}
		}
	}
	return errors.Join(missing...)
}

// measurePages measures all rounds of the firstRows, and then those of the others. It fills the pages after each of
// the two, also if ctx ends.
func (l *lab) measurePages(ctx context.Context, rows []row, s *side, about string,
	measure func(row, *side) (sample, error), progress io.Writer) error {
	peer, stored, err := l.describePeers(ctx)
	if err != nil {
		return err
	}
	j, sides := l.journal, []*side{s}
	publish := func() error {
		f := j.figures
		f.Peer, f.Stored = peer, stored
		f.Rows = maps.Clone(j.Rows)
		maps.DeleteFunc(f.Rows, func(name string, _ []sample) bool { return s.results[name].failure() != nil })
		f.About = about + fewerRounds(rows, f.Rows, l.rounds)
		if err := f.keepEarlier(l.root); err != nil {
			return err
		}
		fmt.Fprintf(progress, "writing %s and the pages, with %d rows of earlier runs\n", figuresFile, len(f.Kept))
		return f.publish(l.root)
	}
	first := slices.DeleteFunc(slices.Clone(rows), func(r row) bool { return !isFirst(r.name) })
	others := slices.DeleteFunc(slices.Clone(rows), func(r row) bool { return isFirst(r.name) })
	for _, part := range [][]row{first, others} {
		ended := measureAll(ctx, part, sides, l.rounds, j.around(measure), progress)
		if err := publish(); err != nil {
			return err
		}
		if errors.Is(ended, context.DeadlineExceeded) {
			fmt.Fprintln(progress, "the time is over; RESUME=1 measures the rest")
			return failures(rows, s)
		} else if ended != nil {
			return ended
		}
	}
	if l.crowd && len(j.Crowd.Points) == 0 {
		j.Crowd, err = l.pageCurve(ctx, sides, progress)
		err = errors.Join(err, j.save(), publish())
	}
	return errors.Join(err, failures(rows, s))
}

// fewerRounds returns a line about the rows that a run has begun and not completed, if there are any.
func fewerRounds(rows []row, measured map[string][]sample, rounds int) string {
	for _, r := range rows {
		if n := len(measured[r.name]); !r.once && n > 0 && n < rounds {
			return "\nThe run ended early, so some rows have fewer rounds. A row of one round has no range."
		}
	}
	return ""
}
