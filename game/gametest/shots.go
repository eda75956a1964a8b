package gametest

import (
	"runtime"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/internal/inspect"
)

// shots finds games that move a player before they test that player's shot.
type shots struct {
	began map[uint32][2]float64 // the players' positions before the running tick
	sites []shotSite
}

// shotSite is a line that calls structs.Saw.
type shotSite struct {
	file         string
	line         int
	calls, moved int
	unaimed      bool // it also runs without any button, as for a touch or a flying projectile
}

func (s *shots) beginTick(sim *Sim, m inspect.Match) {
	if !sim.Def.Remembers() {
		return
	}
	s.began = map[uint32][2]float64{}
	for _, p := range sim.Players {
		if x, y, ok := m.Position(p.Number); ok {
			s.began[p.Number] = [2]float64{x, y}
		}
	}
}

func (s *shots) saw(m inspect.Match, player uint32, pressed bool) {
	began, placed := s.began[player]
	if !placed {
		return
	}
	delete(s.began, player) // a shot is tested against many targets
	file, line := callerOfSaw()
	i := slices.IndexFunc(s.sites, func(x shotSite) bool { return x.file == file && x.line == line })
	if i < 0 {
		i, s.sites = len(s.sites), append(s.sites, shotSite{file: file, line: line})
	}
	site := &s.sites[i]
	site.calls++
	site.unaimed = site.unaimed || !pressed
	if x, y, ok := m.Position(player); ok && began != [2]float64{x, y} {
		site.moved++
	}
}

func callerOfSaw() (file string, line int) {
	var stack [16]uintptr
	frames := runtime.CallersFrames(stack[:runtime.Callers(2, stack[:])])
	for f, more := frames.Next(); more; f, more = frames.Next() {
		if strings.Contains(f.Function, "/game/structs.Saw[") {
			f, _ = frames.Next()
			return f.File, f.Line
		}
	}
	return "", 0
}

func (s *shots) findings() (list []finding.Finding) {
	for _, site := range s.sites {
		if site.unaimed || site.moved < 5 || 2*site.moved < site.calls { // another player may have pushed them
			continue
		}
		list = append(list, finding.Finding{
			Rule: "shot-order", File: site.file, Line: site.line,
			Problem:     "a shot is tested after the shooter has moved in the same tick",
			Consequence: "it starts one step ahead of where the player has aimed from, so precise shots on the run miss",
			Fix:         "in the input handler, test the shot first, and then move the player",
		})
	}
	return list
}
