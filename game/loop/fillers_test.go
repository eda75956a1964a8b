package loop

import "testing"

func TestSpareFiller(t *testing.T) {
	bot := func(team uint32) Participant { return Participant{ID: FillerID(1), Team: team} }
	person := func(team uint32) Participant { return Participant{ID: "ada", Team: team} }
	coach := Participant{ID: "coach", Team: 2, Spectator: true}
	for name, c := range map[string]struct {
		roster []Participant
		team   uint32
		want   int
	}{
		"no other bot gives way":  {[]Participant{{ID: StandInID(1)}, {ID: "own", Bot: true}}, 0, -1},
		"the latest":              {[]Participant{bot(0), bot(0), person(0)}, 0, 1},
		"the largest team":        {[]Participant{person(1), bot(1), bot(2), coach, coach}, 0, 1},
		"the fewest people":       {[]Participant{bot(2), bot(2), person(1), bot(1)}, 0, 1},
		"the newcomer's team":     {[]Participant{bot(1), bot(2), bot(2)}, 1, 0},
		"that team has no filler": {[]Participant{person(1), person(1), bot(2)}, 1, 2},
	} {
		if got := SpareFiller(c.roster, c.team); got != c.want {
			t.Errorf("%s: seat %d, want %d", name, got, c.want)
		}
	}
}
