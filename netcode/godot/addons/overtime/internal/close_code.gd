extends RefCounted
## The WebSocket close codes that the client tells apart.

const NONE := 0
const NORMAL := 1000
const MATCH_FAILED := 4000
const TOKEN := 4001
const MATCH_OVER := 4004
const REPLACED := 4005
const RESUME_TOKEN := 4006
const RATE_LIMIT := 4008
const MOVED := 4010
const OUTDATED := 4012
const UNAVAILABLE := 4013
const REMOVED := 4014

const TEXTS: Dictionary[int, String] = {
	NONE: "the connection was lost",
	MATCH_FAILED: "the match has failed",
	TOKEN: "the token is missing, wrong or expired",
	MATCH_OVER: "the match is over or unknown",
	REPLACED: "replaced by a newer connection",
	RESUME_TOKEN: "the seat is no longer reserved",
	RATE_LIMIT: "the client has sent too much",
	MOVED: "the match has moved to another node",
	OUTDATED: "this version of the game is too old: update the game",
	UNAVAILABLE: "the server is full or shutting down",
	REMOVED: "removed from the match",
}

static var _last_hint := ""


## Whether connecting again with the same token would be pointless.
static func is_final(code: int) -> bool:
	return (code >= MATCH_FAILED and code <= RESUME_TOKEN) or code in [1002, 1003, 1007, 1009, OUTDATED, REMOVED]


## Whether the player can look for another match.
static func allows_join(code: int) -> bool:
	return code in [NONE, MATCH_FAILED, TOKEN, MATCH_OVER, RESUME_TOKEN]


static func describe(code: int) -> String:
	return TEXTS[code] if code in TEXTS else "the server closed the connection with code %d" % code


## Rewords a server's advice to an outdated client, which is meant for a page in a browser.
static func without_page(text: String) -> String:
	if OS.has_feature("web"):
		return text
	return text.replace(" or reload the page", "").replace("reload the page", "update the game")


## What to add to the text of a connection that could not be made, for a name from [method OS.get_name].
static func network_hint(platform: String) -> String:
	return " (the device is offline, or the export lacks the INTERNET permission)" if platform == "Android" else ""


## Tells the developer what players need not read, unless it was the last thing that they were told.
static func hint(text: String) -> void:
	if text != _last_hint:
		_last_hint = text
		push_warning("overtime: " + text)
