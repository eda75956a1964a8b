package loop

import (
	"encoding/binary"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

// shortInput is game.Input up to v0.5.0.
type shortInput struct {
	Seq, Seen uint32
	Frac      uint8
	Buttons   uint16
	Axes      [4]int16
	Repeated  bool
}

// readInput reads a stored game.Input. short says that it lacks Extra.
func readInput(b []byte, short bool) (in game.Input, rest []byte, err error) {
	if short && len(b) >= 20 {
		b = slices.Concat(b[:20], make([]byte, 16), b[20:])
	}
	n, err := binary.Decode(b, binary.LittleEndian, &in)
	return in, b[n:], err
}

// car stores inputs of either layout, in one of several ways.
type car[I any] struct {
	Codec uint8
	Last  [2]I
	Honks int32
}

const (
	carJSON = iota
	carStructs
	carBinary
	carOwn // with a byte before it
)

func (m *car[I]) Rows(*game.Rows) {}

func (m *car[I]) Step(t *game.Tick) {
	b, _ := binary.Append(nil, binary.LittleEndian, game.Input{Seq: t.N, Buttons: 3, Repeated: t.N%2 == 0})
	_, _ = binary.Decode(b, binary.LittleEndian, &m.Last[t.N%2])
	m.Honks++
}

func (m *car[I]) Save(b []byte) []byte {
	switch m.Codec {
	case carJSON:
		return game.SaveJSON(b, m)
	case carStructs:
		return structs.Save(b, m)
	case carOwn:
		b = append(b, 0)
	}
	b, _ = binary.Append(b, binary.LittleEndian, m)
	return b
}

func (m *car[I]) Load(b []byte) error {
	if m.Codec < carBinary {
		return structs.Load(b, m)
	}
	_, err := binary.Decode(b[m.Codec-carBinary:], binary.LittleEndian, m)
	return err
}

// migratedCar is a carOwn that follows docs/logic/rows.md.
type migratedCar struct{ car[game.Input] }

func (m *migratedCar) Load(b []byte) (err error) {
	short, rest := len(b) < len(m.Save(nil)), b[2:]
	for i := range m.Last {
		if m.Last[i], rest, err = readInput(rest, short); err != nil {
			return err
		}
	}
	_, err = binary.Decode(rest, binary.LittleEndian, &m.Honks)
	return err
}

func carCore(t *testing.T, create func() game.Match) *Core {
	def := game.Def{Name: "car", Version: 1, New: func(game.Setup) (game.Match, error) { return create(), nil }}
	c, err := NewCore(def, journal.Header{Game: "car", Version: 1, Hz: 30, Every: 1, Seats: 1, World: true,
		Format: journal.Format6})
	ok(t, err)
	return c
}

func driveCar[I any](t *testing.T, codec uint8) (records []journal.Record, state []byte) {
	c := carCore(t, func() game.Match { return &car[I]{Codec: codec} })
	records = []journal.Record{{Tick: 1}, {Tick: 2}, {Tick: 3}}
	for i := range records {
		ok(t, c.Apply(&records[i]))
		records[i].Hash = c.Hash()
	}
	return records, c.Save()
}

func TestStoredInputsOfBothLayouts(t *testing.T) {
	for codec := range uint8(carOwn) {
		for _, drive := range []func(*testing.T, uint8) ([]journal.Record, []byte){
			driveCar[shortInput], driveCar[game.Input],
		} {
			records, state := drive(t, codec)
			create := func() game.Match { return &car[game.Input]{Codec: codec} }
			played, loaded := carCore(t, create), carCore(t, create)
			ok(t, played.Replay(records))
			ok(t, loaded.Load(state))
			if !played.HasState(state) || loaded.Hash() != played.Hash() {
				t.Errorf("codec %d: replayed %+v, loaded %+v", codec, played.world, loaded.world)
			}
			other := carCore(t, func() game.Match { return &car[game.Input]{Codec: codec, Honks: 1} })
			if other.Replay(records) == nil {
				t.Errorf("codec %d: another state passes", codec)
			}
		}
	}
}

func TestOwnLayoutWithAnInputNeedsAMigration(t *testing.T) {
	_, short := driveCar[shortInput](t, carOwn)
	_, wide := driveCar[game.Input](t, carOwn)
	err := carCore(t, func() game.Match { return &car[game.Input]{Codec: carOwn} }).Load(short)
	if err == nil || !strings.Contains(err.Error(), "game.Input, which has grown") {
		t.Errorf("the error is %v", err)
	}
	for _, state := range [][]byte{short, wide} {
		c := carCore(t, func() game.Match { return &migratedCar{car[game.Input]{Codec: carOwn}} })
		ok(t, c.Load(state))
		if !slices.Equal(c.Save(), wide) {
			t.Errorf("the migration has loaded %+v", c.world)
		}
	}
}
