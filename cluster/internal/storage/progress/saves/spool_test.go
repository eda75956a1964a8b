package saves

import (
	"encoding/json"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"strconv"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/journal"
)

// Spool files must open in every later release.
func TestSpoolFiles(t *testing.T) {
	dir := t.TempDir()
	for name, content := range map[string]string{
		"save-7.json": `{"save":{"player":"p","game":"g","lease":7,"version":2,"data":"eA=="},"time":2}`,
		"result-0.json": `{"result":{"match":"m","round":1,"names":{"p":"P"},"queue":"q","teams":[{"players":["p"],"rank":1}],
			"scores":[{"board":"b","player":"p","points":3,"best":true}]},"time":1}`,
		"damaged.json": `{"save":`,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s, err := openSpool(dir, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.put(write{Save: &store.Save{Lease: 7, Version: 1}}); err != nil { // older
		t.Fatal(err)
	}
	result := store.Result{
		Match: "m", Round: 1, Names: map[string]string{"p": "P"}, Queue: "q",
		Teams:  []store.Team{{Players: []string{"p"}, Rank: 1}},
		Scores: []store.Score{{Board: "b", Player: "p", Points: 3, Best: true}},
	}
	save := store.Save{Player: "p", Game: "g", Lease: 7, Version: 2, Data: []byte("x")}
	if all := s.all(); len(all) != 2 || !reflect.DeepEqual(*all[0].Result, result) ||
		!reflect.DeepEqual(*all[1].Save, save) {
		t.Errorf("spool %+v", all)
	}
}

// A write that the disk refuses is written when the disk works again.
func TestSpoolRetriesFiles(t *testing.T) {
	dir, log := filepath.Join(t.TempDir(), "spool"), slog.New(slog.DiscardHandler)
	s, err := openSpool(dir, log)
	if err = errors.Join(err, os.WriteFile(dir, nil, 0o600)); err != nil { // a file in place of the folder
		t.Fatal(err)
	}
	if _, err := s.put(write{Save: &store.Save{Lease: 7, Version: 1}}); err != nil {
		t.Fatal(err)
	}
	if left, err := s.retry(); left != 1 || err == nil {
		t.Errorf("on a failing disk %d are left: %v", left, err)
	}
	if err := os.Remove(dir); err != nil {
		t.Fatal(err)
	}
	if _, err := s.retry(); err != nil {
		t.Fatal(err)
	}
	if s, err = openSpool(dir, log); err != nil || s.get(saveKey(7)) == nil {
		t.Errorf("the save does not survive a restart: %v", err)
	}
}

// A stop must wait for the writes that are neither on the disk nor on another node.
func TestWritesAtRisk(t *testing.T) {
	blocked := filepath.Join(t.TempDir(), "spool")
	for dir, want := range map[string]int{"": 2, blocked: 2, t.TempDir(): 0} {
		s, err := openSpool(dir, slog.New(slog.DiscardHandler))
		if dir == blocked {
			err = errors.Join(err, os.WriteFile(dir, nil, 0o600))
		}
		if err != nil {
			t.Fatal(err)
		}
		for lease := range int64(3) {
			if _, err := s.put(write{Save: &store.Save{Lease: lease}}); err != nil {
				t.Fatal(err)
			}
		}
		s.copied(s.all()[:1], "n2")
		if got, why := s.atRisk(); got != want || (why == nil) != (want == 0) {
			t.Errorf("folder %q: %d writes are at risk (%v), want %d", dir, got, why, want)
		}
	}
}

// A damaged file is skipped, and what is loaded can be written and loaded again.
func FuzzSpoolFile(f *testing.F) {
	f.Add([]byte(`{"save":{"player":"p","game":"g","lease":7,"version":2,"data":"eA=="},"time":2}`))
	f.Add([]byte(`{"result":{"match":"m","round":1,"teams":[{"players":["p"]}],"scores":[{"board":"b"}]},"time":1}`))
	dir, log := f.TempDir(), slog.New(slog.DiscardHandler)
	load := func(t *testing.T, content []byte) []*spooled {
		if err := os.WriteFile(filepath.Join(dir, "x.json"), content, 0o600); err != nil {
			t.Fatal(err)
		}
		s, err := openSpool(dir, log)
		if err != nil {
			t.Fatal(err)
		}
		return s.all()
	}
	f.Fuzz(func(t *testing.T, content []byte) {
		for _, w := range load(t, content) {
			written, err := json.Marshal(w.write)
			if again := load(t, written); err != nil || len(again) != 1 || again[0].key() != w.key() {
				t.Errorf("%s does not load again: %v", written, err)
			}
		}
	})
}

func TestWritesOfOnePlayerStayInOrder(t *testing.T) {
	duel := func(a, b string) *spooled {
		return &spooled{write: write{Result: &store.Result{
			Scores: []store.Score{{Player: a}}, Teams: []store.Team{{Players: []string{a}}, {Players: []string{b}}},
		}}}
	}
	list := []*spooled{duel("a", "b"), {write: write{Save: &store.Save{Player: "c"}}}, duel("d", "e"), duel("c", "b")}
	for first, want := range []int{3, 2, 2, 1} {
		if got := independent(list[first:], (*spooled).players); got != want {
			t.Errorf("from %d: %d, want %d", first, got, want)
		}
	}
}

func TestSpoolFindsSavesByPlayer(t *testing.T) {
	s, _ := openSpool("", slog.New(slog.DiscardHandler)) // only files can fail
	var last *spooled
	for version := range int64(2) {
		last, _ = s.put(write{Save: &store.Save{Player: "p", Lease: 7, Version: version}}) // it has room
	}
	if got := s.savesOf([]string{"q", "p"}); len(got) != 1 || got[0] != last.Save {
		t.Errorf("saves %v", got)
	}
	if s.remove(last); len(s.saves) > 0 {
		t.Errorf("the index still has %v", s.saves)
	}
}

func TestANoteHasItsOwnField(t *testing.T) {
	const plain = `{"Coins":5}`
	w := write{Save: &store.Save{Lease: 1, Data: journal.AddNote([]byte(plain), "Coins,Gold")}}
	var asIs write
	content, err := w.encode()
	if err != nil || json.Unmarshal(content, &asIs) != nil || string(asIs.Save.Data) != plain {
		t.Errorf("%s, %v", content, err)
	}
	ofSixthRelease, _ := json.Marshal(w) // which has it within the data
	for _, file := range [][]byte{content, ofSixthRelease} {
		if got, ok := decodeWrite(file); !ok || !reflect.DeepEqual(got, w) {
			t.Errorf("%s is read as %+v", file, got.Save)
		}
	}
}

func TestSpoolFileOfALedger(t *testing.T) {
	data := journal.Marks{Names: "Gold", Version: 2}.Attach([]byte(`{"Gold":7}`))
	payment := store.Payment{Tick: 3, Since: 4}
	grant := store.Grant{ID: 1 << 62, Player: "b", Game: "g", Kind: "k", Data: data, Release: map[uint32]uint32{1: 2}}
	g := store.LedgerGrant{Payment: payment, Payers: []int{0},
		Sending: store.Sending{Grant: grant, Seated: true, Yields: true, Gift: true, Final: true}}
	w := write{Time: 5, Ledger: &spooledLedger{ID: "m", Ledger: store.Ledger{Grants: []store.LedgerGrant{g},
		Saves: []*store.Save{{Player: "a", Lease: 7, Data: data, Payment: payment}}}}}
	file, err := w.encode()
	if got, ok := decodeWrite(file); err != nil || !ok || !reflect.DeepEqual(got, w) {
		t.Errorf("%s is read as %+v, %v", file, got.Ledger, err)
	}
	for _, damaged := range []string{`{"ledger":{"saves":[{}]}}`, `{"ledger":{"saves":[null]},"notes":[""]}`,
		`{"ledger":{"grants":[{"payers":[0]}]},"notes":[""]}`} {
		if _, ok := decodeWrite([]byte(damaged)); ok {
			t.Errorf("%s is accepted", damaged)
		}
	}
}

func TestCopiesFitALink(t *testing.T) {
	list := []*spooled{{size: 5 << 20}}
	for _, size := range []int{300 << 10, 100} {
		for range 18 {
			list = append(list, &spooled{size: size})
		}
	}
	var counts []int
	for _, batch := range copyBatches(list) {
		counts = append(counts, len(batch))
	}
	if want := []int{3, 3, 3, 3, 3, 16, 5, 1}; !reflect.DeepEqual(counts, want) {
		t.Errorf("batches of %v, want %v", counts, want)
	}
}

func TestVisitsGiveWayToOtherWrites(t *testing.T) {
	s, _ := Open(nil, Config{})
	var writes []write
	for k := range maxSpooled/2 + 1 {
		writes = append(writes, write{Guest: "g" + strconv.Itoa(k)})
	}
	_, err := s.handleKeep(t.Context(), "", append(writes, write{Time: 1, Result: &store.Result{}}))
	if list := s.spool.all(); err != nil || len(list) != maxSpooled/2+1 || list[0].Result == nil {
		t.Errorf("%d writes, %v; the first is %+v", len(list), err, list[0].write)
	}
}
