package copying

import (
	"encoding/json"
	"fmt"
)

// maxDepth is the number of levels that a value of the type json may have; see js/game/json.ts.
const maxDepth = 64

// JSONText returns the type of a string that has the text of any JSON value.
func JSONText() *Type {
	t := StringOf()
	t.JSON = true
	return t
}

// checkJSON returns why an engine could not hold the value of a text.
func checkJSON(text string) error {
	if text == "" {
		return nil
	}
	var value any
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		return fmt.Errorf("%.64q is not the text of a JSON value: %w", text, err)
	}
	if depthOf(value) > maxDepth {
		return fmt.Errorf("%.64q has more than %d levels", text, maxDepth)
	}
	return nil
}

func depthOf(value any) (depth int) {
	switch value := value.(type) {
	case []any:
		for _, element := range value {
			depth = max(depth, depthOf(element))
		}
	case map[string]any:
		for _, member := range value {
			depth = max(depth, depthOf(member))
		}
	default:
		return 0
	}
	return depth + 1
}
