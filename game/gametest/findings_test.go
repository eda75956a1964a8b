package gametest_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

// transcript is a test that notes its failures and its log.
type transcript struct {
	complaints
	log string
}

func (c *transcript) Logf(format string, args ...any) { c.log += fmt.Sprintf(format, args...) + "\n" }

func ruled[S any](r structs.Rules[S]) game.Def {
	r.Def.Name, r.Def.Version, r.Def.Exact = "probe", max(r.Def.Version, 1), true
	return r.Game()
}

var findingStart = regexp.MustCompile(`(?m)^(\S+?):(?:(\d+):)? .* \(([a-z-]+)\)\n  consequence: .+\n  fix: .+`)

// expect compares the findings of a strict test with pairs of a rule and a part of the line that it points at.
func (c *transcript) expect(t *testing.T, want ...string) {
	t.Helper()
	found := findingStart.FindAllStringSubmatch(c.text, -1)
	if 2*len(found) != len(want) || c.Failed() != (len(want) > 0) {
		t.Fatalf("want %q, got:\n%s\n%s", want, c.text, c.log)
	}
	for i, f := range found {
		line, number := f[1], 0
		if _, err := fmt.Sscan(f[2], &number); err == nil {
			source, _ := os.ReadFile(f[1])
			line = strings.Split(string(source), "\n")[number-1]
		}
		if f[3] != want[2*i] || !strings.Contains(line, want[2*i+1]) {
			t.Errorf("want %q, got at %q:\n%s", want[2*i:2*i+2], line, f[0])
		}
	}
}

func checked(t *testing.T, def game.Def, strict bool) *transcript {
	c := &transcript{complaints: complaints{TB: t}}
	gametest.Check(c, def, gametest.Options{Strict: strict, Runs: 1, Ticks: 200})
	return c
}

type (
	misscored struct {
		Points int32 `show:"all"`
	}
	mailer struct {
		Sent int32 `show:"all"`
	}
	Receipt struct {
		Serial uint64 `show:"bigint"`
		Item   string
	}
	Redacted struct {
		Serial uint64 `show:"all,bigint"`
		Secret string
	}
	flake struct {
		X float64 `show:"linear"`
	}
	snowfall struct {
		Flakes []flake  `show:"all"`
		Fixed  [2]flake `show:"all"`
		Next   []flake
	}
	hiddenSnow struct {
		Depth  int32 `show:"all"`
		Drifts []flake
		Marks  []struct {
			ID uint32 `show:"id"`
		}
	}
	crystal struct {
		flake
		Arms int8 `show:"all"`
	}
	hail struct {
		flake
		Weight int8
	}
	storm struct {
		Crystals [2]crystal `show:"all"`
		Coming   []hail
	}
	Holder struct {
		Number uint32 `show:"player"`
		Card   int32  `show:"own"`
	}
	keptHolders struct {
		Kept []Holder `show:"all" round:"keep"`
	}
	pouch struct{ Copper, Silver int }
	bank  struct {
		Open  bool `show:"all"`
		Pouch pouch
	}
)

func (m *misscored) Scores() []game.Score { return nil }
func (p *pouch) ConvertOldSave()          { p.Copper += 100 * p.Silver }

type rounded struct {
	Level float32 `show:"scale=10"` //overtime:ignore rounding it is meant to stand still
}

type gauge struct {
	Level float32 `show:"scale=10"`
}

func gauging(next func(level, tick float32) float32) game.Def {
	return ruled(structs.Rules[gauge]{
		Start: func(m *gauge, _ game.Setup) error { m.Level = 50; return nil },
		Step:  func(m *gauge, t *structs.Tick) { m.Level = next(m.Level, float32(t.N)) },
	})
}

type (
	gunner struct {
		Number uint32  `show:"player"`
		X, Y   float64 `show:"linear"`
	}
	gallery struct {
		Gunners []gunner `show:"past"`
		Aim     float64
	}
	trigger struct {
		X    float64
		Fire bool
	}
)

func shooting(hz int, before, after float64, always bool) game.Def {
	return ruled(structs.Rules[gallery]{
		Def: game.Def{Hz: hz},
		Join: func(m *gallery, _ *structs.Tick, p game.Player) {
			m.Gunners = append(m.Gunners, gunner{Number: p.Number})
		},
		Input: structs.Input(func(m *gallery, t *structs.Tick, number uint32, in trigger) {
			g := &m.Gunners[slices.IndexFunc(m.Gunners, func(g gunner) bool { return g.Number == number })]
			g.X += before * in.X
			if in.Fire || always {
				m.Aim = structs.Saw(t, number, m.Gunners[0]).X
			}
			g.X += after * in.X
		}),
	})
}

type (
	stopwatch struct {
		Seconds int64 `show:"all"`
	}
	herald struct {
		Open  bool  `show:"all"`
		count int32 `save:"-"`
	}
	News struct{ Count int32 }
)

type misspelt struct {
	Points int32 `show:"all"`
	Coins  int32 `json:"coins" shwo:"all"`
	Team   int32 `json:"team" shop:"price" host:"id"`
}

func lateClock() game.Def {
	return ruled(structs.Rules[stopwatch]{Step: func(m *stopwatch, t *structs.Tick) {
		if t.N > 1000 {
			m.Seconds = time.Now().Unix()
		}
	}})
}

func TestFindings(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	for name, c := range map[string]struct {
		def  game.Def
		want []string
	}{
		"source":            {lateClock(), []string{"clock", "time.Now"}},
		"scores":            {ruled(structs.Rules[misscored]{}), []string{"scores", "Scores()"}},
		"bigint":            {ruled(structs.Rules[mailer]{Messages: []any{Receipt{}}}), []string{"untagged", "Item"}},
		"hidden on purpose": {ruled(structs.Rules[mailer]{Messages: []any{Redacted{}}}), nil},
		"linear":            {ruled(structs.Rules[snowfall]{}), []string{"id", "Flakes"}},
		"parent":            {ruled(structs.Rules[hiddenSnow]{}), []string{"untagged", "Drifts"}},
		"shown base":        {ruled(structs.Rules[storm]{}), nil},
		"misspelt key":      {ruled(structs.Rules[misspelt]{}), []string{"untagged", "Coins"}},
		"second round": {ruled(structs.Rules[keptHolders]{Join: func(m *keptHolders, _ *structs.Tick, p game.Player) {
			m.Kept = append(m.Kept, Holder{Number: p.Number})
		}}), []string{"rejoin", "Kept"}},
		"conversion": {ruled(structs.Rules[bank]{Def: game.Def{Saves: true}, Handlers: []structs.Handler[bank]{
			structs.PlayerSave(func(m *bank, _ uint32) *pouch { return &m.Pouch }),
		}}), []string{"conversion", "ConvertOldSave"}},
		"silenced": {ruled(structs.Rules[rounded]{
			Step: func(m *rounded, _ *structs.Tick) { m.Level += 0.04 },
		}), nil},
		"slow rise":      {gauging(func(x, _ float32) float32 { return x + 0.04 }), []string{"rounding", "Level"}},
		"very slow fall": {gauging(func(x, _ float32) float32 { return x - 0.0001 }), []string{"rounding", "Level"}},
		"rise to a limit": {gauging(func(x, _ float32) float32 { return min(x+0.04, 51) }),
			[]string{"rounding", "Level"}},
		"constant":    {gauging(func(_, _ float32) float32 { return 1.0 / 3 }), nil},
		"derived":     {gauging(func(_, n float32) float32 { return n / 10000 }), nil},
		"friction":    {gauging(func(x, _ float32) float32 { return 0.9 * x }), nil},
		"move, shoot": {shooting(30, 1, 0, false), []string{"shot-order", "structs.Saw"}},
		"shoot, move": {shooting(30, 0, 1, false), nil},
		"touch":       {shooting(30, 1, 0, true), nil},
		"rewind":      {shooting(10, 0, 1, false), []string{"rewind", "gallery"}},
		"output": {ruled(structs.Rules[herald]{Messages: []any{News{}}, Step: func(m *herald, t *structs.Tick) {
			m.count++
			t.Send(game.All, News{m.count})
		}}), []string{"output", "herald"}},
	} {
		t.Run(name, func(t *testing.T) {
			checked(t, c.def, true).expect(t, c.want...)
			lenient := checked(t, c.def, false)
			if lenient.Failed() || strings.Count(lenient.log, "warning: ") != len(c.want)/2 {
				t.Errorf("without Strict: %s\n%s", lenient.text, lenient.log)
			}
		})
	}
}

func TestFindingsUnderDevGoToAFile(t *testing.T) {
	report, dir := filepath.Join(t.TempDir(), "report"), t.TempDir()
	t.Setenv("OVERTIME_GAMETEST_REPORT", report)
	gametest.CheckVersions(t, lateClock(), dir, gametest.Options{Strict: true, Runs: 1, Ticks: 5})
	text, _ := os.ReadFile(report)
	if files, _ := os.ReadDir(dir); len(files) > 0 || !findingStart.Match(text) {
		t.Errorf("%d files are written, and the report is %q", len(files), text)
	}
}

func TestDamagedStatesNeedNoFurtherStart(t *testing.T) {
	starts := 0
	def := ruled(structs.Rules[gauge]{Start: func(*gauge, game.Setup) error { starts++; return nil }})
	if err := gametest.Verify(def, gametest.Options{Runs: 1, Ticks: 200}); err != nil || starts > 60 {
		t.Errorf("Start has run %d times, for about 25 failovers: %v", starts, err)
	}
}
