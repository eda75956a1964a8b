package matchfile

import (
	"bytes"
	"log/slog"
	"testing"

	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

func TestExportLacksDiagnostics(t *testing.T) {
	f := &File{Description: Description{Status: Running}, Header: journal.Header{
		Match: "m", Epoch: 1, Game: "adder", Version: 1, Hz: 10, Every: 1, Seats: 2, SeatHold: 600,
		Format: journal.Latest(),
	}}
	core, err := loop.NewCore(adderGame(1), f.Header)
	if err != nil {
		t.Fatal(err)
	}
	for i, data := range []string{"pings in the state", "", "pings in a record", ""} {
		rec := journal.Record{Tick: core.Tick() + 1, Diagnostics: data}
		if err := core.Apply(&rec); err != nil {
			t.Fatal(err)
		}
		if rec.Hash = core.Hash(); i == 0 {
			f.State, f.Tick = bytes.Clone(core.Save()), rec.Tick
		} else {
			f.Records = append(f.Records, rec)
		}
	}
	all := games{adderGame(1)}
	file := f.Export(all)
	if bytes.Contains(file, []byte("pings")) || bytes.Count(f.Standalone(), []byte("pings")) != 2 {
		t.Error("the export has diagnostics, or the original has lost them")
	}
	exported, err := Decode(file)
	if err != nil {
		t.Fatal(err)
	}
	var log bytes.Buffer
	again, err := exported.Rebuild(all, slog.New(slog.NewTextHandler(&log, nil)))
	if err != nil || again.Tick() != core.Tick() || log.Len() > 0 {
		t.Errorf("the export does not continue as it was: %v %s", err, &log)
	}
}
