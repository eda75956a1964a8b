package sim

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// ball is the game of testdata/40fc204c and the later samples, so it must not change. The teams of odd and even
// numbers are secret.
type ball[T any] struct {
	Steps int32 `show:"all"`
	Prize T     `show:"all"`
}

// ballSilver is the prize of version 2. That of version 1 has the field Gold, with the same saved name.
type ballSilver struct {
	Silver int32 `show:"all" save:"Coins"`
}

func ballGames[T any](version uint32) []game.Def {
	return []game.Def{structs.Rules[ball[T]]{
		Def: game.Def{
			Name: "ball", Version: version, Loads: []uint32{1}[:version-1], Hz: 10, Seats: 4, Exact: true, Pause: 1,
			SeatHold: 3600, Replays: true, OpenRounds: true, SecretTeams: true, SightView: true,
		},
		Join: func(_ *ball[T], t *structs.Tick, p game.Player) { t.SetTeam(p.Number, 2-p.Number%2) },
		Commands: []structs.Handler[ball[T]]{
			structs.Command("step", func(m *ball[T], _ *structs.Tick, _ uint32, n int32) error {
				m.Steps += n
				return nil
			}),
			structs.Command("end", func(m *ball[T], t *structs.Tick, _ uint32, _ struct{}) error {
				t.End(m.Steps)
				return nil
			}),
		},
		Result: int32(0),
	}.Game()}
}
