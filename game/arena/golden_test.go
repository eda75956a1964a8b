package arena

import (
	"hash/fnv"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

// golden is what the saved bytes of 100,000 ticks of 16 bots hash to, on every machine and in every build: .ci/determinism runs this
// test for old and new processors. It changes with the rules (then raise Game's Version) and with the brains.
const golden = 0xc07a66b3eaf84058

// goldenFog is the same for 20,000 ticks in fog.
const goldenFog = 0x7049253a266f44c7

// Of matches that began without a past, as those of the first release: shots hit where enemies are.
const (
	goldenPresent    = 0xa37c73209ac2d658 // of 20,000 ticks
	goldenPresentFog = 0x4976bc3b76864f87
)

func TestGolden(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	for _, c := range []struct {
		name     string
		past     bool
		settings []byte
		ticks    int
		want     uint64
	}{
		{"open", true, endless, 100_000, golden},
		{"fog", true, foggy, 20_000, goldenFog},
		{"open, without a past", false, endless, 20_000, goldenPresent},
		{"fog, without a past", false, foggy, 20_000, goldenPresentFog},
	} {
		if got := play(t, c.settings, c.ticks, c.past); got != c.want {
			t.Errorf("%s: the hash of %d ticks is %#x, want %#x", c.name, c.ticks, got, c.want)
		}
	}
}

// play returns the hash of all saved bytes of a match of 16 bots.
func play(t *testing.T, settings []byte, ticks int, past bool) uint64 {
	def := Game()
	def.Kinds[KindBody].Past = past
	s, err := gametest.New(def, game.Setup{Seed: 2026, Settings: settings})
	if err != nil {
		t.Fatal(err)
	}
	s.Bots(16, 50)
	hash, save := fnv.New64a(), make([]byte, 0, 4096)
	for range ticks {
		s.Run(1)
		save = s.Match.Save(save[:0])
		hash.Write(save)
	}
	return hash.Sum64()
}
