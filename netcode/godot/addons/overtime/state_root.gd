class_name OvertimeStateRoot
extends OvertimeState
## The base of the generated class State. It is the same object for as long as its [OvertimeMatch].

const _Binding := preload("internal/binding.gd")
const _ElementStep := preload("internal/element_step.gd")
const _Layout := preload("internal/layout.gd")

## Whether a state has arrived. Until then, values are zero and lists are empty. A transfer to another match, or
## entering another game, clears it and the lists, until the player is in this game again.
var is_loaded := false

var _is_latest := false
var _step: Callable
var _input_class: GDScript
var _me := &"" # the property with the player's own element


## Drops the step function. That also happens when its object is freed.
func stop_predicting() -> void:
	_step = Callable()


func _fields() -> Dictionary:
	return _Describe.fields(self, ["is_removed", "is_loaded", _me])


func _predict(step: Callable, input_class: GDScript) -> void:
	if _is_latest:
		push_error("overtime: only State.of is predicted, not State.latest")
		return
	_step = step
	_input_class = input_class


static func _check_steps(json: String, type: OvertimeStateType, step: Callable, input_class: GDScript) -> String:
	var steps: Array[_ElementStep] = [] # the kind is known at the first step
	return OvertimeStepVectors.check(json, func(row: OvertimeRow, before: OvertimeRow, c: OvertimeControls) -> void:
		if steps.is_empty():
			var layout := _Layout.new(row.kind.name, "")
			layout.add(row.kind)
			steps.append(_ElementStep.new(_Binding.new(layout, type, null, [], true), step, input_class))
		steps[0].run(row, before, c))
