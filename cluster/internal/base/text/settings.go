package text

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
)

// settingsRules are those of encoding/json, but refuse unknown and duplicate keys. The names of settings match in any
// case; those of queues, providers and people differ by it.
var settingsRules = jsonv2.JoinOptions(json.DefaultOptionsV1(), json.ReportErrorsWithLegacySemantics(false),
	jsontext.AllowDuplicateNames(false), jsonv2.RejectUnknownMembers(true))

// DecodeSettings decodes the JSON of a file with settings strictly, with errors in the file's terms.
func DecodeSettings(b []byte, v any) error {
	at := func(offset int64, format string, args ...any) error {
		line := 1 + bytes.Count(b[:min(int(offset), len(b))], []byte("\n"))
		return fmt.Errorf("line %d: %s", line, fmt.Sprintf(format, args...))
	}
	err := jsonv2.Unmarshal(b, v, settingsRules)
	syntax, _ := errors.AsType[*jsontext.SyntacticError](err)
	wrong, _ := errors.AsType[*jsonv2.SemanticError](err)
	switch {
	case len(bytes.TrimSpace(b)) == 0:
		return errors.New("the file is empty: write {} for no settings")
	case errors.Is(err, io.ErrUnexpectedEOF):
		return at(int64(len(b)), "unexpected end of file")
	case errors.Is(err, jsontext.ErrDuplicateName):
		return at(syntax.ByteOffset, "duplicate key %.64q", syntax.JSONPointer.LastToken())
	case errors.Is(err, jsonv2.ErrUnknownName):
		return at(wrong.ByteOffset, "unknown field %.64q", wrong.JSONPointer.LastToken())
	case syntax != nil:
		return at(syntax.ByteOffset, "%v", syntax.Err)
	case wrong != nil:
		path := strings.Join(slices.Collect(wrong.JSONPointer.Tokens()), ".")
		want := map[reflect.Kind]string{
			reflect.Bool: "true or false", reflect.String: "a string", reflect.Uint32: "a whole number below 2^32",
		}[wrong.GoType.Kind()]
		return at(wrong.ByteOffset, "%s must be %s", cmp.Or(path, "the file"), cmp.Or(want, "an object"))
	}
	return err
}

// Strings decodes a setting that is a string or a list of strings. A missing one is the empty string.
func Strings(name string, setting json.RawMessage) ([]string, error) {
	list := []string{""}
	if setting != nil && json.Unmarshal(setting, &list[0]) != nil && json.Unmarshal(setting, &list) != nil {
		return nil, fmt.Errorf("%s must be a string or a list of strings", name)
	}
	return list, nil
}
