package gametest

import (
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/internal/inspect"
)

// refusals finds handlers that change something and then return an error.
type refusals struct {
	// As they were before the running request.
	player      uint32
	state, save []byte

	scratch []byte
	decoded int // bytes so far
	writes  []*refusedWrite
}

// maxDecoded bounds the time that a large state takes, in bytes.
const maxDecoded = 16 << 20

// refusedWrite is a field that a handler has changed before an error.
type refusedWrite struct {
	inspect.Refusal
	field string

	ofTick, ofTime stamp
}

// stamp tells whether a field is always set to a clock plus a constant, as for a rate limit.
type stamp struct {
	first, offset int64 // the clock at the first write, and that constant
	written       bool
	repeated      bool // at another time
	refuted       bool
}

func (s *stamp) note(value any, clock int64) {
	number, _ := value.(json.Number)
	n, err := number.Int64()
	if !s.written {
		*s = stamp{first: clock, offset: n - clock, written: true}
	}
	s.repeated = s.repeated || clock != s.first
	s.refuted = s.refuted || err != nil || n-clock != s.offset
}

func (s *stamp) holds() bool { return s.written && !s.refuted && (s.repeated || s.offset == 0) }

func (r *refusals) before(s *Sim, player uint32) {
	r.player, r.state, r.save = player, s.Match.Save(r.state[:0]), s.Saved(player)
}

func (r *refusals) refused(s *Sim, refusal inspect.Refusal, liveSaves bool) {
	note := func(field string, value any) {
		i := slices.IndexFunc(r.writes, func(w *refusedWrite) bool { return w.What == refusal.What && w.field == field })
		if i < 0 {
			i = len(r.writes)
			r.writes = append(r.writes, &refusedWrite{Refusal: refusal, field: field})
		}
		r.writes[i].ofTick.note(value, int64(s.Tick))
		if s.Def.Clock {
			r.writes[i].ofTime.note(value, int64(s.Now()))
		}
	}
	r.scratch = s.Match.Save(r.scratch[:0])
	if !slices.Equal(r.state, r.scratch) && r.decoded < maxDecoded {
		r.decoded += len(r.state)
		visitChanges("state", r.state, r.scratch, note)
	}
	if !liveSaves {
		visitChanges("save", r.save, s.Saved(r.player), note)
	}
	if refusal.ChangedTimers {
		note("the timers", nil)
	}
}

func (r *refusals) findings() (list []finding.Finding) {
	for _, w := range r.writes {
		if w.ofTick.holds() || w.ofTime.holds() {
			continue
		}
		f := declarationOf(w.Handler)
		f.Rule = "refusal"
		f.Problem = fmt.Sprintf("the %s returns the error %.80q after it has changed %s", w.What, w.Err, w.field)
		f.Consequence = "an error does not undo that change, so whoever is refused still pays or gains"
		f.Fix = "let the " + w.What + " check everything first, and change the state only after that"
		list = append(list, f)
	}
	return list
}

// methodName matches pkg.(*T).method, and a method value such as pkg.T.method-fm. Those may have no line of their own.
var methodName = regexp.MustCompile(`^(.+)\.(?:\(\*(\w+)\)\.(\w+)(?:-fm)?|(\w+)\.(\w+)-fm)$`)

// declarationOf returns a finding that has only the position of a function.
func declarationOf(function any) (f finding.Finding) {
	if h, scripted := function.(*dynamic.Handler); scripted {
		return finding.Finding{File: h.File, Line: h.Line}
	}
	fn := runtime.FuncForPC(reflect.ValueOf(function).Pointer())
	if m := methodName.FindStringSubmatch(strings.ReplaceAll(fn.Name(), "[...]", "")); m != nil {
		f.Symbol = finding.Symbol{Package: strings.ReplaceAll(m[1], "%2e", "."), Type: m[2] + m[4], Member: m[3] + m[5]}
	} else {
		f.File, f.Line = fn.FileLine(fn.Entry())
	}
	return f
}
