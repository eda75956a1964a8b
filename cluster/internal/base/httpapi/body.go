package httpapi

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"reflect"
	"strings"

	"github.com/overtime-server/overtime/game/textfile"
)

// ErrMediaType asks for a content type that no HTML form can send.
var ErrMediaType = NewProblem(http.StatusUnsupportedMediaType, "media-type", "Content-Type must be application/json")

// TooLarge says that something exceeds a limit in bytes. what is the start of the sentence, such as "the body is".
func TooLarge(what string, limit int64) *Problem {
	size := fmt.Sprint(limit, " bytes")
	if limit%1024 == 0 {
		size = fmt.Sprint(limit/1024, " KiB")
	}
	return NewProblem(http.StatusRequestEntityTooLarge, "too-large", what+" too large: the limit is "+size)
}

// ReadBody reads a request's body of at most limit bytes. Errors are a *Problem.
func ReadBody(w http.ResponseWriter, r *http.Request, limit int64) ([]byte, error) {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, limit))
	if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return nil, TooLarge("the request body is", limit)
	}
	if err != nil {
		return nil, Invalid("cannot read the request body")
	}
	return body, nil
}

// UTF8 converts a body to UTF-8 without a byte order mark. It refuses other encodings, which encoding/json would
// silently garble. Errors are a *Problem.
func UTF8(r *http.Request, body []byte) ([]byte, error) {
	if text, err := textfile.Decode(body); err == nil {
		return text, nil
	}
	if how := r.Header.Get("Content-Encoding"); how != "" && !strings.EqualFold(how, "identity") {
		return nil, Invalid("Content-Encoding %.20q is not supported: send the body uncompressed", how)
	}
	return nil, invalidBody(errors.New("not valid UTF-8"))
}

func isJSON(r *http.Request) bool {
	kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	return err == nil && kind == "application/json"
}

func invalidBody(err error) error {
	return Invalid("invalid request body: %s", strings.TrimPrefix(err.Error(), "json: "))
}

// Decode decodes a body into v by the rules of encoding/json: names match in any case, and the last duplicate counts.
// Unknown fields are refused. Errors are a *Problem.
func Decode(r *http.Request, body []byte, v any) error {
	if !isJSON(r) {
		return ErrMediaType
	}
	body, err := UTF8(r, body)
	if err != nil {
		return err
	}
	d := json.NewDecoder(bytes.NewReader(wholeNumbers(body, reflect.TypeOf(v))))
	d.DisallowUnknownFields()
	err = d.Decode(v)
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return Invalid("invalid request body: %s must not be of type %s", cmp.Or(wrong.Field, "it"), wrong.Value)
	}
	if err != nil {
		return invalidBody(err)
	}
	if _, err := d.Token(); err != io.EOF {
		return invalidBody(errors.New("more than one JSON value"))
	}
	return nil
}

// bindBody checks a body in UTF-8 against its schema, and decodes it into v.
func (op *Operation) bindBody(r *http.Request, body []byte, v any) error {
	switch {
	case !isJSON(r):
		return ErrMediaType
	case len(body) == 0:
		return Invalid("the request body is missing")
	}
	err := op.schema.checkJSON(body)
	if err != nil {
		body = wholeNumbers(body, reflect.TypeOf(v))
		err = op.schema.checkJSON(body)
	}
	if err == nil {
		err = json.Unmarshal(body, v)
	}
	if err != nil {
		return invalidBody(err)
	}
	return nil
}
