class_name OvertimeBoard
extends OvertimeResult
## A page of a leaderboard.

## The entries of this page, best first.
var entries: Array[Entry]
## The player's own entry; null if they have none.
var me: Entry
## Pass it as after for the next page; empty on the last page.
var next: String


func _init(answer: _Answer) -> void:
	super(answer)
	for item: Variant in answer.list("entries"):
		entries.append(Entry.new(_Answer.new(item)))
	if answer.fields.get("me"):
		me = Entry.new(answer.child("me"))
	next = answer.text("next")


## A player's line on a leaderboard.
class Entry:
	## From 1; 0 for the player's own entry beyond rank 10,000.
	var rank: int
	## The player's id.
	var player_id: String
	## The player's [member OvertimeProfile.stable_id].
	var stable_id: String
	## Chosen by the player: show it without BBCode.
	var name: String
	## Higher is better. Exact up to 2^53.
	var points: int
	## How many rounds have counted.
	var rounds: int

	func _init(answer: _Answer) -> void:
		rank = answer.integer("rank")
		player_id = answer.text("player_id")
		stable_id = answer.text("stable_id")
		name = answer.text("name")
		points = answer.integer("points")
		rounds = answer.integer("rounds")
