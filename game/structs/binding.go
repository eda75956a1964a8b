package structs

import (
	"github.com/overtime-server/overtime/game/internal/binding"
)

var _ binding.Predictor = (*seer)(nil)

// UseExtendedKeys implements binding.Predictor. It is called before the first See.
func (m *seer) UseExtendedKeys() {
	p, l := *m.program, *m.layout // other matches share them
	l.bits = extendedKeyBits
	p.layout, m.tick.layout, m.program = &l, &l, &p
}

// PredictsOthers implements binding.Predictor.
func (m *seer) PredictsOthers() bool { return m.layout.predictsOthers }

// PredictedKeys implements binding.Predictor.
func (m *seer) PredictedKeys() map[string]string {
	keys := map[string]string{}
	m.layout.root.addPredictedKeys(keys)
	return keys
}

func (t *table) addPredictedKeys(keys map[string]string) {
	if t.hasPredicted() {
		keys[t.name] = t.keyName()
	}
	for _, child := range t.children {
		child.addPredictedKeys(keys)
	}
}

// keyName returns the name of the field that identifies an element, or "".
func (t *table) keyName() (name string) {
	for i := 0; t.key != nil && i < len(t.shown.members); i++ {
		if m := t.shown.members[i]; m.isScalar() && m.tag.has(wordID|wordPlayer) {
			name = m.name
		}
	}
	return name
}
