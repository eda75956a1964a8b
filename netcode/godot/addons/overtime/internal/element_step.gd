extends RefCounted
## Runs a step function for an element on a row that joins all parts of that element.

const Binding := preload("binding.gd")
const BoundValue := preload("bound_value.gd")

var step: Callable
## The fields of the joined row.
var kind := OvertimeKind.new()
## Where each part starts in it.
var offsets := PackedInt32Array()
var has_part: Array[bool] = []

var _binding: Binding
var _input_class: GDScript
var _current: Array
var _before: Array


func _init(binding: Binding, function: Callable, input_class: GDScript) -> void:
	step = function
	_binding = binding
	_input_class = input_class
	_current = binding.open(binding.type._create(), null, false)
	_before = binding.open(binding.type._create(), null, false)
	for part: OvertimeKind in binding.layout.parts:
		offsets.append(kind.fields.size())
		has_part.append(true)
		for f: int in part.fields.size():
			kind.add_field(part.fields[f], part.bits[f], part.flags[f], part.jumps[f])


## Lets the step function read the containers of an element with these nodes.
func borrow(nodes: Array) -> void:
	for cell: BoundValue in _binding.child_cells:
		var value: Variant = nodes[cell.node][cell.property]
		_current[cell.node][cell.property] = value
		_before[cell.node][cell.property] = value


func run(row: OvertimeRow, before: OvertimeRow, controls: OvertimeControls) -> void:
	_load(_current, row)
	_load(_before, before)
	step.call(_current[0], _before[0], _input_class.new(controls))
	for part: int in offsets.size():
		for v: BoundValue in _binding.values[part] if has_part[part] else []:
			var node: Variant = _current[v.node]
			v.write(row, offsets[part], node[v.property] if v.property else node.list[v.index])


func _load(nodes: Array, row: OvertimeRow) -> void:
	for part: int in offsets.size():
		if has_part[part]:
			_binding.load_part(nodes, part, row, offsets[part], null)
		else:
			_binding.hide_part(nodes, part, null)
