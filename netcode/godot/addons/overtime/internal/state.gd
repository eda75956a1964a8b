extends RefCounted
## The newest state of all channels that the player receives.

const Channel := preload("channel.gd")
const Reader := preload("reader.gd")

## PART: more frames of this tick follow. REFUSED: the frame has no base here or a wrong hash; a keyframe is needed.
enum Applied { PART, TICK, REFUSED, MALFORMED }

const MAX_CHANNELS := 16

var channels: Dictionary[int, Channel] = {}
## Set for a new connection: channels that it does not restart are no longer the player's.
var resuming := false

var _kinds: Array[OvertimeKind]
var _ticks_per_frame: int


func _init(kinds: Array[OvertimeKind], ticks_per_frame: int) -> void:
	_kinds = kinds
	_ticks_per_frame = ticks_per_frame


## The tick of the last complete state; 0 if deltas cannot continue from it.
func tick() -> int:
	return channels[0].tick if _is_usable(0) else 0


func view_hash() -> int:
	return channels[0].view_hash if _is_usable(0) else 0


## Applies a frame. One that is refused or malformed changes no rows.
func apply(frame: Reader) -> Applied:
	var number := frame.u32(frame.root, Reader.CHANNEL)
	var keyframe := frame.u8(frame.root, Reader.KEYFRAME) != 0
	var back := frame.u8(frame.root, Reader.BASE)
	var full_tick := frame.u32(frame.root, Reader.TICK)
	var head := frame.field(frame.root, Reader.HEAD, 2)
	if not keyframe and not _is_usable(number):
		return Applied.REFUSED
	if back == 1 or (keyframe and back != 0) or (number not in channels and channels.size() == MAX_CHANNELS):
		return _invalidate(number, Applied.MALFORMED)
	var frames := maxi(1, back)
	var base := Channel.new(_kinds) if keyframe else channels[number]
	var next := base.decoded(frame, frames, keyframe or back != 0)
	if next == null:
		return _invalidate(number, Applied.MALFORMED)
	next.tick = full_tick if keyframe else (base.tick + frames * _ticks_per_frame) & Channel.U32
	if (next.tick ^ next.view_hash) & 0xffff != frame.bytes.decode_u16(head):
		return _invalidate(number, Applied.REFUSED)
	if (keyframe or full_tick) and (full_tick != next.tick or frame.u32(frame.root, Reader.HASH) != next.view_hash):
		return _invalidate(number, Applied.REFUSED)
	next.restarted = keyframe
	channels[number] = next
	if number != 0:
		return Applied.PART
	_complete_tick(next.tick, frames, keyframe or resuming)
	resuming = false
	return Applied.TICK


func _is_usable(number: int) -> bool:
	return number in channels and not channels[number].needs_keyframe


func _invalidate(number: int, result: Applied) -> Applied:
	for n: int in channels:
		if number == 0 or n == number:
			channels[n].needs_keyframe = true
	return result


## Brings the other channels to the tick that everybody's channel has reached.
func _complete_tick(now: int, frames: int, restart: bool) -> void:
	for number: int in channels.keys():
		var c := channels[number]
		if number != 0 and restart and not (c.restarted and c.tick == now):
			channels.erase(number)
		elif not c.needs_keyframe and c.tick != now:
			c.needs_keyframe = (now - c.tick) & Channel.U32 != frames * _ticks_per_frame
			if not c.needs_keyframe:
				channels[number] = c.predicted(frames)
				channels[number].tick = now
		c.restarted = false
