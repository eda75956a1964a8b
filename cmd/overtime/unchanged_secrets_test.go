package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
)

// Games for TestUnchangedGames: secret teams, replays, reports and lines for worlds.

func init() {
	scriptedServers["secrets"] = scriptedServer{
		games: []game.Def{maskedGame(), boothGame(), boutRules("bout", 300).Game()},
		flags: []string{"--queues", "queues.json", "--players", "players.json"},
		files: map[string]string{
			"players.json": `{"queues": {"series": {}, "choosy": {}}}`,
			"queues.json": `{"queues": {
				"series": {"game": "bout", "size": 2, "backfill": false, "rounds": 3, "rating": "match"},
				"choosy": {"game": "bout", "size": 1, "backfill": false, "choices": {"map": ["caf\u00e9"]}}}}`,
		},
		scripts: map[string]func(*script){
			"secret teams": guessTeams, "open rounds": watchFirstRound, "reports": reportDeletedPlayer,
			"finished in a pause": finishInPause, "world line": waitForWorld, "loser quits": quitLastRound,
			"choices": chooseDecomposed,
		},
	}
	scriptedServers["secrets-full"] = scriptedServer{
		games: []game.Def{maskedGame()}, flags: []string{"--max-matches", "1", "--max-players", "1"},
		scripts: map[string]func(*script){"join": waitToJoin},
	}
}

// maskedGame is a bout of four, in which the teams of odd and even numbers are secret. Each round's replay opens.
func maskedGame() game.Def {
	r := boutRules("masked", 300)
	r.Def.Seats, r.Def.Pause = 4, 3600
	r.Def.SecretTeams, r.Def.SightView = true, true
	r.Def.Replays, r.Def.OpenRounds = true, true
	join := r.Join
	r.Join = func(m *bout, t *structs.Tick, p game.Player) {
		join(m, t, p)
		t.SetTeam(p.Number, 2-p.Number%2)
	}
	r.Leave = nil
	finish := structs.Command("finish", func(_ *bout, t *structs.Tick, _ uint32, _ struct{}) error {
		t.Finish("unused")
		return nil
	})
	r.Commands = append(r.Commands, finish.DuringPause())
	return r.Game()
}

// gatherMasked returns the players of a new room, in the order of their numbers.
func gatherMasked(s *script) (ann, bob, cy *actor) {
	ctx := context.Background()
	ann, bob = s.guest("Ann"), s.guest("Bob")
	cy = s.guest("Cy")
	ann.join(ann.CreateRoom(ctx, client.RoomOptions{Game: "masked"}))
	for _, a := range []*actor{bob, cy} {
		a.join(a.persist(func() (client.Place, error) { return a.JoinCode(ctx, ann.place.Code) }))
	}
	return ann, bob, cy
}

func guessTeams(s *script) {
	ann, bob, cy := gatherMasked(s)
	for _, a := range []*actor{ann, bob, cy} {
		a.linger(2)
		var teams []string
		for _, p := range a.session.Roster() {
			teams = append(teams, fmt.Sprint(p.Name, " ", p.Team))
		}
		slices.Sort(teams)
		s.note("roster of "+a.Name, strings.Join(teams, ", "))
	}
}

func watchFirstRound(s *script) {
	ctx := context.Background()
	ann, _, _ := gatherMasked(s)
	ann.linger(1)
	var link client.ReplayLink
	var index struct {
		Match      string `json:"match_id"`
		Viewpoints []struct{ ID string }
	}
	read := func(viewpoints int) {
		s.await("the viewpoints of a replay", func() bool {
			var err error
			if link, err = ann.ReplayLink(ctx, ann.place.Match); err == nil {
				err = ann.Fetch(ctx, "v1/replays/"+link.Token, nil, &index)
			}
			return err == nil && len(index.Viewpoints) >= viewpoints
		})
	}
	read(1)
	s.note("viewpoints in the round", index.Viewpoints)
	s.note("index shows the match", index.Match == ann.place.Match)
	ann.call("end", "{}")
	read(2)
	s.note("viewpoints after it", index.Viewpoints)
}

func reportDeletedPlayer(s *script) {
	ctx := context.Background()
	ann, _, cy := gatherMasked(s)
	ann.linger(2)
	s.must(cy.DeleteProfile(ctx))
	s.note("end for the deleted player", cy.end())
	report := client.Report{Match: ann.place.Match, Player: 3, Reason: "aim"}
	s.note("error for a report of them", describeRefusal(ann.Report(ctx, report)))
	var page struct {
		Reports []struct {
			ID string `json:"report_id"`
		}
	}
	count := func(status string) int {
		page.Reports = nil
		s.operate("GET", "/v1/reports?match="+ann.place.Match+"&status="+status, "", &page)
		return len(page.Reports)
	}
	s.await("an open report", func() bool { return count("open") == 1 })
	s.operate("POST", "/v1/reports/"+page.Reports[0].ID+"/close", "", new(any))
	s.note("open and closed", []int{count("open"), count("closed")})
}

func finishInPause(s *script) {
	ann, _, _ := gatherMasked(s)
	ann.call("score", "7")
	ann.call("end", "{}")
	ann.call("finish", "{}")
	s.note("end", ann.end())
	var results []client.OwnResult
	s.await("the result", func() bool {
		results, _ = ann.Results(context.Background())
		return len(results) > 0
	})
	s.note("own result", results[0].Outcome+" "+string(results[0].Result))
}

// boothGame is a world with one seat, and a line for it.
func boothGame() game.Def {
	r := puzzleRules()
	r.Def.Name = "booth"
	r.Def.Worlds, r.Def.WorldLine = true, true
	r.Def.Named = func(string) ([]byte, error) { return nil, nil }
	return r.Game()
}

// noteTurn has a player ask for a place with a status callback, and another one leave once they are first in line.
func noteTurn(s *script, seated, next *actor, ask func(context.Context) (client.Place, error)) {
	var position atomic.Int64
	show := func(q client.QueueStatus) { position.Store(int64(q.Position)) }
	ctx := client.WithQueueStatus(context.Background(), show)
	answer := make(chan string, 1)
	go func() { answer <- next.try(ask(ctx)) }()
	s.note("first in line", s.eventually(func() bool { return position.Load() == 1 }))
	seated.leave()
	s.await("an answer", func() bool { return len(answer) > 0 })
	s.note("answer", <-answer)
}

func waitForWorld(s *script) {
	ann, bob := s.guest("Ann"), s.guest("Bob")
	ann.join(ann.Enter(context.Background(), "booth", "fair"))
	noteTurn(s, ann, bob, func(ctx context.Context) (client.Place, error) { return bob.Enter(ctx, "booth", "fair") })
}

func waitToJoin(s *script) {
	ann, bob := s.guest("Ann"), s.guest("Bob")
	ann.join(ann.Quickplay(client.WithQueueStatus(context.Background(), func(client.QueueStatus) {}), "masked"))
	ann.linger(2)
	s.note("without a status callback", bob.try(bob.Join(context.Background(), ann.place.Match)))
	noteTurn(s, ann, bob, func(ctx context.Context) (client.Place, error) { return bob.Join(ctx, ann.place.Match) })
}

// quitLastRound has Bob lose two rounds of three, and leave the last one while he leads it.
func quitLastRound(s *script) {
	ann, bob := pairUp(s, "series")
	bob.join(bob.place, nil)
	for range 2 {
		ann.call("score", "1")
		ann.call("end", "{}")
	}
	bob.call("score", "9")
	bob.leave()
	noteVerdict(s, 3, ann, bob)
}

func chooseDecomposed(s *script) {
	ann := s.guest("Ann")
	wishes := client.QueueOptions{Choices: map[string][]string{"map": {"cafe\u0301"}}}
	s.note("in another normal form", ann.try(ann.Queue(context.Background(), "choosy", wishes)))
}
