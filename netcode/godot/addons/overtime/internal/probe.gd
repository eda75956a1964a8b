extends RefCounted
## Measures the round trip to one region. It uses HTTPClient, because HTTPRequest keeps no connection.

const REQUESTS := 3 # the first includes the handshakes
const UNREACHABLE_MS := 60_000.0

## The shortest round trip so far.
var latency_ms := UNREACHABLE_MS

var _client := HTTPClient.new()
var _host: String
var _port: int
var _path: String
var _tls: TLSOptions
var _left := REQUESTS
var _sent_at := -1 # µs; -1 unless a request is under way


func _init(url: String, tls: TLSOptions) -> void:
	var parts := RegEx.create_from_string(r"^(https?)://(?:\[(.+?)\]|([^/:]+))(?::(\d+))?(/.*)?$").search(url)
	if parts == null:
		_left = 0
		return
	var is_secure := parts.get_string(1) == "https"
	_host = parts.get_string(2) + parts.get_string(3)
	_port = parts.get_string(4).to_int() if parts.get_string(4) else 443 if is_secure else 80
	_path = parts.get_string(5) if parts.get_string(5) else "/"
	if is_secure:
		_tls = tls if tls else TLSOptions.client()


## Call it once in each frame. Returns false when the measurement is complete.
func poll() -> bool:
	if _left == 0:
		return false
	_client.poll()
	var status := _client.get_status()
	if _sent_at >= 0 and status != HTTPClient.STATUS_REQUESTING:
		if _client.get_response_code() == HTTPClient.RESPONSE_OK:
			latency_ms = minf(latency_ms, roundf((Time.get_ticks_usec() - _sent_at) / 1000.0))
		_sent_at = -1
		_left -= 1
		if _left == 0:
			return false
	match status:
		HTTPClient.STATUS_DISCONNECTED: # at first, and in a web export after each response
			if _client.connect_to_host(_host, _port, _tls) != OK:
				_left = 0
		HTTPClient.STATUS_CONNECTED:
			_send()
		HTTPClient.STATUS_BODY:
			_client.read_response_body_chunk()
		HTTPClient.STATUS_RESOLVING, HTTPClient.STATUS_CONNECTING, HTTPClient.STATUS_REQUESTING:
			pass
		_:
			_left = 0
	return _left > 0


func _send() -> void:
	# A header against caches would cost a web export a preflight request.
	var stamp := "%d-%d" % [Time.get_unix_time_from_system(), Time.get_ticks_usec()]
	_sent_at = Time.get_ticks_usec()
	if _client.request(HTTPClient.METHOD_GET, _path + ("&t=" if "?" in _path else "?t=") + stamp, []) != OK:
		_left = 0
	elif not OS.has_feature("web"): # elsewhere, only a poll sends the request
		_client.poll()
