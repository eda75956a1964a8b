package httpapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Check checks JSON against the schema of T as a request body.
func Check[T any](body []byte) error {
	return newSchemas(Config{}).of(reflect.TypeFor[T](), true).checkJSON(body)
}

func (x *schema) checkJSON(body []byte) error {
	v, err := parse(body)
	if err != nil {
		return err
	}
	return x.check(v, "")
}

// check reports the first thing in which a parsed value differs from the schema; at is where in the request it stands.
func (x *schema) check(v any, at string) error {
	for x.to != nil {
		x = x.to
	}
	if len(x.Types) == 0 {
		return nil
	}
	is := typeOf(v)
	if is == "integer" && !slices.Contains(x.Types, "integer") {
		is = "number"
	}
	if !slices.Contains(x.Types, is) {
		return wrong(at, "has type %s, must be %s", is, strings.Join(x.Types, " or "))
	}
	switch v := v.(type) {
	case string:
		return x.checkString(v, at)
	case json.Number:
		return x.checkNumber(string(v), at)
	case []any:
		return x.checkArray(v, at)
	case map[string]any:
		return x.checkObject(v, at)
	}
	return nil
}

func wrong(at, format string, args ...any) error {
	if at != "" {
		at += " "
	}
	return errors.New(at + fmt.Sprintf(format, args...))
}

func typeOf(v any) string {
	switch v := v.(type) {
	case nil:
		return "null"
	case bool:
		return "boolean"
	case string:
		return "string"
	case json.Number:
		if strings.ContainsAny(whole(string(v)), ".eE") {
			return "number"
		}
		return "integer"
	case []any:
		return "array"
	}
	return "object"
}

func (x *schema) checkString(v, at string) error {
	n := utf8.RuneCountInString(v)
	switch {
	case n < x.MinLength && n == 0:
		return wrong(at, "is missing")
	case n < x.MinLength:
		return wrong(at, "has %d characters, the minimum is %d", n, x.MinLength)
	case x.MaxLength > 0 && n > x.MaxLength:
		return wrong(at, "has %d characters, the maximum is %d", n, x.MaxLength)
	case len(x.Enum) > 0 && !slices.Contains(x.Enum, v):
		return wrong(at, "must be one of %s", strings.Join(x.Enum, ", "))
	case x.Pattern == "^[!-~]+$" && !x.pattern.MatchString(v):
		return wrong(at, "must be printable ASCII without spaces")
	case x.pattern != nil && !x.pattern.MatchString(v):
		return wrong(at, "must match %s", x.Pattern)
	}
	return nil
}

// checkNumber compares exactly where both are whole numbers: seeds have 64 bits.
func (x *schema) checkNumber(v, at string) error {
	if len(v) > maxDigits {
		return wrong(at, "has too many digits")
	}
	f, ok := number(v)
	if !ok {
		return wrong(at, "is not a valid number")
	}
	if least, ok := number(string(x.Minimum)); ok && f.Cmp(least) < 0 {
		return wrong(at, "must be at least %s", x.Minimum)
	}
	if most, ok := number(string(x.Maximum)); ok && f.Cmp(most) > 0 {
		return wrong(at, "must be at most %s", x.Maximum)
	}
	return nil
}

func number(v string) (*big.Float, bool) {
	if _, err := strconv.ParseFloat(v, 64); err != nil {
		return nil, false
	}
	f, _, err := big.ParseFloat(v, 10, 192, big.ToNearestEven)
	return f, err == nil
}

func (x *schema) checkArray(v []any, at string) error {
	switch {
	case len(v) < x.MinItems, x.MaxItems > 0 && len(v) > x.MaxItems:
		return wrong(at, "has %d entries, must have %d to %d", len(v), x.MinItems, x.MaxItems)
	}
	for i := range v {
		if err := x.Items.check(v[i], fmt.Sprintf("%s[%d]", at, i)); err != nil {
			return err
		}
	}
	return nil
}

func (x *schema) checkObject(v map[string]any, at string) error {
	for _, name := range x.Required {
		if _, ok := v[name]; !ok {
			return wrong(join(at, name), "is missing")
		}
	}
	if x.MaxProps > 0 && len(v) > x.MaxProps {
		return wrong(at, "has %d keys, the maximum is %d", len(v), x.MaxProps)
	}
	for name, sub := range v {
		if x.Names != nil {
			if err := x.Names.check(name, "a key in "+at); err != nil {
				return err
			}
		}
		if p := x.Props[name]; p != nil {
			if sub == nil && !slices.Contains(x.Required, name) { // as many serializers write a field that is not set
				continue
			}
			if err := p.check(sub, join(at, name)); err != nil {
				return err
			}
			continue
		}
		switch extra := x.Extra.(type) {
		case *schema:
			if err := extra.check(sub, join(at, fmt.Sprintf("%.40s", name))); err != nil {
				return err
			}
		case bool:
			return wrong(at, "unknown field %.40q", name)
		}
	}
	return nil
}

func join(at, name string) string {
	if at == "" {
		return name
	}
	return at + "." + name
}
