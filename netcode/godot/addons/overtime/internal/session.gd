extends RefCounted
## Makes the requests of an OvertimeServer, and keeps the player's tokens up to date.

signal tokens_changed(new_guest: String, new_account: String)
signal line_changed(new_dated_line: String)
signal player_left(old_token: String)
signal _guest_answered(answer: Answer)
signal _measured(answer: Answer)

const Answer := preload("answer.gd")
const Code := preload("close_code.gd")
const GameTypes := preload("game_types.gd")
const Json := preload("exact_json.gd")
const MatchNodes := preload("match_nodes.gd")
const Probe := preload("probe.gd")
const RegionSamples := preload("region_samples.gd")
const Request := preload("request.gd")

const GET := HTTPClient.METHOD_GET
const POST := HTTPClient.METHOD_POST
const DELETE := HTTPClient.METHOD_DELETE
const PENDING := "pending=true" # asks for status 202, which no proxy takes for a failure
const PATIENCE := 60.0 # seconds, with rate limits
const FALLBACK_AFTER := 2.0 # seconds without an answer from a node, on top of a long poll's time
const MEASURED_FOR := 600.0 # seconds, as the next
const INCOMPLETE_FOR := 60.0 # if a region did not answer
const MAX_ERROR_TEXT := 300
const LINE_MINUTES := 30 # for which the token of a place in line is good
const FAILURES: Dictionary[int, String] = {
	HTTPRequest.RESULT_CANT_RESOLVE: "its name is unknown",
	HTTPRequest.RESULT_TLS_HANDSHAKE_ERROR: "the TLS handshake failed",
	HTTPRequest.RESULT_TIMEOUT: "timeout",
}

var url := ""
var tls: TLSOptions
var player_name := ""
var client_version := 0 # that the program has set; 0 if the generated types decide
var region := "" # that the player has chosen
var blind_wait := 15.0 # seconds in line, for a game that does not show it
var guest := ""
var account := ""
var token: String:
	get: return account if account else guest
var dated_line := "" # the minute in which the line token came, a space, and the token
## Proves the player's place in line; empty if there is none, or if it has expired.
var line_token: String:
	get:
		var age := minute() - dated_line.get_slice(" ", 0).to_int()
		return dated_line.get_slice(" ", 1) if absi(age) <= LINE_MINUTES else ""
	set(value):
		var dated := "%d %s" % [minute(), value] if value else ""
		if dated != dated_line:
			dated_line = dated
			line_changed.emit(dated)
var nodes := MatchNodes.new()

var _creating_guest := false
var _measuring := false
var _latency_ms := {} # by region
var _inflated_ms := {} # the last latencies that long frames may have distorted
var _inflated_until := 0.0
var _measured_until := 0.0 # Unix time, which also passes while the device sleeps


static func tree() -> SceneTree:
	return Engine.get_main_loop() as SceneTree


## The minutes since 1970.
static func minute() -> int:
	return floori(Time.get_unix_time_from_system() / 60.0)


static func normalized(address: String) -> String:
	return address.strip_edges().trim_suffix("/")


## A route of the game's own may answer with any JSON, with nothing, or with plain text.
static func is_own(path: String) -> bool:
	return not path.begins_with("v1/")


## Returns a signal that is emitted after some seconds, also while the game is paused or slowed.
func sleep(seconds: float) -> Signal:
	return tree().create_timer(seconds, true, false, true).timeout


func version_for(game: String) -> int:
	return client_version if client_version else GameTypes.version_for_request(game)


func set_tokens(new_guest: String, new_account: String) -> void:
	if new_guest != guest or new_account != account:
		guest = new_guest
		account = new_account
		tokens_changed.emit(guest, account)


## Ends the waits of a player who signs out or is deleted, at all servers that share this session.
func end_waits(old_token: String) -> void:
	line_token = ""
	player_left.emit(old_token)


## Returns a JSON object of the player's name and the fields that are not empty.
func body(fields := {}) -> String:
	var members := {"name": player_name}.merged(fields)
	for key: String in members.keys():
		if not members[key]:
			members.erase(key)
	return JSON.stringify(members)


## Reads what a visitor may read without becoming a guest.
func read(path: String) -> Answer:
	if token:
		return await as_player(GET, path)
	return await send(GET, path)


## Makes a request as the account, else as the known guest, else as a new guest.
func as_player(method: HTTPClient.Method, path: String, json := "", once := false, game := "",
		abort := Signal(), about := "") -> Answer:
	var used := token
	var is_account := account != ""
	if version_for(game) and not is_own(path):
		path += "%sclient_version=%d" % ["&" if "?" in path else "?", version_for(game)]
	if used:
		var answer := await send(method, path, json, used, once, abort, about)
		if not answer.error or answer.error.status != HTTPClient.RESPONSE_UNAUTHORIZED:
			return _renew(used, answer)
		if answer.is_foreign() or (is_own(path) and answer.error.type != "unauthorized"):
			return answer # it objects to something else than the token
		if is_account:
			if account == used:
				set_tokens(guest, "")
			answer.error.text = "your sign-in has expired: sign in again"
			return answer
	if guest == used or guest == "":
		var created := await _create_guest("?" + PENDING if PENDING in path else "")
		if created.error:
			return created
	used = guest
	return _renew(used, await send(method, path, json, used, once, abort, about))


## Posts as the player with the latencies, unless [param fields] has some, and measures them if the server asks for
## that. It does not ask again after measuring if [param is_cancelled] returns true.
func post_nearby(path: String, fields: Dictionary, once: bool, game: String, is_cancelled := Callable(),
		abort := Signal()) -> Answer:
	if fields.get("latency_ms"):
		return await _post_with({}, path, fields, once, game, abort)
	var known := _latency_ms if Time.get_unix_time_from_system() < _measured_until else {}
	if not known and "&wait=" in path and Time.get_unix_time_from_system() < _inflated_until:
		known = _inflated_ms # a player in line is passed over while they measure
	if region:
		if path.begins_with("v1/queue") and _chosen_ms(known) < 0.0: # other calls use only the region's name
			var listed := await _measure_unless(is_cancelled)
			if is_cancelled.is_valid() and is_cancelled.call():
				return Answer.new(OvertimeError.new("you have left the queue", 0, "cancelled"))
			known = {} if listed.error else listed.fields
		var only := {region: maxf(_chosen_ms(known), 0.0)}
		return await _post_with({"latency_ms": only}, path, fields, once, game, abort)
	var answer := await _post_with({"latency_ms": known, "can_measure": true}, path, fields, once, game, abort)
	if not answer.error or answer.error.type != "regions-unmeasured":
		return answer
	var measured := await _measure_unless(is_cancelled)
	if is_cancelled.is_valid() and is_cancelled.call():
		return answer
	return await _post_with({"latency_ms": measured.fields}, path, fields, once, game, abort)


## Returns null as soon as the call is cancelled. The measurement goes on for other calls.
func _measure_unless(is_cancelled: Callable) -> Answer:
	if not is_cancelled.is_valid():
		return await measure()
	var answers: Array[Answer] = []
	var run := func() -> void: answers.append(await measure())
	run.call()
	while answers.is_empty() and not (is_cancelled.is_valid() and is_cancelled.call()):
		await tree().process_frame
	return answers[0] if answers else null


## Returns the latency of the chosen region, or -1. Like the server, it ignores the case of the name.
func _chosen_ms(latency_ms: Dictionary) -> float:
	for name: String in latency_ms:
		if name.nocasecmp_to(region) == 0:
			return latency_ms[name]
	return -1.0


## Returns the latency to each region in ms, as the answer's fields. Concurrent calls share one measurement.
func measure() -> Answer:
	if _measuring:
		return await _measured
	_measuring = true
	var answer := await send(GET, "v1/regions")
	if not answer.error:
		answer = Answer.new(await _probe(answer.list("regions")))
	_measuring = false
	_measured.emit(answer)
	return answer


## Has the next request measure the regions again.
func forget_latency() -> void:
	_measured_until = 0


## Makes a request. Unless [param once] is set, it repeats it after status 429. [param abort] ends the open request.
## With the id of a match that it is [param about], it may also go to that match's nodes, and must be safe to repeat.
func send(method: HTTPClient.Method, path: String, json := "", bearer := "", once := false,
		abort := Signal(), about := "") -> Answer:
	json = Json.escape_controls(json)
	var answer := await _attempt_any(method, path, json, bearer, abort, about)
	var waited := 0.0
	while not once and answer.error and answer.error.status == HTTPClient.RESPONSE_TOO_MANY_REQUESTS:
		var pause := answer.retry_after + randf() * (1.0 + waited / 4.0) # so that a crowd does not return all at once
		waited += pause
		if waited > PATIENCE:
			break
		await sleep(pause)
		answer = await _attempt_any(method, path, json, bearer, abort, about)
	return answer


func _post_with(added: Dictionary, path: String, fields: Dictionary, once: bool, game: String, abort: Signal) -> Answer:
	var about := str(fields.get("party", ""))
	return await as_player(POST, path, body(added.merged(fields)), once, game, abort, about)


## Returns the latencies, and remembers them unless long frames may have made one longer.
func _probe(listed: Array) -> Dictionary:
	var all: Dictionary[String, RegionSamples] = {}
	for item: Variant in listed:
		var entry := Answer.new(item)
		all[entry.text("name")] = RegionSamples.new(_new_probe(entry.text("url")), _now_ms())
	var running := all.values().filter(_poll_region)
	while running:
		await _next_frame()
		running = running.filter(_poll_region)
	var latency_ms := {}
	for name: String in all:
		latency_ms[name] = all[name].latency_ms
	if not all.values().any(func(samples: RegionSamples) -> bool: return samples.is_inflated()):
		var lasts := INCOMPLETE_FOR if RegionSamples.UNREACHABLE_MS in latency_ms.values() else MEASURED_FOR
		_latency_ms = latency_ms
		_measured_until = Time.get_unix_time_from_system() + lasts
	else:
		_inflated_ms = latency_ms
		_inflated_until = Time.get_unix_time_from_system() + INCOMPLETE_FOR
	return latency_ms


func _poll_region(samples: RegionSamples) -> bool:
	return samples.poll(_now_ms())


## Tests replace this and the next two.
func _new_probe(address: String) -> Probe:
	return Probe.new(address, tls)


func _now_ms() -> float:
	return Time.get_ticks_usec() / 1000.0


func _next_frame() -> void:
	await tree().process_frame


## Turns to a match's nodes if the server's own address gives no answer soon. If they give none either, that address
## gets its full time: it may only be slow.
func _attempt_any(method: HTTPClient.Method, path: String, json: String, bearer: String, abort: Signal,
		match_id: String) -> Answer:
	var others := nodes.beside(url, match_id)
	if not others:
		return await _attempt(method, path, json, bearer, abort)
	var aborts: Array[bool] = []
	var note_abort := func() -> void: aborts.append(true)
	if not abort.is_null():
		abort.connect(note_abort)
	var answer: Answer
	var order := [url] + others + [url]
	for i: int in order.size():
		var node: String = order[i]
		var patience := FALLBACK_AFTER if i < order.size() - 1 else Request.TIMEOUT
		answer = await _ask(node, patience, method, path, json, bearer, abort)
		if aborts or not (answer.is_foreign() or (answer.error and answer.error.status >= 500)) or answer.is_crowded():
			break
	if is_instance_valid(abort.get_object()):
		abort.disconnect(note_abort)
	return answer


func _attempt(method: HTTPClient.Method, path: String, json: String, bearer: String, abort: Signal) -> Answer:
	return await _ask(url, Request.TIMEOUT, method, path, json, bearer, abort)


func _ask(node: String, patience: float, method: HTTPClient.Method, path: String, json: String, bearer: String,
		abort: Signal) -> Answer:
	if not url.begins_with("http://") and not url.begins_with("https://"):
		var text := "\"%s\" is not an address like https://play.example.com" % url
		return Answer.new(OvertimeError.new(text, 0, "invalid"))
	var request := Request.new()
	request.patience = patience
	request.accept_gzip = false # on the web, it would inflate what the browser has inflated
	request.process_mode = Node.PROCESS_MODE_ALWAYS
	if is_own(path):
		request.max_redirects = 0 # Godot would send the token to any host
	else:
		request.held = _held_seconds(path)
	if not abort.is_null():
		abort.connect(request.abort, CONNECT_DEFERRED) # by then, the request has begun
	if tls:
		request.set_tls_options(tls)
	request.request_completed.connect(request.queue_free.unbind(4)) # also if this session is freed first
	# The root accepts no children while the first scene is getting ready.
	tree().root.add_child.call_deferred(request, false, Node.INTERNAL_MODE_BACK)
	await request.ready
	var headers := PackedStringArray(["Content-Type: application/json"] if json else [])
	if bearer:
		headers.append("Authorization: Bearer " + bearer)
	var result: Array = [HTTPRequest.RESULT_CANT_CONNECT]
	if request.request(node + "/" + path, headers, method, json) == OK:
		result = await request.request_completed
	else:
		request.queue_free()
	if request.is_aborted:
		return Answer.new(OvertimeError.new("the request was aborted"))
	if result[0] == HTTPRequest.RESULT_REDIRECT_LIMIT_REACHED and is_own(path):
		var redirect: int = result[1]
		return Answer.new(OvertimeError.new("%s responded with a redirect" % path, redirect))
	if result[0] != HTTPRequest.RESULT_SUCCESS:
		var failure: int = result[0]
		return _unanswered(failure, OS.get_name(), node)
	var status: int = result[1]
	var content: PackedByteArray = result[3]
	var response := content.get_string_from_utf8()
	var answer := _parse_own(status, response) if is_own(path) else _parse(status, response, node)
	for header: String in result[2]:
		if header.to_lower().begins_with("retry-after:"):
			answer.retry_after = maxf(1.0, header.get_slice(":", 1).strip_edges().to_float())
	return answer


func _held_seconds(path: String) -> int:
	for parameter: String in path.get_slice("?", 1).split("&"):
		if parameter.begins_with("wait="):
			return parameter.trim_prefix("wait=").trim_suffix("s").to_int()
	return 0


func _unanswered(failure: int, platform: String, node := url) -> Answer:
	var cause: String = FAILURES.get(failure, "no connection")
	if failure in [HTTPRequest.RESULT_CANT_CONNECT, HTTPRequest.RESULT_CANT_RESOLVE]:
		cause += Code.network_hint(platform)
	Code.hint("%s is not responding: %s" % [node, cause])
	return Answer.new(OvertimeError.new("%s is not responding" % url))


func _parse(status: int, content: String, node := url) -> Answer:
	if status == HTTPClient.RESPONSE_NO_CONTENT:
		return Answer.new()
	var json := JSON.new()
	if json.parse(content) != OK or json.data is not Dictionary:
		Code.hint("%s has not answered as an Overtime server does (HTTP %d)" % [node, status])
		return Answer.new(OvertimeError.new(Answer.unexplained(url, status), status))
	var answer := Answer.new(json.data)
	var refusal: Answer
	if status == HTTPClient.RESPONSE_ACCEPTED and "line" in answer.fields:
		refusal = Answer.new(OvertimeError.new("the servers are full", HTTPClient.RESPONSE_SERVICE_UNAVAILABLE, "full"))
	elif status < HTTPClient.RESPONSE_MULTIPLE_CHOICES:
		return answer
	else:
		refusal = Answer.new(answer.as_problem(url, status))
	if refusal.is_crowded() and "line" in answer.fields:
		refusal.fields = {"line": answer.fields["line"]}
	return refusal


func _parse_own(status: int, content: String) -> Answer:
	var is_json := JSON.new().parse(content) == OK
	var json: Variant = Json.parse(content)
	if status >= HTTPClient.RESPONSE_MULTIPLE_CHOICES:
		var unexplained := "%s responded with HTTP %d" % [url, status]
		if json is Dictionary:
			var problem := Answer.new(json)
			return Answer.new(problem.as_problem(url, status, unexplained))
		var text := content.strip_edges().left(MAX_ERROR_TEXT)
		return Answer.new(OvertimeError.new(text if text else unexplained, status))
	if content and not is_json:
		return Answer.new(OvertimeError.new("the response is not JSON", status))
	var answer := Answer.new(json)
	answer.json = json
	return answer


## Concurrent calls get the same new guest.
func _create_guest(query: String) -> Answer:
	if _creating_guest:
		return await _guest_answered
	_creating_guest = true
	var answer := await send(POST, "v1/guest" + query, body())
	_creating_guest = false
	if not answer.error:
		set_tokens(answer.text("token"), account)
	_guest_answered.emit(answer)
	return answer


## Stores the renewed token of an answer, unless the player who asked has been replaced.
func _renew(used: String, answer: Answer) -> Answer:
	var renewed := (answer.child("place") if "place" in answer.fields else answer).text("guest_token")
	if renewed:
		set_tokens(renewed if guest == used else guest, renewed if account == used else account)
	return answer
