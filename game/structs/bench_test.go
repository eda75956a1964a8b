package structs_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs/internal/sketch"
	"github.com/overtime-server/overtime/game/structs/internal/sketchrows"
	structtag "github.com/overtime-server/overtime/game/structs/internal/tag"
	"github.com/overtime-server/overtime/game/tag"
	"github.com/overtime-server/overtime/netcode/delta"
)

// pair is one game written in both ways, with what its eight players do before a tick.
type pair struct {
	name          string
	rows, structs game.Def
	act           func(s *gametest.Sim, r *game.Rand)
}

var pairs = []pair{
	{"tag", tag.Game(), structtag.Game(), func(s *gametest.Sim, _ *game.Rand) {
		for _, p := range s.Players { // everybody turns five times a second
			way := game.Angle((p.Number<<16 + (s.Tick+p.Number)/6) * 0x9e3779b1 >> 16)
			s.Input(p.Number, game.Input{Axes: [4]int16{int16(game.Cos(way) / 3), int16(game.Sin(way) / 3)}})
		}
	}},
	{"sketch", sketchrows.Game(), sketch.Game(), func(s *gametest.Sim, r *game.Rand) {
		if s.Tick > 500 {
			return // 2,000 points are drawn
		}
		points := make([]int, 8)
		for i := range points {
			points[i] = r.IntN(800)
		}
		argument, _ := json.Marshal(map[string]any{"new": s.Tick%10 == 0, "points": points})
		for _, p := range s.Players { // only the drawer is heard
			s.Command(p.Number, append([]byte("draw "), argument...))
		}
	}},
}

func eachWay(b *testing.B, f func(b *testing.B, s *gametest.Sim, act func())) {
	for _, p := range pairs {
		for i, def := range []game.Def{p.rows, p.structs} {
			b.Run(p.name+"/"+[]string{"rows", "structs"}[i], func(b *testing.B) {
				s, r := play(b, def, make([]uint32, 8)...), game.NewRand(1)
				f(b, s, func() { p.act(s, r) })
			})
		}
	}
}

// BenchmarkTick measures Step, Rows and Save, which the loop calls in every tick.
func BenchmarkTick(b *testing.B) {
	eachWay(b, func(b *testing.B, s *gametest.Sim, act func()) {
		var saved []byte
		for range 600 {
			act()
			s.Step()
		}
		b.ReportAllocs()
		for b.Loop() {
			act()
			s.Step()
			saved = s.Match.Save(saved[:0])
		}
	})
}

// BenchmarkWire reports the bytes of the state frames that everybody receives, before compression.
func BenchmarkWire(b *testing.B) {
	eachWay(b, func(b *testing.B, s *gametest.Sim, act func()) {
		const ticks = 500
		tables, err := delta.NewTables(s.Def.Kinds)
		if err != nil {
			b.Fatal(err)
		}
		ring, encoder, total := delta.NewRing(tables, game.All, 8), &delta.Encoder{}, 0
		var last *delta.Snapshot
		for range ticks {
			act()
			s.Step()
			now := ring.Add(s.Tick, s.Tick, s.Rows.Channel(game.All), s.Rows)
			total += len(encoder.Encode(last, now, delta.Options{}))
			last = now
		}
		b.ReportMetric(float64(total)/ticks, "bytes/frame")
		b.ReportMetric(0, "ns/op")
	})
}

// BenchmarkModule reports the size of the prediction module of tag. Run it with -benchtime 1x.
func BenchmarkModule(b *testing.B) {
	const root = "github.com/overtime-server/overtime/game/"
	for name, pkg := range map[string]string{"rows": "tag", "structs": "structs/internal/tag"} {
		b.Run(name, func(b *testing.B) {
			dir, err := os.MkdirTemp(".", "_module") // here, because it imports an internal package
			if err != nil {
				b.Fatal(err)
			}
			defer os.RemoveAll(dir)
			source, module := filepath.Join(dir, "main.go"), filepath.Join(dir, "rules.wasm")
			program := fmt.Sprintf(
				"package main\nimport (%q; %q)\nfunc init() { page.Play(tag.Game()) }\nfunc main() {}\n",
				root+"page", root+pkg)
			if err := os.WriteFile(source, []byte(program), 0o600); err != nil {
				b.Fatal(err)
			}
			build := exec.Command("go", "build", "-trimpath", "-ldflags=-s -w",
				"-buildmode=c-shared", "-o", module, source)
			build.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm")
			if out, err := build.CombinedOutput(); err != nil {
				b.Fatalf("%v\n%s", err, out)
			}
			code, err := os.ReadFile(module)
			if err != nil {
				b.Fatal(err)
			}
			var zipped bytes.Buffer
			z, _ := gzip.NewWriterLevel(&zipped, gzip.BestCompression)
			_, _ = z.Write(code)
			_ = z.Close()
			b.ReportMetric(float64(zipped.Len())/1000, "kB-gzip")
			b.ReportMetric(0, "ns/op")
		})
	}
}

func TestComparedGamesKeepTheContract(t *testing.T) {
	for _, p := range pairs {
		gametest.Check(t, p.structs, gametest.Options{Runs: 1, Ticks: 300, Seats: 4})
	}
}
