extends RefCounted
## The redundant connections of one main connection. A lost TCP packet holds up all that follows it, so while a
## connection stalls now and then, three more bring copies of its messages and take copies of its samples, in turn. The
## main connection still carries everything: they may fail at any time. Times are in seconds.

## A socket is no longer used, and has to be closed.
signal retired(socket: Socket)

const LossPolicy := preload("loss_policy.gd")
const Outbox := preload("outbox.gd")
const Reader := preload("reader.gd")
const Reorder := preload("reorder.gd")
const Socket := preload("socket.gd")
const Writer := preload("writer.gd")

const CONNECTIONS := 3
const MAX_COPIES := 4096 # bytes in one message
const INBOUND_BYTES := (1 << 20) - 1

var policy := LossPolicy.new()
var order := Reorder.new()

var _url: String
var _tls: TLSOptions
var _extras: Array[Extra] = []
var _working: Array[Extra] = [] # those that have brought copies
var _turn := 0
var _has_opened := false


## Without an address, no connection is opened.
func _init(url := "", tls: TLSOptions = null) -> void:
	_url = url
	_tls = tls


## How many of the connections have brought copies.
func working() -> int:
	return _working.size()


## Whether no connection is or has ever been wanted, so that there is nothing to poll.
func is_idle(now: float) -> bool:
	return not _has_opened and not policy.is_wanted(now)


## Opens or closes the connections as the policy says, and reads what they have brought. [param token] is the newest
## resume token.
func poll(now: float, token: String) -> void:
	if _url.is_empty() or not policy.is_wanted(now):
		close()
		return
	_has_opened = true
	while _extras.size() < CONNECTIONS:
		_extras.append(Extra.new(Socket.new(_url, _tls, INBOUND_BYTES)))
	for extra: Extra in _extras:
		if not _read(extra, token):
			policy.back_off(now)
			close()
			return


## Sends, on the connection whose turn it is, the unanswered samples that it lacks and the newest tick.
func send_copy(outbox: Outbox, ack_tick: int) -> void:
	if _working.is_empty():
		return
	_turn = (_turn + 1) % _working.size()
	var extra := _working[_turn]
	var answered := outbox.newest_sample() - outbox.samples.size()
	var first := maxi(0, extra.last_sample - answered)
	var batch: Array[Outbox.Sample] = outbox.samples.slice(first, first + Outbox.SAMPLES_PER_MESSAGE)
	var encoded := PackedByteArray()
	for sample: Outbox.Sample in batch:
		encoded.append_array(sample.encoded)
	extra.last_sample = answered + first + batch.size()
	extra.socket.send(Writer.samples(batch.size(), encoded, ack_tick, 0))


func close() -> void:
	for extra: Extra in _extras:
		retired.emit(extra.socket)
	_extras.clear()
	_working.clear()


## Returns false if the connection has failed.
func _read(extra: Extra, token: String) -> bool:
	var socket := extra.socket
	socket.poll()
	if socket.is_open() and not extra.greeted:
		extra.greeted = true
		socket.send(Writer.redundant_hello(token))
	var message := socket.receive()
	while message:
		var copies := message.data(message.root, Reader.COPIES, MAX_COPIES) # none in a move or a bye
		var first := message.u32(message.root, Reader.FIRST_COPY)
		if message.malformed:
			return false
		if copies and extra not in _working:
			_working.append(extra)
		order.copied(first, copies)
		message = socket.receive()
	return not socket.is_closed()


class Extra:
	var socket: Socket
	var greeted := false
	var last_sample := 0 # the last that was sent on it

	func _init(new_socket: Socket) -> void:
		socket = new_socket
