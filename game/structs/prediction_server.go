//go:build !wasip1

package structs

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// maxInputDelay bounds Rules.InputDelay, in ms. It is within what lag compensation can look back by default.
const maxInputDelay = 200

func (p *program) viewpointAdvice() string {
	return "show a struct for each player with a field like " + p.rules.Def.Language.Choose(
		`Number uint32 show:"player" and numbers named X and Y, or set Rules.Look`,
		"number: uint32.show('player') and numbers named x and y")
}

// checkPrediction reports the mistakes that only the tags and the rules together show.
func (p *program) checkPrediction() error {
	r, l := &p.rules, p.layout
	for _, f := range l.inputs {
		if n := r.Input.controls.node; n == nil || n.typ != f.typ {
			return worded(f.path, "input applies to a field of the type that Rules.Input declares",
				"input applies to a field of the type of the rules' input")
		}
	}
	lang := r.Def.Language
	switch {
	case r.InputDelay < 0 || r.InputDelay > maxInputDelay:
		return fmt.Errorf("%s is %d ms, must be 0 to %d", lang.Name("Rules.InputDelay"), r.InputDelay, maxInputDelay)
	case r.InputDelay > 0 && !l.predict:
		return errors.New(lang.Name("Rules.InputDelay") + " applies to prediction; " +
			lang.Choose("tag a list with predict", "add .show('predict') to a list") + ", or remove it")
	case l.predictsNearby && len(l.viewpoints) == 0 && r.Look == nil:
		return errors.New("a list is predicted within a distance, but players have no position; " + p.viewpointAdvice())
	case l.reportsPrediction() && r.Input.controls.buttons == numButtons:
		return errors.New("a game that predicts other players and has a list tagged past can have only 15 bools " +
			"in its input; send the rest in commands")
	}
	return nil
}

// predictionInfo tells the browser client and package gametest how to draw and measure what is predicted.
type predictionInfo struct {
	Kinds      map[string]predictedKind `json:"kinds"`                // by name; only those with linear fields
	InputDelay int                      `json:"inputDelay,omitempty"` // ms
	Button     uint16                   `json:"button,omitempty"`     // Predicting, if clients are to set it
}

type predictedKind struct {
	List string  `json:"list"` // as onAdd names it: bag.items
	Fade int     `json:"fade,omitempty"`
	Snap float64 `json:"snap,omitempty"`
	Axes []axis  `json:"axes,omitempty"`
}

// axis is a field that counts for distances.
type axis struct {
	Field int     `json:"field"` // index
	Scale float64 `json:"scale"` // steps per unit of the game
}

// predictionInfo returns nil for a game that predicts nothing.
func (p *program) predictionInfo() *predictionInfo {
	if !p.layout.predict {
		return nil
	}
	info := &predictionInfo{Kinds: map[string]predictedKind{}, InputDelay: p.rules.InputDelay}
	if p.layout.reportsPrediction() {
		info.Button = Predicting
	}
	info.add(p.layout.root, nil)
	return info
}

func (info *predictionInfo) add(t *table, path []string) {
	for i, p := range t.parts {
		if t.predict && p.moves() {
			info.Kinds[t.kindOf(i).Name] = predictedKind{strings.Join(path, "."), t.fade, t.snap, t.axes(p)}
		}
	}
	for _, child := range t.children {
		name := strings.TrimPrefix(child.name, t.name+"/")
		info.add(child, append(slices.Clip(path), name[:strings.IndexAny(name, "[{?!")]))
	}
}

// axes returns the linear fields of a part that are X, Y and Z. For elements without a position, it returns all linear
// fields but angles and rotations.
func (t *table) axes(p *part) (list []axis) {
	add := func(offset uintptr, anywhere bool) {
		for i, c := range p.columns {
			if p.fields[p.meta+i].Linear && c.encoding != asAngle && c.encoding != asRotation &&
				(anywhere || c.offset == offset) {
				list = append(list, axis{p.meta + i, c.scale})
			}
		}
	}
	if t.center[0] == nil {
		add(0, true)
		return list
	}
	height := coordinate(t.elem, 0, "Z", location{table: t})
	if height != nil && *height == *t.center[1] { // Z is tagged y
		height = coordinate(t.elem, 0, "Y", location{table: t})
	}
	for _, r := range []*ref{t.center[0], t.center[1], height} {
		if r != nil {
			add(r.offset, false)
		}
	}
	return list
}

// DecidesPrediction reports whether a field says whose an element is, or how far from the player; see
// binding.NewPartial. Rules.Look may read any field.
func (m *seer) DecidesPrediction(kind uint8, field int) bool {
	nearby := m.layout.predictsNearby
	return nearby && m.rules.Look != nil || m.layout.root.decidesPrediction(kind, field, nearby)
}

func (t *table) decidesPrediction(kind uint8, field int, nearby bool) bool {
	for _, p := range t.parts {
		if p.kind != kind {
			continue
		}
		i := field - p.meta
		if i < 0 || i >= len(p.columns) || nearby && t.center[0] == nil {
			return true
		}
		is := func(r *ref) bool {
			return r != nil && !r.inKey && r.depth == t.depth && r.offset == p.columns[i].offset
		}
		return t.hasOwner(is) || nearby && (is(t.center[0]) || is(t.center[1]))
	}
	return slices.ContainsFunc(t.children, func(c *table) bool { return c.decidesPrediction(kind, field, nearby) })
}

// hasOwner reports whether f accepts the owner of this table or of one in it.
func (t *table) hasOwner(f func(*ref) bool) bool {
	return f(t.owner) || slices.ContainsFunc(t.children, func(c *table) bool { return c.hasOwner(f) })
}
