extends RefCounted
## Fetches a replay's index and one segment at a time, through transient failures. It never blocks: ask again in each
## frame. Times are in seconds, and pass only in [method advance].

const Answer := preload("answer.gd")
const Download := preload("download.gd")
const Index := preload("replay_index.gd")
const Segment := preload("replay_segment.gd")

const TIMEOUT := 10.0
const FIRST_PAUSE := 0.1
const LONGEST_PAUSE := 4.0
const AWAY_FOR := 60.0 # then the link's own host is tried again, which may be a cache
const BUSY_PAUSE := 1.0
const NEAR_END := 6.0 # for fetching a live index, as the next two
const NEAR_INTERVAL := 1.0
const FAR_INTERVAL := 5.0
const IDLE_AFTER := 30.0 # then an end no longer counts as moving
const KEPT_SEGMENTS := 3

## Not valid until the first one has arrived.
var index := Index.new(Answer.new())
## Why the replay cannot go on, or null.
var failure: OvertimeError
## Takes a URL, and returns a Download.
var download: Callable

var _link: String
var _host: String
var _patience: float
var _index_request := Request.new()
var _segments: Array[Request] = [] # the last one may be under way
var _now := 0.0
var _switched_at := 0.0
var _end := 0.0
var _moved_at := 0.0


func _init(link: String, start_download: Callable, patience: float) -> void:
	_link = link
	_host = link
	download = start_download
	_patience = patience


## Why a request is being repeated, or empty.
func trouble() -> String:
	return _segments[-1].trouble if _segments and _segments[-1].trouble else _index_request.trouble


## Lets time pass, and fetches a live index again: more often near an end that moves.
func advance(passed: float, position: float, end: float) -> void:
	_now += passed
	if _now - _switched_at > AWAY_FOR:
		_host = _link
	if end != _end:
		_end = end
		_moved_at = _now
	var interval := NEAR_INTERVAL if end - position < NEAR_END and _now - _moved_at < IDLE_AFTER else FAR_INTERVAL
	if _index_request.is_done and index.is_live and _now - _index_request.sent_at >= interval:
		_index_request = Request.new()
	if _index_request.is_done or not _poll(_index_request):
		return
	var fresh := Index.new(_parse(_index_request.download.bytes))
	if fresh.is_valid:
		index = fresh
	elif _index_request.failure:
		failure = _index_request.failure
	else:
		failure = OvertimeError.new("the replay's index is damaged")


## Starts or continues to fetch the segment of a tick. A failure waits for [method segment].
func prefetch(viewpoint: String, tick: Index.Tick) -> void:
	_fetch(viewpoint, tick)


## Returns the segment of a tick, or null while it is being fetched, or with a [member failure].
func segment(viewpoint: String, tick: Index.Tick) -> Segment:
	var request := _fetch(viewpoint, tick)
	if request == null:
		return null
	if request.segment == null and request.failure == null:
		request.segment = Segment.new(request.download.bytes, tick)
		if request.segment.damage:
			var text := "the replay's segment %s is damaged: %s" % [request.path.substr(1), request.segment.damage]
			request.failure = OvertimeError.new(text)
	failure = request.failure
	return null if failure else request.segment


static func _parse(body: PackedByteArray) -> Answer:
	var json := JSON.new()
	return Answer.new(json.data if json.parse(body.get_string_from_utf8()) == OK else null)


func _fetch(viewpoint: String, tick: Index.Tick) -> Request:
	var path := "/%s/%d/%d-%d" % [viewpoint.uri_encode(), tick.span.epoch, tick.first, tick.last]
	for known: Request in _segments:
		if known.path == path:
			return known if _poll(known) else null
	if _segments and _segments[-1].download and not _poll(_segments[-1]):
		return null
	if _segments and (_segments[-1].failure or not _segments[-1].is_done):
		_segments.pop_back()
	if _segments.size() == KEPT_SEGMENTS:
		_segments.pop_front()
	_segments.append(Request.new())
	_segments[-1].path = path
	return _segments[-1] if _poll(_segments[-1]) else null


## Returns whether a request is done.
func _poll(request: Request) -> bool:
	if request.is_done or _now < request.due:
		return request.is_done
	if request.download == null:
		# The index of a running match grows, and a CDN may have told the browser to keep it for hours.
		var is_cached := OS.has_feature("web") and request == _index_request
		var query := "?t=%d" % int(Time.get_unix_time_from_system()) if is_cached else ""
		request.download = download.call(_host + request.path + query)
		request.host = _host
		request.sent_at = _now
	if request.download.is_ready:
		request.is_done = true
		request.trouble = ""
	elif request.download.status:
		_fail(request, _parse(request.download.bytes).as_problem("the server", request.download.status))
	elif request.download.error or _now - request.sent_at > TIMEOUT:
		var cause := request.download.error if request.download.error else "timeout"
		_fail(request, OvertimeError.new("the server is not responding: " + cause))
	return request.is_done


func _fail(request: Request, error: OvertimeError) -> void:
	# The node that has answered may be behind the one that made the index.
	var is_early := error.status == HTTPClient.RESPONSE_NOT_FOUND and request != _index_request and index.is_live
	request.failing_since = minf(request.failing_since, _now)
	var failing := _now - request.failing_since
	var may_pass := is_early or (error.is_transient and error.type != "replay-damaged")
	if not may_pass or failing > (TIMEOUT if is_early else _patience):
		request.failure = error
		request.is_done = true
		return
	request.download = null
	request.trouble = error.text
	request.due = _now + clampf(failing, FIRST_PAUSE, LONGEST_PAUSE) * randf_range(0.5, 1)
	var is_shed := error.status == HTTPClient.RESPONSE_SERVICE_UNAVAILABLE and error.type != "" and failing < TIMEOUT
	if is_shed or error.status == HTTPClient.RESPONSE_TOO_MANY_REQUESTS:
		request.due += BUSY_PAUSE
	elif request.host == _host and not is_early:
		var hosts := [_link] + index.alternatives.filter(func(url: Variant) -> bool: return str(url) != _link)
		_host = str(hosts[(hosts.find(_host) + 1) % hosts.size()])
		_switched_at = _now


class Request:
	var path := "" # below the link
	var download: Download # null between two attempts
	var host := ""
	var trouble := ""
	var due := 0.0
	var sent_at := 0.0
	var failing_since := INF
	var is_done := false
	var failure: OvertimeError
	var segment: Segment
