class_name OvertimeRatingChange
extends OvertimeResult
## What a match has done to the player's rating.

## The queue whose rating it is.
var queue: String
## Whether the match has counted for the player.
var is_rated: bool
## The round that this is about, from 1.
var round_number: int
## The rating before, if the match is rated.
var before: float
## The rating afterwards, if the match is rated.
var after: float
## Why the match is not rated, as a code such as no_show.
var reason: String
## The same in words for the player.
var text: String


func _init(answer: _Answer) -> void:
	super(answer)
	queue = answer.text("queue")
	is_rated = answer.text("state") == "rated"
	round_number = answer.integer("round")
	before = answer.number("before")
	after = answer.number("after")
	reason = answer.text("reason")
	text = answer.text("text")
