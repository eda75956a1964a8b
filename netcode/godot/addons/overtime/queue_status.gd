class_name OvertimeQueueStatus
extends RefCounted
## Why a player waits in a queue.

const _Answer := preload("internal/answer.gd")

## Whether some of the party are not ready yet.
var is_gathering: bool
## The reason. It may contain other players' names: show it without BBCode.
var text: String
## How long the ticket has been in the queue, in seconds.
var waited: float


func _init(answer: _Answer) -> void:
	is_gathering = answer.text("state") == "gathering"
	text = answer.text("text")
	waited = answer.number("waited_s")
