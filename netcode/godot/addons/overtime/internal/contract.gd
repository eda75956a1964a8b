extends RefCounted
## Compares the types that a build was made from with those in a welcome, where the kinds do not show them: what is sent
## as JSON, and who sees a field. cluster/internal/tools/contract defines the paths, the types and the rules.

const OPTIONAL := "optional "
const BITS: Dictionary[String, int] = {"int8": 8, "int16": 16, "int32": 32, "int64": 64}


## Returns why the build would misread or miss something within the roots, or an empty string.
static func misfit(built: Dictionary, served: Dictionary, roots: Array[String]) -> String:
	for path: String in built:
		if not roots.any(func(root: String) -> bool: return _is_within(path, root)):
			continue
		var was: String = built[path]
		var type := str(served.get(path, ""))
		var is_command := _is_within(path, "commands")
		if _is_within(path, "state"):
			if _audience(type) > _audience(was):
				return path + " has become hidden"
		elif not type:
			if not (is_command and _is_within_any(path, served)):
				return path + " is missing"
		elif not (_fits(_base(was), _base(type)) if is_command else _reads(was, type)):
			return path + " has another type"
	return ""


## Leaves out what a replay lacks, unless it has something else there: that may be a rename.
static func without_added(built: Dictionary, served: Dictionary) -> Dictionary:
	var changed := served.keys().filter(func(path: String) -> bool: return path not in built).map(_parent)
	var kept := {}
	for path: String in built:
		if path in served or _parent(path) in changed:
			kept[path] = built[path]
	return kept


static func _parent(path: String) -> String:
	return path.left(path.rfind(".") + 1)


static func _is_within(path: String, root: String) -> bool:
	return path == root or path.begins_with(root + ".") or path.begins_with(root + "[")


static func _is_within_any(path: String, served: Dictionary) -> bool:
	return served.keys().any(func(outer: String) -> bool:
		return _base(str(served[outer])) == "any" and _is_within(path, outer))


static func _audience(type: String) -> int:
	return 2 if type.ends_with(" own") else int(type.ends_with(" team"))


static func _base(type: String) -> String:
	return type.trim_prefix(OPTIONAL)


static func _reads(built: String, served: String) -> bool:
	var misses_null := served.begins_with(OPTIONAL) and not built.begins_with(OPTIONAL)
	return _base(built) == "any" or (not misses_null and _fits(_base(served), _base(built)))


## Whether every value of one type is also a value of another.
static func _fits(from: String, to: String) -> bool:
	if from == to or to == "any":
		return true
	var is_wider := _bits(from) < _bits(to) and (from.begins_with("u") or not to.begins_with("u"))
	return _bits(from) > 0 and (to == "float" or is_wider)


static func _bits(type: String) -> int:
	return BITS.get(type.trim_prefix("u"), 0)
