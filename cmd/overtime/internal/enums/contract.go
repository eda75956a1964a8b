package enums

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
)

// contractType matches the line of "types --lang json" that names a Go type: its indentation, package and name. Package
// cluster/internal/tools/contract defines the format.
var contractType = regexp.MustCompile(`(?m)^( +)"go_type": "(\S+)\.([^.\s]+)"$`)

// isContract reports whether a file is the output of "types --lang json".
func isContract(file []byte) bool { return bytes.HasPrefix(file, []byte("{\n  \"format\": ")) }

func (s *source) literals(goName string) map[string]string {
	literals := map[string]string{}
	for _, c := range s.constants[goName] {
		literals[c.Name()] = c.Val().ExactString()
	}
	return literals
}

func addMember(contract []byte, name string, value any) []byte {
	text, _ := json.MarshalIndent(value, "  ", "  ") // strings always encode
	return fmt.Appendf(nil, "%s,\n  %q: %s\n}\n", bytes.TrimSuffix(contract, []byte("\n}\n")), name, text)
}

// resolveContract adds the constants of each named type to a contract, those of all enums, and the files' checksums.
func resolveContract(src *source, file []byte) []byte {
	if !isContract(file) {
		return file
	}
	enums := map[string]map[string]string{}
	for goName, constants := range src.constants {
		if goName != "" && len(constants) > 1 && (src.counted[goName] || src.isEnum(goName)) {
			enums[goName] = src.literals(goName)
		}
	}
	if bytes.Contains(file, []byte("\n  \"predicts\": true,")) {
		file = addMember(file, "sources", src.checksums)
	}
	file = addMember(file, "enums", enums)
	return contractType.ReplaceAllFunc(file, func(line []byte) []byte {
		m := contractType.FindStringSubmatch(string(line))
		indent, goName := m[1], m[2]+"."+m[3]
		text, _ := json.MarshalIndent(src.literals(goName), indent, "  ") // strings always encode
		return fmt.Appendf(nil, "%s,\n%s\"enum\": %t,\n%[2]s\"constants\": %[4]s", line, indent,
			src.isEnum(goName), text)
	})
}
