package rename

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/schema"
)

// messages returns a copy of some reliable messages, with the fields of results and the game's messages renamed.
func (n *names) messages(list []schema.Message) []schema.Message {
	list = slices.Clone(list)
	for i, m := range list {
		var sent struct{ Type, Value json.RawMessage }
		var name string
		switch {
		case m.Kind == schema.MessageResult:
			list[i].Data = n.value("result", m.Data)
		case m.Kind == schema.MessageGame && json.Unmarshal(m.Data, &sent) == nil && sent.Value != nil &&
			json.Unmarshal(sent.Type, &name) == nil:
			list[i].Data = fmt.Appendf(nil, `{"type":%s,"value":%s}`, sent.Type, n.value("messages."+name, sent.Value))
		}
	}
	return list
}

// value renames the fields of the JSON at a path of the recording's types. What does not fit its type stays as it is.
func (n *names) value(path string, text json.RawMessage) json.RawMessage {
	var members map[string]json.RawMessage
	var elements []json.RawMessage
	var renamed any
	isStruct, isList := strings.HasSuffix(n.types[path], "struct"), n.types[path+"[]"] != ""
	switch {
	case isList && json.Unmarshal(text, &elements) == nil:
		for i, e := range elements {
			elements[i] = n.value(path+"[]", e)
		}
		renamed = elements
	case !isStruct && !isList, json.Unmarshal(text, &members) != nil, members == nil:
		return text
	case isList: // a map
		for key, e := range members {
			members[key] = n.value(path+"[]", e)
		}
		renamed = members
	default:
		fields, parent := map[string]json.RawMessage{}, pathOf(path)
		for name, e := range members {
			fields[n.rename(parent, name)] = n.value(path+"."+name, e)
		}
		renamed = fields
	}
	text, _ = json.Marshal(renamed) // its parts are valid
	return text
}
