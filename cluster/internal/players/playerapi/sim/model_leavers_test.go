package sim

import (
	"slices"
	"time"
)

// This file is the model's part of docs/players/ratings.md: who must stay in a match from a queue, and so cannot enter
// another. The queues have no teams and no number of rounds, and seats are held for so long that a disconnection is no
// leaving.

const (
	modelOpening = 15 * time.Second // of a further round, in which players may decline it
	modelLag     = 2 * time.Second  // by which the model's time of an event may differ from the match's
)

type modelPart int

const (
	modelPlays    modelPart = iota
	modelDeclined           // by being away when the round began, or by going in its opening
	modelLate               // has come back after that
)

// modelAttendance is how a player has attended a round.
type modelAttendance struct {
	part modelPart
	away time.Time // since when; zero while they are connected
	left bool      // coming back does not undo it
}

// modelRound is the current round of a match from a queue.
type modelRound struct {
	attendance map[*modelPlayer]*modelAttendance
	began      time.Time // zero for the first round
	unsure     bool      // somebody has come or gone when the model cannot tell whether the opening was over
}

// anybodyLeads judges by the game's score table, which has only those who have scored.
func (x *modelMatch) anybodyLeads() bool {
	var points []int
	for _, s := range x.seats {
		if s.points > 0 {
			points = append(points, s.points)
		}
	}
	return len(points) == 1 || len(slices.Compact(points)) > 1
}

// opening reports whether players may still decline the round.
func (x *modelMatch) opening() bool {
	age := time.Since(x.began)
	x.unsure = x.unsure || (age-modelOpening).Abs() < modelLag && !x.anybodyLeads()
	return age < modelOpening && !x.anybodyLeads()
}

// interrupt is a restart, which stops the match's clock and disconnects its players for a while.
func (x *modelMatch) interrupt() {
	x.unsure = x.unsure || time.Since(x.began) < modelOpening+modelLag
}

func (x *modelMatch) noteConnect(p *modelPlayer) {
	a := x.attendance[p]
	if a == nil || a.left {
		return
	}
	a.away = time.Time{}
	if a.part == modelDeclined && x.opening() {
		a.part = modelPlays
	} else if a.part == modelDeclined {
		a.part = modelLate
	}
}

func (x *modelMatch) noteDisconnect(p *modelPlayer) {
	if a := x.attendance[p]; a != nil && a.away.IsZero() {
		a.away = time.Now()
		if a.part == modelPlays && x.opening() {
			a.part = modelDeclined
		}
	}
}

func (x *modelMatch) noteLeave(p *modelPlayer) {
	if a := x.attendance[p]; a != nil && a.part != modelDeclined {
		a.left = true
	}
}

// attendNextRound is for a round that has begun at some time.
func (x *modelMatch) attendNextRound(began time.Time) {
	x.began, x.unsure = began, false
	for p, a := range x.attendance {
		*a = modelAttendance{}
		if !slices.ContainsFunc(x.seats, func(s *modelSeat) bool { return s.player == p && s.device != nil }) {
			a.part, a.away = modelDeclined, began
		}
	}
}

// opposed reports whether a player had an opponent who had not left when their own absence began, or has one now.
func (x *modelMatch) opposed(own *modelAttendance) bool {
	for _, a := range x.attendance {
		if a != own && a.part == modelPlays && (!a.left || !own.away.IsZero() && a.away.After(own.away)) {
			return true
		}
	}
	return false
}

// binds reports whether giving up a seat now would make its player a leaver.
func (s *modelSeat) binds() bool {
	x := s.match
	a := x.attendance[s.player]
	if a == nil || a.left || a.part == modelDeclined || a.part == modelPlays && a.away.IsZero() && x.opening() {
		return false
	}
	return x.opposed(a)
}

// declined reports whether a player is known to have had no part in the round.
func (x *modelMatch) declined(p *modelPlayer) bool {
	for q, a := range x.attendance {
		if q.person() == p.person() && a.part != modelDeclined {
			return false
		}
	}
	return !x.unsure
}

// deserted reports whether a player has left a round that they had agreed to play against somebody.
func (x *modelMatch) deserted(p *modelPlayer) bool {
	if x.began.IsZero() {
		return x.quit(p)
	}
	for q, a := range x.attendance {
		if q.person() == p.person() && a.left && a.part == modelPlays && x.opposed(a) {
			return !x.unsure
		}
	}
	return false
}
