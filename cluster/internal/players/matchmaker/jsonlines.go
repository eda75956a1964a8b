package matchmaker

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"slices"
)

// node is a value of a valid JSON file with the line on which it begins.
type node struct {
	line int
	raw  jsontext.Value // its part of the file
}

// compact returns the value as JSON without white space.
func (n node) compact() json.RawMessage {
	var b bytes.Buffer
	_ = json.Compact(&b, n.raw) // it has been parsed
	return b.Bytes()
}

type memberNode struct {
	key  string
	line int
	node
}

// LineError is something wrong on a line of a file.
type LineError struct {
	Line int    // from 1
	Path string // such as queues.duel.skill.max; "" for broken JSON
	Text string
}

func (e *LineError) Error() string {
	if e.Path == "" {
		return fmt.Sprintf("line %d: %s", e.Line, e.Text)
	}
	return fmt.Sprintf("line %d: %s: %s", e.Line, e.Path, e.Text)
}

// anyText reads a string that is no valid UTF-8 as encoding/json does.
var anyText = jsontext.AllowInvalidUTF8(true)

func newlines(b []byte) int { return bytes.Count(b, []byte{'\n'}) }

// readJSON reads one value and nothing after it. A key that an object holds twice is an error.
func readJSON(src []byte) (node, error) {
	var raw jsontext.Value
	err := jsonv2.Unmarshal(src, &raw, anyText)
	syntax, broken := errors.AsType[*jsontext.SyntacticError](err)
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF):
		return node{}, &LineError{Line: 1 + newlines(src), Text: "unexpected end of file"}
	case !broken:
		return node{line: 1 + newlines(src[:bytes.Index(src, raw)]), raw: raw}, err
	}
	line := 1 + newlines(src[:syntax.ByteOffset])
	if errors.Is(err, jsontext.ErrDuplicateName) {
		return node{}, &LineError{Line: line, Path: syntax.JSONPointer.LastToken(), Text: "duplicate key"}
	}
	return node{}, &LineError{Line: line, Text: syntax.Err.Error()}
}

// children returns the elements of a list, or the keys and values of an object in turn.
func (n node) children() (list []node) {
	d := jsontext.NewDecoder(bytes.NewBuffer(n.raw), anyText)
	_, _ = d.ReadToken() // the opening bracket
	line, counted := n.line, 0
	for {
		raw, err := d.ReadValue()
		if err != nil { // at the closing bracket
			return list
		}
		start := int(d.InputOffset()) - len(raw)
		line += newlines(n.raw[counted:start])
		counted = start
		list = append(list, node{line, n.raw[start : start+len(raw)]})
	}
}

// members returns none for anything but an object.
func (n node) members() (list []memberNode) {
	if n.raw.Kind() != jsontext.KindBeginObject {
		return nil
	}
	for pair := range slices.Chunk(n.children(), 2) {
		key, _ := scalar[string](pair[0])
		list = append(list, memberNode{key: key, line: pair[0].line, node: pair[1]})
	}
	return list
}

// scalar returns a value, if it has that type.
func scalar[T string | bool | float64](n node) (v T, ok bool) {
	ok = n.raw.Kind() != jsontext.KindNull && jsonv2.Unmarshal(n.raw, &v, anyText) == nil
	return v, ok
}
