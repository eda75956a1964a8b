package matchmaker

import (
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"math/bits"
	"slices"

	"golang.org/x/text/unicode/norm"
)

const (
	maxChoices      = 4
	maxCombinations = 64 // of one value of each choice
)

func checkChoices(choices map[string][]string) error {
	names := slices.Sorted(maps.Keys(choices))
	if err := checkNames("choices", names, maxChoices, idFault); err != nil {
		return err
	}
	combinations := 1
	for _, name := range names {
		if len(choices[name]) == 0 {
			return wrong("choices."+name, "has no values")
		}
		if err := checkNames("choices."+name, choices[name], maxCombinations, valueFault); err != nil {
			return err
		}
		combinations *= len(choices[name])
	}
	if combinations > maxCombinations {
		return wrong("choices", "have %d combinations of values, the maximum is %d", combinations, maxCombinations)
	}
	return nil
}

// choiceTable numbers the combinations of a queue's choices, so that a set of them is a bit mask. A queue without
// choices has one combination.
type choiceTable struct {
	names        []string
	values       map[string][]string
	combinations []map[string]string
}

func newChoiceTable(choices map[string][]string) choiceTable {
	c := choiceTable{slices.Sorted(maps.Keys(choices)), choices, []map[string]string{nil}}
	for _, name := range c.names {
		var longer []map[string]string
		for _, before := range c.combinations {
			for _, value := range choices[name] {
				next := map[string]string{name: value}
				maps.Copy(next, before)
				longer = append(longer, next)
			}
		}
		c.combinations = longer
	}
	return c
}

func (c *choiceTable) all() uint64 { return 1<<len(c.combinations) - 1 }

// spelling returns a value as the queue has it, which may be in another normal form of Unicode. The nearest form wins,
// because a queue may list several.
func (c *choiceTable) spelling(name, value string) string {
	values := c.values[name]
	if slices.Contains(values, value) {
		return value
	}
	for _, form := range [...]norm.Form{norm.NFC, norm.NFKC} {
		want := form.String(value)
		if i := slices.IndexFunc(values, func(v string) bool { return form.String(v) == want }); i >= 0 {
			return values[i]
		}
	}
	return value
}

// with returns the combinations in which a choice has a value.
func (c *choiceTable) with(name, value string) (set uint64) {
	value = c.spelling(name, value)
	for i, combination := range c.combinations {
		if combination[name] == value {
			set |= 1 << i
		}
	}
	return set
}

// resolve works out the combinations that all players of a ticket accept.
func (c *choiceTable) resolve(t *ticket) error {
	t.choices = c.all()
	for _, w := range t.wishes {
		for _, name := range slices.Sorted(maps.Keys(w.choices)) {
			if c.values[name] == nil {
				return fmt.Errorf("there is no choice %q; the queue has %s", name, listed(c.names))
			}
			var accepted uint64
			for _, value := range w.choices[name] {
				set := c.with(name, value)
				if set == 0 {
					return fmt.Errorf("there is no %s %q; the queue has %s", name, value, listed(c.values[name]))
				}
				accepted |= set
			}
			if len(w.choices[name]) > 0 {
				t.choices &= accepted
			}
			if t.choices == 0 {
				return errors.New("its players have no " + name + " in common")
			}
		}
	}
	return nil
}

// ofMatch returns the combinations that agree with a running match, which may be older than some choices.
func (c *choiceTable) ofMatch(chosen map[string]string) uint64 {
	set := c.all()
	for _, name := range c.names {
		if value, ok := chosen[name]; ok {
			set &= c.with(name, value)
		}
	}
	return set
}

// first returns the combination with which the search around a ticket begins. It is a hash, so that players who accept
// several get each of them equally often.
func (c *choiceTable) first(f *facts) int {
	set := f.choices
	if set&(set-1) != 0 {
		for range crc32.ChecksumIEEE([]byte(f.t.id)) % uint32(bits.OnesCount64(set)) {
			set &= set - 1
		}
	}
	return bits.TrailingZeros64(set)
}
