package client

import "context"

// Watch returns a spectator's place in the match with the given id, which may be full or locked. The server refuses
// with a [ServerError] if the game does not set Def.Watchable, or if the player has a seat in that match.
func (s *Server) Watch(ctx context.Context, match string) (Place, error) {
	return s.place(about(ctx, match), "v1/watch", map[string]any{"match_id": match})
}

// WatchCode is [Server.Watch] for the room with the given code.
func (s *Server) WatchCode(ctx context.Context, code string) (Place, error) {
	return s.place(about(ctx, code), "v1/watch", map[string]any{"code": code})
}
