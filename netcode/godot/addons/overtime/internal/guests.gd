extends RefCounted
## The guests of nodes without a profile, so that the next scene's node continues as the same player. Nodes that exist
## at the same time stay different players.

static var _guests: Dictionary[int, PackedStringArray] = {} # by the node's instance id: an address and a token


static func remember(node: Node, url: String, token: String) -> void:
	_guests[node.get_instance_id()] = PackedStringArray([url, token])


## Takes the token of a node that is freed or about to be; empty if there is none.
static func inherit(url: String) -> String:
	for id: int in _guests:
		var guest := _guests[id]
		if guest[0] == url and _is_gone(id):
			_guests.erase(id)
			return guest[1]
	return ""


static func _is_gone(id: int) -> bool:
	if not is_instance_id_valid(id):
		return true
	var node: Node = instance_from_id(id)
	while node and not node.is_queued_for_deletion():
		node = node.get_parent()
	return node != null
