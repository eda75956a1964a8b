extends RefCounted
## A copy of how the game logic in game.go moves a player, for client-side prediction.

const SIDE := 1000
const SPEED := 10


static func step(player: Mygame.PlayersRow, _before: Mygame.PlayersRow, controls: OvertimeControls) -> void:
	player.x = clampf(player.x + controls.axes.x / 32767.0 * SPEED, 0, SIDE)
	player.y = clampf(player.y + controls.axes.y / 32767.0 * SPEED, 0, SIDE)
