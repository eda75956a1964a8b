package httpapi

import (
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

const (
	maxDepth  = 64 // of nested values in a body
	maxDigits = 40 // characters of a number
)

var errTooDeep = fmt.Errorf("JSON is nested more than %d levels deep", maxDepth)

// bodyRules are those of encoding/json, by which names match in any case. They also refuse unknown fields, and what two
// readers may understand differently: a key that an object has twice.
var bodyRules = jsonv2.JoinOptions(json.DefaultOptionsV1(), json.ReportErrorsWithLegacySemantics(false),
	jsontext.AllowDuplicateNames(false), jsonv2.RejectUnknownMembers(true))

var (
	wholeNumbers = jsonv2.WithUnmarshalers(jsonv2.UnmarshalFromFunc(unmarshalWhole))
	exactNumbers = jsonv2.WithUnmarshalers(jsonv2.UnmarshalFromFunc(unmarshalExact))
)

// decode reads one JSON value into v. A json.RawMessage gets its bytes as they are.
func decode(body []byte, v any) error {
	return describe(jsonv2.Unmarshal(body, v, bodyRules, wholeNumbers))
}

// parse reads one JSON value as maps, slices, strings, json.Numbers, bools and nil.
func parse(body []byte) (any, error) {
	var v any
	err := jsonv2.Unmarshal(body, &v, bodyRules, exactNumbers)
	return v, describe(err)
}

// unmarshalExact has a number decoded as a json.Number, and bounds the depth.
func unmarshalExact(d *jsontext.Decoder, v *any) error {
	if d.StackDepth() > maxDepth {
		return errTooDeep
	}
	if d.PeekKind() != jsontext.KindNumber {
		return errors.ErrUnsupported // which asks for the default
	}
	text, err := d.ReadValue()
	*v = json.Number(text)
	return err
}

// unmarshalWhole lets an integer take numbers such as 4.0 and 1e2. JSON Schema counts them as integers, and many
// libraries write them.
func unmarshalWhole(d *jsontext.Decoder, v any) error {
	to := reflect.ValueOf(v).Elem()
	_, decodesItself := v.(json.Unmarshaler)
	if decodesItself || !to.CanInt() && !to.CanUint() || d.PeekKind() != jsontext.KindNumber {
		return errors.ErrUnsupported
	}
	text, err := d.ReadValue()
	if err != nil {
		return err
	}
	if jsonv2.Unmarshal([]byte(whole(string(text))), v) != nil {
		return &jsonv2.SemanticError{JSONKind: jsontext.KindNumber, JSONValue: text.Clone()}
	}
	return nil
}

// whole returns a number without its point and exponent if it is a whole one of at most 64 bits, and else as it is.
func whole(text string) string {
	if len(text) > maxDigits || !strings.ContainsAny(text, ".eE") {
		return text
	}
	f, ok := number(text)
	digits, _, _ := strings.Cut(strings.ToLower(text), "e")
	underflow := ok && f.Sign() == 0 && strings.ContainsAny(digits, "123456789")
	if !ok || underflow || !f.IsInt() || f.MantExp(nil) > 64 {
		return text
	}
	n, _ := f.Int(nil)
	return n.String()
}

var kindNames = map[jsontext.Kind]string{
	jsontext.KindTrue: "bool", jsontext.KindFalse: "bool", jsontext.KindString: "string", jsontext.KindNumber: "number",
	jsontext.KindBeginArray: "array", jsontext.KindBeginObject: "object",
}

// describe puts an error of decoding in the terms of the request.
func describe(err error) error {
	syntax, _ := errors.AsType[*jsontext.SyntacticError](err)
	wrongType, _ := errors.AsType[*jsonv2.SemanticError](err)
	switch {
	case errors.Is(err, errTooDeep):
		return errTooDeep
	case errors.Is(err, io.ErrUnexpectedEOF):
		return errors.New("unexpected end of JSON")
	case errors.Is(err, jsontext.ErrDuplicateName):
		return fmt.Errorf("duplicate key %q", pathOf(syntax.JSONPointer))
	case errors.Is(err, jsonv2.ErrUnknownName):
		return fmt.Errorf("unknown field %.40q", wrongType.JSONPointer.LastToken())
	case syntax != nil:
		return fmt.Errorf("not valid JSON after byte %d: %w", syntax.ByteOffset, syntax.Err)
	case wrongType == nil:
		return err
	}
	at := cmp.Or(pathOf(wrongType.JSONPointer), "it")
	switch {
	case wrongType.JSONKind == jsontext.KindNumber && wrongType.JSONValue != nil:
		return wrong(at, "must not be the number %.40s", wrongType.JSONValue)
	case wrongType.Err != nil:
		return wrong(at, "is invalid: %.200v", wrongType.Err)
	}
	return wrong(at, "must not be of type %s", kindNames[wrongType.JSONKind])
}

func pathOf(p jsontext.Pointer) string {
	return fmt.Sprintf("%.200s", strings.Join(slices.Collect(p.Tokens()), "."))
}
