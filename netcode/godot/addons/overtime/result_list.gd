class_name OvertimeResultList
extends OvertimeResult
## The player's matches that have ended.

## The newest first. Each is listed for its seat hold.
var results: Array[Entry]


func _init(answer: _Answer) -> void:
	super(answer)
	for item: Variant in answer.list("results"):
		results.append(Entry.new(_Answer.new(item)))


## A match in which the player had a seat when it ended.
class Entry:
	## The match's id.
	var match_id: String
	## The code, if the match was a room; otherwise empty.
	var code: String
	## The game's name.
	var game: String
	## finished, or why there is no result: failed, shutdown or lost.
	var outcome: String
	## When the match ended, in RFC 3339.
	var ended: String
	## The player's number in a finished match.
	var player: int
	## The player's team in a finished match.
	var team: int
	## The game's result as parsed JSON, whose numbers are floats; a base64 string if it is not JSON, and null if there
	## is none.
	var result: Variant

	func _init(answer: _Answer) -> void:
		match_id = answer.text("match_id")
		code = answer.text("code")
		game = answer.text("game")
		outcome = answer.text("outcome")
		ended = answer.text("ended")
		player = answer.integer("player")
		team = answer.integer("team")
		result = answer.fields.get("result")
