package matchfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/blockfile"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

var create = flag.Bool("create", false, "write the files of testdata that are missing; existing ones never change")

// adder sums up the bytes of commands. It is part of the test data, and must not change.
type adder struct {
	Sum    int
	factor int
}

func (a *adder) Step(t *game.Tick) {
	for _, e := range t.Events {
		if e.Kind == game.EventCommand {
			a.Sum += a.factor * int(e.Data[0])
		}
	}
}

func (a *adder) Rows(*game.Rows)      {}
func (a *adder) Save(b []byte) []byte { return game.SaveJSON(b, a) }
func (a *adder) Load(b []byte) error  { return json.Unmarshal(b, a) }

func adderGame(factor int) game.Def {
	return game.Def{
		Name: "adder", Version: 1, Exact: true, Kinds: []game.Kind{{Name: "k", Fields: []game.Field{{Name: "f", Bits: 1}}}},
		New: func(game.Setup) (game.Match, error) { return &adder{factor: factor}, nil },
	}
}

type games = host.Games

const sampleTicks = 50

var sampleTime = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

// sampleFile plays a match in which tick n has the command n. ends has the file's length after each tick, and hashes
// the state's hash.
func sampleFile(t testing.TB, as Status, records bool) (file []byte, ends []int, hashes []uint64) {
	header := journal.Header{Match: "msample", Epoch: 3, Game: "adder", Version: 1, Hz: 10, Every: 1, Seats: 2, SeatHold: 600,
		Format: journal.Latest()}
	core, err := loop.NewCore(adderGame(1), header)
	if err != nil {
		t.Fatal(err)
	}
	d := Description{
		Status: as, Time: sampleTime, Wake: sampleTime.Add(time.Hour), Key: []byte("key"), Nodes: 3, Epoch: 5,
		Spec:  vocab.MatchSpec{Game: "adder", SeatHoldSeconds: 60, Labels: map[string]string{"order": "17"}},
		Match: vocab.Match{ID: "msample", Game: "adder", Roster: []loop.Participant{{ID: "ada"}}},
	}
	if as == Marker {
		return AppendClock(AppendMarker(nil, &d), sampleTime.Add(5*time.Second)), nil, nil
	}
	e := Encoder{Records: records}
	file = e.AppendStart(nil, &d, &header, 0, core.State())
	ends, hashes = []int{len(file)}, []uint64{core.Hash()}
	for tick := uint32(1); tick <= sampleTicks; tick++ {
		rec := &journal.Record{Tick: tick}
		if tick == 1 {
			rec.Events = []journal.Event{{Kind: game.EventJoin, Player: 1, Join: journal.Join{ID: "ada"}}}
		}
		rec.Events = append(rec.Events, journal.Event{Kind: game.EventCommand, Player: 1, Number: tick, Data: []byte{byte(tick)}})
		if err := core.Apply(rec); err != nil {
			t.Fatal(err)
		}
		rec.Hash = core.Hash()
		file = e.AppendTick(file, rec, core.State(), false)
		ends, hashes = append(ends, len(file)), append(hashes, rec.Hash)
	}
	file = appendJSON(file, kindEvent, results.Event{ID: "spooled", Tick: 49})
	file = appendJSON(file, kindEvent, results.Event{ID: "pending", Tick: 50, Name: "turn", Data: []byte(`{"a":1}`)})
	file = blockfile.Append(AppendSpooled(file, "spooled"), kindEarlier+1, []byte("of a later release"))
	return AppendClock(file, sampleTime.Add(5*time.Second)), ends, hashes
}

func sumOf(core *loop.Core) (sum int) {
	core.Look(func(_ uint32, m game.Match) { sum = m.(*adder).Sum })
	return sum
}

// stored reads a file of the test data.
func stored(t *testing.T, name string, fresh []byte) []byte {
	t.Helper()
	path := filepath.Join("testdata", "format1", name)
	if _, err := os.Stat(path); err != nil && *create {
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, fresh, 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	file, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return file
}

func TestManyDiffsOfALargeStateAreSlowToRead(t *testing.T) {
	for _, c := range []struct {
		size, diffs int
		want        bool
	}{{1000, 100_000, false}, {16 << 20, 500, false}, {2 << 20, 2000, true}} {
		state, e := make([]byte, c.size), Encoder{}
		e.diffs = c.diffs
		e.AppendDiff(nil, 1, loop.StateOf(state))
		if e.SlowToRead() != c.want {
			t.Errorf("%+v", c)
		}
		e.AppendStart(nil, &Description{}, &journal.Header{}, 1, loop.StateOf(state))
		if e.SlowToRead() {
			t.Errorf("%+v: a new file is slow", c)
		}
	}
}

// Every later release must read these files.
func TestFormat1(t *testing.T) {
	for name, as := range map[string]Status{
		"records": Running, "diffs": Running, "marker": Marker, "suspended": Suspended,
		"parked": Parked, "sleeping": Sleeping,
	} {
		fresh, _, _ := sampleFile(t, as, name == "records")
		c, err := Decode(stored(t, name+".match", fresh))
		if err != nil || c.Damage != nil {
			t.Fatalf("%s: %v, %v", name, err, c.Damage)
		}
		if c.Status != as || c.Spec.Labels["order"] != "17" || c.Spec.SeatHoldSeconds != 60 || string(c.Key) != "key" ||
			c.Match.Roster[0].ID != "ada" || c.Nodes != 3 || c.Epoch != 5 || c.Wake.Sub(c.Time) != time.Hour ||
			c.Alive.Sub(sampleTime) != 5*time.Second {
			t.Errorf("%s: %+v", name, c.Description)
		}
		if as == Marker {
			continue
		}
		core, err := c.Rebuild(games{adderGame(1)}, nil)
		if err != nil || core.Tick() != sampleTicks || sumOf(core) != 1275 || core.Players()[0].ID != "ada" {
			t.Fatalf("%s: %v", name, err)
		}
		if len(c.Events) != 1 || string(c.Events[0].Data) != `{"a":1}` || (len(c.Records) > 0) != (name == "records") {
			t.Errorf("%s: %d records, events %+v", name, len(c.Records), c.Events)
		}
	}
}

// A file that is cut at any byte, and so at every block, gives the state of its last whole tick. So it does with zeros
// in place of what is missing.
func TestCutAnywhere(t *testing.T) {
	for _, records := range []bool{true, false} {
		file, ends, hashes := sampleFile(t, Running, records)
		for n := range len(file) + 1 {
			next, whole := slices.BinarySearch(ends, n)
			cuts := [][]byte{file[:n]}
			if whole {
				next, cuts = next+1, append(cuts, append(slices.Clone(file[:n]), make([]byte, 100)...))
			}
			for _, cut := range cuts {
				c, err := Decode(cut)
				if (err != nil) != (next == 0) || c.Damage != nil {
					t.Fatalf("cut at %d: error %v, damage %v", n, err, c.Damage)
				}
				if err != nil {
					continue
				}
				if core, err := c.Rebuild(games{adderGame(1)}, nil); err != nil ||
					core.Hash() != hashes[next-1] {
					t.Fatalf("cut at %d: not the state of tick %d: %v", n, next-1, err)
				}
			}
		}
	}
}

func TestEveryFlippedByteIsNoticed(t *testing.T) {
	file, _, _ := sampleFile(t, Running, true)
	for i := range file {
		file[i] ^= 0x10
		c, err := Decode(file)
		if later := i == len(magic)-1; (err == nil && c.Damage == nil) != later || (c.Unreadable != nil) != later {
			t.Fatalf("byte %d: error %v, damage %v", i, err, c.Damage)
		}
		file[i] ^= 0x10
	}
}

// Another version of the game may fail on a record that skips events, so a file must not depend on one.
func TestTickThatSkipsEventsIsADifference(t *testing.T) {
	e, header := Encoder{Records: true}, journal.Header{Game: "adder", Hz: 10, Every: 1, Seats: 2}
	file := e.AppendStart(nil, &Description{Status: Running}, &header, 0, loop.StateOf([]byte("before")))
	rec := journal.Record{Tick: 1, Events: []journal.Event{{Kind: journal.EventSkip}}}
	f, err := Decode(e.AppendTick(file, &rec, loop.StateOf([]byte("after")), false))
	if err != nil || len(f.Records) > 0 || string(f.State) != "after" {
		t.Errorf("state %q, %d records: %v", f.State, len(f.Records), err)
	}
}

// New game code replays the records after the last checkpoint, so that no tick or command is taken back.
func TestReplayUnderNewGameCode(t *testing.T) {
	file, _, _ := sampleFile(t, Running, true)
	c, _ := Decode(file)
	def := adderGame(2)
	def.Version, def.Loads = 2, []uint32{1}
	core, err := c.Rebuild(games{def}, nil)
	if twice := 1275 - int(c.Tick*(c.Tick+1)/2); err != nil || core.Tick() != sampleTicks || sumOf(core) != 1275+twice {
		t.Fatalf("tick %d, sum %d, checkpoint at %d: %v", core.Tick(), sumOf(core), c.Tick, err)
	}
	c.Records[3].Events[0].Data = nil // the game panics
	if core, err = c.Rebuild(games{def}, nil); err != nil || core.Tick() != c.Tick+3 {
		t.Fatalf("tick %d, checkpoint at %d: %v", core.Tick(), c.Tick, err)
	}
}

func TestReplayedJoinsKeepLaterMembers(t *testing.T) {
	const save = `{"Pet":1}`
	f := &File{Header: journal.Header{Version: 2}}
	records := []journal.Record{{Events: []journal.Event{{Kind: game.EventJoin, Join: journal.Join{Save: save}}}}}
	for version, later := range map[uint32]uint32{1: 2, 3: 0} {
		def := adderGame(1)
		def.Version = version
		core, err := loop.NewCore(def, journal.Header{Game: def.Name, Version: version, Hz: 10})
		if err != nil {
			t.Fatal(err)
		}
		if got := f.afterMigration(core, records)[0].Events[0].Join.Save; got != journal.MarkSave(save, later) {
			t.Errorf("version %d gets %q", version, got)
		}
	}
}

// A later release may raise the version of the file, or the format of the match.
func TestLaterFormatsAreNotDamage(t *testing.T) {
	file, _, _ := sampleFile(t, Parked, true)
	f, _ := Decode(file)
	f.Header.Format = journal.Latest() + 1
	file[len(magic)-1]++
	for name, file := range map[string][]byte{
		"file": file, "match": AppendState(nil, &f.Description, &f.Header, f.Tick, f.State),
	} {
		f, err := Decode(file)
		if err != nil || f.Damage != nil || !errors.Is(f.Unreadable, blockfile.ErrNewer) || !f.HasState() {
			t.Fatalf("%s: error %v, damage %v, unreadable %v", name, err, f.Damage, f.Unreadable)
		}
		if _, ok := errors.AsType[Unloadable](f.Check(games{adderGame(1)})); !ok {
			t.Errorf("%s: it is not reported as unloadable", name)
		}
		if name == "match" && (f.Status != Parked || f.Match.Roster[0].ID != "ada") {
			t.Errorf("the description is %+v", f.Description)
		}
	}
}

// FuzzDecode takes a file as it is, and as the payload of a block with a valid checksum.
func FuzzDecode(f *testing.F) {
	file, ends, _ := sampleFile(f, Running, true)
	f.Add(file, byte(0))
	_ = blockfile.Scan(file, magic, func(k blockfile.Kind, payload []byte) error {
		f.Add(payload, byte(k))
		return nil
	})
	f.Fuzz(func(t *testing.T, data []byte, k byte) {
		for _, b := range [][]byte{
			data, blockfile.Append([]byte(magic), blockfile.Kind(k), data),
			blockfile.Append(bytes.Clone(file[:ends[0]]), blockfile.Kind(k), data),
		} {
			c, err := Decode(b)
			if err == nil && (c.Status != Marker && !c.HasState() || c.State != nil && c.Header.Validate() != nil) {
				t.Errorf("accepted: %+v", c)
			}
		}
	})
}
