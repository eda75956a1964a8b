package loop

import (
	"bytes"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

func TestStoreIsAFlagOfTheFormat(t *testing.T) {
	for _, c := range []struct {
		known, want     journal.Format
		progress, store bool
	}{
		{0, journal.Latest(), false, false},
		{0, journal.Latest(), true, true},
		{journal.Format4, journal.Format4, true, true},
		{journal.Format3, journal.Format3, true, false},
	} {
		bubble(t, func(t *testing.T) {
			m, _ := startTest(t, func(cfg *Config) { cfg.Format, cfg.Progress = c.known, c.progress })
			var head journal.Header
			written := m.Header()
			ok(t, journal.DecodeHeader(journal.AppendHeader(nil, &written), &head))
			if head.Format != c.want || head.HasStore() != c.store || m.Config().Progress != c.store {
				t.Errorf("%+v: format %d, store %t", c, head.Format, head.HasStore())
			}
		})
	}
}

// A raised match keeps its players, messages and pending results, and a node that loads it continues alike.
func TestRaise(t *testing.T) {
	def := counterDef(nil)
	def.Kinds[0].Past = true
	for format := journal.Format1; format <= journal.Format4; format++ {
		c, err := NewCore(def, journal.Header{
			Game: def.Name, Version: def.Version, Hz: 30, Every: 1, Seats: 4, Pause: 2, SeatHold: 100, Format: format,
		})
		ok(t, err)
		ok(t, c.Apply(&journal.Record{Tick: 1, Events: []journal.Event{
			{Kind: game.EventJoin, Player: 1, Join: journal.Join{ID: "a"}},
			{Kind: game.EventCommand, Player: 1, Number: 1, Data: []byte("end won")},
		}}))
		before := c.Hash()
		if c.Raise(journal.Format4) || c.Hash() != before {
			t.Errorf("format %d was raised to one that v0.3.0 makes", format)
		}
		if !c.Raise(journal.Format5) || c.Raise(journal.Format5) || c.Hash() == before {
			t.Errorf("format %d was not raised once", format)
		}
		loaded, err := Upgrade(def, c.Header(), bytes.Clone(c.Save()))
		ok(t, err)
		for tick := uint32(2); tick < 10; tick++ {
			inputs := []journal.Inputs{{Player: 1, Samples: []game.Input{{Seq: tick}}}}
			record := journal.Record{Tick: tick, Inputs: inputs}
			ok(t, c.Apply(&record))
			record.Hash = c.Hash()
			ok(t, loaded.Replay([]journal.Record{record}))
		}
		stored := format == journal.Format4
		if got := loaded.find(1).out.list(0); len(got) != 1 || got[0].text != "won" || loaded.Round() != 2 ||
			loaded.head.HasStore() != stored || loaded.pending.AwaitsStore() != stored || loaded.past == nil {
			t.Errorf("format %d: messages %v, round %d, pending %v", format, got, loaded.Round(),
				loaded.pending.ForStore())
		}
	}
}

func TestRoundEndIsShownBeforeTheNextRound(t *testing.T) {
	for end := uint32(2); end <= 6; end++ {
		starts := map[journal.Format]uint32{journal.Format4: end + 1, journal.Latest(): (end+3)/4*4 + 1}
		for format, want := range starts {
			c, err := NewCore(counterDef(func(_ *counter, t *game.Tick) {
				if t.N == end {
					t.End(nil)
				}
			}), journal.Header{Game: "counter", Version: 3, Hz: 30, Every: 4, Seats: 4, Pause: 1, Format: format})
			ok(t, err)
			ok(t, c.Apply(&journal.Record{Tick: 1, Events: []journal.Event{{Kind: game.EventJoin, Player: 1}}}))
			for c.Round() == 1 {
				ok(t, c.Apply(&journal.Record{Tick: c.Tick() + 1}))
			}
			if c.Tick() != want {
				t.Errorf("format %d: a round ends at tick %d, and the next starts at %d, want %d",
					format, end, c.Tick(), want)
			}
		}
	}
}
