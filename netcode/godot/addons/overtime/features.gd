class_name OvertimeFeatures
extends OvertimeResult
## What a server offers.

## Whether guests may play.
var guests: bool
## Whether players may create rooms.
var rooms: bool
## Whether leaderboards, ratings and saves are stored.
var progress: bool
## The queues that are open to players.
var queues: PackedStringArray
## The providers for signing in.
var providers: PackedStringArray


func _init(answer: _Answer) -> void:
	super(answer)
	guests = answer.flag("guests")
	rooms = answer.flag("rooms")
	progress = answer.flag("progress")
	queues = PackedStringArray(answer.list("queues"))
	providers = PackedStringArray(answer.list("providers"))
