extends RefCounted
## A copy of how the game logic in game.go moves a player, for client-side prediction.

const SIDE := 1000
const SPEED := 10


static func step(me: Mygame.PlayerState, _before: Mygame.PlayerState, input: Mygame.PlayerInput) -> void:
	me.x = clampf(me.x + input.x * SPEED, 0, SIDE)
	me.y = clampf(me.y + input.y * SPEED, 0, SIDE)
