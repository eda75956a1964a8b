extends RefCounted
## Writes one client message, front to back. The numbers are the field ids of ClientMessage and Hello in
## schema/protocol.fbs.

const Writer := preload("writer.gd")

## All of a message with samples that comes before them. It ends with its three fields and the number of samples.
static var _samples_head: PackedByteArray

var _out := StreamPeerBuffer.new()


## [param resumed] holds the tick, view hash and last message of a resume; it is empty for a player token.
static func hello(token: String, epoch: int, resumed: PackedInt64Array, client_version := 0) -> PackedByteArray:
	var w := Writer.new()
	var fields: Dictionary[int, int] = {0: 1, 3: epoch}
	for i: int in resumed.size():
		fields[4 + i] = resumed[i]
	fields[7] = 1 # roster_changes
	fields[9] = 1 # quiet
	fields[10] = 1 # extended_kinds
	fields[12] = 1 # large_payloads
	if client_version:
		fields[11] = client_version
	fields[2 if resumed else 1] = 0
	var pointer := w._table(w._root({8: 0}), fields)
	var text := token.to_utf8_buffer()
	w._vector(pointer, text.size(), text + PackedByteArray([0]))
	return w._out.data_array


## The hello of a redundant connection, with the main connection's resume token.
static func redundant_hello(token: String) -> PackedByteArray:
	var w := Writer.new()
	var text := token.to_utf8_buffer()
	w._vector(w._table(w._root({8: 0}), {0: 1, 8: 0}), text.size(), text + PackedByteArray([0]))
	return w._out.data_array


## Acknowledgements, with [param count] encoded samples and their extra axes.
static func samples(
		count: int, encoded: PackedByteArray, ack_tick: int, ack_message: int,
		extra := PackedByteArray()) -> PackedByteArray:
	if extra:
		var w := Writer.new()
		var last := w._root({1: ack_tick, 2: ack_message, 0: 0, 11: 0})
		w._vector(last - 4, count, encoded)
		w._vector(last, extra.size() >> 1, extra)
		return w._out.data_array
	if count == 0:
		var w := Writer.new()
		w._root({1: ack_tick, 2: ack_message})
		return w._out.data_array
	if _samples_head.is_empty():
		var w := Writer.new()
		w._vector(w._root({1: 0, 2: 0, 0: 0}), 0, [])
		_samples_head = w._out.data_array
	var message := _samples_head + encoded
	var end := _samples_head.size()
	message.encode_u32(end - 16, ack_tick)
	message.encode_u32(end - 12, ack_message)
	message.encode_u32(end - 4, count)
	return message


static func command(number: int, content: PackedByteArray) -> PackedByteArray:
	var w := Writer.new()
	w._vector(w._root({3: number, 4: 0}), content.size(), content)
	return w._out.data_array


static func ping(value: int) -> PackedByteArray:
	return _single(5, value)


static func repeat(sample: int) -> PackedByteArray:
	return _single(10, sample)


static func keyframe() -> PackedByteArray:
	return _single(6, 1)


static func leave() -> PackedByteArray:
	return _single(7, 1)


static func _single(id: int, value: int) -> PackedByteArray:
	var w := Writer.new()
	w._root({id: value})
	return w._out.data_array


func _root(fields: Dictionary[int, int]) -> int:
	_out.put_u32(0)
	return _table(0, fields)


## Writes a table and returns the position of its last field, which may refer to what follows. Every field takes four
## bytes, so all stay aligned.
func _table(pointer: int, fields: Dictionary[int, int]) -> int:
	var ids := fields.keys()
	var slots: int = (ids.max() + 2) & ~1
	_out.put_u16(4 + 2 * slots)
	_out.put_u16(4 + 4 * ids.size())
	for id: int in slots:
		_out.put_u16(4 + 4 * ids.find(id) if id in fields else 0)
	_link(pointer)
	_out.put_u32(4 + 2 * slots)
	for id: int in fields:
		_out.put_u32(fields[id])
	return _out.get_position() - 4


func _vector(pointer: int, count: int, content: PackedByteArray) -> void:
	_link(pointer)
	_out.put_u32(count)
	_out.put_data(content)


## Points the offset at a position to what is written next.
func _link(pointer: int) -> void:
	var end := _out.get_position()
	_out.seek(pointer)
	_out.put_u32(end - pointer)
	_out.seek(end)
