package predict

// keptCorrections is how many corrections Inspect returns; the oldest give way.
const keptCorrections = 64

// Figures says how much states have moved the predicted elements of a list, in the game's units.
type Figures struct {
	List           string // its path in the state; in a game on rows, the kind
	Others         bool   // they are other players' elements
	Count          int
	Total, Largest float64
	Teleports      int // corrections beyond a field's jump, which the other figures leave out
}

// A Correction is one move of an element, in the game's units.
type Correction struct {
	From, To []float64
	At       float64 // as Time.Now
}

type figures struct {
	lists  []Figures
	recent []Correction
}

// Figures returns the sizes of the corrections so far.
func (s *Screen) Figures() []Figures { return s.figures.lists }

// Inspect returns what a debugging overlay needs: the axes of each kind, and the last corrections.
func (s *Screen) Inspect() (axes [][]Axis, recent []Correction) {
	axes = make([][]Axis, len(s.kinds))
	for i := range axes {
		axes[i] = s.kinds[i].axes
	}
	return axes, s.figures.recent
}

func (f *figures) count(t *track, from, to []float64, distance float64, teleport bool, now float64) {
	k := t.kind
	if k.axes == nil {
		return
	}
	i := 0
	for i < len(f.lists) && (f.lists[i].List != k.list || f.lists[i].Others != t.other) {
		i++
	}
	if i == len(f.lists) {
		f.lists = append(f.lists, Figures{List: k.list, Others: t.other})
	}
	switch l, onScreen := &f.lists[i], distance*float64(1-t.lag[0]); {
	case teleport:
		l.Teleports++
	case onScreen > 0:
		l.Count, l.Total, l.Largest = l.Count+1, l.Total+onScreen, max(l.Largest, onScreen)
		if len(f.recent) == keptCorrections {
			f.recent = f.recent[1:]
		}
		f.recent = append(f.recent, Correction{k.position(from), k.position(to), now})
	}
}
