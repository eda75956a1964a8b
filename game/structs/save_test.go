package structs_test

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"flag"
	"fmt"
	"math/big"
	"net/netip"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

var update = flag.Bool("update", false, "rewrite the generated files in testdata")

// golden compares with a file in testdata.
func golden(t *testing.T, path string, got []byte) {
	t.Helper()
	if *update {
		if err := os.WriteFile(path, got, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if want, err := os.ReadFile(path); err != nil || !bytes.Equal(got, want) {
		t.Errorf("%s is out of date; run go test ./game/structs -update (%v)", path, err)
	}
}

func asJSON(t testing.TB, state any) string {
	t.Helper()
	doc, err := structs.JSON(structs.Save(nil, state))
	if err != nil {
		t.Fatal(err)
	}
	return string(doc)
}

func TestSaveAndLoadEveryType(t *testing.T) {
	for seed := range uint64(300) {
		state, loaded := randomEverything(seed), randomEverything(seed+1)
		saved := structs.Save(nil, &state)
		if err := structs.Load(saved, &loaded); err != nil || !reflect.DeepEqual(state, loaded) {
			t.Fatalf("seed %d: %v: loaded\n%s\nsaved\n%s", seed, err, asJSON(t, &loaded), asJSON(t, &state))
		}
		if !bytes.Equal(saved, structs.Save(nil, &loaded)) {
			t.Fatalf("seed %d: equal states give other bytes", seed)
		}
	}
}

// stored has every code of format 1. It must not change, nor must the file.
type stored struct {
	B          bool
	I          int
	I8         int8
	I16        int16
	I32        int32
	U8         uint8
	U16        uint16
	U32        uint32
	U64        uint64
	F32        float32
	F64        float64
	Text       string
	Nil, Empty []int32
	Array      [2]cell
	None       [0]int
	Set        map[cell]struct{}
	Pointer    *string
	hidden     []bool
}

func TestFormat1(t *testing.T) {
	text := "cut \xc3"
	want := stored{true, -1 << 30, -8, -16, -32, 8, 16, 32, 1 << 63, 0.1, -0.2, "ü", nil, []int32{}, [2]cell{{1}, {2}},
		[0]int{}, map[cell]struct{}{{2}: {}, {1}: {}}, &text, []bool{true}}
	golden(t, "testdata/format1.state", structs.Save(nil, &want))
	file, _ := os.ReadFile("testdata/format1.state")
	var got stored
	if err := structs.Load(file, &got); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("loaded %+v, %v", got, err)
	}
	const doc = `{"B":true,"I":-1073741824,"I8":-8,"I16":-16,"I32":-32,"U8":8,"U16":16,"U32":32,` +
		`"U64":9223372036854775808,"F32":0.1,"F64":-0.2,"Text":"ü","Nil":null,"Empty":[],` +
		`"Array":[{"Value":1},{"Value":2}],"None":[],"Set":{"{\"Value\":1}":{},"{\"Value\":2}":{}},` +
		"\"Pointer\":\"cut \ufffd\",\"hidden\":[true]}"
	if got := asJSON(t, &want); got != doc {
		t.Errorf("as JSON: %s", got)
	}
	file[3] = 2
	if err := structs.Load(file, &got); err == nil || !strings.Contains(err.Error(), "format 2") {
		t.Errorf("a later format: %v", err)
	}
}

func TestLoadAfterTheStructChanged(t *testing.T) {
	type oldPlayer struct {
		Gone  map[string][]int
		Name  string
		Score int16
	}
	type oldMatch struct {
		Players [2]oldPlayer
		Turn    uint8
		Speed   int
	}
	type player struct {
		Points int64 `save:"Score"`
		Name   string
		New    []string
	}
	type match struct {
		Lives   int
		Speed   float32
		Turn    int `show:"all"`
		Players []player
		cache   string `save:"-"`
	}
	old := oldMatch{[2]oldPlayer{{map[string][]int{"a": {1}}, "Ann", -3}, {nil, "Ben", 4}}, 200, 7}
	m, _ := define(t, structs.Rules[match]{Start: func(m *match, _ game.Setup) error {
		m.Lives, m.Turn, m.cache = 3, 1, "built"
		return nil
	}}).New(game.Setup{})
	want := match{3, 7, 200, []player{{-3, "Ann", nil}, {4, "Ben", nil}}, "built"}
	if err := m.Load(structs.Save(nil, &old)); err != nil || !reflect.DeepEqual(*structs.State[match](m), want) {
		t.Errorf("loaded %+v, %v", *structs.State[match](m), err)
	}
	for want, into := range map[string]any{
		".Turn: the saved uint8 does not fit a int8":                   &struct{ Turn int8 }{},
		".Players[].Score: the saved int16 does not fit a uint64":      &struct{ Players []struct{ Score uint64 } }{},
		".Players[].Name: it was saved as a string and is now a int; ": &struct{ Players []struct{ Name int } }{},
		".Players: 2 saved elements do not fit an array of 1":          &struct{ Players [1]struct{} }{},
	} {
		if err := structs.Load(structs.Save(nil, &old), into); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// A running match survives the change from SaveJSON to Save or to Rules, and its players can still leave.
func TestLoadWhatSaveJSONSaved(t *testing.T) {
	s := play(t, define(t, shooterRules()), 0, 0)
	m := structs.State[shooter](s.Match)
	if err := s.Match.Load(game.SaveJSON(nil,
		&shooter{Phase: "\xff", Ships: []ship{{Number: 1}, {Number: 2}}})); err != nil {
		t.Fatal(err)
	}
	s.Leave(1)
	if s.Step(); m.Phase != "\xff" || len(m.Ships) != 1 || m.Ships[0].Number != 2 {
		t.Errorf("%+v", m)
	}
}

func FuzzLoad(f *testing.F) {
	for seed := range uint64(4) {
		state := randomEverything(seed)
		f.Add(structs.Save(nil, &state))
	}
	f.Add(structs.Save(nil, &stored{}))
	f.Add([]byte("OTS\x01{\x01\x04Grid#\xff\xff\xff\xff\x07{\x00\x00"))
	f.Add([]byte("OTS\x01" + strings.Repeat("[", 100000)))
	f.Fuzz(func(t *testing.T, b []byte) {
		if doc, err := structs.JSON(b); err == nil && !json.Valid(doc) {
			t.Fatalf("not JSON: %s", doc)
		}
		_ = structs.Load(b, &stored{})
		var first, second everything
		if structs.Load(b, &first) != nil {
			return
		}
		saved := structs.Save(nil, &first)
		if err := structs.Load(saved, &second); err != nil || !bytes.Equal(saved, structs.Save(nil, &second)) {
			t.Fatalf("what was loaded does not survive a save: %v", err)
		}
	})
}

// grid has its own JSON encoding, and only unexported fields.
type grid struct{ cells []byte }

func (g grid) MarshalText() ([]byte, error)  { return g.cells, nil }
func (g *grid) UnmarshalText(b []byte) error { g.cells = bytes.Clone(b); return nil }

type counters struct {
	Round int
	limit int
}

// tagged is a state as games on SaveJSON write it.
type tagged struct {
	counters
	Hands    map[uint32][]string `json:"hands"`
	Leader   *cell               `json:"leader,omitempty"`
	Speed    float64             `json:"speed,omitempty"`
	Grid     grid                `json:"grid"`
	Pot      *big.Int            `json:"pot"`
	Extra    json.RawMessage     `json:"extra"`
	Cache    func()              `json:"-"`
	patience int
}

func TestSwitchFromJSON(t *testing.T) {
	want := tagged{counters{3, 9}, map[uint32][]string{7: {"ace"}, 300: nil}, &cell{7}, 0, grid{[]byte("x.o")},
		new(big.Int).Lsh(big.NewInt(1), 80), json.RawMessage(`[1]`), nil, 30}
	for name, saved := range map[string][]byte{"JSON": game.SaveJSON(nil, &want), "binary": structs.Save(nil, &want)} {
		got := tagged{counters: counters{1, 9}, Speed: 2, Grid: grid{[]byte("...")}, patience: 30} // as from Def.New
		if err := structs.Load(saved, &got); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("from %s: loaded %+v, %v", name, got, err)
		}
	}
}

func TestSaveNamesWhatItCannotSave(t *testing.T) {
	type tree struct{ Children []*tree }
	for want, state := range map[string]any{
		".Deadline: the clock differs": &struct{ Deadline time.Time }{},
		".Props[]: an interface":       &struct{ Props map[string]any }{},
		".onEnd: type func()":          &struct{ onEnd func() }{},
		".Host.z: type unique.Handle":  &struct{ Host netip.Addr }{},
		"contains itself":              &tree{},
	} {
		func() {
			defer func() {
				if p := recover(); !strings.Contains(fmt.Sprint(p), want) {
					t.Errorf("Save panics with %v, want %q", p, want)
				}
			}()
			structs.Save(nil, state)
		}()
	}
}

// Runs of every length are copied whole, whatever room the buffer has, and nothing is written behind them.
func TestSaveRunsOfEveryLength(t *testing.T) {
	const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	for n := range len(letters) {
		state := struct {
			Bytes []byte
			Text  string
		}{[]byte(letters[:n]), letters[:n]}
		want := structs.Save(nil, &state)
		if !bytes.HasSuffix(want, fmt.Appendf(nil, "%c%s%c%s", n+1, state.Text, n, state.Text)) {
			t.Fatalf("%d bytes: saved %q", n, want)
		}
		for room := range len(want) + 2 {
			buffer := bytes.Repeat([]byte{0xff}, len(want)+40)
			got := structs.Save(buffer[:0:room], &state)
			if !bytes.Equal(got, want) || bytes.Count(buffer[min(room, len(want)):], []byte{0xff}) < 40 {
				t.Fatalf("%d bytes, room for %d: saved %q into %q", n, room, got, buffer)
			}
		}
	}
}

// Entries are sorted by their bytes, in maps of any size and with keys that share a long prefix.
func TestSaveSortsMaps(t *testing.T) {
	r := game.NewRand(1)
	for _, size := range []int{1, 2, 63, 64, 65, 1000} {
		var state struct {
			Names   map[string]uint8
			Numbers map[uint32]uint8
		}
		state.Names, state.Numbers = map[string]uint8{}, map[uint32]uint8{}
		var names, numbers []string
		for i := range size {
			name := fmt.Sprint([]string{"", "\x00", "a long prefix "}[r.IntN(3)], i)
			number := uint32(i) * 0x9e3779b1
			state.Names[name], state.Numbers[number] = 1, 2
			names = append(names, fmt.Sprintf("%c%s\x01", len(name), name))
			numbers = append(numbers, string(binary.LittleEndian.AppendUint32(nil, number))+"\x02")
		}
		var want []byte
		for _, entries := range [][]string{names, numbers} {
			slices.Sort(entries)
			want = append(binary.AppendUvarint(want, uint64(size)+1), strings.Join(entries, "")...)
		}
		if !bytes.HasSuffix(structs.Save(nil, &state), want) {
			t.Errorf("%d entries are not in the order of their bytes", size)
		}
	}
}

func TestTheStructsOfAMapMayBecomePointers(t *testing.T) {
	type crate struct{ Gold int }
	var plain struct{ Crates map[int]crate }
	pointers := struct{ Crates map[int]*crate }{map[int]*crate{1: {7}, 2: nil}}
	if err := structs.Load(structs.Save(nil, &pointers), &plain); err != nil || len(plain.Crates) != 1 || plain.Crates[1].Gold != 7 {
		t.Fatalf("got %v, %v", plain, err)
	}
	err := structs.Load(structs.Save(nil, &plain), &pointers)
	if err != nil || len(pointers.Crates) != 1 || pointers.Crates[1].Gold != 7 {
		t.Errorf("got %v, %v", pointers, err)
	}
}
