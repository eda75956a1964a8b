package member

import "testing"

// Two halves of a cluster that starts never both take themselves for the whole.
func TestNewcomer(t *testing.T) {
	view := func(addrs ...string) (v View) {
		for _, a := range addrs {
			v.Nodes = append(v.Nodes, Node{Addr: a, State: Alive})
		}
		return v
	}
	for _, c := range []struct {
		name string
		u    unmet
		sees View
		want bool
	}{
		{"two of four", unmet{3, []string{"a", "b", "c"}}, view("a", "self"), true},
		{"three of four", unmet{3, []string{"a", "b", "c"}}, view("a", "b", "self"), false},
		{"two of three", unmet{2, []string{"a", "b"}}, view("a", "self"), false},
		{"one of three", unmet{2, []string{"a", "b"}}, view("self"), true},
		{"one of two, which begins alone", unmet{1, []string{"a"}}, view("self"), false},
		{"met before, and gone since", unmet{3, nil}, view("self"), false},
	} {
		if got := c.u.most(c.sees); got != c.want {
			t.Errorf("%s: %v", c.name, got)
		}
	}
}
