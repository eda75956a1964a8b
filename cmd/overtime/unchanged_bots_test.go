package main

import (
	"context"
	"sync/atomic"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
)

// Games for TestUnchangedGames: bots, idle players, senders and the line.

func init() {
	scriptedServers["bots"] = scriptedServer{
		games: []game.Def{hospitableGame(), watchfulGame(), stampOfficeGame(), shufflingGame()},
		flags: []string{"--bots", "1", "--queues", "queues.json", "--players", "players.json"},
		files: map[string]string{
			"players.json": `{"queues": {"ranked": {}}}`,
			"queues.json":  `{"queues": {"ranked": {"game": "bout", "size": 2, "backfill": false, "rounds": 1}}}`,
		},
		scripts: map[string]func(*script){
			"bot gives way": replaceBot, "leader idles": idleWhileLeading, "named sender": sellStamp,
			"shuffle": shuffleDecks,
		},
	}
	scriptedServers["bots-full"] = scriptedServer{
		games: []game.Def{shufflingGame()}, flags: []string{"--max-matches", "1"},
		scripts: map[string]func(*script){"line": waitInLine},
	}
}

// hospitableGame is sparring with Rules.Bots, in which players may come and go.
func hospitableGame() game.Def {
	r := sparringRules()
	r.Leave, r.Bots = nil, func(*sparring) int { return 0 }
	return r.Game()
}

func replaceBot(s *script) {
	ann, bob := s.guest("Ann"), s.guest("Bob")
	ann.join(ann.Quickplay(context.Background(), "sparring"))
	s.note("first person", opponents(s, ann))
	bob.join(bob.Quickplay(context.Background(), "sparring"))
	s.note("second person", opponents(s, bob))
}

// watchfulGame is a bout that reports idlers.
func watchfulGame() game.Def {
	r := boutRules("bout", 300)
	r.Commands = append(r.Commands, structs.Command("idle", func(_ *bout, t *structs.Tick, n uint32, on bool) error {
		t.SetAbsent(n, on)
		return nil
	}))
	return r.Game()
}

func idleWhileLeading(s *script) {
	ann, bob := pairUp(s, "ranked")
	bob.join(bob.place, nil)
	bob.call("score", "9")
	bob.call("idle", "true")
	ann.linger(17)
	ann.call("end", "{}")
	noteVerdict(s, 1, ann, bob)
}

// stampOfficeGame is a market whose Step takes a stamp and sends gold, which only SendFrom can refund.
func stampOfficeGame() game.Def {
	r := marketRules()
	r.Step = func(m *market, t *structs.Tick) {
		for _, x := range m.Orders {
			m.Wallets[x.From].Stamps--
			parcelPost.SendFrom(t, t.Player(x.From).ID, x.To, x.Load)
		}
		m.Orders = nil
	}
	return r.Game()
}

func sellStamp(s *script) {
	ann := enterMarket(s.guest("Ann"), "north")
	ann.call("order", `{"to":"nobody","load":{"gold":80}}`)
	s.note("save", storedWallet(s, ann, "180"))
}

// shufflingGame is a puzzle of one round with a deck.
func shufflingGame() game.Def {
	r := puzzleRules()
	r.Def.Rounds = 1
	shuffle := func(_ *puzzle, t *structs.Tick, _ uint32, _ struct{}) (string, error) {
		deck := []byte("abcdefghijklmnopqrstuvwxyz")
		t.Shuffle(len(deck), func(i, j int) { deck[i], deck[j] = deck[j], deck[i] })
		return string(deck), nil
	}
	r.Commands = append(r.Commands, structs.Request("shuffle", shuffle))
	return r.Game()
}

func shuffleDecks(s *script) {
	seeded := s.invited(`{"game":"puzzle","seed":42}`)
	s.note("deck of a seeded match", seeded.call("shuffle", "{}"))
	s.note("its next pieces", drawPieces(seeded))
	ann, bob := openPuzzle(s), openPuzzle(s)
	ann.call("daily", "20260101")
	bob.call("daily", "20260101")
	s.note("same deck after the game's own seed", ann.call("shuffle", "{}") == bob.call("shuffle", "{}"))
}

// waitInLine has a player who sees the line wait for more than 15 s, until the only match ends.
func waitInLine(s *script) {
	ann, bob := s.guest("Ann"), s.guest("Bob")
	ann.join(ann.Quickplay(context.Background(), "puzzle"))
	var position atomic.Int64
	show := func(q client.QueueStatus) { position.Store(int64(q.Position)) }
	ctx := client.WithQueueStatus(context.Background(), show)
	answer := make(chan string, 1)
	go func() { answer <- bob.try(bob.Quickplay(ctx, "puzzle")) }()
	s.note("first in line", s.eventually(func() bool { return position.Load() == 1 }))
	ann.linger(17)
	ann.call("end", "{}")
	s.await("an answer", func() bool { return len(answer) > 0 })
	s.note("answer", <-answer)
}
