package bots

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"time"

	"github.com/overtime-server/overtime/bots/internal/capacity"
)

// A Ramp finds the number of players that a server can handle. It increases the load in steps until the gaps between
// state frames exceed a limit. It can also merge the reports of several processes that loaded a server together.
type Ramp struct {
	// Enabled and Merge are set by the flags --ramp and --merge. They tell the caller to use Run or MergeFiles.
	Enabled, Merge bool

	// Step is the number of matches to add in each step. By default, each step adds a quarter of the current number, or
	// more while the load is light.
	Step int

	// Max is the number of players at which the ramp ends. Zero means 20,000, the maximum for one process.
	Max int

	// MaxGap is the limit for the 99th percentile of the gaps. Zero means two frame intervals.
	MaxGap time.Duration

	// Report is the path of the HTML report. If it is empty, a new file is created in the current folder.
	Report string

	// JSON prints the report as one line of JSON instead of a table.
	JSON bool
}

// stepDuration is how long a ramp measures each step by default.
const stepDuration = 5 * time.Second

// Flags defines the ramp's flags in f, and binds them to r.
func (r *Ramp) Flags(f *flag.FlagSet) {
	f.BoolVar(&r.Enabled, "ramp", false,
		"raise the load from --matches until the frame gaps exceed --max-gap; "+
			"--duration is then that of a step, by default 5s")
	f.IntVar(&r.Step, "ramp-step", 0,
		"number of matches to add in each step; by default a quarter, or more under a light load")
	f.IntVar(&r.Max, "ramp-max", maxBots, "number of players at which the ramp ends")
	f.DurationVar(&r.MaxGap, "max-gap", 0,
		"limit for the 99th percentile of frame gaps; by default two frame intervals")
	f.StringVar(&r.Report, "report", "", "HTML `FILE` to write; by default ramp-TIME-ID.html")
	f.BoolVar(&r.Merge, "merge", false, "merge the ramp reports that the arguments name, instead of playing")
}

// Check returns an error for an invalid combination of flags. Call it after parsing f, with the remaining arguments.
// Without --duration, it also sets cfg.Duration: to 5 seconds for a ramp, and to a minute for --arrivals.
func (r *Ramp) Check(f *flag.FlagSet, args []string, cfg *Config) error {
	given := map[string]bool{}
	f.Visit(func(f *flag.Flag) { given[f.Name] = true })
	for _, name := range []string{"ramp-step", "ramp-max", "max-gap"} {
		if given[name] && !r.Enabled {
			return fmt.Errorf("--%s requires --ramp", name)
		}
	}
	for _, name := range []string{"stay", "queue"} {
		if given[name] && cfg.Arrivals == 0 {
			return fmt.Errorf("--%s requires --arrivals", name)
		}
	}
	for _, name := range []string{"matches", "players", "open"} {
		if given[name] && cfg.Arrivals != 0 {
			return fmt.Errorf("--%s does not work with --arrivals, where the server creates the matches", name)
		}
	}
	switch {
	case r.Enabled && r.Merge:
		return errors.New("--ramp and --merge exclude each other: run the ramps first, then merge their reports")
	case r.Report != "" && !r.Enabled && !r.Merge:
		return errors.New("--report requires --ramp or --merge")
	case r.Merge && len(args) == 0:
		return errors.New("--merge requires the files of the reports, as in --merge a.html b.html")
	case !r.Merge && len(args) > 0:
		return fmt.Errorf("too many arguments: %q; only --merge takes files", args[0])
	}
	if r.Enabled && !given["duration"] {
		cfg.Duration = stepDuration
	}
	if cfg.Arrivals != 0 && !given["duration"] {
		cfg.Duration = time.Minute
	}
	return nil
}

// Run increases the load, starting from cfg.Matches, and measures each step for cfg.Duration, which must be at least
// 100 ms. It writes the HTML report and prints the result to stdout. If ctx is done, it reports the steps completed so
// far. It does not support cfg.Matchmake or cfg.Arrivals.
//
// ok is false if no step stayed within the limit, the bots found errors, or ctx was done. An error means that the
// report could not be produced or written.
func (r *Ramp) Run(ctx context.Context, cfg Config, stdout io.Writer) (ok bool, err error) {
	if err := cfg.Validate(); err != nil {
		return false, err
	}
	settings := *r
	settings.Max = cmp.Or(r.Max, maxBots)
	switch {
	case cfg.Matchmake:
		return false, errors.New("--ramp creates its own matches, and does not work with --matchmake")
	case cfg.Arrivals != 0:
		return false, errors.New("--ramp creates its own matches, and does not work with --arrivals")
	case cfg.Duration < 100*time.Millisecond:
		return false, fmt.Errorf("--duration is %v; a step needs at least 100ms", cfg.Duration)
	case r.Step < 0:
		return false, fmt.Errorf("--ramp-step is %d; want at least 1", r.Step)
	case settings.Max < cfg.Matches*cfg.Players || settings.Max > maxBots:
		return false, fmt.Errorf("--ramp-max is %d; want %d, the players of the first step, to %d",
			r.Max, cfg.Matches*cfg.Players, maxBots)
	case r.MaxGap < 0:
		return false, fmt.Errorf("--max-gap is %v; want a duration such as 100ms", r.MaxGap)
	}
	file, err := r.openPage() // now: a mistake shows at once, and the bots may use up all file descriptors
	if err != nil {
		return false, err
	}
	defer file.release()
	cfg = cfg.withDefaults()
	err = climb(ctx, cfg, settings, func(run capacity.Run) error {
		report, err := capacity.Merge(capacity.Named{Run: run})
		if err != nil {
			return err
		}
		ok, err = r.publish(report, file, stdout, cfg.Progress)
		return err
	})
	return ok, err
}

// maxReport bounds the files that MergeFiles reads. A run of 1,000 steps has about 3 MB.
const maxReport = 256 << 20

// MergeFiles merges the reports of ramps that loaded a server at the same time. Each file is an HTML report or the JSON
// output of a ramp. It writes the name of the merged report to progress. Its output and results are otherwise those of
// [Ramp.Run].
func (r *Ramp) MergeFiles(files []string, stdout, progress io.Writer) (ok bool, err error) {
	target, _ := os.Stat(r.Report) // nil if it is new
	var all []capacity.Named
	for _, name := range files {
		if source, err := os.Stat(name); err == nil && target != nil && os.SameFile(source, target) {
			return false, fmt.Errorf("--report %s would overwrite a report that is being merged", r.Report)
		}
		runs, err := readRuns(name)
		if err != nil {
			return false, err
		}
		for _, run := range runs {
			all = append(all, capacity.Named{File: name, Run: run})
		}
	}
	report, err := capacity.Merge(all...)
	if err != nil {
		return false, err
	}
	file, err := r.openPage()
	if err != nil {
		return false, err
	}
	defer file.release()
	return r.publish(report, file, stdout, progress)
}

func readRuns(name string) ([]capacity.Run, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	var content bytes.Buffer
	if n, err := content.ReadFrom(io.LimitReader(f, maxReport+1)); err != nil {
		return nil, err
	} else if n > maxReport {
		return nil, fmt.Errorf("%s is no ramp report: it is larger than %d MB", name, maxReport>>20)
	}
	runs, err := capacity.Parse(content.Bytes())
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return runs, nil
}

// page is the file of an HTML report.
type page struct {
	*os.File
	unused bool // it is new, and nothing was written
}

// openPage opens the report's file, and leaves its content as it is. By default it has a name that no other process
// chooses.
func (r *Ramp) openPage() (*page, error) {
	path := cmp.Or(r.Report, fmt.Sprintf("ramp-%s-%s.html", time.Now().Format("20060102-150405"), randomID()[:4]))
	_, statErr := os.Lstat(path)
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o666)
	if err != nil {
		return nil, fmt.Errorf("cannot write the report: %w; choose another file with --report", err)
	}
	return &page{f, errors.Is(statErr, fs.ErrNotExist)}, nil
}

// write replaces the content, and closes the file.
func (p *page) write(content []byte) error {
	p.unused = false
	_ = p.Truncate(0) // fails for a pipe, which has no content
	_, err := p.Write(content)
	return errors.Join(err, p.Close())
}

// release closes the file, and leaves no empty one behind.
func (p *page) release() {
	_ = p.Close()
	if p.unused {
		_ = os.Remove(p.Name())
	}
}

// publish writes a report's page and prints its result. If one of the two fails, the other is still done.
func (r *Ramp) publish(report *capacity.Report, p *page, stdout, progress io.Writer) (ok bool, err error) {
	pageErr := p.write(report.HTML())
	if r.JSON {
		_, err = stdout.Write(report.JSON())
	} else {
		_, err = io.WriteString(stdout, report.Text())
	}
	if pageErr != nil {
		return false, fmt.Errorf("cannot write the report: %w", pageErr)
	}
	fmt.Fprintf(progress, "wrote %s\n", p.Name())
	res := report.Result
	return res.Players > 0 && res.Cause != capacity.Errors && res.Cause != capacity.Interrupted, err
}
