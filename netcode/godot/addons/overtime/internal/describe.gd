extends RefCounted
## Formats the objects of the addon for print().

## Credentials do not belong in a log, and the others say nothing about the object.
const HIDDEN: PackedStringArray = ["token", "server", "kind", "values", "texts"]


## Returns the public variables of an object, except for an error that is null.
static func fields(object: Object, hidden := HIDDEN) -> Dictionary:
	var found := {}
	for property: Dictionary in object.get_property_list():
		var name: String = property.name
		if property.usage & PROPERTY_USAGE_SCRIPT_VARIABLE and not name.begins_with("_") and name not in hidden:
			found[name] = object.get(name)
	if hidden == HIDDEN and "error" in found and found.error == null:
		found.erase("error")
	return found
