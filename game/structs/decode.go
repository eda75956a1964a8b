//go:build !wasip1

package structs

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"strings"
)

var errNotJSON = errors.New("not valid JSON")

// decodeJSON decodes strictly. Its errors go to players and become part of the match's state, so they are worded here
// and not by the Go release.
func decodeJSON(data []byte, v any) error {
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	err := d.Decode(v)
	if err == nil {
		if _, end := d.Token(); end != io.EOF {
			return errNotJSON
		}
		return nil
	}
	switch err := err.(type) {
	case *json.SyntaxError:
		return errNotJSON
	case *json.UnmarshalTypeError:
		field := "the value"
		if err.Field != "" {
			field = lowerCamel(err.Field[strings.LastIndexByte(err.Field, '.')+1:])
		}
		return errors.New(field + " must be of type " + err.Type.Kind().String())
	}
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		return errNotJSON
	}
	return errors.New(strings.TrimPrefix(err.Error(), "json: ")) // an unknown field, or a type's own decoder
}
