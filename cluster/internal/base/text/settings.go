package text

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"
)

// DecodeSettings decodes the JSON of a file with settings strictly, with errors in the file's terms.
func DecodeSettings(b []byte, v any) error {
	at := func(offset int64, format string, args ...any) error {
		line := 1 + bytes.Count(b[:min(int(offset), len(b))], []byte("\n"))
		return fmt.Errorf("line %d: %s", line, fmt.Sprintf(format, args...))
	}
	d := json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	err := d.Decode(v)
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return at(syntax.Offset, "%v", err)
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		want := map[reflect.Kind]string{
			reflect.Bool: "true or false", reflect.String: "a string", reflect.Uint32: "a whole number below 2^32",
		}[wrong.Type.Kind()]
		return at(wrong.Offset, "%s must be %s", cmp.Or(wrong.Field, "the file"), cmp.Or(want, "an object"))
	}
	switch {
	case err == io.EOF:
		return errors.New("the file is empty: write {} for no settings")
	case err == io.ErrUnexpectedEOF:
		return at(int64(len(b)), "unexpected end of file")
	case err != nil:
		return errors.New(strings.TrimPrefix(err.Error(), "json: "))
	case len(bytes.TrimSpace(b[d.InputOffset():])) > 0:
		return errors.New("more than one JSON value")
	}
	d = json.NewDecoder(bytes.NewReader(b))
	d.UseNumber() // or a huge number is an error
	if key, found := duplicateKey(d, 0); found {
		return at(d.InputOffset(), "duplicate key %.64q", key)
	}
	return nil
}

// duplicateKey reads a value of valid JSON, and stops after a key that an object has twice. The names of queues,
// providers and people, at depth 1, differ by case; those of settings do not.
func duplicateKey(d *json.Decoder, depth int) (key string, found bool) {
	open, _ := d.Token()
	if open != json.Delim('{') && open != json.Delim('[') {
		return "", false
	}
	for seen := map[string]bool{}; d.More(); {
		if open == json.Delim('{') {
			name, _ := d.Token()
			key, _ = name.(string)
			same := key
			if depth != 1 {
				same = strings.ToUpper(key)
			}
			if seen[same] {
				return key, true
			}
			seen[same] = true
		}
		if key, found = duplicateKey(d, depth+1); found {
			return key, true
		}
	}
	_, _ = d.Token() // the closing bracket
	return "", false
}

// Strings decodes a setting that is a string or a list of strings. A missing one is the empty string.
func Strings(name string, setting json.RawMessage) ([]string, error) {
	list := []string{""}
	if setting != nil && json.Unmarshal(setting, &list[0]) != nil && json.Unmarshal(setting, &list) != nil {
		return nil, fmt.Errorf("%s must be a string or a list of strings", name)
	}
	return list, nil
}
