class_name OvertimeViewpoint
extends RefCounted
## Whose view the newest state shows. With no property set, it is the receiver's own.

## The number of the player who is followed, or 0.
var player := 0
## The team that is followed, or 0.
var team := 0
## Whether it is the overview that the game allows.
var is_overview := false


func _init(new_player := 0, new_team := 0, new_is_overview := false) -> void:
	player = new_player
	team = new_team
	is_overview = new_is_overview
