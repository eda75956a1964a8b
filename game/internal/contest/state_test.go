package contest

import (
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/internal/parttest"
	"github.com/overtime-server/overtime/game/journal"
)

// fields says what becomes of each field of a State. "=": it stays; "~": it changes; "0": it is dropped.
const fields = `
#                               stored holds  format      tick  player   restore
#                               from          down  up    rate  deleted  old   new
admittedClient                   8     other  =     =     =     =        =     0
attendance.Away                  8     ticks  =     =     =     =        =     0  # not in worlds
attendance.Came                  8     other  =     =     =     =        =     0
attendance.Finished              8     other  =     =     =     =        =     0
attendance.ID                    8     player =     =     =     =        =     0  # not in worlds
attendance.Idle                  8     other  =     =     =     =        =     0
attendance.Left                  8     other  =     =     =     =        =     0
attendance.Level                 8     other  =     =     =     =        =     0
attendance.LockedOut             8     other  =     =     =     =        =     0
attendance.Missed                8     ticks  =     =     =     =        =     0  # not in worlds
attendance.Offender              8     other  =     =     =     =        =     0
attendance.Part                  8     other  =     =     =     =        =     0
attendance.Party                 8     other  =     =     =     =        =     0
attendance.Team                  8     other  =     =     =     =        =     0
attendance.Unchecked             8     other  =     =     =     =        =     0
calledOff                        7     other  =     =     =     =        =     0
carried.Player                   8     other  0     =     =     =        =     0
carried.Points                   8     other  0     =     =     =        =     0
carried.Team                     8     other  0     =     =     =        =     0
index                            -     other  =     =     =     =        =     =  # a cache
leavers.Absent                   5     other  =     =     =     0        =     0
leavers.Bot                      5     other  =     =     =     0        =     0
leavers.Carried                  8     other  0     =     =     0        =     0
leavers.Final.Next               5     other  =     =     =     0        =     0
leavers.Final.Number             5     other  =     =     =     0        =     0
leavers.Final.Tick               5     ticks  =     =     =     0        =     0  # only the order counts
leavers.Gone                     5     ticks  =     =     =     0        =     0  # only the order counts
leavers.ID                       5     player =     =     =     0        =     0
leavers.Left                     5     other  =     =     =     0        =     0
leavers.Name                     5     player =     =     =     0        =     0
leavers.Points                   5     other  =     =     =     0        =     0
leavers.Team                     5     other  =     =     =     0        =     0
leavers.Unscored                 5     other  =     =     =     0        =     0
lineup.entries.Bot               7     other  =     =     =     =        =     0
lineup.entries.Came              7     ticks  =     =     =     =        =     0  # not in worlds
lineup.entries.Early             7     other  =     =     =     =        =     0
lineup.entries.Finished          7     other  =     =     =     =        =     0
lineup.entries.ID                7     player =     =     =     =        =     0  # not in worlds
lineup.entries.Name              7     player =     =     =     =        =     0  # not in worlds
lineup.entries.Number            7     other  =     =     =     =        =     0
lineup.entries.Party             7     other  =     =     =     =        =     0
lineup.entries.Replacement       7     other  =     =     =     =        =     0
lineup.entries.Role              7     other  =     =     =     =        =     0
lineup.entries.Since             7     ticks  =     =     =     =        =     0  # not in worlds
lineup.entries.Status            7     other  =     =     =     =        =     0
lineup.entries.Team              7     other  =     =     =     =        =     0
lineup.shared                    -     other  =     =     =     =        =     0  # for copy-on-write
options.JSON                    13     player 0     =     =     0        0     0
options.Player                  13     player 0     =     =     0        0     0
options.Spectator               13     other  0     =     =     0        0     0
options.Until                   13     ticks  0     =     ~     0        0     0
original                         -     other  =     =     =     =        =     =  # the match saves it; see original.go
played                           8     ticks  =     =     =     =        =     0  # not in worlds
refusals.ID                     10     player 0     =     =     =        =     0  # not in worlds
refusals.Tick                   10     ticks  0     =     =     =        =     0  # not in worlds
reservations.Player             10     player 0     =     =     0        0     0
reservations.Role               10     other  0     =     =     0        0     0
reservations.Team               10     other  0     =     =     0        0     0
reservations.Ticket             10     other  0     =     =     0        0     0
reservations.Until              10     ticks  0     =     ~     0        0     0
rounds.Abandoned                 7     other  =     =     =     =        =     0
rounds.Attendance                8     player =     =     =     =        =     0  # not in worlds
rounds.CalledOff                 7     other  =     =     =     =        =     0
rounds.Lines                     7     player =     =     =     =        =     0  # not in worlds
rounds.Result                    7     other  =     =     =     =        =     0
rounds.Round                     7     other  =     =     =     =        =     0
rounds.Scored                    7     other  =     =     =     =        =     0
rounds.Tick                      7     ticks  =     =     =     =        =     0  # not in worlds
scores                           -     other  =     =     =     =        =     =  # memory
terms                            7     other  =     =     =     =        =     0
termsJSON                        7     other  =     =     =     =        =     0
`

// fullState has a value in every stored field.
func fullState() *State {
	line := Standing{ID: "a", Name: "Ann", Team: 1, Points: -5, Bot: true, Left: true, Unscored: true, Absent: true,
		Gone: 40, Final: Final{Tick: 41, Number: 1, Next: 3}, Carried: 2}
	attendance := Attendance{ID: "a", Team: 1, Party: 2, Part: PartLate, Came: true, Finished: true, Idle: true,
		Missed: 3, Away: 40, Level: true, Left: true, Offender: true, Unchecked: true, LockedOut: true}
	return &State{
		lineup: hosting.NewLineup(game.Lineup{{ID: "a", Name: "Ann", Number: 1, Team: 1, Party: 2, Role: "tank",
			Bot: true, Replacement: true, Status: game.StatusGone, Since: 40, Came: 2, Finished: true, Early: true}}),
		terms: Terms{Teams: []int{1}, Roles: map[string]int{"tank": 1}, Choices: map[string]string{"map": "dune"},
			Unrated: true, RateOnce: true},
		termsJSON: `{"teams":[1],"roles":{"tank":1},"choices":{"map":"dune"},"unrated":true,"rate_once":true}`,
		rounds: []Standings{{Round: 1, Tick: 30, Scored: true, Result: []byte("1"), Lines: []Standing{line},
			Abandoned: true, CalledOff: true, Attendance: []Attendance{attendance}}},
		calledOff: true, attendance: []Attendance{attendance}, played: 50, admittedClient: 2,
		leavers: []Standing{line}, carried: carried{{Player: 1, Team: 1, Points: 2}},
		reservations: []Reservation{{Player: "a", Until: 130, Team: 1, Role: "tank", Ticket: "t"}},
		options:      []options{{Player: "a", Spectator: true, Until: 130, JSON: `{"skin":2}`}},
		refusals:     []Refusal{{ID: "a", Tick: 20}},
	}
}

func TestEveryFieldHasItsPlace(t *testing.T) {
	head := &journal.Header{Format: journal.Latest()}
	parttest.Part[State, Slot]{
		Full: fullState, Table: fields,
		Slots: Slots, Append: (*State).Append, Load: (*State).Load, Encoding: "Append and Load in state.go",
		Released: map[journal.Format]string{
			5: "684bb8eff65e2c84", 6: "684bb8eff65e2c84", 7: "684bb8eff65e2c84", 8: "684bb8eff65e2c84",
			9: "684bb8eff65e2c84",
		},
		Operations: []parttest.Operation[State]{{
			Where:    "AdoptFormat in state.go",
			Question: "An import can lower the format. Drop the field unless Append leaves it out of that format.",
			Apply:    func(s *State) { s.AdoptFormat(journal.Format7) },
		}, {
			Where:    "AdoptFormat in state.go, for the newest format",
			Question: "Does a match whose format is raised need a value that its old format lacks?",
			Apply:    func(s *State) { s.AdoptFormat(journal.Latest()) },
		}, {
			Where:    "ConvertTicks in state.go",
			Question: "Does a world have the field, and does it count ticks?",
			Concerns: "ticks",
			Apply:    func(s *State) { s.ConvertTicks(100, 30, 60) },
		}, {
			Where:    "Forget in state.go",
			Question: `Does a world have the field, and does it hold data of the deleted player "a"?`,
			Concerns: "player",
			Apply:    func(s *State) { s.Forget("a") },
		}, {
			Where:    "Restore in state.go, for the earlier state",
			Question: "Does the field go back with a restored world?",
			Apply:    func(s *State) { s.Restore(&State{}, head, 100) },
		}, {
			Where:    "Restore in state.go, for the present state",
			Question: "Does a restored world keep the field's present value?",
			Apply: func(s *State) {
				present := *s
				*s = State{}
				s.Restore(&present, head, 100)
			},
		}},
	}.Check(t)
}
