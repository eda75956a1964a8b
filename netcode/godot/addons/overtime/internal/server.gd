extends RefCounted
## The HTTP API for players, which finds them a place in a match.

## A new guest was created.
signal guest_created(token: String)

const TIMEOUT := 10.0
const FAILURES: Dictionary[int, String] = {
	HTTPRequest.RESULT_CANT_RESOLVE: "its name is unknown",
	HTTPRequest.RESULT_TLS_HANDSHAKE_ERROR: "the TLS handshake failed",
	HTTPRequest.RESULT_TIMEOUT: "timeout",
}

var guest_token := ""
var player_name := ""
var tls: TLSOptions

var _url: String
var _parent: Node # of the requests, which run only inside the scene tree


func _init(url: String, parent: Node) -> void:
	_url = url.strip_edges().trim_suffix("/")
	_parent = parent


## Asks for a place as the known guest, or as a new one. The answer has match_id, url and token.
func place(path: String, fields: Dictionary[String, String]) -> Answer:
	var known := guest_token != ""
	if not known:
		var guest := await _request("v1/guest", _body({}))
		if guest.error:
			return guest
		guest_token = guest.text("token")
		guest_created.emit(guest_token)
	var answer := await _request(path, _body(fields))
	if known and answer.status == HTTPClient.RESPONSE_UNAUTHORIZED: # the guest has expired
		guest_token = ""
		return await place(path, fields)
	return answer


## Asks where a match is played. The answer has url.
func route(match_id: String) -> Answer:
	return await _request("v1/route?match=" + match_id.uri_encode(), "")


func _body(fields: Dictionary[String, String]) -> String:
	var body := {"name": player_name}.merged(fields)
	for key: String in body.keys():
		if body[key] == "":
			body.erase(key)
	return JSON.stringify(body)


## Sends a POST, or a GET if the body is empty.
func _request(path: String, body: String) -> Answer:
	var answer := Answer.new()
	if not _url.begins_with("http://") and not _url.begins_with("https://"):
		answer.error = "\"%s\" is not an address like https://play.example.com" % _url
		return answer
	var request := HTTPRequest.new()
	request.timeout = TIMEOUT
	if tls:
		request.set_tls_options(tls)
	_parent.add_child(request, false, Node.INTERNAL_MODE_BACK)
	var headers := PackedStringArray(["Content-Type: application/json"] if body else [])
	if body and guest_token:
		headers.append("Authorization: Bearer " + guest_token)
	var result: Array = [HTTPRequest.RESULT_CANT_CONNECT]
	var method := HTTPClient.METHOD_POST if body else HTTPClient.METHOD_GET
	if request.request(_url + "/" + path, headers, method, body) == OK:
		result = await request.request_completed
	request.queue_free()
	if result[0] != HTTPRequest.RESULT_SUCCESS:
		answer.error = "%s does not answer: %s" % [_url, FAILURES.get(result[0], "no connection")]
		return answer
	var content: PackedByteArray = result[3]
	var json := JSON.new()
	answer.status = result[1]
	if json.parse(content.get_string_from_utf8()) != OK or json.data is not Dictionary:
		answer.error = "%s is not an Overtime server (HTTP %d)" % [_url, answer.status]
		return answer
	answer.fields = json.data
	if answer.status >= HTTPClient.RESPONSE_MULTIPLE_CHOICES:
		answer.error = str(answer.fields.get("detail", "%s answers with HTTP %d" % [_url, answer.status]))
	return answer


class Answer:
	var status := 0
	var error := "" # in words for the player; empty on success
	var fields := {}

	func text(key: String) -> String:
		return str(fields.get(key, ""))
