extends RefCounted
## The root or a container of the state, as the names of the server's kinds and fields describe it;
## game/structs/layout.go defines the notation.

const Column := preload("column.gd")
const Layout := preload("layout.gd")

enum Shape { STRUCT, POINTER, SLICE, ARRAY, MAP }

const SHAPES: Dictionary[String, Shape] = {
	"": Shape.STRUCT, "!": Shape.STRUCT, "?": Shape.POINTER, "[]": Shape.SLICE, "{}": Shape.MAP,
}
const MAX_LENGTH := 1 << 16 # a longer array has only plain values, or is beyond the limit of rows

var name: String
var shape: Shape
## Of an array.
var length := 0
## The kinds that an element has a row of. It exists while it has the first.
var parts: Array[OvertimeKind] = []
## The parts that a player may lack although they have what is around them.
var restricted := PackedInt32Array()
## By their paths in an element, as the next two.
var columns: Dictionary[String, Column] = {}
var part_of: Dictionary[String, int] = {}
var children: Dictionary[String, Layout] = {}
## Whether it is of a replay that may lack the fields that the game has added since.
var is_earlier := false


func _init(kind_name: String, mark: String) -> void:
	name = kind_name
	shape = SHAPES.get(mark, Shape.ARRAY)
	length = mini(mark.to_int(), MAX_LENGTH)


## Returns the root, or null if the game does not use package structs.
static func of(welcome: OvertimeWelcome, earlier := false) -> Layout:
	var info := welcome._description
	var hidden: Array = info.restricted if info.get("restricted") is Array else []
	var kinds := welcome.kinds.filter(func(kind: OvertimeKind) -> bool: return OvertimeKind._is_of_structs(kind.name))
	# Parents and first parts come first.
	kinds.sort_custom(func(a: OvertimeKind, b: OvertimeKind) -> bool: return a.name.length() < b.name.length())
	var all: Dictionary[String, Layout] = {}
	for kind: OvertimeKind in kinds:
		var table := kind.name.get_slice("~", 0)
		if table == kind.name:
			all[table] = _open(table, all)
			all[table].is_earlier = earlier
		if table in all:
			if kind.name in hidden:
				all[table].restricted.append(all[table].parts.size())
			all[table].add(kind)
	return all.get("state")


func add(kind: OvertimeKind) -> void:
	for f: int in kind.fields.size():
		var column := Column.new(kind.fields[f], f)
		if f + column.width <= kind.fields.size():
			columns[column.path] = column
			part_of[column.path] = parts.size()
	parts.append(kind)


## Returns the members of the struct whose paths have a prefix, some of them repeatedly.
func members(prefix: String) -> Array[String]:
	var found: Array[String] = []
	for path: String in columns.keys() + children.keys():
		if path.begins_with(prefix) and not path.begins_with("$"):
			found.append(path.trim_prefix(prefix).get_slice(".", 0))
	return found


## Whether it has at most one element.
func is_single() -> bool:
	return shape == Shape.STRUCT or shape == Shape.POINTER


static func _open(table: String, all: Dictionary[String, Layout]) -> Layout:
	var slash := table.rfind("/")
	var mark := slash + 1
	while mark < table.length() and table[mark] not in "[{?!":
		mark += 1
	var layout := Layout.new(table, table.substr(mark))
	if slash >= 0 and table.left(slash) in all:
		all[table.left(slash)].children[table.substr(slash + 1, mark - slash - 1)] = layout
	return layout
