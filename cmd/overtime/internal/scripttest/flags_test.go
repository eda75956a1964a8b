package scripttest

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game/gametest"
)

func TestOtherFlagsLeaveTheRecordedVersion(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	f := newFolder(t)
	rules := `settings: o.settings(o.struct('Settings', { goal: o.int32 }), { goal: 10 }, (m, s) => { m.goal = s.goal; }),
		join(m, t) { m.n += t.rand.intN(1000); }`
	f.game(number+", goal: o.int32", "version: 1", rules)
	f.expect(nil)
	file := filepath.Join(f.dir, "testdata", "v1.json")
	before, err := os.ReadFile(file)
	check(t, err)

	f.o = gametest.Options{Runs: 1, Ticks: 50, Seed: 7, Players: 2, Settings: []byte(`{"goal":5}`), Strict: true}
	out := f.expect(nil)
	if after, _ := os.ReadFile(file); !bytes.Equal(before, after) || strings.Contains(out, "v1.json") {
		t.Errorf("the record has become %s", after)
	}
	f.game(number+", goal: o.int32", "version: 1", strings.Replace(rules, "1000", "7", 1))
	f.expect(nil, "v1.json is updated")
}

func TestTheTemplatePassesAShortTest(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	source, err := os.ReadFile("../starter/mygame-ts/game.ts")
	check(t, err)
	f.write("game.ts", string(source))
	f.expect(nil, "ok   game.ts\n")
}
