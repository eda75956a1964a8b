extends RefCounted
## A file from the server, such as the game's map.

const Download := preload("download.gd")
const Session := preload("session.gd")

const TIMEOUT := 100.0 # seconds

var is_ready := false
## The HTTP status, or 0 without a response.
var status := 0
## The body, also that of an error.
var bytes: PackedByteArray
## Why it has failed, or empty.
var error := ""


## Returns this download. The request ends with [param parent].
func start(parent: Node, url: String, tls: TLSOptions) -> Download:
	var request := HTTPRequest.new()
	request.accept_gzip = false # on the web, it would inflate what the browser has inflated
	request.timeout = TIMEOUT
	if tls:
		request.set_tls_options(tls)
	request.request_completed.connect(request.queue_free.unbind(4))
	request.request_completed.connect(_on_completed)
	parent.add_child(request, false, Node.INTERNAL_MODE_BACK)
	if request.request(url) != OK:
		error = "no connection"
		request.queue_free()
	return self


func _on_completed(result: int, code: int, _headers: PackedStringArray, body: PackedByteArray) -> void:
	if result != HTTPRequest.RESULT_SUCCESS:
		error = Session.FAILURES.get(result, "no connection")
		return
	status = code
	bytes = body
	is_ready = status == HTTPClient.RESPONSE_OK
	error = "" if is_ready else "HTTP %d" % status
