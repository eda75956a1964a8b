package segment

import (
	"bytes"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
	"github.com/overtime-server/overtime/schema"
)

const (
	villagers   = 5
	villageTime = 20 * time.Second
)

// village is a random game with secret teams. What concerns player 1, team 1 or everybody follows from one seed, and
// all else from another.
type village struct {
	public, secret *game.Rand
	values         map[game.Channel]int32
	teams          map[uint32][villagers + 1]uint32 // by tick
}

func (v *village) Step(t *game.Tick) {
	inTeam1 := func(player uint32) bool { return t.Player(player).Team == 1 }
	act := func(r *game.Rand, to game.Channel) {
		if r.Chance(1, 2) {
			v.values[to] = int32(r.IntN(4))
		} else {
			t.Send(to, fmt.Append(nil, r.IntN(100)))
		}
	}
	switch r, player := v.public, uint32(v.public.Range(1, villagers)); r.IntN(12) {
	case 0, 1:
		act(r, [...]game.Channel{game.All, game.Team(1), game.Own(1)}[r.IntN(3)])
	case 2:
		t.SetTeam(player, uint32(r.IntN(2)))
	}
	switch r, player := v.secret, uint32(v.secret.Range(2, villagers)); r.IntN(6) {
	case 0, 1:
		act(r, [...]game.Channel{game.Own(player), game.Team(2), game.Team(3)}[r.IntN(3)])
	case 2:
		if !inTeam1(player) {
			t.SetTeam(player, [...]uint32{0, 2, 3}[r.IntN(3)])
		}
	}
	var teams [villagers + 1]uint32
	for _, p := range t.Players {
		teams[p.Number] = p.Team
	}
	v.teams[t.N] = teams
}

func (v *village) Rows(r *game.Rows) {
	for to, value := range v.values {
		if value != 0 {
			r.Add(to, 1, 0, r.PrivateText(fmt.Sprint("role ", value)))
		}
	}
}

func (*village) Save(b []byte) []byte { return b }
func (*village) Load([]byte) error    { return nil }

// recording is the sink and the tap of a match.
type recording struct {
	writer   *Writer
	segments [][]byte
}

func (*recording) Joined(loop.Link, loop.Seat)            {}
func (*recording) Refused(loop.Link, loop.Refusal)        {}
func (*recording) Gone(loop.Link, loop.Departure, string) {}
func (*recording) Frame(*loop.Frame)                      {}
func (*recording) Over(loop.Outcome, string)              {}
func (*recording) Close(uint32)                           {}

func (r *recording) Tick(s *loop.Scene) {
	b := r.writer.Record(s, 0)
	if record(b).has(flagFirst) {
		r.segments = append(r.segments, nil)
	}
	r.segments[len(r.segments)-1] = append(r.segments[len(r.segments)-1], b...)
}

// recordVillage returns the segments of a match in which the players come one after the other, and one drops.
func recordVillage(t *testing.T, seed, secret uint64, secretTeams bool) (*village, [][]byte) {
	r, v := new(recording), &village{
		game.NewRand(seed), game.NewRand(secret<<32 | seed), map[game.Channel]int32{},
		map[uint32][villagers + 1]uint32{},
	}
	synctest.Test(t, func(t *testing.T) {
		m, err := loop.Start(loop.Config{
			ID: "m", Seed: 1, Format: journal.Latest(), Log: slog.New(slog.DiscardHandler),
			Game: game.Def{
				Name: "village", Version: 1, Hz: 10, Every: 1 + int(seed%2), SecretTeams: secretTeams,
				TeamViews: true, Overview: true,
				Kinds: []game.Kind{{Name: "role", Fields: []game.Field{{Name: "name", Bits: 32, Text: true}}}},
				New:   func(game.Setup) (game.Match, error) { return v, nil },
			},
			Tap: func(m *loop.Match) loop.Tap {
				e, _ := netcode.NewSceneEncoder(m) // Start has checked the kinds
				r.writer = NewWriter(e, nil, 0)
				return r
			},
		}, r)
		if err != nil {
			t.Fatal(err)
		}
		for i := range villagers {
			time.Sleep(villageTime/10 - 301*time.Millisecond)
			id := fmt.Sprint("p", i+1)
			if err := m.Attach(id, loop.Attach{Who: journal.Join{ID: id, Name: id}}); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(villageTime / 4)
		m.Detach("p3")
		time.Sleep(villageTime / 4)
		m.Stop(loop.OverFinished)
		<-m.Done()
	})
	return v, r.segments
}

func extract(t *testing.T, segment []byte, at game.Viewpoint) *Track {
	track, err := Extract(segment, at, 1<<31)
	if err != nil {
		t.Fatal(err)
	}
	return track
}

// Two matches that differ only in what a viewpoint does not show give its viewer the same bytes.
func TestATrackTellsNoSecret(t *testing.T) {
	for seed := range uint64(20) {
		secretTeams := seed > 0 // the comparison must notice public teams
		_, a := recordVillage(t, seed, 1, secretTeams)
		_, b := recordVillage(t, seed, 2, secretTeams)
		for at, blind := range map[game.Viewpoint]bool{
			{}: true, {Overview: true}: true, {Player: 1}: true, {Team: 1}: true, {Player: 2}: false, {Team: 2}: false,
		} {
			same := slices.EqualFunc(a, b, func(a, b []byte) bool {
				return bytes.Equal(extract(t, a, at).Encode(), extract(t, b, at).Encode())
			})
			if same != (blind && secretTeams) {
				t.Errorf("seed %d, %+v: the same in both matches: %t", seed, at, same)
			}
		}
	}
}

// At every tick, and from the start of every segment, a viewpoint's roster has the players of its team and no other's.
func TestATrackKnowsItsOwnTeam(t *testing.T) {
	for seed := range uint64(10) {
		v, segments := recordVillage(t, seed, 1, true)
		for _, at := range []game.Viewpoint{{}, {Overview: true}, {Player: 1}, {Player: 4}, {Team: 2}} {
			for _, segment := range segments {
				var list []schema.RosterEntry
				for _, tick := range extract(t, segment, at).Ticks {
					if m, err := schema.VerifyServer(tick.Roster); err == nil {
						list = schema.AppendRoster(nil, &m)
					}
					var got, want [villagers + 1]uint32
					for _, e := range list {
						got[e.Number] = e.Team
					}
					teams, played := v.teams[tick.Tick]
					for player, team := range teams {
						if team == at.Team+teams[at.Player] {
							want[player] = team
						}
					}
					if played && got != want {
						t.Fatalf("seed %d, %+v, tick %d: the teams are %v, want %v", seed, at, tick.Tick, got, want)
					}
				}
			}
		}
	}
}
