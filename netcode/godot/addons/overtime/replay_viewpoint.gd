class_name OvertimeReplayViewpoint
extends RefCounted
## A viewpoint that a replay's link allows.

const _Answer := preload("internal/answer.gd")

## One of player-N, screen-N, team-N, sight, overview and public.
var id: String
## The player's name; empty for other viewpoints.
var name: String
## Its first position, in seconds.
var from: float
## Its last position, in seconds.
var to: float


func _init(answer: _Answer) -> void:
	id = answer.text("id")
	name = answer.text("name")
	from = answer.number("from")
	to = answer.number("to")
