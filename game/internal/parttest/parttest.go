// Package parttest checks a part of a match's state against a table of its fields, so that no operation on the whole
// state can forget one. It is for tests only.
package parttest

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/journal"
)

// A Part describes the state S of a part.
type Part[S any, Slot ~uint8] struct {
	// Full returns a new state in which no field of the Table is zero, if a format stores it.
	Full func() *S
	// The state is stored in so many Slots. Encoding names the file of the two methods.
	Slots    Slot
	Append   func(*S, []byte, Slot, codec.Layout) []byte
	Load     func(*S, *codec.Reader, Slot, codec.Layout)
	Encoding string
	// Released has, for each released format, the start of the SHA-256 of the saved Full state. They never change.
	Released map[journal.Format]string

	Operations []Operation[S]

	// Table has a line for each field, as legend says. A line for a struct stands for all its fields.
	Table string
}

const legend = `A line has the field's path, the first format that stores it or "-", what it holds ("ticks", "player" or
"other"), and what each operation does to it: "=" it stays, "~" it changes, "0" it is dropped. A comment after "#" must
say why a field is not stored, and why an operation on ticks or players leaves those alone.`

// An Operation changes a Full state.
type Operation[S any] struct {
	Where    string // the function, and its file
	Question string // that decides what it has to do with a field
	Concerns string // "ticks" or "player", if it has to change such fields
	Apply    func(s *S)
}

type row struct {
	stored journal.Format // 0: never
	cells  []string
}

// Check fails the test for each field that the table lacks, and for each place that does not do what the table says.
func (p Part[S, Slot]) Check(t *testing.T) {
	rows := p.parse(t)
	full := flatten(p.Full(), rows)
	for path := range rows {
		if _, exists := full[path]; !exists {
			t.Errorf("the table has the field %s, but the state does not", path)
		}
	}
	for _, path := range slices.Sorted(maps.Keys(full)) {
		r, listed := rows[path]
		if !listed {
			t.Error(p.explain(path))
		}
		if full[path] == "" && (!listed || r.stored != 0) {
			t.Errorf("%s is zero in the test's full state: give it a value there", path)
		}
	}
	p.checkStorage(t, rows, full)
	for i, op := range p.Operations {
		s := p.Full()
		op.Apply(s)
		for path, value := range flatten(s, rows) {
			if r, listed := rows[path]; listed && r.cells[i] != outcome(full[path], value) {
				t.Errorf("%s: %s gives %q, but the table has %q. Correct the function unless that is intended. %s",
					path, op.Where, outcome(full[path], value), r.cells[i], op.Question)
			}
		}
	}
}

func outcome(before, after string) string {
	switch after {
	case before:
		return "="
	case "":
		return "0"
	}
	return "~"
}

const newFormat = `only with a behavior of a format that is not released; ` +
	`see "Add a stored field" in docs/contributing/architecture.md.`

// explain names the places that a new field concerns.
func (p Part[S, Slot]) explain(path string) string {
	text := fmt.Sprintf("%s is not in the table of state_test.go. %s\nThese places have to decide about it:\n"+
		"  %s: Is it stored? Then write and read it, but %s", path, legend, p.Encoding, newFormat)
	for _, op := range p.Operations {
		text += fmt.Sprintf("\n  %s: %s", op.Where, op.Question)
	}
	return text
}

func (p Part[S, Slot]) parse(t *testing.T) map[string]row {
	rows := map[string]row{}
	for line := range strings.Lines(p.Table) {
		line, comment, _ := strings.Cut(line, "#")
		words := strings.Fields(line)
		if len(words) == 0 {
			continue
		}
		if len(words) != 3+len(p.Operations) || !slices.Contains([]string{"ticks", "player", "other"}, words[2]) {
			t.Fatalf("the line of %s needs %d operations. %s", words[0], len(p.Operations), legend)
		}
		cells, explained := words[3:], strings.TrimSpace(comment) != ""
		for i, op := range p.Operations {
			if op.Concerns == words[2] && cells[i] == "=" && !explained {
				t.Errorf("%s: %s leaves it alone. Change that, or say why in a comment. %s",
					words[0], op.Where, op.Question)
			}
		}
		format, err := strconv.ParseUint(words[1], 10, 8)
		switch {
		case words[1] == "-" && !explained:
			t.Errorf("%s is not stored: say in a comment why the next owner can do without it", words[0])
		case words[1] != "-" && (err != nil || journal.Format(format) > journal.Latest()):
			t.Errorf("%s is stored from format %s on, but journal.Latest is %d", words[0], words[1], journal.Latest())
		}
		rows[words[0]] = row{journal.Format(format), cells}
	}
	return rows
}

func (p Part[S, Slot]) checkStorage(t *testing.T, rows map[string]row, full map[string]string) {
	for f := slices.Min(slices.Collect(maps.Keys(p.Released))); f <= journal.Latest(); f++ {
		saved := p.save(p.Full(), f)
		sum := sha256.Sum256(slices.Concat(saved...))
		if want, released := p.Released[f]; released && fmt.Sprintf("%x", sum[:8]) != want {
			t.Errorf("%s: the bytes of format %d have changed (%x), but it is released. Store new data %s",
				p.Encoding, f, sum[:8], newFormat)
		}
		loaded, emptied := new(S), p.Full()
		if !p.load(loaded, f, saved) || !p.load(emptied, f, p.save(new(S), f)) {
			t.Errorf("%s: format %d does not read what it writes", p.Encoding, f)
			continue
		}
		got, left := flatten(loaded, rows), flatten(emptied, rows)
		for path, r := range rows {
			switch {
			case r.stored == 0 || f < r.stored:
			case got[path] != full[path]:
				t.Errorf("%s: format %d loads %s as %q, want %q", p.Encoding, f, path, got[path], full[path])
			case left[path] != "":
				t.Errorf("%s: in format %d, %s outlasts the loading of a state without it", p.Encoding, f, path)
			}
		}
	}
}

func (p Part[S, Slot]) save(s *S, f journal.Format) (slots [][]byte) {
	for slot := Slot(0); slot < p.Slots; slot++ {
		slots = append(slots, p.Append(s, nil, slot, codec.Layout{Format: f}))
	}
	return slots
}

func (p Part[S, Slot]) load(s *S, f journal.Format, slots [][]byte) bool {
	for slot, b := range slots {
		r := codec.NewReader(b)
		p.Load(s, &r, Slot(slot), codec.Layout{Format: f})
		if len(b) > 0 && (r.Failed() || r.Len() > 0) {
			return false
		}
	}
	return true
}

// flatten returns the values of all fields as text, by their paths. Those of a list's elements are joined, and zero is
// "". It does not divide a field that has a row.
func flatten(state any, rows map[string]row) map[string]string {
	out := map[string]string{}
	var walk func(path string, whole bool, v reflect.Value)
	walk = func(path string, whole bool, v reflect.Value) {
		_, listed := rows[path]
		whole = whole || listed
		switch kind := v.Kind(); {
		case kind == reflect.Struct:
			for i := range v.NumField() {
				inner := strings.TrimPrefix(path+"."+v.Type().Field(i).Name, ".")
				if whole {
					inner = path
				}
				walk(inner, whole, v.Field(i))
			}
		case (kind == reflect.Pointer && v.IsNil()) || kind == reflect.Slice && v.Len() == 0:
			walk(path, whole, reflect.Zero(v.Type().Elem()))
		case kind == reflect.Pointer:
			walk(path, whole, v.Elem())
		case kind == reflect.Slice:
			for i := range v.Len() {
				walk(path, whole, v.Index(i))
			}
		case v.IsZero():
			out[path] += ""
		default:
			out[path] += fmt.Sprint(v, " ")
		}
	}
	walk("", false, reflect.ValueOf(state))
	return out
}
