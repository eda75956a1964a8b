class_name OvertimeCorrections
extends RefCounted
## How far the server's states have moved the predicted elements of a list, in the game's units.

const _Answer := preload("internal/module_answer.gd")
const _Describe := preload("internal/describe.gd")

## The path of the list, such as bag.items; in a game on rows, the name of the kind.
var list: String
## Whether these are other players' elements, which are counted separately.
var is_of_others: bool
## The number of corrections.
var count: int
## The number of those beyond a field's jump, which the other figures leave out.
var teleports: int
## The sum of their distances.
var total: float
## The longest distance.
var largest: float


func _init(answer: _Answer) -> void:
	list = answer.text()
	is_of_others = answer.unsigned() != 0
	count = answer.unsigned()
	teleports = answer.unsigned()
	total = answer.number()
	largest = answer.number()


func _to_string() -> String:
	return str(_Describe.fields(self))
