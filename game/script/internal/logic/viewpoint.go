package logic

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/script/internal/copying"
)

// viewpoint is the result of the handler of that name for a viewer.
type viewpoint struct {
	viewer dynamic.Viewer
	result game.Viewpoint
}

// viewpoint returns whose view somebody is sent. The server asks for each player after each tick, so the first call
// for a state asks the engine about all of them.
func (s *script) viewpoint(handler int, v dynamic.Viewer) *game.Viewpoint {
	if known, ok := s.known.viewpoints[v.Number]; ok && known.viewer == v {
		return &known.result
	}
	if s.granted == nil {
		s.granted = map[uint32]game.Viewpoint{}
	}
	delete(s.granted, v.Number)
	if v.Granted != (game.Viewpoint{}) {
		s.granted[v.Number] = v.Granted
	}
	viewers := s.likelyViewers(v)
	_ = s.look(handler, s.party, func(w *copying.Writer) { // it cannot refuse
		w.Uint32(uint32(len(viewers)))
		for i := range viewers {
			writePlayer(w, &viewers[i].Player)
			w.Uint32(viewers[i].Granted.Player)
			w.Uint32(viewers[i].Granted.Team)
			w.Bool(viewers[i].Granted.Overview)
		}
	}, func(r *copying.Reader) {
		if s.known.viewpoints == nil {
			s.known.viewpoints = make(map[uint32]viewpoint, len(viewers))
		}
		for _, x := range viewers {
			if r.Bool() {
				result := game.Viewpoint{Player: r.Uint32(), Team: r.Uint32(), Overview: r.Bool()}
				s.known.viewpoints[x.Number] = viewpoint{x, result}
			}
		}
	})
	return new(s.known.viewpoints[v.Number].result)
}

// likelyViewers returns a viewer, followed by the other players of the last tick who have no answer yet.
func (s *script) likelyViewers(first dynamic.Viewer) []dynamic.Viewer {
	viewers := []dynamic.Viewer{first}
	if s.matchTick.Tick == nil { // the match has just been loaded
		return viewers
	}
	for _, p := range s.matchTick.Players {
		if _, known := s.known.viewpoints[p.Number]; !known && p.Number != first.Number {
			viewers = append(viewers, dynamic.Viewer{Player: p, Granted: s.granted[p.Number]})
		}
	}
	return viewers
}
