// Package playerapi answers what players may ask over HTTP. The JSON calls (guests and sign-in, quickplay, rooms,
// queues, progress) are listed in calls.go, which also yields the OpenAPI document. Every seat comes from seat.go.
// Besides those calls it serves:
//
//	GET  /                   the game's own page, or else the one that plays the arena
//	GET  /healthz            200 while the process serves
//	GET  /readyz             200 while the node takes players, else 503
//	GET  /v1/openapi.json    the description of the calls
//	GET  /v1/route?match=    {"url","standby_url","epoch"}: where a match is played
//	GET  /v1/maps/{hash}     the part of a match's world that never changes
//	GET  /v1/rules/{hash}    a game's rules for browsers, to play ahead of the server
//	GET  /v1/types/{game}    TypeScript types of a game's rows
//	GET  /v1/play            the WebSocket (package netcode)
//
// Errors are problem documents (RFC 9457), as those of the admin API are.
package playerapi
