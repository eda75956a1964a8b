package loop

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game/internal/contest"
)

// This file has what a node asks about the conduct of a match's players. Package contest has the rules.

type (
	// Attendance says how a person of a lineup has attended a contest.
	Attendance = contest.Attendance
	// Part says how a player takes part in a contest.
	Part = contest.Part
	// Contest is what the conduct of players is judged by.
	Contest = contest.Contest
	// Conduct is what follows from a Contest.
	Conduct = contest.Conduct
	// PlayerConduct is the conduct of one player.
	PlayerConduct = contest.PlayerConduct
)

// The parts.
const (
	PartFull = contest.PartFull // they are meant to play all of it
	PartLate = contest.PartLate // they came to it as a replacement, or after declining it
	PartNone = contest.PartNone // they have declined it by going at its start
)

// CasualSeatHold is the longest seat hold with which a disconnected player is missed. With a longer one, being away is
// part of the game.
const CasualSeatHold = contest.CasualHoldSeconds * time.Second

// MissedAmong is the largest number of players among whom a missing one matters.
const MissedAmong = contest.MissedAmong

// Contest returns the contest that a round belongs to, as of the end of that round. For Standings without Attendance,
// it has the latest that the match knows.
func (i *Info) Contest(s Standings) Contest {
	c := Contest{Attendance: s.Attendance, Hz: i.Hz, Over: true, CalledOff: s.CalledOff,
		Abandoned: i.Concluded && i.Phase == Running, Refusals: i.refusals}
	optional := s.Round > 1 && i.Rounds == 0
	if c.Attendance == nil {
		c.Attendance = i.attendance
	}
	if c.Attendance == nil {
		var began uint32
		if optional {
			began = i.EndOf(s.Round - 1)
		}
		c.Attendance = contest.InferAttendance(i.Lineup, i.Hz, began, s.Tick)
	}
	c.Seats = contest.SeatsToFill(i.Terms, optional)
	return c
}

// EndOf returns the tick in which a round has ended, or 0 if Results does not have it.
func (i *Info) EndOf(round uint32) uint32 {
	if k := slices.IndexFunc(i.Results, func(x RoundResult) bool { return x.Round == round }); k >= 0 {
		return i.Results[k].Tick
	}
	return 0
}

// Conduct judges the current contest. Blame for an earlier one stays.
func (i *Info) Conduct() Conduct {
	current := i.Contest(Standings{Round: i.Round, Tick: math.MaxUint32, CalledOff: i.CalledOff})
	current.Over = i.Concluded
	c := current.Judge()
	for k := range c.Players {
		c.Players[k].Blamed = c.Players[k].Blamed || c.Players[k].Offender
	}
	return c
}

// NoShows returns the ids of the original players for whom the others have waited in vain: they have not come, or too
// late. spoiled says that they are enough to spoil the match.
func (i *Info) NoShows() (ids []string, spoiled bool) { return contest.NoShows(i.Conduct()) }

// Leaver reports whether a player of the lineup is to blame for leaving, or for not coming; see Contest.Judge.
func (i *Info) Leaver(id string) bool {
	return slices.ContainsFunc(i.Conduct().Players, func(p PlayerConduct) bool { return p.ID == id && p.Blamed })
}

// Binds reports whether a seated player would become a Leaver by giving up their seat now. Only those who have left
// excuse them, because others who are missing may still come.
func (i *Info) Binds(id string) bool {
	c := i.Contest(Standings{Round: i.Round, Tick: math.MaxUint32, CalledOff: i.CalledOff})
	k := slices.IndexFunc(c.Attendance, func(a Attendance) bool { return a.ID == id })
	if k < 0 || i.Outcome != 0 || i.closing || i.Phase == Ended && i.Round >= i.Rounds {
		return false
	}
	c.Attendance, c.Over = slices.Clone(c.Attendance), false
	own := c.Attendance[k]
	if own.Left || own.Finished || own.Away == 0 && own.Part == PartFull && i.mayDecline {
		return false
	}
	for n := range c.Attendance {
		if a := &c.Attendance[n]; !a.Left {
			a.Away = 0
		}
	}
	c.Attendance[k].Left, c.Attendance[k].Away = true, cmp.Or(own.Away, i.Tick+1)
	return c.Judge().Players[k].Blamed
}

// Stranded reports whether a player came to a match that others have spoiled or the game has called off, through no
// fault of their own.
func (i *Info) Stranded(id string) bool {
	c := i.Conduct()
	return slices.ContainsFunc(c.Players, func(p PlayerConduct) bool { return p.ID == id && i.Strands(c, p) })
}

// Strands is Stranded for a player of the match's Conduct.
func (i *Info) Strands(c Conduct, p PlayerConduct) bool {
	return p.Came && !p.Blamed && (i.CalledOff || c.Spoiled && (i.Round <= 1 || i.Rounds > 0))
}
