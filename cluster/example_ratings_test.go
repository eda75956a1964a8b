package cluster_test

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	_ "modernc.org/sqlite"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
)

type Duel struct {
	Fencers []Fencer `show:"all"`
}

type Fencer struct {
	Number uint32 `show:"player"`
	Hits   int32  `show:"all"`
	Left   bool   `show:"all"`
}

// Scores tells the server who leads. It must not change the state.
func (m *Duel) Scores(all []game.Score) []game.Score {
	for _, f := range m.Fencers {
		all = append(all, game.Score{Player: f.Number, Points: f.Hits})
	}
	return all
}

// step ends the round after the first hit, or when one fencer has left and the other is connected.
func (m *Duel) step(t *structs.Tick) {
	hit, left, connected := false, false, false
	for _, f := range m.Fencers {
		hit = hit || f.Hits > 0
		left = left || f.Left
		connected = connected || t.Player(f.Number).Online
	}
	if len(m.Fencers) >= 2 && (hit || left && connected) {
		t.End(nil)
	}
}

func (m *Duel) fencer(player uint32) *Fencer {
	return &m.Fencers[slices.IndexFunc(m.Fencers, func(f Fencer) bool { return f.Number == player })]
}

func (m *Duel) hit(_ *structs.Tick, player uint32, _ struct{}) error {
	m.fencer(player).Hits++
	return nil
}

func DuelGame() game.Def {
	return structs.Rules[Duel]{
		Def: game.Def{Name: "duel", Version: 1, Seats: 2},
		Join: func(m *Duel, _ *structs.Tick, p game.Player) {
			m.Fencers = append(m.Fencers, Fencer{Number: p.Number})
		},
		Leave:    func(m *Duel, _ *structs.Tick, player uint32) { m.fencer(player).Left = true },
		Step:     (*Duel).step,
		Commands: []structs.Handler[Duel]{structs.Command("hit", (*Duel).hit)},
	}.Game()
}

// playRanked plays one match of the queue "ranked".
func playRanked(ctx context.Context, server *client.Server, handler client.Handler) client.RatingChange {
	place, err := server.Queue(ctx, "ranked", client.QueueOptions{})
	must(err)
	c, err := client.New(place.Config(handler))
	must(err)
	_ = c.Run(ctx) // returns an error when the server closes the finished match
	change, err := server.Rating(ctx, place.Match)
	must(err)
	return change
}

// lunger scores one hit, and stays until the end.
type lunger struct {
	client.Nop
	sent bool
}

func (l *lunger) Frame(c *client.Client, _ uint32) {
	l.sent = l.sent || c.Command([]byte("hit")) == nil
}

// Two new players meet in a ranked queue, and Ada wins. See docs/players/ratings.md.
func Example_ratings() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	dir, err := os.MkdirTemp("", "overtime")
	must(err)
	defer os.RemoveAll(dir)
	queues, players := filepath.Join(dir, "queues.json"), filepath.Join(dir, "players.json")
	must(os.WriteFile(queues, []byte(`{"queues": {
		"ranked": {"game": "duel", "size": 2, "rounds": 1, "rating": "match", "max_party": 1, "backfill": false}
	}}`), 0o600))
	must(os.WriteFile(players, []byte(`{"queues": {"ranked": {}}}`), 0o600))
	node, err := cluster.Start(cluster.Config{
		Games: []game.Def{DuelGame()}, Data: filepath.Join(dir, "data"), Queues: queues, Players: players,
		Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Log: slog.New(slog.DiscardHandler),
	})
	must(err)
	defer func() { must(node.Stop(ctx)) }()

	var ada, bob client.RatingChange
	var both sync.WaitGroup
	both.Go(func() { ada = playRanked(ctx, &client.Server{URL: node.URL()}, &lunger{}) })
	both.Go(func() { bob = playRanked(ctx, &client.Server{URL: node.URL()}, client.Nop{}) })
	both.Wait()
	fmt.Printf("Ada: %s, from %.0f to %.0f\n", ada.State, ada.Before, ada.After)
	fmt.Printf("Bob: %s, from %.0f to %.0f\n", bob.State, bob.Before, bob.After)
	// Output:
	// Ada: rated, from 1000 to 1105
	// Bob: rated, from 1000 to 895
}
