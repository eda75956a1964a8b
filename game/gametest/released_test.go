package gametest_test

import (
	"os"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

// CheckVersions of commit 4e77b4b4 wrote the file, for saves withGold, and again for saves withCoins. Either may have
// been deployed.
func TestReleasedStoredTypes(t *testing.T) {
	for dropped, def := range map[string]game.Def{
		"withGold": firstRelease(2), "withCoins": release[withGold, withCoins, Sprout](2),
	} {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS("testdata/4e77b4b4")); err != nil {
			t.Fatal(err)
		}
		checkedIn(t, dir, def).expect(t, "dropped", dropped)
	}
}

// CheckVersions of commit b0b1f30e wrote the file, after 20 ticks of version 1 with a clock.
func TestReleasedVersionFile(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/b0b1f30e")); err != nil {
		t.Fatal(err)
	}
	type seen struct {
		ticks, tick, players int
		now                  game.Time
	}
	var got seen
	def := vaultGame(2, []uint32{1}, structs.Migration(2, func(m *vault[int], t *structs.Tick, _ game.Migration) {
		got = seen{int(m.Ticks), int(t.N), len(t.Players), t.Now()}
	}))
	def.Clock = true
	gametest.CheckVersions(t, def, dir, gametest.Options{Runs: 1, Ticks: 5})
	if want := (seen{20, 20, 3, 1862044150162}); got != want {
		t.Errorf("the migration saw %+v, want %+v", got, want)
	}
}
