class_name OvertimeRegionList
extends OvertimeResult
## The regions of a cluster, and the player's distance to them.

## The nearest is first. It is empty if the server has nothing to choose from.
var regions: Array[Entry]


func _init(answer: _Answer) -> void:
	super(answer)
	for name: String in answer.fields:
		regions.append(Entry.new(name, answer.number(name)))
	regions.sort_custom(func(a: Entry, b: Entry) -> bool: return a.latency_ms < b.latency_ms)


## One region.
class Entry:
	## The name for [member OvertimeServer.region].
	var name: String
	## The round-trip time; 60000 if the region did not answer.
	var latency_ms: float

	func _init(new_name: String, new_latency_ms: float) -> void:
		name = new_name
		latency_ms = new_latency_ms
