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
		length int
		format journal.Format
		want   []string
	}{
		{game.MaxLargePayload + 1, journal.Previous, []string{truncated}},
		{game.MaxLargePayload + 1, journal.Latest(), []string{truncated}},
		{game.MaxLargePayload, journal.Previous, nil},
		{game.MaxLargePayload, journal.Latest(), nil},
	} {
		def := structs.Rules[scroll]{
			Def:  game.Def{Name: "scroll", Version: 1, Unattended: true},
			Step: func(s *scroll, _ *structs.Tick) { s.Text = strings.Repeat("x", c.length) },
		}.Game()
		n := nodetest.Start(t, func(cfg *cluster.Config) {
			cfg.Games, cfg.ConfirmFormat = []game.Def{def}, int(c.format)
		})
		nodetest.Insist(t, "POST", n.AdminURL()+"/v1/matches", `{"game": "scroll"}`)
		nodetest.Eventually(t, "some ticks", func() bool { return nodetest.Inside(n).Stats["scroll"].Ticks.Load() > 2 })
		got := slices.DeleteFunc(problemTexts(t, n), func(text string) bool { return !strings.Contains(text, "scroll") })
		slices.Sort(got)
		if !slices.EqualFunc(got, c.want, strings.HasPrefix) {
			t.Errorf("%d bytes, format %d: the problems are %q", c.length, c.format, got)
		}
		nodetest.Stop(t, n)
	}
}
