class_name OvertimeMatchList
extends OvertimeResult
## The matches in which the player has a seat.

## The matches.
var matches: Array[Entry]


func _init(answer: _Answer) -> void:
	super(answer)
	for item: Variant in answer.list("matches"):
		matches.append(Entry.new(_Answer.new(item)))


## A match in which the player has a seat.
class Entry:
	## The id for [method OvertimeServer.join].
	var match_id: String
	## The code, if the match is a room; otherwise empty.
	var code: String
	## The game's name.
	var game: String
	## How many seats are taken.
	var players: int
	## How many seats there are.
	var seats: int

	func _init(answer: _Answer) -> void:
		match_id = answer.text("match_id")
		code = answer.text("code")
		game = answer.text("game")
		players = answer.integer("players")
		seats = answer.integer("seats")
