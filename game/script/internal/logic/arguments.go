package logic

import (
	"errors"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/script/internal/copying"
	"github.com/overtime-server/overtime/game/structs"
)

// This file writes the values of package game that handlers get. js/runtime/arguments.ts reads them.

func writeTick(w *copying.Writer, t *structs.Tick, clock bool) {
	w.Uint32(t.N)
	w.Uint32(uint32(t.Hz))
	w.Bool(t.Intermission)
	w.Bool(t.Predicting)
	w.Bool(t.Revived)
	if clock {
		w.Float64(float64(t.Now()))
	} else {
		w.Float64(0)
	}
	w.Uint32(hosting.Of(t.Host).NextID())
	w.Sized(func() { // most ticks never look at these
		w.Uint32(uint32(len(t.Players)))
		for i := range t.Players {
			writePlayer(w, &t.Players[i])
		}
		for _, e := range t.Events {
			if e.Kind != game.EventCommand {
				w.Uint8(uint8(e.Kind))
				w.Uint32(e.Player)
				w.String(string(e.Data))
			}
		}
	})
}

func writePlayer(w *copying.Writer, p *game.Player) {
	w.Uint32(p.Number)
	w.Uint32(p.Team)
	w.Bool(p.Online)
	w.Bool(p.Bot)
	w.Bool(p.Spectator)
	w.String(p.Name)
	w.String(p.ID)
	w.String(p.Claims)
}

// writeSubject writes a dynamic.Call.Subject, which may be nil.
func writeSubject(w *copying.Writer, subject any) {
	switch s := subject.(type) {
	case game.Player:
		writePlayer(w, &s)
	case game.Visitor:
		writePlayer(w, &s.Player)
		w.Uint32(uint32(s.Free))
		w.Float64(float64(s.Now))
		w.String(s.Transfer)
		writeOrigin(w, s.From)
	case game.Setup:
		for _, n := range [...]uint32{uint32(s.Hz), uint32(s.Seats), s.Round, s.Saved} {
			w.Uint32(n)
		}
		w.String(s.Name)
	case string:
		w.String(s)
	case game.Arrival:
		writeOrigin(w, s.From)
		writeNumbers(w, s.Players)
	case game.TransferResult:
		w.String(s.To.Game)
		w.String(s.To.Name)
		w.Bool(s.To.Existing)
		writeNumbers(w, s.Players)
		writeOutcome(w, s.Err, s.Reason())
		w.Bool(s.Full())
	case game.Migration:
		for _, n := range [...]uint32{s.From, s.To, uint32(s.Hz)} {
			w.Uint32(n)
		}
	}
}

func writeOrigin(w *copying.Writer, o game.Origin) {
	for _, s := range [...]string{o.Match, o.Game, o.Name} {
		w.String(s)
	}
}

func writeNumbers(w *copying.Writer, numbers []uint32) {
	w.Uint32(uint32(len(numbers)))
	for _, n := range numbers {
		w.Uint32(n)
	}
}

// The outcomes of a call to a service, a transfer or a grant.
const (
	callAnswered uint8 = iota
	callFailed
	callRefused
	callUnknown
)

// writeOutcome writes the text only for an error.
func writeOutcome(w *copying.Writer, err error, text string) {
	switch {
	case err == nil:
		w.Uint8(callAnswered)
		return
	case errors.Is(err, game.ErrCallRefused):
		w.Uint8(callRefused)
	case errors.Is(err, game.ErrCallUnknown):
		w.Uint8(callUnknown)
	default:
		w.Uint8(callFailed)
	}
	w.String(text)
}

func writeLineup(w *copying.Writer, lineup game.Lineup) {
	w.Uint32(uint32(len(lineup)))
	for _, e := range lineup {
		for _, s := range [...]string{e.ID, e.Name, e.Role, e.Status.String()} {
			w.String(s)
		}
		for _, n := range [...]uint32{e.Number, e.Team, e.Party, e.Since, e.Came} {
			w.Uint32(n)
		}
		for _, b := range [...]bool{e.Bot, e.Replacement, e.Finished, e.Early} {
			w.Bool(b)
		}
	}
}

func readScores(r *copying.Reader) *[]game.Score {
	var scores []game.Score
	for range r.Uint32() {
		scores = append(scores, game.Score{Player: r.Uint32(), Team: r.Uint32(), Points: int32(r.Uint32())})
	}
	return &scores
}
