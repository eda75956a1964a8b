class_name OvertimeStatus
extends RefCounted
## The state of a client, with a reason that can be shown to the player.

enum Phase {
	CONNECTING, ## No state has arrived yet.
	PLAYING, ## State is arriving.
	RECONNECTING, ## The connection is lost, and the client is restoring it.
	ENDED, ## The client has stopped, or was never started.
}

enum Next {
	PLAY, ## All is well.
	WAIT, ## The connection works, but the match stands still. Nothing needs to be done.
	CONNECT, ## The client connects again by itself.
	JOIN, ## The player has no seat and can enter a match.
	STOP, ## Trying again would not help.
}

const _Code := preload("internal/close_code.gd")

## Where the client stands.
var phase: Phase
## What happens next.
var next: Next
## What is wrong, in the server's words if it gave any; empty while all is well.
var text: String
## The WebSocket close code, the HTTP status of a refused request, or 0.
var code: int
## Whether the client has ended because this build is too old for the server. Ask the player to update.
var is_outdated: bool:
	get: return code == _Code.OUTDATED


func _init(new_phase: Phase, new_next: Next, new_text := "", new_code := 0) -> void:
	phase = new_phase
	next = new_next
	text = new_text
	code = new_code


func _to_string() -> String:
	var word := "outdated" if is_outdated else str(Phase.find_key(phase)).to_lower()
	return word + ": " + text if text else word
