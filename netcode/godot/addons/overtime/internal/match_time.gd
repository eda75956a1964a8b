extends RefCounted
## The date and time of a match whose game has Def.Clock, in ms since 1970. It continues the time of the state frames
## with a monotonic clock in seconds. A frame can be late but not early, so it follows one that is ahead at once, and
## one that is behind only by running slower.

const SLEW := 0.05

## The tick that a step function computes.
var step_tick := 0

var _tick := 0 # these three are a game.Clock
var _time := 0
var _hz := 0
var _offset := -INF # the match's time minus the local one, in ms, as it is shown
var _target := -INF # the same as the last frame has it
var _moved_at := 0.0


func set_anchor(tick: int, time: int, hz: int) -> void:
	_tick = tick
	_time = time
	_hz = hz


## Tick.Now of a tick; 0 without a clock.
func of_tick(tick: int) -> int:
	@warning_ignore("integer_division")
	return _time + (tick - _tick) * 1000 / _hz if _hz else 0


## Notes that the frame of a tick has arrived.
func arrived(tick: int, now: float) -> void:
	at(now)
	_target = of_tick(tick) - now * 1000


## 0 before the first frame.
func at(now: float) -> int:
	_offset = maxf(_target, _offset - SLEW * (now - _moved_at) * 1000)
	_moved_at = now
	return int(maxf(0, now * 1000 + _offset))
