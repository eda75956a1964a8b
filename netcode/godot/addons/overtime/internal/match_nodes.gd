extends RefCounted
## The nodes that have had the player's recent matches, and their standbys.

const MAX_NODES := 16 # beyond, the oldest is forgotten
const CODE_LENGTH := 6 # of a room's code, which may stand for its id

var _nodes: Array[PackedStringArray] = [] # a match's id and an HTTP address; the newest first


## Remembers the node at a WebSocket address.
func note(match_id: String, url: String) -> void:
	if not match_id or not (url.begins_with("ws://") or url.begins_with("wss://")):
		return
	var address := "http" + url.trim_prefix("ws").get_slice("?", 0).trim_suffix("/").trim_suffix("/v1/play")
	var node := PackedStringArray([match_id, address])
	_nodes.erase(node)
	_nodes.push_front(node)
	if _nodes.size() > MAX_NODES:
		_nodes.pop_back()


## Returns a match's other nodes. A token for an HTTPS server is never sent without TLS.
func beside(first: String, match_id: String) -> Array[String]:
	var others: Array[String] = []
	var room := "r" + match_id.to_lower() # a room's id begins with its code
	for node: PackedStringArray in _nodes:
		var has_it := node[0] == match_id or (match_id.length() == CODE_LENGTH and node[0].begins_with(room))
		if has_it and node[1] != first and (node[1].begins_with("https:") or first.begins_with("http:")):
			others.append(node[1])
	return others
