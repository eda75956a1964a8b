package script

import (
	"errors"
	"reflect"

	"github.com/overtime-server/overtime/game/script/internal/copying"
	"github.com/overtime-server/overtime/game/script/internal/declaration"
)

// A Type is that of a value which server.ts passes to its node or gets from it, such as a save. It is decoded from the
// JSON of js/node/copier.ts, and then has the Go type that the game has for the same declaration.
type Type struct{ of *copying.Type }

// UnmarshalJSON implements json.Unmarshaler.
func (t *Type) UnmarshalJSON(text []byte) error {
	declared, err := declaration.Parse(text)
	if err != nil {
		return err
	}
	if len(declared.Services) != 1 {
		return errors.New("the declaration of a type is malformed")
	}
	t.of = declared.Services[0].Request
	return nil
}

// Go returns the type of the values.
func (t Type) Go() reflect.Type { return t.of.Go }

// Read returns the value of a copy that server.ts has written.
func (t Type) Read(copied []byte) reflect.Value {
	value := t.of.New()
	t.of.Read(&copying.Reader{Bytes: copied}, value)
	return t.of.Value(value)
}

// Write returns a copy of the value at a pointer, for server.ts. It is never nil.
func (t Type) Write(pointer any) []byte {
	w := copying.Writer{Bytes: []byte{}}
	t.of.Write(&w, reflect.ValueOf(pointer).UnsafePointer())
	return w.Bytes
}
