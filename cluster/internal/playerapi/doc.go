// Package playerapi answers what players may ask over HTTP:
//
//	GET  /                   the game's own page, or else the one that plays the arena
//	GET  /healthz            200 while the process serves
//	GET  /readyz             200 while the node takes players, else 503
//	POST /v1/guest           {"name"} -> {"player_id","token"}: an identity without an account; 403 if guests are off.
//	                         With Authorization: Bearer GUEST, a fresh token for the same guest
//	POST /v1/quickplay       {"game","name","bot"} -> {"match_id","url","token","player_id","guest_token"}: a place in
//	                         the fullest match that has one, else in a new match, and a fresh token for the guest;
//	                         Authorization: Bearer GUEST is optional, so is the body
//	POST /v1/join            {"match_id","name"} -> the same, for a match that the player knows by its id
//	GET  /v1/route?match=    {"url","standby_url","epoch"}: where a match is played
//	GET  /v1/maps/{hash}     the part of a match's world that never changes
//	GET  /v1/rules/{hash}    a game's rules for browsers, to play ahead of the server
//	GET  /v1/types/{game}    TypeScript types of a game's rows
//	GET  /v1/play            the WebSocket (package netcode)
//
// Errors are problem documents (RFC 9457), as those of the admin API are.
package playerapi
