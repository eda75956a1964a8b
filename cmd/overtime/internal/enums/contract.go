package enums

import (
	"encoding/json"
	"fmt"
	"regexp"
)

// contractType matches the line of "types --lang json" that names a Go type: its indentation, package and name. Package
// cluster/internal/contract defines the format.
var contractType = regexp.MustCompile(`(?m)^( +)"go_type": "(\S+)\.([^.\s]+)"$`)

// resolveContract adds the constants of each named type to a contract.
func resolveContract(src *source, file []byte) []byte {
	return contractType.ReplaceAllFunc(file, func(line []byte) []byte {
		m := contractType.FindStringSubmatch(string(line))
		indent, goName := m[1], m[2]+"."+m[3]
		literals := map[string]string{}
		for _, c := range src.constants[goName] {
			literals[c.Name()] = c.Val().ExactString()
		}
		text, _ := json.MarshalIndent(literals, indent, "  ") // strings always encode
		return fmt.Appendf(nil, "%s,\n%s\"enum\": %t,\n%[2]s\"constants\": %[4]s", line, indent,
			src.isEnum(goName), text)
	})
}
