package netcode

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/arena"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// BenchmarkCrowd is one tick of a thousand players in the arena who walk about and fire, from the inputs to the sockets, without those: rules, state
// hash, rows, what is near everybody, encode and deflate.
func BenchmarkCrowd(b *testing.B) {
	const players = 1000
	onStage(b, players, (*edge).member, func(m *Match, frame loop.Frame) {
		def := arena.Game()
		core, err := loop.NewCore(def, journal.Header{Match: "m", Epoch: 1, Game: "arena", Version: def.Version, Seed: 7, Hz: 30, Every: 1, Seats: players,
			SeatHold: 1800, Settings: []byte(`{"minutes":60}`), Format: journal.Latest()})
		if err != nil {
			b.Fatal(err)
		}
		rec, rnd, rows := &journal.Record{}, rand.New(rand.NewPCG(1, 2)), game.NewRows(loop.Kinds(def))
		for n := range uint32(players) {
			id := fmt.Sprint("p", n+1)
			rec.Events = append(rec.Events, journal.Event{Kind: game.EventJoin, Player: n + 1, Join: journal.Join{ID: id, Name: id}})
		}
		in := make([][1]game.Input, players)
		first := frame.Tick
		step := func() {
			rec.Tick++
			rec.Inputs = rec.Inputs[:0]
			for i := range in {
				if x := &in[i][0]; rnd.IntN(40) == 0 || rec.Tick == 1 {
					x.Axes = [4]int16{int16(rnd.IntN(65535) - 32767), int16(rnd.IntN(65535) - 32767), int16(rnd.IntN(65535) - 32767)}
					x.Buttons = uint16(rnd.IntN(8) / 6)
				}
				in[i][0].Seq, in[i][0].Seen = rec.Tick, rec.Tick-1
				rec.Inputs = append(rec.Inputs, journal.Inputs{Player: uint32(i + 1), Samples: in[i][:], Ack: rec.Tick})
			}
			if err := core.Apply(rec); err != nil {
				b.Fatal(err)
			}
			core.Hash()
			rec.Events = rec.Events[:0]
			core.Rows(rows)
			frame.Tick, frame.State, frame.Shed, frame.Rows, frame.Roster = first+rec.Tick, true, false, rows, false
			for _, x := range m.members {
				x.seen.Store(frame.Tick - 1)
			}
			m.Frame(&frame)
		}
		for range 90 {
			step()
		}
		raw, sent, frames := m.srv.stats.RawBytes.Load(), m.srv.stats.DeflatedBytes.Load(), m.srv.stats.StateFrames.Load()
		b.ResetTimer()
		for range b.N {
			step()
		}
		b.StopTimer()
		n := float64(m.srv.stats.StateFrames.Load() - frames)
		b.ReportMetric(float64(m.srv.stats.DeflatedBytes.Load()-sent)/n, "B/frame")
		b.ReportMetric(float64(m.srv.stats.RawBytes.Load()-raw)/n, "raw-B/frame")
	})
}
