class_name OvertimeStepVectors
extends RefCounted
## Checks a step function against steps that the Go game has recorded with gametest.Steps.
##
## Call it from a test, so that the copy of the movement rules cannot drift from the original.


## Returns a description of the first step that differs, or an empty string if all agree. [param type] is the class of
## rows that [param step] expects, if it is a generated one.
static func check(json: String, step: Callable, type: GDScript = null) -> String:
	var parser := JSON.new()
	var file: Dictionary = parser.data if parser.parse(json) == OK and parser.data is Dictionary else {}
	if not file.has_all(["fields", "compare", "steps"]) or not file.steps:
		return "this is not a file of step vectors"
	var kind := OvertimeKind.new()
	for field: String in file.fields:
		kind.add_field(field, 32, OvertimeKind.SIGNED, 0)
	var number := 0
	for vector: Dictionary in file.steps:
		var rows: Array[OvertimeRow] = []
		for key: String in ["row", "before", "after"]:
			rows.append(type.new() if type else OvertimeRow.new())
			rows[-1].kind = kind
			rows[-1].values = vector[key]
		var input: PackedInt32Array = vector.input
		var axes := Vector4i(input[0], input[1], input[2], input[3])
		step.call(rows[0], rows[1], OvertimeControls.new(axes, input[4], PackedInt32Array(Array(input).slice(5))))
		for field: String in file.compare:
			if rows[0].get_number(field) != rows[2].get_number(field):
				return "step %d: %s is %s, but the game has %s (row %s, input %s)" % [
					number, field, rows[0].get_number(field), rows[2].get_number(field), vector.row, input]
		number += 1
	return ""
