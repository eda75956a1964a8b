extends RefCounted
## Replays the traces that netcode/conformance/README.md describes. Times are in ms.

const Clock := preload("../addons/overtime/internal/clock.gd")
const Session := preload("../addons/overtime/internal/session.gd")
const Silence := preload("../addons/overtime/internal/silence.gd")


static func test_clock(json: String, check: Callable) -> void:
	var file: Dictionary = JSON.parse_string(json)
	var defaults: Dictionary = file.defaults
	for trace: Dictionary in file.traces:
		for hz: int in trace.hz:
			var replay := ClockReplay.new(hz, defaults)
			var faults := ""
			for phase: Dictionary in trace.phases:
				faults += _faults(phase, replay.play(phase))
			check.call(faults == "", "%s, at %d Hz%s" % [trace.name, hz, faults])


static func test_silence(json: String, check: Callable) -> void:
	var file: Dictionary = JSON.parse_string(json)
	var defaults: Dictionary = file.defaults
	for trace: Dictionary in file.traces:
		var faults := ""
		for random: float in [0.0, 1.0]:
			var replay := SilenceReplay.new(random, defaults)
			for phase: Dictionary in trace.phases:
				faults += _faults(phase, replay.play(phase))
		check.call(faults == "", trace.name + faults)


static func test_regions(json: String, check: Callable) -> void:
	var file: Dictionary = JSON.parse_string(json)
	for trace: Dictionary in file.traces:
		var replay := RegionReplay.new()
		var faults := ""
		for step: Dictionary in trace.calls:
			faults += _faults(step, await replay.play(step))
		check.call(faults == "", trace.name + faults)


static func _faults(step: Dictionary, seen: Dictionary) -> String:
	var faults := ""
	for name: String in step.get("expect", {}):
		var value: Variant = seen.get(name, [])
		var values: Array = value if value is Array else [value]
		var bounds: Array = step.expect[name]
		if values.is_empty() or values.min() < bounds[0] or values.max() > bounds[1]:
			faults += "; %s is %s to %s, not %s" % [name, values.min(), values.max(), bounds]
	return faults


class SilenceReplay:
	var _rule: Silence
	var _conditions: Dictionary
	var _now := 0
	var _pong_at := 0
	var _excused_until := 0.0 # seconds

	func _init(random: float, defaults: Dictionary) -> void:
		_rule = Silence.new(func() -> float: return random)
		_conditions = defaults

	func play(phase: Dictionary) -> Dictionary:
		_conditions = _conditions.merged(phase, true)
		var look: int = _conditions.look
		var frames: int = _conditions.frames
		var trip: int = _conditions.round_trip
		var standby: bool = _conditions.standby
		var seen := {"probes": 0, "dials": 0, "early": [], "all": []}
		_rule.interval = _conditions.interval / 1000.0
		_rule.trip = trip / 1000.0
		if _conditions.excused:
			_excused_until = (_now + phase.ms) / 1000.0
		for ms: int in range(look, phase.ms + 1, look):
			_now += look
			var framed := frames > 0 and ms % frames == 0
			if (framed and not _conditions.copies) or (_conditions.answers and _now == _pong_at):
				_rule.heard(_now / 1000.0)
			if framed and _rule.frame(_now / 1000.0, _excused_until):
				seen.probes += 1
			var remedy := _rule.look(_now / 1000.0, _excused_until, standby)
			if remedy == Silence.Remedy.PROBE:
				seen.probes += 1
				_pong_at = _now + trip
			elif remedy != Silence.Remedy.WAIT:
				seen.dials += 1
				seen["early" if remedy == Silence.Remedy.DIAL else "all"] += [ms]
		seen.grace = roundf(_rule.grace() * 1000)
		return seen


class ClockReplay:
	var _hz: int
	var _clock: Clock
	var _conditions: Dictionary
	var _links: Dictionary[String, Array] = {"up": [], "down": []} # of a time and a Callable
	var _seen: Dictionary[String, Array]
	var _now := 0
	var _server := 100_000.0
	var _stepped: int
	var _sampled := 0
	var _seed := 1
	var _lateness := 0
	var _ping_due := 0
	var _last_at := 0
	var _last_input := 0.0

	func _init(hz: int, defaults: Dictionary) -> void:
		_hz = hz
		_clock = Clock.new(hz)
		_conditions = defaults
		_stepped = 100 * hz

	func play(phase: Dictionary) -> Dictionary:
		_conditions = phase.merged(_conditions)
		_seen = {"margin": [], "round_trip": [], "late": [], "jumps": [0]}
		var speed: float = _conditions.server_speed
		var busy: int = _conditions.busy[0]
		var period: int = _conditions.busy[1]
		var end: int = _now + phase.ms
		while _now < end:
			_server += speed
			if int(_server * _hz / 1000) > _stepped:
				_stepped = int(_server * _hz / 1000)
				_send("down", _on_frame.bind(_stepped))
			if speed > 0:
				_deliver("up")
			if _now % 5 == 0 and _now % period >= busy:
				_run_client()
			_now += 1
		var late := _seen["late"]
		late.sort()
		_seen["late"] = [late[int(late.size() * 0.99)]] if late else []
		return _seen

	func _seconds() -> float:
		return 1 + (_now + 0.001) / 1000 # not 0, and no ping is rounded down

	func _run_client() -> void:
		_deliver("down")
		_clock.advance(_seconds())
		if _clock.input_tick >= _sampled + 1:
			_sampled = _clock.sample_tick(_sampled)
			_send("up", _on_sample.bind(_sampled))
		if _now >= _ping_due:
			_ping_due = _now + 1000
			_send("up", _on_ping.bind(Clock.ping(_seconds())))
		if is_inf(_clock.input_tick):
			return
		var input := (_clock.input_tick - 1) * 1000 / _hz
		_seen["margin"].append(roundf(input - _server) - _conditions.up)
		_seen["round_trip"].append(roundf(_clock.round_trip * 1000))
		if _last_at and absf((input - _last_input) / (_now - _last_at) - 1) > 0.051:
			_seen["jumps"][0] += 1
		_last_at = _now
		_last_input = input

	func _on_frame(_held: int, tick: int) -> void:
		var screen: float = _conditions.screen
		_clock.arrived(tick, _seconds(), screen / 1000)

	func _on_sample(_held: int, tick: int) -> void:
		var extra: float = _conditions.input_extra
		_lateness = int(_server + extra - tick * 1000.0 / _hz)
		_seen["late"].append(_lateness)

	func _on_ping(held: int, value: int) -> void:
		var pong := PackedInt32Array([value, _stepped, int(_server * 1000 - _stepped * 1e6 / _hz), 0]).to_byte_array()
		pong.encode_s16(12, _lateness)
		pong.encode_u16(14, mini(held, 65) * 1000)
		_send("down", _on_pong.bind(pong))

	func _on_pong(_held: int, pong: PackedByteArray) -> void:
		_clock.pong(pong, 0, _seconds())

	func _send(way: String, arrive: Callable) -> void:
		_seed = _seed * 75 % 65537
		var jitter: int = _conditions.jitter
		var hold: int = _conditions.hold[0]
		var period: int = _conditions.hold[1]
		var at: int = _now + _conditions[way] + _seed % (jitter + 1)
		var before: int = _links[way][-1][0] if _links[way] else 0
		_links[way].append([maxi(at + maxi(0, hold - at % period), before), arrive])

	func _deliver(way: String) -> void:
		var link := _links[way]
		while link and link[0][0] <= _now:
			var arrive: Callable = link[0][1]
			arrive.call(_now - link.pop_front()[0])


class RegionReplay extends Session:
	var now := 0.0 # since the call began
	var counts := {}

	var _regions := {}
	var _loading := []
	var _sent := {}
	var _has_ticket := false

	func play(step: Dictionary) -> Dictionary:
		var server := OvertimeServer.new("")
		server._session = self
		server.queue_status_changed.connect(_on_status)
		guest = "guest"
		now = 0
		counts = {"measurements": 0, "probes": 0, "tickets": 0, "refusals": 0, "polls": 0}
		_measured_until -= step.get("after", 0) / 1000.0
		_regions = step.get("regions", _regions)
		_loading = step.get("loading", [0, 0])
		_sent = {}
		_has_ticket = false
		var place := await server.queue("q", str(step.get("party", ""))) if "queue" in step else await server.enter()
		return {} if place.error else counts.merged(_sent).merged({"took": now})

	func _on_status(status: OvertimeQueueStatus) -> void:
		counts.refusals += int(status.is_hopeless)

	func _now_ms() -> float:
		return now

	func _next_frame() -> void:
		now += 400 if now >= _loading[0] and now < _loading[1] else 10

	func _new_probe(address: String) -> Probe:
		var probe := ScriptedProbe.new("", null)
		probe.replay = self
		probe.delays = _regions[address]
		return probe

	func _attempt(method: HTTPClient.Method, path: String, json: String, _bearer: String, _abort: Signal) -> Answer:
		await tree().process_frame
		var fields: Dictionary = JSON.parse_string(json if json else "{}")
		var ticket := {"ticket_id": "t", "state": "waiting"}
		if "can_measure" in fields and "latency_ms" not in fields:
			return _parse(428, '{"type":"urn:overtime:problem:regions-unmeasured"}')
		if not _has_ticket:
			_sent = fields.get("latency_ms", _sent)
		if method == DELETE:
			_has_ticket = false
		elif path == "v1/regions":
			counts.measurements += 1
			var entry := func(name: String) -> Dictionary: return {"name": name, "url": name}
			return Answer.new({"regions": _regions.keys().map(entry)})
		elif path.get_slice("?", 0) == "v1/queue":
			counts.tickets += int(not _has_ticket)
			_has_ticket = true
			return Answer.new(ticket)
		elif _has_ticket and _sent.values().min() > 300 and counts.polls < 30:
			counts.polls += 1
			return Answer.new(ticket.merged({"reason": "ping", "hopeless": true}))
		return Answer.new({"place": {}})


class ScriptedProbe extends Session.Probe:
	var replay: RegionReplay
	var delays: Array

	var _requests := 0
	var _due := 0.0

	func poll() -> Event:
		if _is_waiting:
			_is_waiting = replay.now < _due
			return Event.NONE if _is_waiting else Event.ANSWERED
		_due = replay.now + delays[mini(_requests, delays.size() - 1)]
		_is_waiting = true
		_requests += 1
		replay.counts.probes += 1
		return Event.SENT
