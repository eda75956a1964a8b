package rehearsal

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

const (
	// sampleSize is how many saves are tried for each game.
	sampleSize = 1000
	// maxExamples is how many of the matches or players with one finding are named.
	maxExamples = 3
)

// Report rehearses matches and saves, and collects the findings. One goroutine may use it at a time.
type Report struct {
	games          host.Games
	stages         map[string]*matchfile.File // by game: the smallest open world, in which its saves are tried
	failures       []string                   // one for each match
	groups         map[string]*group          // by text
	matches, saves int
	failedSaves    int
	unchecked      bool // the saves of some game
}

// group has the matches or players with the same finding.
type group struct {
	warning  bool
	count    int
	examples []string
}

// NewReport returns an empty report for the games of a program.
func NewReport(games host.Games) *Report {
	return &Report{games: games, stages: map[string]*matchfile.File{}, groups: map[string]*group{}}
}

// Match rehearses a stored match.
func (r *Report) Match(id string, f *matchfile.File) {
	r.matches++
	name, version := f.Saver()
	o, best := rehearseMatch(f, r.games), r.stages[name]
	if o.err != nil {
		r.failures = append(r.failures, fmt.Sprintf("%s (%s version %d): %s", id, name, version, oneLine(o.err.Error())))
	} else if o.entered && f.Header.HasStore() && (best == nil || len(f.State) < len(best.State)) {
		r.stages[name] = f
	}
	for _, text := range o.warnings {
		r.add(fmt.Sprintf("matches of %s version %d: %s", name, version, text), id, true)
	}
}

// Saves rehearses saves and their waiting grants with each game that has any. sample returns some of those with a name,
// by player. Call it after Match.
func (r *Report) Saves(sample func(name string, limit int) (map[string]store.Sample, error)) error {
	samples := map[string]map[string]store.Sample{}
	for _, def := range r.games {
		name := host.SaveName(def)
		if _, read := samples[name]; def.Saves && !read {
			saves, err := sample(name, sampleSize)
			if err != nil {
				return err
			}
			samples[name], r.saves = saves, r.saves+len(saves)
		}
		if !def.Saves {
			continue
		}
		err := venue{r.games, def, r.stages[def.Name]}.rehearsePlayers(samples[name], func(player string, o outcome) {
			if o.err != nil {
				r.failedSaves++
				r.add(fmt.Sprintf("saves in %s: %v", def.Name, o.err), player, false)
			}
			for _, text := range o.warnings {
				r.add(fmt.Sprintf("saves in %s: %s", def.Name, text), player, true)
			}
		})
		if err != nil {
			r.unchecked = true
			r.groups[oneLine(fmt.Sprintf("saves in %s are not checked: %v", def.Name, err))] = &group{warning: true}
		}
	}
	return nil
}

func (r *Report) add(text, example string, warning bool) {
	text = oneLine(text)
	g := r.groups[text]
	if g == nil {
		g = &group{warning: warning}
		r.groups[text] = g
	}
	g.count++
	if len(g.examples) < maxExamples {
		g.examples = append(g.examples, example)
	}
}

// oneLine joins a panic with the lines of the game that it came from.
func oneLine(text string) string {
	return strings.ReplaceAll(strings.Replace(text, "\n  ", " at ", 1), "\n  ", " < ")
}

// Lines returns the findings: first what would fail, and then the warnings.
func (r *Report) Lines() []string {
	lines, warnings := slices.Clone(r.failures), []string(nil)
	for _, text := range slices.Sorted(maps.Keys(r.groups)) {
		g := r.groups[text]
		switch {
		case g.count > len(g.examples):
			text += fmt.Sprintf(" (%s and %d more)", strings.Join(g.examples, ", "), g.count-len(g.examples))
		case g.count > 0:
			text += " (" + strings.Join(g.examples, ", ") + ")"
		}
		if g.warning {
			warnings = append(warnings, "warning: "+text)
		} else {
			lines = append(lines, text)
		}
	}
	return append(lines, warnings...)
}

// Verdict returns the last line of a report without failures. With strict, warnings are failures too.
func (r *Report) Verdict(strict bool) (string, error) {
	switch {
	case len(r.failures) > 0:
		return "", fmt.Errorf("%d of %d stored matches could not be loaded, or failed", len(r.failures), r.matches)
	case r.failedSaves > 0:
		return "", errors.New("players could not play with their saves")
	case strict && len(r.groups) > 0:
		return "", errors.New("there are warnings")
	}
	verdict := fmt.Sprintf("ok: all %d stored matches can be loaded", r.matches)
	if r.saves > 0 && !r.unchecked {
		verdict += fmt.Sprintf(", and a sample of %d saves", r.saves)
	}
	if len(r.groups) > 0 {
		verdict += "; see the warnings"
	}
	return verdict, nil
}
