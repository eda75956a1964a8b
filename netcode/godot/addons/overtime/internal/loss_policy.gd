extends RefCounted
## Decides when redundant connections are wanted. A stall is a state frame that comes late together with the next ones;
## a late server leaves frames out instead. Times are in seconds. See docs/reference/clients.md.

const LossPolicy := preload("loss_policy.gd")

const STALL := 0.06 # by how much a retransmission delays a message at least
const STALLS_WITHIN := 30.0 # two stalls within this time open the connections
const CALM := 60.0 # this time without a stall closes them
const FIRST_REST := 20.0 # the pause after a failure
const LONGEST_REST := 1800.0
const EXCUSED := 0.2 # stalls do not count after something else has held frames up
const LARGE_EXCUSED := 2.0 # frames queue behind a large message
const LARGE_MESSAGE := 400.0 # bytes, if also four times the usual size

var _usual_size := 0.0
var _frame_tick := 0
var _frame_at := 0.0
var _frame_ended_pause := false
var _ahead_since := INF
var _excused_until := 0.0
var _last_stall := -INF
var _wanted_until := 0.0
var _rest := 0.0
var _rest_until := -INF
var _failed_at := 0.0
var _lapsed := 0.0 # what that failure has ended, until the main connection has outlived it


## Goes on from the policy of the previous connection, which a long drop may have ended.
func inherit(before: LossPolicy, now: float) -> void:
	_wanted_until = before._wanted_until if before.is_wanted(now) else before._lapsed


## Notes the size of a message of the main connection.
func note_message(now: float, size: int) -> void:
	if size >= maxf(LARGE_MESSAGE, 4 * _usual_size):
		excuse(now, LARGE_EXCUSED)
	_usual_size += (size - _usual_size) / 16


## Notes a state frame. There is one every so many ticks, which take the interval.
func note_frame(now: float, tick: int, every: int, interval: float) -> void:
	if now - _failed_at > EXCUSED:
		_lapsed = 0.0
	var follows := tick == _frame_tick + every
	var since := now - _frame_at
	if _frame_ended_pause and follows and since < interval / 4:
		_note_stall(now)
	_frame_tick = tick
	_frame_at = now
	_frame_ended_pause = follows and since >= interval + STALL


## Notes whether copies are ahead of the main connection, which shows the stalls that they hide.
func compared(now: float, ahead: bool) -> void:
	if not ahead and now - _ahead_since >= STALL:
		_note_stall(now)
	_ahead_since = minf(_ahead_since, now) if ahead else INF


## Notes that something other than packet loss holds frames up now.
func excuse(now: float, duration := EXCUSED) -> void:
	_excused_until = maxf(_excused_until, now + duration)


## Notes that a redundant connection was refused or has ended.
func back_off(now: float) -> void:
	if now - _rest_until > 4 * CALM: # they had worked for long
		_rest = 0.0
	_rest = clampf(4 * _rest, FIRST_REST, LONGEST_REST)
	_rest_until = now + _rest
	_failed_at = now
	_lapsed = _wanted_until
	_wanted_until = 0.0
	_last_stall = -INF
	excuse(now, 2 * LARGE_EXCUSED) # the queue that they have left drains


func is_wanted(now: float) -> bool:
	return now < _wanted_until and now >= _rest_until


func _note_stall(now: float) -> void:
	if now < _excused_until:
		return
	if now < _wanted_until or now - _last_stall <= STALLS_WITHIN:
		_wanted_until = now + CALM
	_last_stall = now
