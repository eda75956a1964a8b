extends RefCounted
## A JSON object from the server, or an error. A member that is missing, or has another type, reads as empty.

const Answer := preload("answer.gd")

var error: OvertimeError
var fields := {}
var json: Variant # the whole response of a route of the game's own, which need not be an object
var retry_after := 1.0 # seconds


func _init(value: Variant = null) -> void:
	if value is Dictionary:
		fields = value
	elif value is OvertimeError:
		error = value


## What a player reads of a response that gives no reason, such as a proxy's.
static func unexplained(server: String, status: int) -> String:
	if status >= HTTPClient.RESPONSE_INTERNAL_SERVER_ERROR or status == HTTPClient.RESPONSE_TOO_MANY_REQUESTS:
		return "%s is not responding (HTTP %d)" % [server, status]
	return "the game is not available at %s (HTTP %d)" % [server, status]


## Whether the server works, but has too many players.
func is_crowded() -> bool:
	return error != null and error.status == HTTPClient.RESPONSE_SERVICE_UNAVAILABLE and error.type in ["full", "busy"]


## Whether the error comes from the network or from a proxy, and not from a node.
func is_foreign() -> bool:
	return error != null and error.type == ""


## The pause in seconds before the next poll that a place in line, or a ticket, asks for.
func rest() -> float:
	return clampf(number("rest_s"), 0.0, 60.0)


## The pause in seconds after some failures in a row, of which this is the last. Its random part keeps a crowd from
## returning all at once. That grows to 30 s, or to 4 s with a place to keep.
func retry_pause(failures: int, keep_place: bool) -> float:
	if child("line").rest():
		return child("line").rest()
	return retry_after + randf() * (mini(failures, 8) if keep_place else mini(failures * failures, 60)) / 2.0


## The status of a wait for room after this error: the place in line that has come with it, or else its text.
func as_status(waited: float) -> Answer:
	return Answer.new(child("line").fields.merged({"reason": "capacity", "text": error.text, "waited_s": waited}))


## The error that this problem document from a server describes. [param otherwise] is its text if it has no detail.
func as_problem(server: String, status: int, otherwise := unexplained(server, status)) -> OvertimeError:
	var detail := text("detail") if text("detail") else otherwise
	return OvertimeError.new(detail, status, text("type").trim_prefix("urn:overtime:problem:"))


func text(key: String) -> String:
	return fields[key] if fields.get(key) is String else ""


func number(key: String) -> float:
	return fields[key] if fields.get(key) is float else 0.0


func integer(key: String) -> int:
	return int(number(key))


func flag(key: String) -> bool:
	return fields[key] if fields.get(key) is bool else false


func stable_id() -> String:
	return text("stable_id") if text("stable_id") else text("player_id")


func child(key: String) -> Answer:
	return Answer.new(fields.get(key))


func list(key: String) -> Array:
	return fields[key] if fields.get(key) is Array else []
