class_name OvertimeReadyCheck
extends RefCounted
## A match has been found, and starts once all its players have accepted.

const _Answer := preload("internal/answer.gd")

## The time that is left to accept, in seconds.
var left: float
## How many of the players have accepted.
var accepted: int
## How many have to.
var players: int
## Whether this player has accepted.
var has_accepted: bool


func _init(answer: _Answer) -> void:
	left = answer.number("left_s")
	accepted = answer.integer("accepted")
	players = answer.integer("players")
	has_accepted = answer.flag("mine")
