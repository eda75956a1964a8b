extends RefCounted
## Times the requests to one region, without the game's own long frames. See netcode/conformance/README.md. Times are in
## ms.

const Probe := preload("probe.gd")

const REQUESTS := 3 # that span no long frame; the first includes the handshakes
const TIME_LIMIT := 2000.0
const LONG_FRAME := 50.0
const UNREACHABLE_MS := 60_000.0

## The shortest round trip so far.
var latency_ms := UNREACHABLE_MS

var _probe: Probe
var _polled_at: float
var _spent := 0.0
var _sent_at := 0.0
var _ended := 0 # requests
var _counted := 0 # those of them that span no long frame
var _is_spoiled := false # the present request spans one
var _is_sure := false


func _init(probe: Probe, now: float) -> void:
	_probe = probe
	_polled_at = now


## Whether long frames may have made the result longer.
func is_inflated() -> bool:
	return (_is_spoiled or _counted < _ended) and not _is_sure


## Call it once in each frame. Returns false when the measurement is complete.
func poll(now: float) -> bool:
	var frame := now - _polled_at
	_polled_at = now
	_spent += minf(frame, clampf(frame / 4, 100, 500)) # so that the measurement can outlast the loading of a level
	_is_spoiled = _is_spoiled or frame > LONG_FRAME
	var event := _probe.poll()
	if event == Probe.Event.SENT and _spent < TIME_LIMIT:
		_sent_at = now
		_is_spoiled = false
	if event == Probe.Event.ANSWERED:
		latency_ms = minf(latency_ms, roundf(now - _sent_at))
		_is_sure = _is_sure or (_ended > 0 and not _is_spoiled)
	if event in [Probe.Event.ANSWERED, Probe.Event.FAILED]:
		_ended += 1
		_counted += int(not _is_spoiled)
	return event != Probe.Event.CLOSED and _counted < REQUESTS and _spent < TIME_LIMIT
