class_name OvertimeMember
extends RefCounted
## A participant of the match.

const _Reader := preload("internal/reader.gd")

## Their number in this match.
var number: int
## The name to show.
var name: String
## Their team, or 0.
var team: int
## Whether they are connected.
var is_online: bool
## Whether they are a bot.
var is_bot: bool
## Whether they only watch.
var is_spectator: bool


func _init(message: _Reader, entry: int) -> void:
	var flags := message.u8(entry, 3)
	number = message.u32(entry, 0)
	name = message.text(entry, 1)
	team = message.u32(entry, 2)
	is_online = flags & 1
	is_bot = flags & 2
	is_spectator = flags & 4
