extends RefCounted
## A step function: a copy of how the default template moves a player.

const SIDE := 1000
const SPEED := 10


static func step(me: Mygame.PlayerState, _before: Mygame.PlayerState, input: Mygame.PlayerInput) -> void:
	me.x = clampf(me.x + input.x * SPEED, 0, SIDE)
	me.y = clampf(me.y + input.y * SPEED, 0, SIDE)
