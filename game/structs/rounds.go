//go:build !wasip1

package structs

import (
	"regexp"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// almostKept matches misspellings of the tag, which would otherwise reset the field without a word.
var almostKept = regexp.MustCompile(`(?i)rounds?\s*[:=]\s*["']?keep`)

// declareRounds finds the fields that are tagged round:"keep". A game that has any, or a command for the pause, runs
// during the intermission.
func (p *program) declareRounds(def *game.Def) error {
	state := p.layout.state
	for _, f := range state.fields {
		path := nameOf(state.typ) + "." + f.name
		if value, tagged := lookup(f.tag, "round"); tagged && value != "keep" ||
			!tagged && almostKept.MatchString(string(f.tag)) {
			return mistake(path, `the only round tag is round:"keep", with a space between it and other tags`)
		} else if tagged {
			p.kept, def.Intermission = append(p.kept, f), true
		}
		if err := checkNotKept(f.node, path); err != nil {
			return err
		}
	}
	for f := range state.typ.Fields() {
		_, tagged := lookup(f.Tag, "round")
		if tagged && skipsSave(f.Tag) {
			return mistake(nameOf(state.typ)+"."+f.Name, `a kept field must be saved; remove the tag "-"`)
		}
	}
	for _, h := range p.rules.Commands {
		def.Intermission = def.Intermission || h.duringPause
	}
	return nil
}

// checkNotKept reports a round tag inside a field, where it would have no effect.
func checkNotKept(n *node, path string) error {
	if n.elem != nil {
		return checkNotKept(n.elem, path+"[]")
	}
	for _, f := range n.fields {
		if _, tagged := lookup(f.tag, "round"); tagged {
			return worded(path+"."+f.name, `round:"keep" is for the fields of the state itself; `+
				`keep the whole field that contains this one, and reset the rest in Start`,
				".keep() is for the fields of the state itself; keep the whole field that contains this one, and "+
					"reset the rest in start")
		}
		if err := checkNotKept(f.node, path+"."+f.name); err != nil {
			return err
		}
	}
	return nil
}

// carryOver copies what outlasts a round from the last state of the previous one.
func (m *match) carryOver(previous []byte) error {
	if previous == nil {
		return nil
	}
	_, old, extras := m.rules.newWorld()
	if err := m.formatFor(previous).load(previous, old); err != nil {
		return err
	}
	for _, f := range m.kept {
		f.value(unsafe.Add(m.state, f.offset)).Set(f.value(unsafe.Add(old, f.offset)))
	}
	m.deferred.LastTimer, m.deferred.Refused = extras.deferred.LastTimer, extras.deferred.Refused
	m.release = extras.release
	m.deferred.useLayoutOf(&extras.deferred)
	m.deferred.Timers, m.release.Timers = onlyUnhandled(extras.deferred.Timers), onlyUnhandled(m.release.Timers)
	m.release.Until, m.release.NewRound = 0, len(m.release.Fields) > 0
	return nil
}
