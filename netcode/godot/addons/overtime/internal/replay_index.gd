extends RefCounted
## What a replay's link allows; see schema/REPLAYS.md. Positions are in seconds.

const Answer := preload("answer.gd")

## More than the rounding error of a position, and less than half of a tick.
const TOLERANCE := 0.001

var is_valid: bool
var is_live: bool
var start: float
var end := 0.0
var viewpoints: Array[OvertimeReplayViewpoint] = []
var alternatives: Array

var _spans: Array[Span] = []


func _init(answer: Answer) -> void:
	is_valid = "match_id" in answer.fields
	is_live = answer.flag("live")
	start = answer.number("start")
	alternatives = answer.list("alternatives")
	for item: Variant in answer.list("viewpoints"):
		viewpoints.append(OvertimeReplayViewpoint.new(Answer.new(item)))
	for item: Variant in answer.list("spans"):
		var span := Span.new(Answer.new(item))
		is_valid = is_valid and span.is_valid()
		end = span.position_of(span.last)
		_spans.append(span)


## Returns the first recorded tick after a position, or null.
func after(position: float) -> Tick:
	for span: Span in _spans:
		var number := span.first + maxi(0, floori((position + TOLERANCE - span.at) * span.hz) + 1)
		if number <= span.last:
			return Tick.new(span, number)
	return null


## Returns the last recorded tick up to a position, or null.
func up_to(position: float) -> Tick:
	for i: int in range(_spans.size() - 1, -1, -1):
		var span := _spans[i]
		if span.at <= position + TOLERANCE:
			return Tick.new(span, mini(span.last, span.first + floori((position + TOLERANCE - span.at) * span.hz)))
	return null


## Consecutive ticks from one owner of the match.
class Span:
	var epoch: int
	var first: int
	var last: int
	var length: int
	var min_client: int
	var at: float
	var hz: float

	func _init(answer: Answer) -> void:
		epoch = answer.integer("epoch")
		first = answer.integer("first")
		last = answer.integer("last")
		length = answer.integer("length")
		min_client = answer.integer("min_client")
		at = answer.number("at")
		hz = answer.number("hz")

	func is_valid() -> bool:
		var has_ticks := first > 0 and last >= first and last < 1 << 32 and length > 0 and length < 1 << 16
		return has_ticks and hz >= 1 and hz < 256 and at >= 0 and at < 1 << 32

	func position_of(tick: int) -> float:
		return at + (tick - first) / hz


## A recorded tick, and the bounds of its segment.
class Tick:
	var span: Span
	var number: int
	var first: int
	var last: int
	var position: float

	func _init(of_span: Span, tick: int) -> void:
		var before := tick - 1 - (tick - 1) % of_span.length
		span = of_span
		number = tick
		first = maxi(span.first, before + 1)
		last = mini(span.last, before + span.length)
		position = span.position_of(tick)

	## Whether its span ends with it, before a position.
	func ends_before(later: float) -> bool:
		return number == span.last and later > position + 1 / span.hz
