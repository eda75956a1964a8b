package journal

import (
	"errors"
	"reflect"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
)

func TestSplitMarks(t *testing.T) {
	const plain = `{"Coins":5}`
	noted := string(AddNote([]byte(plain), "Coins,Gold"))
	for marked, want := range map[string]Marks{
		plain:              {},
		noted:              {Names: "Coins,Gold"},
		MarkSave(noted, 6): {Names: "Coins,Gold", Version: 6},
		MarkEarlier(plain): {Earlier: true},
	} {
		data, marks := SplitMarks(marked)
		read, rest, ok := CutMarks(marks.Append(nil))
		if data != plain || marks != want || read != want || len(rest) > 0 || !ok {
			t.Errorf("%q is %q with %+v, stored as %+v", marked, data, marks, read)
		}
	}
}

// A game on rows may store any bytes, including some that look like marks.
func TestSplitMarksLosesNothing(t *testing.T) {
	r, parts := game.NewRand(1), []string{noteStart, markEdge, earlierMark, versionMark(5), " ", "\t", "\n", "}"}
	for range 20_000 {
		value := "{"
		for range r.IntN(9) {
			value += parts[r.IntN(len(parts))]
		}
		if plain, marks := SplitMarks([]byte(value)); string(marks.Attach(plain)) != value {
			t.Fatalf("%q has become %q", value, marks.Attach(plain))
		}
	}
}

func TestRecordSections(t *testing.T) {
	rec := Record{Tick: 1, Events: []Event{{Kind: EventSync}, {Kind: EventAnswer}}}
	bare := AppendRecord(nil, &rec)
	rec.Events[1].Marks, rec.Events[1].Refusal = Marks{Names: "a,b", Version: 2}, RefusedTooMany
	const marks, refusal = "\x01\x07\x00\x00\x00\x01\x03\x03a,b\x02", "\x02\x02\x00\x00\x00\x01\x03"
	var got Record
	b := AppendRecord(nil, &rec)
	err := DecodeRecord(b, &got)
	if err != nil || string(b) != string(bare)+marks+refusal || !reflect.DeepEqual(got, rec) {
		t.Errorf("%q is read as %+v: %v", b, got, err)
	}
	for tail, want := range map[string]error{
		"\xff\x01\x00\x00\x00\x00":     ErrVersion,
		refusal + marks:                errContent,
		marks + marks:                  errContent,
		marks[:len(marks)-1]:           errContent,
		"\x02\x02\x00\x00\x00\x02\x03": errContent, // of a third event
	} {
		if err := DecodeRecord(slices.Concat(bare, []byte(tail)), &got); !errors.Is(err, want) {
			t.Errorf("%q: got %v, want %v", tail, err, want)
		}
	}
}
