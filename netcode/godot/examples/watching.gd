extends Node
## Replays, as the manual shows them.

@onready var game: OvertimeMatch = $OvertimeMatch


func watch(server: OvertimeServer, match_id: String) -> void:
	var link := await server.get_replay_link(match_id)
	if link.error:
		print(link.error.text)
	else:
		game.play_at(server.replay(link.url))


func show_again(from: OvertimeReplayViewpoint) -> void:
	game.replay.viewpoint = from.id # one of game.replay.viewpoints
	game.replay.seek(game.replay.position - 5)
	game.replay.speed = 0.25
	game.replay.paused = false
