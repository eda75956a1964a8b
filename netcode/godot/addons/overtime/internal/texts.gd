extends RefCounted
## The texts of the current connection by id, and how many fields of the newest state use each.

const U32 := 0xffffffff

## An id that is in use has got another text, so rows that did not change need it too.
var are_stale := false

var _texts: Dictionary[int, String] = {}
var _uses: Dictionary[int, int] = {}


func find(id: int) -> String:
	return _texts.get(id & U32, "")


func define(id: int, text: String) -> void:
	are_stale = are_stale or (id in _uses and find(id) != text)
	_texts[id] = text


## Starts over for a new connection, whose ids may differ.
func clear() -> void:
	_texts.clear()
	are_stale = true


## Adds 1 or -1 to the uses of an id.
func count(id: int, change: int) -> void:
	id &= U32
	_uses[id] = _uses.get(id, 0) + change
	if _uses[id] == 0:
		_uses.erase(id)
