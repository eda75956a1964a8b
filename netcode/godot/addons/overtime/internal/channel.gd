extends RefCounted
## The newest rows of one channel, and their decoder; see netcode/delta/README.md. It visits only the rows that move or
## that a frame mentions, and changes nothing before [method commit].
##
## A row is a PackedInt32Array: its kind, its hash, its values, and the displacements of its linear fields. Rows never
## change once they are complete, so the history shares them.

const Reader := preload("reader.gd")

## Positions in a row.
enum { KIND, HASH, VALUES }

const MAX_ROWS := 1 << 16
const U32 := 0xffffffff
## Stands for a row that does not exist.
const ABSENT: PackedInt32Array = []

var tick := 0
var view_hash := 0
var rows: Dictionary[int, PackedInt32Array] = {}
var needs_keyframe := false
## Its frame was a keyframe, and the tick is not complete yet.
var restarted := false

## The rows that have a displacement.
var moving: Dictionary[int, PackedInt32Array] = {}
## The view hash after [method commit].
var next_hash := 0

var _kinds: Array[OvertimeKind]

# Until the commit, by id.
var _changed: Dictionary[int, PackedInt32Array] = {}
var _regrouped: Dictionary[int, PackedInt32Array] = {} # new, or ABSENT if removed
var _next_moving: Dictionary[int, PackedInt32Array] = {}

# While a frame is decoded.
var _bytes: PackedByteArray
var _small_at := 0
var _small_end := 0
var _wide: Vector2i
var _malformed := false


func _init(kinds: Array[OvertimeKind]) -> void:
	_kinds = kinds


## Prepares the rows a number of state frames later, if nothing differs from their prediction.
func predict(frames: int) -> void:
	_begin()
	for id: int in moving:
		_put(id, _advanced(moving[id], frames))


## Prepares the rows after a frame. Returns false if the frame is malformed.
func decode(frame: Reader, frames: int, has_displacements: bool) -> bool:
	_begin()
	var unmentioned := moving.duplicate()
	var count := rows.size()
	var span := frame.span(frame.root, Reader.ROWS)
	_bytes = frame.bytes
	var small := frame.span(frame.root, Reader.SMALL)
	_small_at = small.x
	_small_end = small.y
	_wide = frame.span(frame.root, Reader.WIDE, 2)
	_malformed = frame.malformed
	var at := span.x
	var id := 0
	while at < span.y:
		var first := at == span.x
		var gap := _bytes[at] & 0x7f
		var shift := 7
		at += 1
		while _bytes[at - 1] >= 0x80:
			if at == span.y or shift > 28:
				return false
			gap |= (_bytes[at] & 0x7f) << shift
			shift += 7
			at += 1
		id += gap
		if (gap == 0 and not first) or id > U32 or at == span.y:
			return false
		var is_new := _bytes[at] & 1 != 0
		if not is_new and id not in rows:
			return false
		var number := _residual() if is_new else rows[id][KIND]
		if number < 0 or number >= _kinds.size():
			return false
		var kind := _kinds[number]
		var mask_bits := 1 + kind.fields.size() + (kind.linear.size() if has_displacements else 0)
		var mask := 0
		for bit: int in range(0, mask_bits, 8):
			if at == span.y:
				return false
			mask |= _bytes[at] << bit
			at += 1
		if mask >> mask_bits:
			return false
		unmentioned.erase(id)
		if mask == 0:
			next_hash = (next_hash - rows[id][HASH]) & U32
			_regrouped[id] = ABSENT
			count -= 1
			continue
		var row := _blank(number) if is_new else _advanced(rows[id], frames)
		_add_residuals(row, kind, mask >> 1)
		if not is_new and not has_displacements:
			_derive_displacements(row, rows[id], kind)
		_put(id, row)
		if is_new:
			_regrouped[id] = row
			count += int(id not in rows)
	if _malformed or _small_at != _small_end or _wide.x != _wide.y or count > MAX_ROWS:
		return false
	for other: int in unmentioned:
		_put(other, _advanced(moving[other], frames))
	return true


## Accepts the prepared rows. It adds them to [param changed], and to [param regrouped] the ids that came or went.
func commit(changed: Dictionary[int, PackedInt32Array], regrouped: Dictionary[int, PackedInt32Array]) -> void:
	view_hash = next_hash
	moving = _next_moving
	rows.merge(_changed, true)
	changed.merge(_changed, true)
	regrouped.merge(_regrouped)
	for id: int in _regrouped:
		if _regrouped[id].is_empty():
			rows.erase(id)


func _begin() -> void:
	next_hash = view_hash
	_changed = {}
	_regrouped = {}
	_next_moving = {}


func _blank(number: int) -> PackedInt32Array:
	var row := PackedInt32Array()
	row.resize(VALUES + _kinds[number].fields.size() + _kinds[number].linear.size())
	row[KIND] = number
	return row


func _advanced(old: PackedInt32Array, frames: int) -> PackedInt32Array:
	var row := old.duplicate()
	var kind := _kinds[row[KIND]]
	var at := VALUES + kind.fields.size()
	for f: int in kind.linear:
		if row[at]:
			var low := kind.lowest[f]
			row[VALUES + f] = ((row[VALUES + f] + frames * row[at] - low) & (2 * kind.half[f] - 1)) + low
		at += 1
	return row


func _add_residuals(row: PackedInt32Array, kind: OvertimeKind, mask: int) -> void:
	var count := kind.fields.size()
	var halves := kind.half
	var lowest := kind.lowest
	var i := 0
	while mask:
		if mask & 1:
			var half := halves[i if i < count else kind.linear[i - count]]
			var low := lowest[i] if i < count else -half
			row[VALUES + i] = ((row[VALUES + i] + _residual() - low) & (2 * half - 1)) + low
		mask >>= 1
		i += 1


func _derive_displacements(row: PackedInt32Array, old: PackedInt32Array, kind: OvertimeKind) -> void:
	var at := VALUES + kind.fields.size()
	for f: int in kind.linear:
		var half := kind.half[f]
		var step := ((row[VALUES + f] - old[VALUES + f] + half) & (2 * half - 1)) - half
		var jump := kind.jumps[f]
		row[at] = 0 if jump and absi(step) > jump else step
		at += 1


func _residual() -> int:
	if _small_at == _small_end:
		_malformed = true
		return 0
	var value := _bytes.decode_s8(_small_at)
	_small_at += 1
	if value > -127:
		return value
	var at := _wide.x
	_wide.x += 2 if value == -128 else 4
	if _wide.x > _wide.y:
		_malformed = true
		return 0
	return _bytes.decode_s16(at) if value == -128 else _bytes.decode_s32(at)


## Completes a row with its hash and prepares it. The mixing steps are written out, because calls are slow.
func _put(id: int, row: PackedInt32Array) -> void:
	var h := (id * 0x9e3779b1 + row[KIND]) & U32
	h = ((h ^ h >> 16) * 0x7feb352d) & U32
	h = ((h ^ h >> 15) * 0x846ca68b) & U32
	h ^= h >> 16
	for value: int in row.slice(VALUES):
		h = ((h ^ value) * 0x7feb352d) & U32
		h ^= h >> 15
	h = ((h ^ h >> 16) * 0x7feb352d) & U32
	h = ((h ^ h >> 15) * 0x846ca68b) & U32
	row[HASH] = h ^ h >> 16
	next_hash = (next_hash + row[HASH] - (rows[id][HASH] if id in rows else 0)) & U32
	_changed[id] = row
	for at: int in range(row.size() - _kinds[row[KIND]].linear.size(), row.size()):
		if row[at]:
			_next_moving[id] = row
			break
