extends RefCounted
## A place in an element: a property or an index in one of its nodes. For a plain value, it also has the column.

const Column := preload("column.gd")

## The node -1 stands for the element itself.
var node: int
## Empty in a list.
var property: StringName
var index := 0
var type: OvertimeStateType
var part := 0
## The first of the columns. Only a vector has more.
var column: Column
var columns: Array[Column]
## The column's index.
var field := 0
## If it is not 0, the value is the field divided by this.
var divisor := 0.0


func _init(of_type: OvertimeStateType, in_node: int, at_property := &"", at_index := 0) -> void:
	type = of_type
	node = in_node
	property = at_property
	index = at_index


func bind(in_part: int, to_columns: Array[Column]) -> void:
	part = in_part
	columns = to_columns
	column = columns[0]
	field = column.index
	divisor = column.scale if type._builtin == TYPE_FLOAT else 0.0


## Decodes the value from a row, in which its part starts at a field.
func read(row: OvertimeRow, offset := 0) -> Variant:
	match type._builtin:
		TYPE_INT:
			return column.integer(row.values, offset)
		TYPE_FLOAT:
			return column.number(row.values, offset)
		TYPE_BOOL:
			return row.values[offset + field] != 0
		TYPE_VECTOR2:
			return Vector2(column.number(row.values, offset), columns[1].number(row.values, offset))
		TYPE_VECTOR3:
			var all := row.values
			return Vector3(column.number(all, offset), columns[1].number(all, offset), columns[2].number(all, offset))
		TYPE_QUATERNION:
			return column.rotation(row.values, offset)
	return row.texts.get(offset + field, "")


## Stores a number or a bool that a step function may have changed.
func write(row: OvertimeRow, offset: int, value: Variant) -> void:
	if value == null or value is String or is_same(value, read(row, offset)):
		return
	if value is float:
		var number: float = value
		column.store(row.values, offset, number)
	elif value is Quaternion:
		var rotation: Quaternion = value
		column.store_rotation(row.values, offset, rotation)
	elif columns.size() > 1:
		for i: int in columns.size():
			var component: float = value[i]
			columns[i].store(row.values, offset, component)
	else:
		var integer: int = type_convert(value, TYPE_INT)
		column.store_integer(row.values, offset, integer)
