extends RefCounted
## Tests how the regions are measured, and what the calls send.

const Session := preload("../addons/overtime/internal/session.gd")


static func run(check: Callable) -> void:
	var cluster := FakeCluster.new()
	cluster.guest = "guest"
	var server := OvertimeServer.new("")
	server._session = cluster
	var expect := func(place: OvertimePlace, want: String, what: String) -> void:
		check.call(" ".join(cluster.asked) == want and place.region == "us", "%s: %s" % [what, cluster.asked])
		cluster.asked.clear()

	check.call((await server.list_rooms()).rooms[0].region == "us", "a listed room has its region")
	expect.call(await server.enter(), "rooms quickplay?", "one region costs no request")

	var far := FakeRegion.new(200)
	var near := FakeRegion.new(0)
	cluster.regions = {"eu": far, "us": near}
	var menus: Array[OvertimeRegionList] = []
	var open_menu := func() -> void: menus.append(await server.list_regions())
	open_menu.call()
	expect.call(await server.enter(), "regions quickplay? quickplay[eu,us]", "calls share a measurement")
	await Session.tree().process_frame
	var regions := menus[0].regions
	check.call(regions[0].name == "us" and regions[1].latency_ms >= 200 and regions[1].latency_ms < 2000,
			"the nearest region is first: %s and %s ms" % [regions[0].latency_ms, regions[1].latency_ms])
	check.call(near.connections == 1 and near.requests.size() == 3 and "Authorization" not in near.requests[0]
			and near.requests[0] != near.requests[1], "three probes share a connection, and have no token")
	expect.call(await server.create_room(), "rooms[eu,us]?", "the result is remembered")
	expect.call(await server.enter_named("", "a"), "enter[eu,us]?", "a named match gets it")
	expect.call(await server.queue("q"), "queue[eu,us]?", "a queue gets it")
	expect.call(await server.join("m"), "join", "a certain match does not")
	cluster.forget_latency()
	cluster.list_status = 503
	expect.call(await server.enter(), "quickplay? regions quickplay", "the list may fail")

	cluster.list_status = 200
	far.delay_ms = 0
	server.leave_queue.call_deferred()
	var left := await server.queue("q")
	check.call(left.error.type == "cancelled" and " ".join(cluster.asked) == "queue? regions",
			"a player who has left does not enter the queue: %s" % [cluster.asked])
	check.call(cluster._measuring, "nor do they wait for the measurement")
	await cluster.measure()
	cluster.asked.clear()

	cluster.forget_latency()
	cluster.slowness = 10
	await cluster.measure()
	cluster.slowness = 1
	await cluster.post_nearby("v1/quickplay?line=t&wait=3s", {}, true, "")
	expect.call(await server.enter(), "regions quickplay[eu,us]? quickplay? regions quickplay[eu,us]",
			"an inflated result serves polls in line, but no other call")

	server.region = "eu"
	expect.call(await server.enter(), "quickplay[eu]", "a chosen region is sent alone")
	expect.call(await server.queue("q", "", {"ap": 7.0}), "queue[ap]", "the caller's latencies win")
	cluster.forget_latency()
	server.leave_queue.call_deferred()
	left = await server.queue("q")
	check.call(left.error.type == "cancelled" and " ".join(cluster.asked) == "regions",
			"nor does one with a chosen region: %s" % [cluster.asked])
	await cluster.measure()
	cluster.asked.clear()
	cluster.forget_latency()
	far.delay_ms = 200
	server.region = "EU"
	expect.call(await server.queue("q"), "regions queue[EU]", "a chosen region is measured for a queue")
	check.call(cluster.latency["EU"] >= 200, "and the result is sent: %s" % cluster.latency)
	expect.call(await server.queue("q"), "queue[EU]", "it is measured once")


class FakeCluster extends Session:
	var regions: Dictionary[String, FakeRegion] = {}
	var list_status := 200
	var slowness := 1 # by which frames are longer
	var latency := {} # of the last request
	var asked: Array[String] = [] # the path, the regions, and ? for can_measure

	func _now_ms() -> float:
		return FakeRegion.now_ms() * slowness

	func _attempt(_method: HTTPClient.Method, path: String, json: String, _bearer: String, _abort: Signal) -> Answer:
		var fields := Answer.new(JSON.parse_string(json if json else "{}"))
		latency = fields.child("latency_ms").fields
		var can_measure := fields.flag("can_measure")
		var names: PackedStringArray = []
		for name: String in latency:
			names.append(name)
		path = path.trim_prefix("v1/").get_slice("?", 0)
		asked.append(path + ("[%s]" % ",".join(names) if names else "") + ("?" if can_measure else ""))
		await tree().process_frame
		if path == "regions":
			var list := []
			for name: String in regions:
				list.append({"name": name, "url": regions[name].url})
			return _parse(list_status, JSON.stringify({"regions": list}))
		if can_measure and not latency.has_all(regions.keys()):
			return _parse(428, '{"type":"urn:overtime:problem:regions-unmeasured"}')
		return Answer.new({"region": "us", "place": {"region": "us"}, "rooms": [{"region": "us"}]})


## Answers requests on loopback after a delay, for as long as it exists.
class FakeRegion:
	var url: String
	var delay_ms: int
	var connections := 0
	var requests: Array[String] = []

	var _listener := TCPServer.new()
	var _peer: StreamPeerTCP
	var _asked_at := -1

	## It counts frames, so that none is long on a busy machine.
	static func now_ms() -> int:
		return Engine.get_process_frames() * 10

	func _init(new_delay_ms: int) -> void:
		delay_ms = new_delay_ms
		_listener.listen(0, "127.0.0.1")
		url = "http://127.0.0.1:%d/healthz" % _listener.get_local_port()
		Session.tree().process_frame.connect(_serve)

	func _serve() -> void:
		if _listener.is_connection_available():
			_peer = _listener.take_connection()
			_asked_at = -1
			connections += 1
		if _peer == null or _peer.poll() != OK or _peer.get_status() != StreamPeerTCP.STATUS_CONNECTED:
			return
		if _peer.get_available_bytes() > 0:
			requests.append(_peer.get_utf8_string(_peer.get_available_bytes()))
			_asked_at = now_ms()
		if _asked_at >= 0 and now_ms() - _asked_at >= delay_ms:
			_asked_at = -1
			_peer.put_data("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok".to_utf8_buffer())
