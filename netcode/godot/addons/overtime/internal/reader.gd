extends RefCounted
## Reads one FlatBuffers message in place. Tables are named by their position, and fields by their id in
## schema/protocol.fbs. An access that would leave the message sets [member malformed] and yields a zero value.

## The fields of ServerMessage.
enum {
	HEAD, ROWS, SMALL, WIDE, CHANNEL, BASE, TICK, HASH, KEYFRAME, EPOCH, MESSAGES, ROSTER, PONG, WELCOME, RESUME,
	MOVE, BYE, STANDBY, TEXTS, ROSTER_CHANGES, ROSTER_GONE, RULES, COPIES, FIRST_COPY, QUIET, FOLLOWS, VIEWPOINT,
}

const MAX_TEXT := 1024
const MAX_LARGE_PAYLOAD := 16384
const MAX_LIST := 4096

var bytes: PackedByteArray
var root := 0
var malformed := false

var _size := 0


func _init(message: PackedByteArray) -> void:
	bytes = message
	_size = message.size()
	root = _table(bytes.decode_u32(0) if _size >= 4 else -1)


## Returns the position of a field that takes [param size] bytes, or 0 if it is absent.
func field(table: int, id: int, size := 4) -> int:
	if table == 0:
		return 0
	var vtable := table - bytes.decode_s32(table)
	var slot := 4 + 2 * id
	if slot + 2 > bytes.decode_u16(vtable):
		return 0
	var offset := bytes.decode_u16(vtable + slot)
	if offset == 0:
		return 0
	return table + offset if table + offset + size <= _size else _fail()


func u8(table: int, id: int) -> int:
	var at := field(table, id, 1)
	return bytes[at] if at else 0


func u16(table: int, id: int) -> int:
	var at := field(table, id, 2)
	return bytes.decode_u16(at) if at else 0


func u32(table: int, id: int) -> int:
	var at := field(table, id)
	return bytes.decode_u32(at) if at else 0


## Returns the position of a table in a table, or 0.
func child(table: int, id: int) -> int:
	var at := field(table, id)
	return _table(at + bytes.decode_u32(at)) if at else 0


## Returns where the elements of a vector begin (x) and end (y).
func span(table: int, id: int, element_size := 1) -> Vector2i:
	var at := field(table, id)
	if at == 0:
		return Vector2i.ZERO
	at += bytes.decode_u32(at) + 4
	if at > _size or at + bytes.decode_u32(at - 4) * element_size > _size:
		return Vector2i(_fail(), 0)
	return Vector2i(at, at + bytes.decode_u32(at - 4) * element_size)


## Returns the positions of the tables in a vector.
func list(table: int, id: int) -> PackedInt32Array:
	var tables := PackedInt32Array()
	var s := span(table, id, 4)
	if s.y - s.x > 4 * MAX_LIST:
		s.y = _fail()
	for at: int in range(s.x, s.y, 4):
		tables.append(_table(at + bytes.decode_u32(at)))
	return tables


func data(table: int, id: int, limit: int) -> PackedByteArray:
	var s := span(table, id)
	if s.y - s.x > limit:
		s = Vector2i(_fail(), 0)
	return bytes.slice(s.x, s.y)


func text(table: int, id: int, limit := MAX_TEXT) -> String:
	return decode_text(data(table, id, limit))


## Keeps a leading U+FEFF, which the engine would drop as a byte order mark.
static func decode_text(utf8: PackedByteArray) -> String:
	return (PackedByteArray([0x20]) + utf8).get_string_from_utf8().substr(1)


## Checks that a table and its vtable lie in the message.
func _table(at: int) -> int:
	if at <= 0 or at + 4 > _size:
		return _fail()
	var vtable := at - bytes.decode_s32(at)
	if vtable < 0 or vtable + 4 > _size or vtable + bytes.decode_u16(vtable) > _size:
		return _fail()
	return at


func _fail() -> int:
	malformed = true
	return 0
