extends RefCounted
## The server messages of one segment of a replay; see schema/REPLAYS.md.

const Index := preload("replay_index.gd")
const Reader := preload("reader.gd")

const MAX_SIZE := 64 << 20 # bytes, as the next three
const MIN_GZIP := 20
const MAX_EMPTY_GZIP := 64
const RECORD_HEADER := 8
const GZIP_MAGIC := 0x8b1f
const CORRUPT := "it is truncated or corrupt"

## What is wrong with it, or empty.
var damage: String
## Readers by tick.
var messages: Dictionary[int, Array] = {}
var has_state := false
## The positions of its first and its last tick.
var start: float
var end: float


func _init(body: PackedByteArray, bounds: Index.Tick) -> void:
	start = bounds.span.position_of(bounds.first)
	end = bounds.span.position_of(bounds.last)
	damage = _inflate(body, bounds)


## Godot checks the CRC and the size, but reports a failure only by returning nothing, as for an empty segment.
func _inflate(body: PackedByteArray, bounds: Index.Tick) -> String:
	if body.size() < MIN_GZIP or body.decode_u16(0) != GZIP_MAGIC:
		return CORRUPT
	var size := body.decode_u32(body.size() - 4)
	if size == 0:
		return "" if body.size() <= MAX_EMPTY_GZIP and body.decode_u32(body.size() - 8) == 0 else CORRUPT
	var data := body.decompress(size, FileAccess.COMPRESSION_GZIP) if size <= MAX_SIZE else PackedByteArray()
	return _split(data, bounds) if data.size() == size else CORRUPT


func _split(data: PackedByteArray, bounds: Index.Tick) -> String:
	var at := 0
	var previous := bounds.first
	while at < data.size():
		var from := at + RECORD_HEADER
		if from > data.size() or from + data.decode_u32(at + 4) > data.size():
			return "a record is incomplete"
		var tick := data.decode_u32(at)
		var message := Reader.new(data.slice(from, from + data.decode_u32(at + 4)))
		if tick < previous or tick > bounds.last or (at == 0 and not message.field(message.root, Reader.WELCOME)):
			return "its records are out of order"
		has_state = has_state or message.field(message.root, Reader.HEAD, 2) != 0
		var of_tick: Array = messages.get_or_add(tick, [])
		of_tick.append(message)
		previous = tick
		at = from + message.bytes.size()
	return ""
