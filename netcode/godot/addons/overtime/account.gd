class_name OvertimeAccount
extends OvertimeResult
## A player who has signed in.

## The player's id, which is the same on every device.
var player_id: String
## See [member OvertimeProfile.stable_id].
var stable_id: String
## The name that other players see.
var name: String
## Whether the guest's progress now belongs to the account.
var kept_progress: bool


func _init(answer: _Answer) -> void:
	super(answer)
	player_id = answer.text("player_id")
	stable_id = answer.stable_id()
	name = answer.text("name")
	kept_progress = answer.flag("kept")
