extends RefCounted
## Keeps samples and commands until the server has answered them, to send them again after a resume.

const GameTypes := preload("game_types.gd")
const Writer := preload("writer.gd")

const MAX_SAMPLES := 128
const MAX_COMMANDS := 64
const MAX_COMMAND_BYTES := 64 << 10
const SAMPLES_PER_MESSAGE := 32
const CONTROLS_AT := 12 # in an encoded sample
# Commands are paced, so that the server's rate limits never close the connection.
const COMMANDS_PER_SECOND := 50.0
const COMMAND_BYTES_PER_SECOND := 15000.0
const COMMAND_OVERHEAD := 16
const BURST_SECONDS := 1.0

## The unanswered samples, oldest first.
var samples: Array[Sample] = []
## The input that the server has answered last.
var answered := OvertimeControls.new()
## Its sample, or null.
var last_answered: Sample
## Buttons that the server gets in addition to the player's.
var buttons := 0
## How many commands have been added. Unlike their numbers on the wire, it never restarts.
var added_commands := 0

var _input_map: GameTypes.InputBinding
var _commands: Array[PackedByteArray] = []
var _answered_sample := 0
var _answered_command := 0
var _sent_samples := 0 # how many of each list the current connection has sent
var _sent_commands := 0
var _paid_until := 0.0 # when the commands sent so far are within the rate


## Queues a sample. Returns false if the server has long stopped answering.
func add_sample(tick: int, shown: int, fraction: float, controls: OvertimeControls) -> bool:
	if samples.size() == MAX_SAMPLES:
		return false
	var sample := Sample.new()
	sample.number = newest_sample() + 1
	sample.tick = tick
	sample.controls = controls._with_buttons(controls.buttons)
	# The axes and the buttons, which _encode_controls sets, take two words and a half.
	var part := mini(int(fraction * 256), 255)
	sample.encoded = PackedInt32Array([sample.number, tick, shown, 0, 0, part << 16]).to_byte_array()
	_encode_controls(sample)
	samples.append(sample)
	return true


## Rearranges all input for the server, or sends it as it is if the map is null.
func bind(map: GameTypes.InputBinding) -> void:
	_input_map = map
	for sample: Sample in samples:
		_encode_controls(sample)


## Returns input as the server gets it.
func for_server(input: OvertimeControls) -> OvertimeControls:
	var mapped := _input_map.apply(input) if _input_map else input
	return mapped._with_buttons(mapped.buttons | buttons) if buttons else mapped


func add_command(content: PackedByteArray) -> bool:
	var bytes := content.size()
	for waiting: PackedByteArray in _commands:
		bytes += waiting.size()
	if _commands.size() == MAX_COMMANDS or bytes > MAX_COMMAND_BYTES:
		return false
	_commands.append(content.duplicate())
	added_commands += 1
	return true


## Whether the command that made [member added_commands] this number has left the outbox.
func is_answered(number: int) -> bool:
	return number <= added_commands - _commands.size()


func acknowledge(sample: int, command: int) -> void:
	for i: int in clampi(sample - _answered_sample, 0, samples.size()):
		answered = samples[0].controls
		last_answered = samples.pop_front()
		_sent_samples = maxi(0, _sent_samples - 1)
	for i: int in clampi(command - _answered_command, 0, _commands.size()):
		_commands.pop_front()
		_sent_commands = maxi(0, _sent_commands - 1)
	_answered_sample = maxi(_answered_sample, sample)
	_answered_command = maxi(_answered_command, command)


## Starts a connection. What the welcome does not answer is sent again, numbered on from there.
func restart(sample: int, command: int, same_seat: bool) -> void:
	if same_seat:
		acknowledge(sample, command)
	if not same_seat or _answered_sample != sample:
		samples.clear()
		last_answered = null
	_answered_sample = sample
	_answered_command = command
	_sent_samples = 0
	_sent_commands = 0


## Drops the commands that were meant for a seat which is lost.
func clear_commands() -> void:
	_commands.clear()


## The number of the newest sample.
func newest_sample() -> int:
	return _answered_sample + samples.size()


## Whether the server has answered everything.
func is_empty() -> bool:
	return samples.is_empty() and _commands.is_empty()


func has_commands() -> bool:
	return not _commands.is_empty()


## Passes the remaining commands and a leave to a function. The server's burst has room for a full outbox.
func send_leave(send: Callable) -> void:
	while _sent_commands < _commands.size():
		send.call(take_command(0.0))
	send.call(Writer.leave())


func has_unsent_samples() -> bool:
	return _sent_samples < samples.size()


func is_command_due(now: float) -> bool:
	return _sent_commands < _commands.size() and _paid_until <= now + BURST_SECONDS


## The next message with samples, possibly none, and acknowledgements.
func take_samples(ack_tick: int, ack_message: int) -> PackedByteArray:
	var count := mini(samples.size() - _sent_samples, SAMPLES_PER_MESSAGE)
	var encoded := PackedByteArray()
	var extra := PackedByteArray()
	for i: int in count:
		var sample := samples[_sent_samples + i]
		encoded.append_array(sample.encoded)
		if sample.extra:
			extra.resize(2 * (i * OvertimeControls.EXTRA_AXES + sample.extra.size()))
		for axis: int in sample.extra.size():
			extra.encode_s16(2 * (i * OvertimeControls.EXTRA_AXES + axis), sample.extra[axis])
	_sent_samples += count
	return Writer.samples(count, encoded, ack_tick, ack_message, extra)


func take_command(now: float) -> PackedByteArray:
	var content := _commands[_sent_commands]
	var cost := maxf(1 / COMMANDS_PER_SECOND, (content.size() + COMMAND_OVERHEAD) / COMMAND_BYTES_PER_SECOND)
	_paid_until = maxf(_paid_until, now) + cost
	_sent_commands += 1
	return Writer.command(_answered_command + _sent_commands, content)


func _encode_controls(sample: Sample) -> void:
	var controls := for_server(sample.controls)
	for axis: int in 4:
		sample.encoded.encode_s16(CONTROLS_AT + 2 * axis, controls.axes[axis])
	sample.encoded.encode_u16(CONTROLS_AT + 8, controls.buttons)
	sample.extra = controls.extra


class Sample:
	var number := 0
	var tick := 0
	var controls: OvertimeControls
	var encoded: PackedByteArray
	var extra: PackedInt32Array # as the server gets them
