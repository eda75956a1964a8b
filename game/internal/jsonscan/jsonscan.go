// Package jsonscan picks values out of the compact JSON that a server writes. Prediction modules use it, because
// encoding/json would make them a sixth larger. It does not validate: malformed text yields missing or wrong values.
package jsonscan

// Value is the text of a JSON value. It is empty for one that is missing.
type Value string

// Cut splits a text after its first value or key.
func Cut(text string) (first Value, rest string) {
	depth, quoted := 0, false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case quoted && c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '{' || c == '[':
			depth++
		case depth == 0 && (c == '}' || c == ']' || c == ',' || c == ':'):
			return Value(text[:i]), text[i:]
		case c == '}' || c == ']':
			depth--
		}
	}
	return Value(text), ""
}

// Items returns the items of an array, or the keys and values of an object in turn.
func (v Value) Items() (items []Value) {
	if v == "" || v[0] != '[' && v[0] != '{' {
		return nil
	}
	for rest := string(v); len(rest) > 2; {
		var item Value
		item, rest = Cut(rest[1:])
		items = append(items, item)
	}
	return items
}

// Get returns a member of an object.
func (v Value) Get(key string) Value {
	for items := v.Items(); len(items) > 1; items = items[2:] {
		if items[0].Text() == key {
			return items[1]
		}
	}
	return ""
}

// Text returns a string without its quotes, or "" for another value. Escapes stay as they are.
func (v Value) Text() string {
	if len(v) < 2 || v[0] != '"' {
		return ""
	}
	return string(v[1 : len(v)-1])
}

// Number returns a number of up to 20 characters without a sign or an exponent, or 0 for any other value.
func (v Value) Number() float64 {
	digits, scale := 0.0, 0.0
	for _, c := range []byte(v) {
		switch {
		case c == '.':
			scale = 1
		case c < '0' || c > '9' || len(v) > 20:
			return 0
		default:
			digits, scale = 10*digits+float64(c-'0'), 10*scale
		}
	}
	return digits / max(1, scale)
}
