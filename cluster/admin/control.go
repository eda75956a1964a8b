package admin

import (
	"encoding/json"
	"net/http"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

type kickIn struct {
	ID   string   `path:"id" min:"1" max:"64" doc:"match id"`
	Body kickSpec `body:"required"`
}

type kickSpec struct {
	Player string `json:"player" need:"yes" min:"1" max:"64" doc:"player id, as in the token"`
	Reason string `json:"reason" max:"100" doc:"shown to the player"`
}

type liftKickIn struct {
	ID   string       `path:"id" min:"1" max:"64" doc:"match id"`
	Body liftKickSpec `body:"required"`
}

type liftKickSpec struct {
	Player string `json:"player" need:"yes" min:"1" max:"64" doc:"player id"`
}

type pauseIn struct {
	ID   string    `path:"id" min:"1" max:"64" doc:"match id"`
	Body pauseSpec `body:"required"`
}

type pauseSpec struct {
	Paused bool `json:"paused" need:"yes" doc:"true pauses the match, false resumes it"`
}

type endIn struct {
	ID   string  `path:"id" min:"1" max:"64" doc:"match id"`
	Body endSpec `body:"required"`
}

type endSpec struct {
	Result json.RawMessage `json:"result" need:"yes" doc:"any JSON up to 64 KiB; sent to players if at most 16 KiB"`
}

type eventIn struct {
	ID   string          `path:"id" min:"1" max:"64" doc:"match id"`
	Body json.RawMessage `body:"required" doc:"any JSON up to 64 KiB, passed to the game unchanged"`
}

type messageIn struct {
	Body messageSpec `body:"required"`
}

type messageSpec struct {
	Match string `json:"match" max:"64" doc:"send to all players in this match"`
	Node  string `json:"node" max:"64" doc:"send to all players on this node; default: everyone"`
	Text  string `json:"text" need:"yes" min:"1" max:"250" doc:"shown to players"`
}

func (s *Server) operateRoutes() []Route {
	n := s.cfg.Node
	return []Route{
		Op("kickPlayer", "POST /v1/matches/{id}/kick", http.StatusAccepted, "Kick a player at the next tick", s.kick).
			Fails(vocab.ErrNotFound, vocab.ErrNoPlayer, vocab.ErrOver, vocab.ErrBusy, vocab.ErrUnreachable).At(n.Owner),
		Op("liftKick", "POST /v1/matches/{id}/lift-kick", http.StatusAccepted, "Let a kicked player join again",
			s.liftKick).
			Fails(vocab.ErrNotFound, vocab.ErrOver, vocab.ErrBusy, vocab.ErrUnreachable).At(n.Owner),
		Op("pauseMatch", "POST /v1/matches/{id}/pause", http.StatusAccepted, "Pause or resume a match at the next tick",
			s.pause).
			Fails(vocab.ErrNotFound, vocab.ErrOver, vocab.ErrBusy, vocab.ErrUnreachable).At(n.Owner),
		Op("endMatch", "POST /v1/matches/{id}/end", http.StatusOK, "End a match with a result", s.end).
			Fails(vocab.ErrNotFound, vocab.ErrOver, vocab.ErrBusy, vocab.ErrTooLarge).At(n.Owner).Slow(),
		Op("sendEvent", "POST /v1/matches/{id}/admin", http.StatusAccepted, "Send a custom event to the game", s.event).
			Fails(vocab.ErrNotFound, vocab.ErrOver, vocab.ErrBusy, vocab.ErrTooLarge, vocab.ErrUnreachable).At(n.Owner).asOpaque(),
		Op("sendMessage", "POST /v1/messages", http.StatusOK, "Send a message to players", s.message).
			Fails(vocab.ErrNotFound, vocab.ErrNoNode, vocab.ErrOver, vocab.ErrBusy, vocab.ErrUnreachable),
	}
}

func (s *Server) kick(c *Call, in kickIn) (Nothing, error) {
	return Nothing{}, s.cfg.Node.Kick(c, in.ID, in.Body.Player, in.Body.Reason)
}

func (s *Server) liftKick(c *Call, in liftKickIn) (Nothing, error) {
	return Nothing{}, s.cfg.Node.LiftKick(c, in.ID, in.Body.Player)
}

func (s *Server) pause(c *Call, in pauseIn) (Nothing, error) {
	return Nothing{}, s.cfg.Node.Pause(c, in.ID, in.Body.Paused)
}

func (s *Server) end(c *Call, in endIn) (vocab.Match, error) {
	return s.cfg.Node.End(c, in.ID, in.Body.Result)
}

func (s *Server) event(c *Call, in eventIn) (Nothing, error) {
	return Nothing{}, s.cfg.Node.Event(c, in.ID, in.Body)
}

func (s *Server) message(c *Call, in messageIn) (vocab.Told, error) {
	if in.Body.Match != "" && in.Body.Node != "" {
		return vocab.Told{}, vocab.Invalid("set either match or node, not both")
	}
	return s.cfg.Node.Announce(c, vocab.Audience{Match: in.Body.Match, Node: in.Body.Node}, in.Body.Text)
}
