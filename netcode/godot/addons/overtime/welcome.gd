class_name OvertimeWelcome
extends RefCounted
## What the server says about the match and the player when it lets them in.

const _Reader := preload("internal/reader.gd")
const _MAX_KINDS := 256
const _MAX_FIELDS := 32
const _MAX_MASK_BITS := 62
const _MAX_DESCRIPTION := 4 << 20
const _BASIC_KINDS := 32 # a game with more has shorter keys; see game/structs/keys.go
const _EXTENDED_KEY_MASK := (1 << 23) - 1

## The match's id, with which others can join it.
var match_id: String
## The player's number in this match.
var player: int
## The player's id, from their token.
var player_id: String
## The name that others see.
var name: String
## The player's team, or 0.
var team: int
## Whether the player only watches.
var is_spectator: bool
## The tick rate.
var ticks_per_second: int
## How many ticks lie between two state frames.
var ticks_per_frame: int
## The name of the game.
var game: String
## The Def.Version of the game that runs the match; 0 if the server does not say.
var game_version: int
## The most bytes of a command, if the game has raised that limit, or else 0.
var payload_limit: int
## The game's kinds of rows, followed by overtime.match and overtime.ack.
var kinds: Array[OvertimeKind] = []
## Names the game's map at /v1/maps/HASH; empty if it has none.
var map_hash: String
## How many players fit into the match.
var seats: int

## For the client itself; see Welcome in schema/protocol.fbs.
var epoch: int
var tick: int
var resume_token: String
var standby: String
var redundancy: bool
var sample: int
var command: int
var last_message: int

var _description := {} # what the kinds do not tell about the types; see game/structs/typeinfo.go
var _kind_names := PackedStringArray()
var _description_bytes: PackedByteArray


func _init(message: _Reader, w: int) -> void:
	match_id = message.text(w, 0)
	player = message.u32(w, 1)
	player_id = message.text(w, 2)
	name = message.text(w, 3)
	team = message.u32(w, 4)
	is_spectator = message.u8(w, 5)
	epoch = message.u32(w, 6)
	tick = message.u32(w, 7)
	ticks_per_second = message.u8(w, 8)
	ticks_per_frame = message.u8(w, 9)
	game = message.text(w, 10)
	game_version = message.u32(w, 25)
	payload_limit = message.u32(w, 26)
	resume_token = message.text(w, 12)
	map_hash = message.text(w, 13)
	seats = maxi(message.u8(w, 14), message.u32(w, 21))
	sample = message.u32(w, 15)
	command = message.u32(w, 16)
	last_message = message.u32(w, 17)
	standby = message.text(w, 19)
	redundancy = message.u8(w, 23)
	_description_bytes = message.data(w, 24, _MAX_DESCRIPTION)
	var json := JSON.new()
	if json.parse(_description_bytes.get_string_from_utf8()) == OK and json.data is Dictionary:
		_description = json.data
	var tables := message.list(w, 11)
	if ticks_per_second == 0 or ticks_per_frame == 0 or tables.size() > _MAX_KINDS:
		message.malformed = true
	for table: int in tables:
		if not message.malformed:
			kinds.append(_read_kind(message, table))
			_kind_names.append(kinds[-1].name)
	var own := kinds.filter(func(kind: OvertimeKind) -> bool: return OvertimeKind._is_of_structs(kind.name))
	if own.size() > _BASIC_KINDS:
		for kind: OvertimeKind in kinds:
			kind.key_mask = _EXTENDED_KEY_MASK


## Returns the index of a kind, or -1.
func find_kind(kind_name: String) -> int:
	return _kind_names.find(kind_name)


## Returns all that the meaning of a state depends on, for comparison.
func layout() -> Array:
	var tables := kinds.map(func(k: OvertimeKind) -> Array: return [k.name, k.fields, k.bits, k.flags, k.jumps])
	return [match_id, ticks_per_second, ticks_per_frame, tables]


## The fields of the input of a game written with structs, as in "x:f fire:b".
func _input_fields() -> String:
	var root := find_kind("state")
	var field := kinds[root].fields[0] if root >= 0 and kinds[root].fields else ""
	return field.trim_prefix("$input").strip_edges() if field.begins_with("$input") else ""


static func _read_kind(message: _Reader, table: int) -> OvertimeKind:
	var kind := OvertimeKind.new()
	kind.name = message.text(table, 0)
	for f: int in message.list(table, 1):
		var bits := message.u8(f, 1)
		if bits < 1 or bits > 32 or kind.fields.size() == _MAX_FIELDS:
			message.malformed = true
			break
		kind.add_field(message.text(f, 0), bits, message.u8(f, 2), message.u32(f, 3))
	if kind.fields.size() + kind.linear.size() > _MAX_MASK_BITS:
		message.malformed = true
	return kind
