extends RefCounted
## One WebSocket connection, with the compression of the subprotocol overtime.v1.z.

const Reader := preload("reader.gd")

const COMPRESSED := "overtime.v1.z"
const TRANSFERRED := "you have moved to another match: enter again to continue there"
const MAX_MESSAGE := 4 << 20
## The engine closes the connection for a message above its buffer's size. The web export cannot pause reading, and so
## drops what does not fit between two polls.
const INBOUND_BYTES := 2 * MAX_MESSAGE - 1 # the engine allocates the next power of two
const INBOUND_MESSAGES := (1 << 14) - 1
## The end of a sync flush, which the sender leaves out (RFC 7692, section 7.2.2).
const TAIL: PackedByteArray = [0, 0, 0xff, 0xff]
## The engine has no raw deflate, so the stream is given a zlib header.
const ZLIB_HEADER: PackedByteArray = [0x78, 0x01]

## The seat in another match that the server has named in its bye; empty if it has named none.
var onward_match := ""
var onward_game := ""
var onward_token := ""

var _peer := WebSocketPeer.new()
var _inflater: StreamPeerGZIP
var _bye_code := 0
var _bye_reason := ""
var _move_url := ""


func _init(url: String, tls: TLSOptions, inbound_bytes := INBOUND_BYTES) -> void:
	_peer.supported_protocols = [COMPRESSED, "overtime.v1"]
	_peer.inbound_buffer_size = inbound_bytes
	_peer.max_queued_packets = INBOUND_MESSAGES
	_peer.outbound_buffer_size = 1 << 18
	_peer.connect_to_url(url, tls) # a failure leaves it closed


## Does nothing while messages wait for [method receive]: the engine would drop them if it read a close frame.
func poll() -> void:
	if not is_open() or _peer.get_available_packet_count() == 0:
		_peer.poll()


func is_open() -> bool:
	return _peer.get_ready_state() == WebSocketPeer.STATE_OPEN


func is_closed() -> bool:
	return _peer.get_ready_state() == WebSocketPeer.STATE_CLOSED


func send(message: PackedByteArray) -> void:
	if is_open() and _peer.send(message) != OK:
		_peer.close(-1) # a resume sends again what is lost


## Returns the next message, or null.
func receive() -> Reader:
	if _peer.get_available_packet_count() == 0:
		return null
	var bytes := _peer.get_packet()
	return Reader.new(_unpack(bytes) if _peer.get_selected_protocol() == COMPRESSED else bytes)


## Remembers what a server says before it closes the connection.
func note(message: Reader) -> void:
	var move := message.child(message.root, Reader.MOVE)
	var bye := message.child(message.root, Reader.BYE)
	if move:
		_move_url = message.text(move, 0)
	if bye:
		_bye_code = message.u16(bye, 0)
		_bye_reason = message.text(bye, 1)
		onward_match = message.text(bye, 2)
		onward_game = message.text(bye, 3)
		onward_token = message.text(bye, 4)


## The code with which the server has closed the connection; 0 if it just broke.
func close_code() -> int:
	var code := _bye_code if _bye_code else _peer.get_close_code()
	return 0 if code in [-1, 1000, 1005, 1006] else code


## Whether the close frame says that the player was transferred, but the bye with their seat is missing. The engine
## drops the messages that it reads in one poll with the close frame, as after a long frame of the game.
func has_lost_transfer() -> bool:
	return _bye_code == 0 and _peer.get_close_reason() == TRANSFERRED


## The server's reason; for a move, the new address.
func close_reason() -> String:
	if _move_url and close_code() == 4010:
		return _move_url
	return _bye_reason if _bye_reason else _peer.get_close_reason()


## Begins the closing handshake, which further polls complete.
func close() -> void:
	_peer.close(1000 if is_open() else -1)


## Returns the content of a message, or nothing if it is corrupt.
func _unpack(bytes: PackedByteArray) -> PackedByteArray:
	if bytes.is_empty() or bytes[0] > 1:
		return []
	if bytes[0] == 0:
		return bytes.slice(1)
	var input := bytes.slice(1) + TAIL
	if _inflater == null:
		_inflater = StreamPeerGZIP.new()
		_inflater.start_decompression(true)
		input = ZLIB_HEADER + input
	var output := PackedByteArray()
	while input:
		var result := _inflater.put_partial_data(input)
		var consumed: int = result[1]
		var available := _inflater.get_available_bytes()
		if result[0] != OK or consumed + available == 0 or output.size() > MAX_MESSAGE:
			return []
		var part: PackedByteArray = _inflater.get_data(available)[1]
		output.append_array(part)
		input = input.slice(consumed)
	return output
