package cluster_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

type scroll struct {
	Text string `show:"all"`
}

func TestTruncatedStringsAreProblems(t *testing.T) {
	t.Parallel()
	const truncated = "strings in state.text of game scroll"
	for _, c := range []struct {
		large  bool
		format journal.Format
		want   []string
	}{
		{false, journal.Previous, []string{truncated}},
		{false, journal.Latest(), nil},
		{true, journal.Latest(), nil},
		{true, journal.Previous, nil},
	} {
		def := structs.Rules[scroll]{
			Def:  game.Def{Name: "scroll", Version: 1, Unattended: true, LargePayloads: c.large},
			Step: func(s *scroll, _ *structs.Tick) { s.Text = strings.Repeat("x", game.MaxLargePayload) },
		}.Game()
		n := nodetest.Start(t, func(cfg *cluster.Config) {
			cfg.Games, cfg.ConfirmFormat = []game.Def{def}, int(c.format)
		})
		nodetest.Insist(t, "POST", n.AdminURL()+"/v1/matches", `{"game": "scroll"}`)
		nodetest.Eventually(t, "some ticks", func() bool { return nodetest.Inside(n).Stats["scroll"].Ticks.Load() > 2 })
		got := slices.DeleteFunc(problemTexts(t, n), func(text string) bool { return !strings.Contains(text, "scroll") })
		slices.Sort(got)
		if !slices.EqualFunc(got, c.want, strings.HasPrefix) {
			t.Errorf("%t, format %d: the problems are %q", c.large, c.format, got)
		}
		nodetest.Stop(t, n)
	}
}
