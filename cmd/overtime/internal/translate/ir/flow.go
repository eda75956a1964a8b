package ir

import "slices"

// varSet is a set of variables. It cannot hold those from maxTracked on, which Go's functions rarely have.
type varSet uint64

const maxTracked = 63

func only(variable int) varSet {
	if variable >= maxTracked {
		return 0
	}
	return 1 << variable
}

// targets returns the labels that s may jump to.
func (s *Stmt) targets() []int {
	switch s.Kind {
	case Jump, JumpIf, check:
		return []int{s.N}
	case Switch:
		return append(slices.Clip(s.Labels), s.N)
	}
	return nil
}

// continues reports whether the next statement may run after s.
func (s *Stmt) continues() bool { return s.Kind != Jump && s.Kind != Switch && s.Kind != Return }

func (s *Stmt) contains(match func(*Expr) bool) bool {
	return s.X.contains(match) || s.Y.contains(match)
}

// liveAtLabels returns, for each label, the variables whose values may be read after it.
func liveAtLabels(body []Stmt, lastLabel int) []varSet {
	at := make([]varSet, lastLabel+1)
	for changed := true; changed; {
		changed = false
		var live varSet
		for _, s := range slices.Backward(body) {
			switch {
			case !s.continues():
				live = 0
			case s.Kind == SetVar:
				live &^= only(s.N)
			case s.Kind == Label && at[s.N] != live:
				at[s.N], changed = live, true
			}
			for _, label := range s.targets() {
				live |= at[label]
			}
			s.contains(func(e *Expr) bool {
				if e.Kind == Var {
					live |= only(e.N)
				}
				return false
			})
		}
	}
	return at
}

// tidy removes unused labels, the unreachable statements after jumps, and needless jumps. It overwrites body.
func tidy(body []Stmt) []Stmt {
	for {
		used := map[int]bool{}
		for i := range body {
			for _, label := range body[i].targets() {
				used[label] = true
			}
		}
		kept, reached := body[:0], true
		for i, s := range body {
			last := len(kept) - 1
			switch {
			case s.Kind == Label && !used[s.N], s.Kind != Label && !reached:
			case s.Kind == Jump && startsAt(body[i+1:], s.N):
			case s.Kind == Jump && last >= 0 && kept[last].Kind == JumpIf && kept[last].X.Kind == Operation &&
				startsAt(body[i+1:], kept[last].N):
				kept[last] = Stmt{Kind: JumpIf, X: operation("eqz", kept[last].X), N: s.N}
			default:
				kept, reached = append(kept, s), s.continues()
			}
		}
		if len(kept) == len(body) {
			return kept
		}
		body = kept
	}
}

// startsAt reports whether a label is among those at the start of body.
func startsAt(body []Stmt, label int) bool {
	for ; len(body) > 0 && body[0].Kind == Label; body = body[1:] {
		if body[0].N == label {
			return true
		}
	}
	return false
}
