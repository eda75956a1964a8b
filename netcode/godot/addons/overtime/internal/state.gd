extends RefCounted
## The newest state of all channels that the player receives.

const Channel := preload("channel.gd")
const Reader := preload("reader.gd")

## PART: more frames of this tick follow. REFUSED: the frame has no base here or a wrong hash; a keyframe is needed.
enum Applied { PART, TICK, REFUSED, MALFORMED }

const MAX_CHANNELS := 16

## Ascending by number.
var channels: Dictionary[int, Channel] = {}
## By id: the rows that have changed since [method settle], or that move.
var changed: Dictionary[int, PackedInt32Array] = {}
## Its keys are the ids under which a row has come or gone since then.
var regrouped: Dictionary[int, PackedInt32Array] = {}
## Any row may have come or gone since then.
var has_restarted := false
## Set for a new connection: channels that it does not restart are no longer the player's.
var resuming := false

var _kinds: Array[OvertimeKind]
var _ticks_per_frame: int


func _init(kinds: Array[OvertimeKind], ticks_per_frame: int) -> void:
	_kinds = kinds
	_ticks_per_frame = ticks_per_frame


## The tick of the last complete state; 0 if deltas cannot continue from it.
func tick() -> int:
	var everybody: Channel = channels.get(0)
	return everybody.tick if everybody and not everybody.needs_keyframe else 0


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
	var channel := Channel.new(_kinds) if keyframe else channels[number]
	if not channel.decode(frame, frames, keyframe or back != 0):
		return _invalidate(number, Applied.MALFORMED)
	var next_tick := full_tick if keyframe else (channel.tick + frames * _ticks_per_frame) & Channel.U32
	if (next_tick ^ channel.next_hash) & 0xffff != frame.bytes.decode_u16(head):
		return _invalidate(number, Applied.REFUSED)
	if (keyframe or full_tick) and (full_tick != next_tick or frame.u32(frame.root, Reader.HASH) != channel.next_hash):
		return _invalidate(number, Applied.REFUSED)
	if keyframe:
		_drop(number)
		channels[number] = channel
		channels.sort()
	channel.commit(changed, regrouped)
	channel.tick = next_tick
	channel.restarted = keyframe
	if regrouped.size() > Channel.MAX_ROWS:
		_restart() # bounds the dictionaries if no tick is ever completed
	if number != 0:
		return Applied.PART
	_complete_tick(next_tick, frames, keyframe or resuming)
	resuming = false
	return Applied.TICK


## Drops all channels.
func reset() -> void:
	channels.clear()
	_restart()


## Forgets what has changed, after the history has taken it.
func settle() -> void:
	changed = {}
	regrouped = {}
	has_restarted = false


func _restart() -> void:
	settle()
	has_restarted = true


func _drop(number: int) -> void:
	if number in channels:
		regrouped.merge(channels[number].rows)
		channels.erase(number)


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
			_drop(number)
			continue
		if not c.needs_keyframe and c.tick != now:
			c.needs_keyframe = (now - c.tick) & Channel.U32 != frames * _ticks_per_frame
			if not c.needs_keyframe:
				if c.moving:
					c.predict(frames)
					c.commit(changed, regrouped)
				c.tick = now
		if c.needs_keyframe:
			changed.merge(c.moving)
		c.restarted = false
