extends RefCounted
## Writes the requests to the prediction module, which package game/page defines.

const State := preload("state.gd")

enum { SETUP = 1, ROWS, STATE, SAMPLES, FRAME, MESSAGE, FIGURES }


static func setup(welcome: OvertimeWelcome, map: PackedByteArray, settings: PackedByteArray) -> PackedInt32Array:
	var words := PackedInt32Array([SETUP, welcome.ticks_per_second, welcome.ticks_per_frame, welcome.seats])
	words.append(welcome.player)
	for part: PackedByteArray in [welcome.match_id.to_utf8_buffer(), welcome._description_bytes, map, settings]:
		_append_bytes(words, part)
	words.append(welcome.kinds.size())
	for kind: OvertimeKind in welcome.kinds:
		words.append_array(_text(kind.name))
		words.append(kind.fields.size())
		for f: int in kind.fields.size():
			words.append_array(_text(kind.fields[f]))
			words.append_array([kind.bits[f], kind.flags[f], kind.jumps[f]])
	return words


static func rows(received: State, is_whole: bool) -> PackedInt32Array:
	var words := PackedInt32Array([ROWS, int(is_whole), received.regrouped.size()])
	var ids: Dictionary = received.changed
	if received.regrouped:
		words.append_array(received.regrouped.keys())
		ids = ids.merged(received.regrouped)
	for number: int in received.channels:
		var all := received.channels[number].rows
		for id: int in all if is_whole else ids:
			if id in all:
				words.append(number)
				words.append(id)
				words.append_array(all[id])
	return words


static func roster(members: Array[OvertimeMember]) -> PackedInt32Array:
	var words := PackedInt32Array([members.size()])
	for m: OvertimeMember in members:
		words.append_array([m.number, m.team, int(m.is_online) | int(m.is_bot) << 1 | int(m.is_spectator) << 2])
	return words


static func state(
		game: OvertimeMatch, tick: int, was_quiet: bool, members: PackedInt32Array,
		texts: PackedInt32Array) -> PackedInt32Array:
	var words := game._clock.for_prediction(game._now).to_byte_array().to_int32_array()
	words.insert(0, STATE)
	words.append(tick)
	words.append(int(was_quiet))
	words.append_array(members)
	words.append(texts.size())
	for id: int in texts:
		words.append(id)
		words.append_array(_text(game._history.texts.find(id)))
	return words


static func sample(tick: int, number: int, input: OvertimeControls) -> PackedInt32Array:
	return PackedInt32Array([SAMPLES, tick, number]) + _input(input)


static func frame(game: OvertimeMatch, is_off: bool) -> PackedInt32Array:
	var times := game._clock.for_prediction(game._now)
	times.append(game._timeline.tick)
	var words := times.to_byte_array().to_int32_array()
	var resting := game._quiet.tick if game._is_resting() else 0
	words.insert(0, FRAME)
	words.append_array([resting, int(is_off)])
	return words + _input(game._outbox.for_server(game._sampler.input))


static func message(data: PackedByteArray) -> PackedInt32Array:
	return PackedInt32Array([MESSAGE]) + _bytes(data)


static func _input(input: OvertimeControls) -> PackedInt32Array:
	var axes := input.axes
	var words := PackedInt32Array([input.buttons, axes.x, axes.y, axes.z, axes.w])
	if input.extra:
		words[0] |= 1 << 16
		words.append_array(input.extra)
		words.resize(5 + OvertimeControls.EXTRA_AXES)
	return words


static func _bytes(data: PackedByteArray) -> PackedInt32Array:
	var words := PackedInt32Array()
	_append_bytes(words, data)
	return words


## A map may have many megabytes, so it is copied as seldom as possible.
static func _append_bytes(words: PackedInt32Array, data: PackedByteArray) -> void:
	const PART := 1 << 16 # bytes; a multiple of 4
	words.append(data.size())
	for at: int in range(0, data.size(), PART):
		var part := data.slice(at, at + PART)
		part.append_array([0, 0, 0])
		part.resize(part.size() & ~3)
		words.append_array(part.to_int32_array())


static func _text(text: String) -> PackedInt32Array:
	return _bytes(text.to_utf8_buffer())
