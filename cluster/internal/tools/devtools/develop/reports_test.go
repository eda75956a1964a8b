package develop

import (
	"slices"
	"testing"
	"testing/synctest"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

func TestANewMatchWithdrawsTheReportOfAPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var kinds, texts []string
		def := Guard(definition(func(r *rules, _ *game.Tick) {
			if r.Ticks == 4 {
				panic("oh")
			}
		}), order(t, 1), func(kind, text string) { kinds, texts = append(kinds, kind), append(texts, text) })
		for range 2 {
			s, err := gametest.New(def, game.Setup{Seed: 1})
			if err != nil {
				t.Fatal(err)
			}
			s.Run(10)
		}
		synctest.Wait()
		if !slices.Equal(kinds, []string{"rules", Outdated, "rules"}) || texts[0] != texts[1] {
			t.Errorf("the author was told %q: %q", kinds, texts)
		}
	})
}
