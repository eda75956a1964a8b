//go:build !wasip1

package structs

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
)

// An element without an id is recognized by its members. Strings say what it is, and numbers and flags change. So a
// sword that is worn keeps what a later version has given it, and a shield that takes its place gets nothing.

// similarReach is how many places an element may have moved among the changed ones with the same strings. It keeps the
// work linear.
const similarReach = 32

// traits are the members of an element, including those of its nested objects.
type traits struct {
	index  int
	texts  []string     // the strings that are not empty, with their paths
	others []jsonMember // by path
}

func (x *traits) add(path string, o jsonObject) {
	for _, m := range o.list {
		switch name := path + strconv.Quote(m.name); {
		case m.value[0] == '{':
			x.add(name, parseObject(m.value))
		case m.value[0] != '"':
			x.others = append(x.others, jsonMember{name, m.value})
		case len(m.value) > len(`""`):
			x.texts = append(x.texts, name+string(m.value))
		}
	}
}

// likeness compares two elements with the same strings.
type likeness struct {
	next, known int     // their indexes
	equal       int     // members that are equal and not zero, besides strings
	distance    float64 // the sum of the differences of their numbers
}

func (x *traits) likenessTo(known *traits) likeness {
	l := likeness{next: x.index, known: known.index}
	for _, m := range x.others {
		value, was := string(m.value), "0"
		if k := slices.IndexFunc(known.others, func(o jsonMember) bool { return o.name == m.name }); k >= 0 {
			was = string(known.others[k].value)
		}
		if value != was {
			a, _ := strconv.ParseFloat(value, 64) // 0 for anything but a number
			b, _ := strconv.ParseFloat(was, 64)
			l.distance += math.Abs(a - b)
		} else if !slices.Contains([]string{"0", "false", "null", "[]"}, value) {
			l.equal++
		}
	}
	return l
}

// groupUnpaired returns the objects without an id that are not paired yet, by their strings.
func groupUnpaired(list [][]byte, id string, paired map[int]bool) map[string][]*traits {
	groups := map[string][]*traits{}
	for i, b := range list {
		if paired[i] {
			continue
		}
		if o := parseObject(b); o.get(id, true) == nil {
			x := &traits{index: i}
			x.add("", o)
			texts := strings.Join(x.texts, ",")
			groups[texts] = append(groups[texts], x)
		}
	}
	return groups
}

// pairSimilar adds to the result of pairElements. The most similar elements choose first.
func pairSimilar(pairs map[int]int, known, next [][]byte, id string) {
	paired, taken := map[int]bool{}, map[int]bool{}
	for i, k := range pairs {
		paired[i], taken[k] = true, true
	}
	var candidates []likeness
	before := groupUnpaired(known, id, taken)
	for texts, group := range groupUnpaired(next, id, paired) {
		olds := before[texts]
		for n, x := range group {
			for k := max(0, n-similarReach); k < min(len(olds), n+similarReach+1); k++ {
				if l := x.likenessTo(olds[k]); texts != "" || l.equal > 0 {
					candidates = append(candidates, l)
				}
			}
		}
	}
	slices.SortFunc(candidates, func(a, b likeness) int {
		return cmp.Or(b.equal-a.equal, cmp.Compare(a.distance, b.distance), a.next-b.next, a.known-b.known)
	})
	for _, l := range candidates {
		if !paired[l.next] && !taken[l.known] {
			pairs[l.next] = l.known
			paired[l.next], taken[l.known] = true, true
		}
	}
}
