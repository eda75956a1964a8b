extends RefCounted
## Sends one request after another to a region. It uses HTTPClient, because HTTPRequest keeps no connection.

enum Event { NONE, SENT, ANSWERED, FAILED, CLOSED }

var _client := HTTPClient.new()
var _host: String
var _port: int
var _path: String
var _tls: TLSOptions
var _is_waiting := false # for a response


func _init(url: String, tls: TLSOptions) -> void:
	var parts := RegEx.create_from_string(r"^(https?)://(?:\[(.+?)\]|([^/:]+))(?::(\d+))?(/.*)?$").search(url)
	if parts == null:
		return
	var is_secure := parts.get_string(1) == "https"
	_host = parts.get_string(2) + parts.get_string(3)
	_port = parts.get_string(4).to_int() if parts.get_string(4) else 443 if is_secure else 80
	_path = parts.get_string(5) if parts.get_string(5) else "/"
	if is_secure:
		_tls = tls if tls else TLSOptions.client()


## Call it once in each frame, until it returns CLOSED.
func poll() -> Event:
	if not _host:
		return Event.CLOSED
	_client.poll()
	var status := _client.get_status()
	if _is_waiting and status != HTTPClient.STATUS_REQUESTING:
		_is_waiting = false
		var is_ok := _client.get_response_code() == HTTPClient.RESPONSE_OK
		if status == HTTPClient.STATUS_BODY:
			_client.read_response_body_chunk()
		return Event.ANSWERED if is_ok else Event.FAILED
	match status:
		HTTPClient.STATUS_DISCONNECTED: # at first, and in a web export after each response
			if _client.connect_to_host(_host, _port, _tls) != OK:
				return Event.CLOSED
		HTTPClient.STATUS_CONNECTED:
			return _send()
		HTTPClient.STATUS_BODY:
			_client.read_response_body_chunk()
		HTTPClient.STATUS_RESOLVING, HTTPClient.STATUS_CONNECTING, HTTPClient.STATUS_REQUESTING:
			pass
		_:
			return Event.CLOSED
	return Event.NONE


func _send() -> Event:
	# A header against caches would cost a web export a preflight request.
	var stamp := "%d-%d" % [Time.get_unix_time_from_system(), Time.get_ticks_usec()]
	_is_waiting = true
	if _client.request(HTTPClient.METHOD_GET, _path + ("&t=" if "?" in _path else "?t=") + stamp, []) != OK:
		return Event.CLOSED
	if not OS.has_feature("web"): # elsewhere, only a poll sends the request
		_client.poll()
	return Event.SENT
