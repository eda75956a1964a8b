package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
)

// Games for TestUnchangedGames: rounds, ratings, saves, grants, refusals and random numbers.

func init() {
	scriptedServers["basics"] = scriptedServer{
		games: []game.Def{
			sparringRules().Game(), boutRules("bout", 300).Game(), boutRules("bout-by-mail", 86400).Game(),
			marketRules().Game(), boothRules().Game(), puzzleRules().Game(),
		},
		flags: []string{"--bots", "1", "--queues", "queues.json", "--players", "players.json"},
		files: map[string]string{
			"players.json": `{"queues": {
				"prompt": {}, "late": {}, "behind": {}, "mail": {}, "quit": {}, "rounds": {}, "series": {}}}`,
			"queues.json": `{"queues": {
				"prompt": {"game": "bout", "size": 2, "backfill": false, "rounds": 1},
				"late":   {"game": "bout", "size": 2, "backfill": false, "rounds": 1},
				"behind": {"game": "bout", "size": 2, "backfill": false, "rounds": 1},
				"mail":   {"game": "bout-by-mail", "size": 2, "backfill": false, "rounds": 1},
				"quit":   {"game": "bout", "size": 2, "backfill": false, "rounds": 1},
				"rounds": {"game": "bout", "size": 2, "backfill": false, "rounds": 3},
				"series": {"game": "bout", "size": 2, "backfill": false, "rounds": 3, "rating": "match"}}}`,
		},
		scripts: map[string]func(*script){
			"duel":               func(s *script) { playRounds(s, "prompt", 9) },
			"three rated rounds": func(s *script) { playRounds(s, "rounds", 9, 9, 9) },
			"best of three":      func(s *script) { playRounds(s, "series", 9, 9, 0) },
			"late winner":        func(s *script) { comeLate(s, "late", "0") },
			"late after a score": func(s *script) { comeLate(s, "behind", "1") },
			"late by mail":       func(s *script) { comeLate(s, "mail", "1") },
			"leader quits":       quitWhileLeading,
			"gift":               giveGold,
			"second tab":         openSecondTab,
			"refund":             mailToNobody,
			"refusals":           collectRefusals,
			"seeded match":       drawWithSeed,
			"daily puzzle":       drawDailyPuzzle,
			"duel against a bot": sparWithBot,
		},
	}
	scriptedServers["basics-full"] = scriptedServer{
		games: []game.Def{puzzleRules().Game()}, flags: []string{"--max-matches", "1"},
		scripts: map[string]func(*script){"quickplay": askFullServer},
	}
}

// tellSeconds is the request for actor.linger, in a game with 10 ticks per second.
func tellSeconds[S any]() structs.Handler[S] {
	return structs.Request("seconds", func(_ *S, t *structs.Tick, _ uint32, _ struct{}) (uint32, error) {
		return t.N / 10, nil
	})
}

// bout is a duel in which players set their own points.
type bout struct {
	Boxers []boxer `show:"all"`
}

type boxer struct {
	Number uint32 `show:"player"`
	Name   string
	Points int32 `show:"all"`
}

func (m *bout) Scores(all []game.Score) []game.Score {
	for _, b := range m.Boxers {
		all = append(all, game.Score{Player: b.Number, Points: b.Points})
	}
	slices.SortStableFunc(all, func(a, b game.Score) int { return int(b.Points - a.Points) })
	return all
}

func (m *bout) end(t *structs.Tick) {
	points := map[string]int32{}
	for _, b := range m.Boxers {
		points[b.Name] = b.Points
	}
	t.End(points)
}

func boutRules(name string, seatHold int) structs.Rules[bout] {
	return structs.Rules[bout]{
		Def: game.Def{Name: name, Version: 1, Exact: true, Hz: 10, Seats: 2, Pause: -1, SeatHold: seatHold},
		Join: func(m *bout, _ *structs.Tick, p game.Player) {
			m.Boxers = append(m.Boxers, boxer{Number: p.Number, Name: p.Name})
		},
		Leave: func(m *bout, t *structs.Tick, _ uint32) { m.end(t) },
		Commands: []structs.Handler[bout]{
			tellSeconds[bout](),
			structs.Command("score", func(m *bout, _ *structs.Tick, player uint32, points int32) error {
				m.Boxers[slices.IndexFunc(m.Boxers, func(b boxer) bool { return b.Number == player })].Points = points
				return nil
			}),
			structs.Command("end", func(m *bout, t *structs.Tick, _ uint32, _ struct{}) error {
				m.end(t)
				return nil
			}),
		},
	}
}

// pairUp takes two players through a queue, and connects the first.
func pairUp(s *script, queue string) (ann, bob *actor) {
	ann, bob = s.guest("Ann"), s.guest("Bob")
	var both sync.WaitGroup
	for _, a := range []*actor{ann, bob} {
		both.Go(func() {
			place, err := a.Queue(context.Background(), queue, client.QueueOptions{})
			s.must(err)
			a.place = place
		})
	}
	both.Wait()
	return ann.join(ann.place, nil), bob
}

// noteVerdict waits for the end of a bout of so many rounds, and notes what it has done to both players.
func noteVerdict(s *script, rounds int, ann, bob *actor) {
	s.note("end", ann.end())
	s.note("results", ann.results)
	var ratings, scores []string
	for _, a := range []*actor{ann, bob} {
		s.await("the rating of the last round", func() bool {
			r, err := a.Rating(context.Background(), a.place.Match)
			s.must(err)
			if int(r.Round) < rounds {
				return false
			}
			ratings = append(ratings, fmt.Sprintf("%s %s %.0f", a.Name, cmp.Or(r.Reason, r.State), r.After))
			return true
		})
		p, err := a.Profile(context.Background())
		s.must(err)
		scores = append(scores, fmt.Sprint(a.Name, " ", p.Scores[a.session.Welcome().Game]))
	}
	s.note("ratings", strings.Join(ratings, ", "))
	s.note("leaderboard", strings.Join(scores, ", "))
}

// playRounds has Bob score so many points in each round, against one of Ann.
func playRounds(s *script, queue string, points ...int) {
	ann, bob := pairUp(s, queue)
	bob.join(bob.place, nil)
	for _, n := range points {
		ann.call("score", "1")
		bob.call("score", fmt.Sprint(n))
		bob.call("end", "{}")
	}
	noteVerdict(s, len(points), ann, bob)
}

// comeLate has Bob connect more than 15 s after Ann, who has some points by then, and win 9:1.
func comeLate(s *script, queue, early string) {
	ann, bob := pairUp(s, queue)
	ann.call("score", early)
	ann.linger(17)
	bob.join(bob.place, nil)
	ann.call("score", "1")
	bob.call("score", "9")
	bob.call("end", "{}")
	noteVerdict(s, 1, ann, bob)
}

func quitWhileLeading(s *script) {
	ann, bob := pairUp(s, "quit")
	bob.join(bob.place, nil)
	ann.call("score", "1")
	bob.call("score", "9")
	bob.leave()
	noteVerdict(s, 1, ann, bob)
}

// market is a world in which each player's wallet is their save.
type market struct {
	Visits  int32 `show:"all"`
	Wallets map[uint32]*wallet
	Orders  []shipment
}

type wallet struct{ Gold, Stamps int32 }

type shipment struct {
	From uint32
	To   string
	Load wallet
	Due  uint32
}

var parcelPost = structs.Grant[wallet]{Name: "parcel", Refund: true}

func (m *market) give(t *structs.Tick, player uint32, x shipment) error {
	w := m.Wallets[player]
	if x.Load.Gold > w.Gold {
		return errors.New("not enough gold")
	}
	w.Gold, w.Stamps = w.Gold-x.Load.Gold, w.Stamps-x.Load.Stamps
	parcelPost.Send(t, x.To, x.Load)
	return nil
}

// step sends off the parcels that are due, and pays their senders a wage in the same tick.
func (m *market) step(t *structs.Tick) {
	for len(m.Orders) > 0 && m.Orders[0].Due <= t.N {
		x := m.Orders[0]
		m.Wallets[x.From].Gold += 1 - x.Load.Gold
		parcelPost.Send(t, x.To, x.Load)
		m.Orders = m.Orders[1:]
	}
}

func marketRules() structs.Rules[market] {
	return structs.Rules[market]{
		Def: game.Def{
			Name: "market", Version: 1, Exact: true, Hz: 10, Saves: true, Worlds: true,
			Named: func(name string) ([]byte, error) {
				if name == "moon" {
					return nil, errors.New("no market there")
				}
				return nil, nil
			},
		},
		Start: func(m *market, _ game.Setup) error { m.Wallets = map[uint32]*wallet{}; return nil },
		Door: func(_ *market, v game.Visitor) error {
			if v.Name == "Thief" {
				return errors.New("no thieves")
			}
			return nil
		},
		Join:  func(m *market, _ *structs.Tick, p game.Player) { m.Wallets[p.Number] = &wallet{Gold: 100, Stamps: 1} },
		Leave: func(m *market, _ *structs.Tick, player uint32) { delete(m.Wallets, player) },
		Step:  (*market).step,
		Commands: []structs.Handler[market]{
			structs.Command("give", (*market).give),
			structs.Command("order", func(m *market, t *structs.Tick, player uint32, x shipment) error {
				x.From, x.Due = player, t.N+5
				m.Orders = append(m.Orders, x)
				return nil
			}),
			structs.Request("orders", func(m *market, _ *structs.Tick, _ uint32, _ struct{}) (int, error) {
				return len(m.Orders), nil
			}),
			structs.Request("wallet", func(m *market, _ *structs.Tick, player uint32, _ struct{}) (wallet, error) {
				return *m.Wallets[player], nil
			}),
			structs.Command("steal", func(_ *market, t *structs.Tick, player uint32, _ struct{}) error {
				t.Kick(player, "caught stealing")
				return nil
			}),
		},
		Handlers: []structs.Handler[market]{
			structs.PlayerSave(func(m *market, player uint32) *wallet { return m.Wallets[player] }),
			structs.Receive(parcelPost, func(m *market, _ *structs.Tick, player uint32, load wallet) error {
				m.Wallets[player].Gold += load.Gold
				m.Wallets[player].Stamps += load.Stamps
				return nil
			}),
		},
	}
}

func enterMarket(a *actor, name string) *actor {
	return a.join(a.Enter(context.Background(), "market", name))
}

// storedWallet returns a player's stored save, once that has some text.
func storedWallet(s *script, a *actor, text string) (save string) {
	s.eventually(func() bool {
		p, err := a.Profile(context.Background())
		s.must(err)
		save = string(p.Saves["market"])
		return strings.Contains(save, text)
	})
	return save
}

// giveGold has Ann send gold to Bob while he is away. Both then go to another world.
func giveGold(s *script) {
	ann, bob := enterMarket(s.guest("Ann"), "north"), enterMarket(s.guest("Bob"), "north")
	bob.leave()
	s.note("new save", storedWallet(s, bob, "100"))
	ann.call("give", fmt.Sprintf(`{"to":%q,"load":{"gold":30}}`, bob.place.Player))
	ann.leave()
	s.note("save of the sender", storedWallet(s, ann, "70"))
	s.note("sender in another world", enterMarket(ann, "south").call("wallet", "{}"))
	enterMarket(bob, "south")
	s.eventually(func() bool { return strings.Contains(bob.call("wallet", "{}"), "130") })
	s.note("receiver in another world", bob.call("wallet", "{}"))
}

// boothRules are those of a market that is no world.
func boothRules() structs.Rules[market] {
	rules := marketRules()
	rules.Def.Name, rules.Def.SaveName = "booth", "market"
	rules.Def.Worlds = false
	return rules
}

// openSecondTab has Ann pay in one match, and enter another without leaving the first.
func openSecondTab(s *script) {
	enter := func(a *actor, name string) *actor { return a.join(a.Enter(context.Background(), "booth", name)) }
	first, bob := enter(s.guest("Ann"), "north"), enter(s.guest("Bob"), "north")
	first.call("give", fmt.Sprintf(`{"to":%q,"load":{"gold":30}}`, bob.place.Player))
	second := enter(&actor{script: s, Server: first.Server}, "south")
	s.note("wallet", second.call("wallet", "{}"))
	s.note("the first", first.end())
}

// settledWallet returns a wallet after all refunds. It sends a stamp to nobody twice, which takes longer than those.
func settledWallet(s *script, a *actor) string {
	for range 2 {
		a.call("give", `{"to":"nobody","load":{"stamps":1}}`)
		s.await("the refund of a stamp", func() bool { return strings.Contains(a.call("wallet", "{}"), `"stamps":1`) })
	}
	return a.call("wallet", "{}")
}

func mailToNobody(s *script) {
	ann := enterMarket(s.guest("Ann"), "east")
	ann.call("give", `{"to":"nobody","load":{"gold":10}}`)
	s.note("of a command", settledWallet(s, ann))
	ann.call("order", `{"to":"nobody","load":{"gold":80}}`)
	s.await("the parcel leaves", func() bool { return ann.call("orders", "{}") == "0" })
	s.note("beside an income", settledWallet(s, ann))
}

func collectRefusals(s *script) {
	ctx := context.Background()
	ann, thief := enterMarket(s.guest("Ann"), "west"), s.guest("Thief")
	s.note("by a command", ann.call("give", `{"to":"nobody","load":{"gold":101}}`))
	s.note("unknown command", ann.call("dance", "{}"))
	s.note("by the door", thief.try(thief.Enter(ctx, "market", "west")))
	s.note("by the name", thief.try(thief.Enter(ctx, "market", "moon")))
	s.note("game without names", thief.try(thief.Enter(ctx, "puzzle", "west")))
	s.note("unknown match", thief.try(thief.Join(ctx, "maaaaaaaaaaaaaaaa")))
	ann.call("steal", "{}")
	s.note("kick", ann.end())
	s.note("after a kick", ann.try(ann.Enter(ctx, "market", "west")))
	host := openPuzzle(s)
	s.note("full room", thief.try(thief.JoinCode(ctx, host.place.Code)))
}

// puzzle draws pieces from t.Rand. The command daily seeds that once.
type puzzle struct {
	Seeded bool `show:"all"`
}

func puzzleRules() structs.Rules[puzzle] {
	return structs.Rules[puzzle]{
		Def: game.Def{Name: "puzzle", Version: 1, Exact: true, Hz: 10, Seats: 1, Pause: -1},
		Commands: []structs.Handler[puzzle]{
			tellSeconds[puzzle](),
			structs.Command("daily", func(m *puzzle, t *structs.Tick, _ uint32, day uint64) error {
				m.Seeded, *t.Rand = true, *game.NewRand(day)
				return nil
			}),
			structs.Request("draw", func(_ *puzzle, t *structs.Tick, _ uint32, _ struct{}) (int, error) {
				return t.Rand.IntN(1000), nil
			}),
			structs.Command("end", func(_ *puzzle, t *structs.Tick, _ uint32, _ struct{}) error {
				t.End(nil)
				return nil
			}),
		},
	}
}

// drawPieces draws each piece in a tick of its own.
func drawPieces(a *actor) (pieces []string) {
	for range 5 {
		pieces = append(pieces, a.call("draw", "{}"))
	}
	return pieces
}

func drawWithSeed(s *script) {
	a := s.invited(`{"game":"puzzle","seed":42}`)
	s.note("first round", drawPieces(a))
	a.call("end", "{}")
	s.note("second round", drawPieces(a))
}

func drawDailyPuzzle(s *script) {
	ann, bob := openPuzzle(s), openPuzzle(s)
	s.note("same pieces without a seed", slices.Equal(drawPieces(ann), drawPieces(bob)))
	ann.call("daily", "20260101")
	bob.call("daily", "20260101")
	if pieces := drawPieces(ann); slices.Equal(pieces, drawPieces(bob)) {
		s.note("pieces", pieces)
	} else {
		s.note("pieces", "differ between players")
	}
}

func openPuzzle(s *script) *actor {
	a := s.guest("Ann")
	return a.join(a.CreateRoom(context.Background(), client.RoomOptions{Game: "puzzle"}))
}

func askFullServer(s *script) {
	ann, bob := s.guest("Ann"), s.guest("Bob")
	ann.join(ann.Quickplay(context.Background(), "puzzle"))
	answer := make(chan string, 1)
	go func() { answer <- bob.try(bob.Quickplay(context.Background(), "puzzle")) }()
	select {
	case text := <-answer:
		s.note("answer", text)
	case <-time.After(scriptPatience):
		s.note("answer", "none")
	}
}

// sparring is a duel that needs no lock, since it has two seats. It ends when a player leaves.
type sparring struct {
	Came int32 `show:"all"`
}

func sparringRules() structs.Rules[sparring] {
	return structs.Rules[sparring]{
		Def:  game.Def{Name: "sparring", Version: 1, Exact: true, Hz: 10, Seats: 2},
		Join: func(m *sparring, _ *structs.Tick, _ game.Player) { m.Came++ },
		Leave: func(m *sparring, t *structs.Tick, _ uint32) {
			if m.Came >= 2 {
				t.Finish("forfeit")
			}
		},
		Commands: []structs.Handler[sparring]{
			structs.Request("who", func(_ *sparring, t *structs.Tick, _ uint32, _ struct{}) (all []string, _ error) {
				for _, p := range t.Players {
					if p.Bot {
						p.Name = "bot"
					}
					all = append(all, p.Name)
				}
				slices.Sort(all)
				return all, nil
			}),
		},
	}
}

// opponents returns who is in a player's match, once somebody else is or the match is over.
func opponents(s *script, a *actor) (who string) {
	s.eventually(func() bool {
		who = a.call("who", "{}")
		return who != `["`+a.Name+`"]`
	})
	return who
}

func sparWithBot(s *script) {
	s.note("bot plays without people", s.eventually(func() bool {
		var list struct{ Matches []struct{ Players int } }
		s.operate("GET", "/v1/matches?game=sparring", "", &list)
		return len(list.Matches) == 1 && list.Matches[0].Players == 1
	}))
	ann, bob := s.guest("Ann"), s.guest("Bob")
	ann.join(ann.Quickplay(context.Background(), "sparring"))
	s.note("first person", opponents(s, ann))
	if outcome := bob.try(bob.Quickplay(context.Background(), "sparring")); outcome != "admitted" {
		s.note("second person", outcome)
	} else {
		s.note("second person", opponents(s, bob))
	}
	s.note("first person afterwards", ann.call("who", "{}"))
}
