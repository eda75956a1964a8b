// Package declaration reads what a game in TypeScript says about itself, and makes the Go types that its author would
// have written. js/runtime/declare.ts writes the declaration.
package declaration

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/script/internal/copying"
	"github.com/overtime-server/overtime/game/structs"
)

// Protocol is the version of the declaration, and of all that a bundle and this program say to each other.
const Protocol = 4

// The roles of handlers that package structs does not run itself.
const (
	Bot   dynamic.Role = "bot"
	Room  dynamic.Role = "room"
	Named dynamic.Role = "named"
)

// A Game is a declaration. Handlers, types and services are known to the engine by their indexes.
type Game struct {
	Def        game.Def // its plain fields
	Types      []*copying.Type
	State      *copying.Type
	Result     *copying.Type // may be nil
	Messages   []*copying.Type
	Reveal     []*copying.Type
	Handlers   []Handler
	Services   []Service
	Transfers  []Transfer // that it lists or has a handler for
	Grants     []string   // likewise
	InputDelay int
	Constants  []Constant

	Index int // in the list of its program

	choosesIDs bool // its def has stableIDs
}

// A Handler is a function of the game.
type Handler struct {
	dynamic.Handler
	Argument, Result *copying.Type // may be nil
	Reply            *copying.Type // that an Answer gets
	Converts         bool          // a PlayerSave has a function
}

// Title names the handler in a message, such as "command guess".
func (h *Handler) Title() string {
	name := h.Name
	switch h.Role {
	case dynamic.Timer, dynamic.Sees, dynamic.PlayerSave:
		name = dynamic.NameOf(h.Argument.Go)
	case dynamic.Migration:
		name = strconv.Itoa(int(h.Version))
	}
	return strings.TrimSpace(string(h.Role) + " " + name)
}

// A Service is one that the game calls.
type Service struct {
	Name           string
	Timeout        float64
	ReadOnly       bool
	Request, Reply *copying.Type
}

// A Transfer is a kind of transfer.
type Transfer struct {
	Name    string
	HasData bool
}

// document is the JSON of a declaration. It refers to a type by its index, and 0 is none.
type document struct {
	Protocol         int
	Def              map[string]json.RawMessage
	Types            []typeDocument // each after those that it contains
	State, Result    int
	Messages, Reveal []int
	InputDelay       int
	Constants        []Constant
	Handlers         []handlerDocument
	Transfers        []Transfer
	Grants           []string
	Services         []struct {
		Name           string
		Timeout        float64
		ReadOnly       bool
		Request, Reply int
	}
}

type typeDocument struct {
	Kind, Name        string
	Key, Elem, Length int
	Values            []string
	Marked            bool
	Classes           *dynamic.Hierarchy
	Fields            []struct {
		Name string
		Type int
		Tags map[string]string
	}
}

type handlerDocument struct {
	Role                    dynamic.Role
	Name, File              string
	Line, Argument, Reply   int
	Service                 *int
	Spectators, DuringPause bool
	Converts                bool
	Version                 uint32
	Defaults                []byte // as package copying reads it
}

// Parse reads a declaration. An error says what the author has to change.
func Parse(text []byte) (g *Game, err error) {
	defer func() {
		if p := recover(); p != nil { // an index is out of range, or package reflect refuses a type
			g, err = nil, fmt.Errorf("the declaration of the game is malformed: %v", p)
		}
	}()
	var d document
	if err := json.Unmarshal(text, &d); err != nil {
		return nil, fmt.Errorf("the declaration of the game is malformed: %w", err)
	}
	if err := checkProtocol(d.Protocol); err != nil {
		return nil, err
	}
	g = &Game{Types: []*copying.Type{nil}, InputDelay: d.InputDelay, choosesIDs: d.Def["stableIDs"] != nil}
	if g.Def, err = parseDef(d.Def); err != nil {
		return nil, err
	}
	g.Constants = d.Constants
	if err := checkConstants(g.Constants); err != nil {
		return nil, err
	}
	for _, t := range d.Types[1:] {
		made, err := g.makeType(t)
		if err != nil {
			return nil, err
		}
		g.Types = append(g.Types, made)
	}
	g.Def.Language = g.language()
	g.Transfers, g.Grants = d.Transfers, d.Grants
	g.State, g.Result = g.Types[d.State], g.Types[d.Result]
	for _, i := range d.Messages {
		g.Messages = append(g.Messages, g.Types[i])
	}
	for _, i := range d.Reveal {
		g.Reveal = append(g.Reveal, g.Types[i])
	}
	for _, s := range d.Services {
		g.Services = append(g.Services, Service{s.Name, s.Timeout, s.ReadOnly, g.Types[s.Request], g.Types[s.Reply]})
	}
	for _, h := range d.Handlers {
		made, err := g.makeHandler(h)
		if err != nil {
			return nil, err
		}
		g.Handlers = append(g.Handlers, made)
	}
	return g, nil
}

var scalars = map[string]reflect.Type{
	"bool": reflect.TypeFor[bool](), "float32": reflect.TypeFor[float32](), "float": reflect.TypeFor[float64](),
	"int8": reflect.TypeFor[int8](), "int16": reflect.TypeFor[int16](), "int32": reflect.TypeFor[int32](),
	"uint8": reflect.TypeFor[uint8](), "uint16": reflect.TypeFor[uint16](), "uint32": reflect.TypeFor[uint32](),
	"int64": reflect.TypeFor[int64](), "time": reflect.TypeFor[game.Time](),
}

func (g *Game) makeType(t typeDocument) (*copying.Type, error) {
	switch t.Kind {
	case "string", "enum":
		return copying.StringOf(t.Values...), nil
	case "json":
		return copying.JSONText(), nil
	case "list":
		return copying.ListOf(g.Types[t.Elem]), nil
	case "array":
		return copying.ArrayOf(g.Types[t.Elem], t.Length), nil
	case "map":
		return copying.MapOf(g.Types[t.Key], g.Types[t.Elem]), nil
	case "optional":
		return copying.OptionalOf(g.Types[t.Elem]), nil
	case "collection":
		key, elem := g.Types[t.Key], g.Types[t.Elem]
		c, err := structs.DynamicCollection(key.Go, elem.Go)
		if err != nil {
			return nil, err
		}
		return copying.CollectionOf(c, key, elem), nil
	case "struct", "union":
		return g.makeStruct(t)
	}
	return copying.ScalarOf(scalars[t.Kind]), nil
}

func (g *Game) makeStruct(t typeDocument) (*copying.Type, error) {
	if err := t.checkNames(); err != nil {
		return nil, err
	}
	var fields []copying.Field
	for _, f := range t.Fields {
		name := goName(f.Name)
		member := f.Name
		if t.Kind == "union" && dynamic.IsVariantField(name) {
			member += ",omitempty"
		}
		tag := "json:" + strconv.Quote(member)
		for _, key := range []string{"show", "save", "round", "input", dynamic.EntryTag, dynamic.FromTag} {
			value, tagged := f.Tags[key]
			if key == "save" {
				value = goName(value)
			}
			if tagged {
				tag += " " + key + ":" + strconv.Quote(value)
			}
		}
		if holdsJSON(g.Types[f.Type]) {
			tag += " " + dynamic.JSONTag + `:"true"`
		}
		fields = append(fields, copying.Field{Name: name, Tag: reflect.StructTag(tag), Type: g.Types[f.Type]})
	}
	if t.Kind == "union" {
		return copying.UnionOf(t.Name, fields, t.Classes, t.Marked), nil
	}
	return copying.StructOf(t.Name, fields, t.Marked), nil
}

// holdsJSON reports whether a type is json, or a container of that.
func holdsJSON(t *copying.Type) bool { return t != nil && (t.JSON || holdsJSON(t.Elem)) }

func (g *Game) makeHandler(d handlerDocument) (h Handler, err error) {
	h.Handler = dynamic.Handler{
		Role: d.Role, Name: d.Name, File: d.File, Line: d.Line, Version: d.Version,
		Spectators: d.Spectators, DuringPause: d.DuringPause,
	}
	h.Argument, h.Result = g.Types[d.Argument], g.Types[d.Reply]
	h.Converts = d.Converts
	switch {
	case d.Service != nil && d.Role == dynamic.Answer:
		s := g.Services[*d.Service]
		h.Name, h.Argument = s.Name, s.Request
		h.Reply = s.Reply
	case d.Service != nil:
		s := g.Services[*d.Service]
		h.Service = &dynamic.Service{Name: s.Name, Timeout: s.Timeout, ReadOnly: s.ReadOnly, Request: s.Request.Go}
		h.Service.Choose = chooser(s.Reply)
		h.Result, h.Reply = s.Request, s.Reply
	case d.Role == dynamic.Settings, d.Role == dynamic.Options:
		h.Defaults, h.Check = h.Argument.New(), h.Argument.Check
		h.Argument.Read(&copying.Reader{Bytes: d.Defaults}, h.Defaults)
	case d.Role == dynamic.PlayerSave:
		h.NewLocator, err = locator(g.State, h.Argument)
	case d.Role == dynamic.Sees: // two types may have one name
		h.Name = dynamic.NameOf(h.Argument.Go) + " " + strconv.Itoa(d.Argument)
	}
	h.Choose, h.HoldsJSON = chooser(h.Argument), holdsJSON(h.Argument)
	if d.Role == dynamic.Answer {
		h.Choose = chooser(h.Reply)
	}
	if h.Argument != nil {
		h.Handler.Argument = h.Argument.Go
	}
	if reply := cmp.Or(h.Reply, h.Result); reply != nil {
		h.Handler.Reply = reply.Go
	}
	return h, err
}

// DecodeStrictly decodes JSON that must not have unknown fields.
func DecodeStrictly(text []byte, v any) error {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	return decoder.Decode(v)
}
