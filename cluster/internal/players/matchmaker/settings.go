package matchmaker

import "encoding/json"

// SettingsWith returns the settings of a match whose players have agreed on some choices: those of the queue, with each
// choice as a string under its name.
func (r QueueRules) SettingsWith(choices map[string]string) json.RawMessage {
	if len(choices) == 0 {
		return r.Settings
	}
	var given map[string]json.RawMessage
	if len(r.Settings) > 0 && json.Unmarshal(r.Settings, &given) != nil {
		return r.Settings // whoever reads them says what is wrong
	}
	all := map[string]any{}
	for name, value := range given {
		all[name] = value
	}
	for name, value := range choices {
		all[name] = value
	}
	b, _ := json.Marshal(all) // it was decoded, so it encodes
	return b
}
