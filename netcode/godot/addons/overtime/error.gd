class_name OvertimeError
extends RefCounted
## A server has refused a request, or has not answered.

const _Code := preload("internal/close_code.gd")

## The reason, which can be shown to the player.
var text: String
## The HTTP status; 0 if there was no answer.
var status: int
## A stable name for the problem, such as not-found; empty if there is none.
var type: String
## With the type ticket-expired: why, as a code such as timeout, declined or not_accepted.
var reason: String
## Whether this build is too old for the server; see [member OvertimeServer.client_version].
var is_outdated: bool:
	get: return type == "outdated"
## Whether the same call may succeed in a few seconds.
var is_transient: bool:
	get:
		var is_outage := (status == 0 and type == "") or (status >= 500 and type != "start-failed")
		return is_outage or status == 429 or type == "player-busy"


func _init(new_text: String, new_status := 0, new_type := "") -> void:
	text = new_text
	status = new_status
	type = new_type
	if is_outdated:
		text = _Code.without_page(text)


func _to_string() -> String:
	return text
