class_name OvertimeResponse
extends OvertimeResult
## What a route of the game's own has answered; see [method OvertimeServer.fetch].

## The parsed JSON; null if the response is empty.
var value: Variant


func _init(answer: _Answer) -> void:
	super(answer)
	value = answer.json
