class_name OvertimeProfile
extends OvertimeResult
## A player's stored progress.

## The player's id.
var player_id: String
## The player's id, except for an account of an earlier release.
var stable_id: String
## The name that other players see.
var name: String
## False for a guest.
var is_account: bool
## Points by leaderboard.
var scores: Dictionary[String, int]
## Ratings by queue.
var ratings: Dictionary[String, float]
## Saves by game.
var saves: Dictionary[String, PackedByteArray]


func _init(answer: _Answer) -> void:
	super(answer)
	player_id = answer.text("player_id")
	stable_id = answer.stable_id()
	name = answer.text("name")
	is_account = answer.flag("account")
	for key: String in answer.child("scores").fields:
		scores[key] = answer.child("scores").integer(key)
	for key: String in answer.child("ratings").fields:
		ratings[key] = answer.child("ratings").number(key)
	for key: String in answer.child("saves").fields:
		var base64 := answer.child("saves").text(key)
		saves[key] = Marshalls.base64_to_raw(base64) if base64 else PackedByteArray()
