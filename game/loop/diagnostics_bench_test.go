package loop

import (
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// BenchmarkDiagnostics steps a game that does next to nothing, so the difference between off and on is what diagnostics
// add to any tick. Each ping differs from the last, which fills the log.
func BenchmarkDiagnostics(b *testing.B) {
	for _, players := range []int{2, 16, 1000} {
		b.Run(fmt.Sprintf("players=%d/off", players), func(b *testing.B) { benchDiagnostics(b, players, "") })
		b.Run(fmt.Sprintf("players=%d/on", players), func(b *testing.B) { benchDiagnostics(b, players, "n1") })
	}
}

func benchDiagnostics(b *testing.B, players int, node string) {
	standby := &prompt{}
	cfg := Config{ID: "m", Game: counterDef(nil), Hz: 30, Seats: players, Format: journal.Latest(), Replica: standby}
	cfg.Game.MostSeats, cfg.Log = game.MostSeats, slog.New(slog.DiscardHandler)
	cfg.Node = node
	m, err := newMatch(cfg, noSink{})
	if err != nil {
		b.Fatal(err)
	}
	standby.m = m
	links := make([]quietLink, players)
	for i := range links {
		if err := m.Attach(&links[i], who(fmt.Sprintf("g%016d", i))); err != nil {
			b.Fatal(err)
		}
	}
	for b.Loop() {
		tick := m.core.tick + 1
		for i := range links {
			_ = m.Sample(&links[i], Sample{Input: game.Input{Seq: tick}, Tick: tick})
			if tick%30 == 0 {
				m.RoundTrip(&links[i], time.Duration(20+tick%60*2)*time.Millisecond)
			}
		}
		m.began = time.Now().Add(-time.Duration(tick) * m.interval())
		m.step(time.Duration(tick)*m.interval(), true)
	}
	b.ReportMetric(float64(len(m.core.Save())), "B/state")
}
