extends RefCounted
## Reads the player's controls in every frame, and makes one sample of them for each tick.

const InputLatch := preload("input_latch.gd")
const Writer := preload("writer.gd")
const Phase := OvertimeStatus.Phase

const INPUT_AFTER_LOSS := 1.0 # seconds: the player moves on for as long as a failover takes

var input := OvertimeControls.new() # that the next sample would have
var frame_at := 0.0 # when the last state arrived

var _game: OvertimeMatch
var _latch := InputLatch.new()
var _sampled_tick := 0


func _init(game: OvertimeMatch) -> void:
	_game = game


## Starts over for a new connection.
func restart(same_seat: bool) -> void:
	_sampled_tick = 0
	if not same_seat:
		_latch.discard()


func poll() -> void:
	if not _game._seating.seated or _game.welcome.is_spectator or _game.status.phase == Phase.ENDED:
		return
	if _game.controls.is_valid():
		var read: OvertimeControls = _game.controls.call()
		var timeline := _game._timeline
		var frames := timeline.progress()
		var shown := timeline.from.tick + int(frames) * _game.welcome.ticks_per_frame if timeline.from else 0
		_latch.observe(read if read else OvertimeControls.new(), shown, fmod(frames, 1))
	elif not _game._quiet.is_repeating():
		return
	if not _game._connection.is_open() and _game._now - frame_at >= INPUT_AFTER_LOSS:
		_latch.discard()
	elif _game._clock.input_tick >= _sampled_tick + 1:
		_sampled_tick = _game._clock.sample_tick(_sampled_tick)
		_send_input(_latch.take())
	input = _latch.peek().controls


func _send_input(sample: InputLatch.Reading) -> void:
	if not _game.controls.is_valid():
		_game._quiet.stop_repeating() # with one last sample
	var was_repeating := _game._quiet.is_repeating()
	_game._quiet.sampled(sample.controls)
	if not _game._quiet.is_repeating() or not _game._connection.is_open():
		_game._sender.expect_frame()
		if not _game._outbox.add_sample(_sampled_tick, sample.shown, sample.fraction, sample.controls):
			return
	elif not was_repeating:
		_game._connection.send(Writer.repeat(_game._outbox.newest_sample()))
	_game.prediction._take_sample(_sampled_tick, _game._outbox.newest_sample(), sample.controls)
