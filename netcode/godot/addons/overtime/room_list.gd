class_name OvertimeRoomList
extends OvertimeResult
## A page of the list of public rooms.

## The rooms of this page.
var rooms: Array[Room]
## Pass it as after for the next page; empty on the last page.
var next: String


func _init(answer: _Answer) -> void:
	super(answer)
	for item: Variant in answer.list("rooms"):
		rooms.append(Room.new(_Answer.new(item)))
	next = answer.text("next")


## A public room with a free seat.
class Room:
	## The code for [method OvertimeServer.join_code].
	var code: String
	## The name of the player who has been there longest: show it without BBCode.
	var host: String
	## The game's name.
	var game: String
	## How many seats are taken.
	var players: int
	## How many seats there are.
	var seats: int
	## The public settings, parsed from JSON; null if there are none, or more than 256 bytes.
	var settings: Variant
	## What the game lists of the room's state; empty if it lists nothing.
	var listing: Dictionary
	## The region of the room's node; empty if it has none.
	var region: String

	func _init(answer: _Answer) -> void:
		code = answer.text("code")
		host = answer.text("host")
		game = answer.text("game")
		players = answer.integer("players")
		seats = answer.integer("seats")
		settings = answer.fields.get("settings")
		listing = answer.child("listing").fields
		region = answer.text("region")
