extends RefCounted
## A copy of how the game logic in game.go moves a player, for client-side prediction.

const SIDE := 1000
const SPEED := 10


static func step(player: Mygame.PlayerRow, _before: Mygame.PlayerRow, controls: OvertimeControls) -> void:
	player.x = clampf(player.x + int(controls.axes.x * SPEED / 32767.0), 0, SIDE)
	player.y = clampf(player.y + int(controls.axes.y * SPEED / 32767.0), 0, SIDE)
