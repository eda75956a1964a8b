extends RefCounted
## A step function: a copy of how the default template moves a player.

const SIDE := 1000
const SPEED := 10


static func step(me: Mygame.PlayerState, _before: Mygame.PlayerState, input: Mygame.PlayerInput) -> void:
	var stride := SPEED / maxf(1.0, sqrt(input.x * input.x + input.y * input.y))
	me.x = clampf(me.x + input.x * stride, 0, SIDE)
	me.y = clampf(me.y + input.y * stride, 0, SIDE)
