package matchmaker

import (
	"maps"
	"slices"
)

const (
	maxChoices      = 4
	maxCombinations = 64 // of one value of each choice
)

func checkChoices(choices map[string][]string) error {
	names := slices.Sorted(maps.Keys(choices))
	if err := checkNames("choices", names, maxChoices); err != nil {
		return err
	}
	combinations := 1
	for _, name := range names {
		if len(choices[name]) == 0 {
			return wrong("choices."+name, "has no values")
		}
		if err := checkNames("choices."+name, choices[name], maxCombinations); err != nil {
			return err
		}
		combinations *= len(choices[name])
	}
	if combinations > maxCombinations {
		return wrong("choices", "have %d combinations of values, the maximum is %d", combinations, maxCombinations)
	}
	return nil
}
