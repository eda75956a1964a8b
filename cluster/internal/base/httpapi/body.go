package httpapi

import (
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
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

func invalidBody(err error) error { return Invalid("invalid request body: %v", err) }

// bindBody decodes a body into v. Unless the API is lenient, the body must be in UTF-8, and is first checked against
// its schema.
func (op *Operation) bindBody(r *http.Request, body []byte, v any) (err error) {
	switch {
	case !isJSON(r):
		return ErrMediaType
	case len(body) == 0:
		return Invalid("the request body is missing")
	case op.lenient:
		if body, err = UTF8(r, body); err != nil {
			return err
		}
	default:
		err = op.schema.checkJSON(body)
	}
	if err == nil {
		err = decode(body, v)
	}
	if err != nil {
		return invalidBody(err)
	}
	return nil
}
